import assert from "node:assert/strict";
import type { KubeObject } from "../../api/meta.ts";
import * as resources from "../../api/resources.ts";
import { SimulationDriver } from "../../cluster/sim/driver.ts";
import { SimMachineSet } from "../../cluster/sim/fleet.ts";
import { readSimOptions, Simulation } from "../../cluster/sim/sim_cluster.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { web } from "../integration/controllers_world.ts";

/** These are the users in the audit log of Kubernetes 1.34 with `--use-service-account-credentials`. */
const accounts = {
  "CREATE configmaps": "root-ca-cert-publisher",
  "CREATE serviceaccounts": "service-account-controller",
  "CREATE replicasets": "deployment-controller",
  "CREATE pods": "replicaset-controller",
  "DELETE replicasets": "generic-garbage-collector",
  "DELETE configmaps": "namespace-controller",
};

/** Returns a policy and its binding, which allow a write only to one account. */
function reserve([write, account]: [string, string], hasRoles: boolean): KubeObject[] {
  const [operation, resource] = write.split(" ");
  const resourceRules = [{ apiGroups: ["*"], apiVersions: ["*"], operations: [operation], resources: [resource] }];
  const validations = [
    `request.userInfo.username == 'system:serviceaccount:kube-system:${account}'`,
    "request.userInfo.groups == ['system:serviceaccounts', 'system:serviceaccounts:kube-system', 'system:authenticated']",
    ...hasRoles ? ["!authorizer.group('').resource('secrets').check('create').allowed()"] : [],
  ].map((expression) => ({ expression }));
  return Object.entries({
    ValidatingAdmissionPolicy: { matchConstraints: { resourceRules }, validations },
    ValidatingAdmissionPolicyBinding: { policyName: account, validationActions: ["Deny"] },
  }).map(([kind, spec]) => ({
    apiVersion: "admissionregistration.k8s.io/v1",
    kind,
    metadata: { name: account },
    spec,
  }));
}

for (const isAbridged of [false, true]) {
  Deno.test(`policies see each controller's account in the ${isAbridged ? "abridged" : "full"} simulation`, async () => {
    const world = createWorld({ seed: 1 });
    const settings = { ...await readSimOptions({ seed: 1, controlPlanes: 1, workers: 1 }), isAbridged };
    await using cluster = new Simulation(world, new SimulationDriver(world), new SimMachineSet(world, settings));
    await cluster.start();
    const { client } = cluster;
    const namespace = "shop";
    async function settledCounts(): Promise<number[]> {
      await cluster.clock.advance("10s");
      const counts = [];
      for (const info of [resources.configMaps, resources.replicaSets, resources.pods]) {
        counts.push((await client.list(info, { namespace })).items.length);
      }
      return counts;
    }
    await cluster.apply(Object.entries(accounts).flatMap((each) => reserve(each, !isAbridged)));
    await client.create(resources.namespaces, { metadata: { name: namespace } });
    await client.create(resources.deployments, { ...web(), metadata: { name: "web", namespace } });
    assert.deepEqual(await settledCounts(), [1, 1, 3]);
    await client.delete(resources.deployments, "web", namespace);
    assert.deepEqual(await settledCounts(), [1, 0, 0]);
    await client.delete(resources.namespaces, namespace);
    assert.deepEqual(await settledCounts(), [0, 0, 0]);
  });
}
