import assert from "node:assert/strict";
import { leases, nodes } from "../../../api/resources.ts";
import { otherMachineLabel } from "../../../api/volume_binding.ts";
import { specOf } from "../../testing.ts";
import { componentOf, joinedWorker, nodeOf, operationTest, threeMachines } from "../testing.ts";
import { checkVersionSkew, checkVersionStep, upgradeKubernetes } from "./kubernetes_upgrade.ts";

Deno.test("Kubernetes is upgraded by one minor version at a time, after the last upgrade has finished", () => {
  const unfinished = specOf({ kubernetesVersion: "1.35", upgradingFrom: "1.34" });
  checkVersionStep(specOf({ kubernetesVersion: "1.35" }), "1.36");
  checkVersionStep(unfinished, "1.35");
  assert.throws(() => checkVersionStep(unfinished, "1.36"), /has not finished/);
  assert.throws(() => checkVersionStep(specOf(), "1.35"), /cannot go down/);
  assert.throws(() => checkVersionStep(specOf({ kubernetesVersion: "1.34" }), "1.36"), {
    hint: "upgrade to 1.35 first",
  });
});

operationTest(
  "a control plane may be one version ahead of the others, and three ahead of kubelets",
  threeMachines,
  async (cluster) => {
    const addNode = (name: string, kubeletVersion: string) =>
      cluster.api.client.create(nodes, {
        ...nodeOf(name, name, { [otherMachineLabel]: "true" }),
        status: { nodeInfo: { kubeletVersion } },
      });
    cluster.gitVersion = "v1.34.9";
    await assert.rejects(checkVersionSkew(cluster.context, "1.36"), /at b:6443 runs v1.34.9/);
    cluster.gitVersion = "v1.35.0";
    await addNode("old", "v1.33.0");
    await checkVersionSkew(cluster.context, "1.36");
    await addNode("older", "v1.32.0");
    await assert.rejects(checkVersionSkew(cluster.context, "1.36"), /node older runs v1.32.0/);
  },
);

operationTest("a worker may not be ahead of a control plane", joinedWorker, async (cluster) => {
  cluster.gitVersion = "v1.35.0";
  await checkVersionSkew(cluster.context, "1.35");
  await assert.rejects(checkVersionSkew(cluster.context, "1.36"), /at a:6443 runs v1.35.0/);
});

operationTest("an interrupted upgrade of Kubernetes remembers the former version until a rerun, and spares the store", {
  kubernetesVersion: "1.35",
}, async (cluster) => {
  cluster.setComponents(componentOf("apiserver-0", { ready: false }));
  for (let run = 0; run < 2; run++) {
    await assert.rejects(upgradeKubernetes({ ...cluster.context, waitMs: 0 }, "1.36"), /Not ready in time/);
    assert.deepEqual(cluster.spec, specOf({ kubernetesVersion: "1.36", upgradingFrom: "1.35" }));
  }
  cluster.setComponents(...["store-0", "apiserver-0", "scheduler-0", "balancer"].map((name) => componentOf(name)));
  await upgradeKubernetes(cluster.context, "1.36");
  assert.deepEqual(cluster.reports, ["apiserver-0", "scheduler-0"]);
  assert.deepEqual(cluster.spec, specOf({ kubernetesVersion: "1.36" }));
  assert.deepEqual(cluster.namesOf(leases), []);
});
