/** `tests/soak/installation_test.ts` compares the case of a class without a provisioner with Kubernetes. */
import assert from "node:assert/strict";
import { node, objectOf, podsOf, requesting, workload } from "../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";

Deno.test("a rollout with an ephemeral volume is doubted unless its class provisions for every node", async () => {
  const claimSpec = {
    accessModes: ["ReadWriteOnce"],
    resources: { requests: { storage: "1Gi" } },
    storageClassName: "own",
  };
  const spec = requesting(1, { volumes: [{ name: "data", ephemeral: { volumeClaimTemplate: { spec: claimSpec } } }] });
  const next = { ...spec, containers: spec.containers.map((each) => ({ ...each, image: "next" })) };
  async function codesWith(name: string, fields: object, ...others: object[]): Promise<string[]> {
    const storageClass = objectOf("storage.k8s.io/v1", "StorageClass", name, { provisioner: "example.com", ...fields });
    const cluster = [
      node("n0"),
      storageClass,
      ...others,
      workload("Deployment", "web", 1, spec),
      ...podsOf("Deployment", "web", ["n0"], spec),
    ];
    const files = { "app.yaml": [workload("Deployment", "web", 1, next)] };
    const { remarks } = answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), files));
    return remarks.map(({ code }) => code).filter((code) =>
      /^(claim-renewal-unchecked|driver-may-be-missing|storage-assumed)$/.test(code)
    );
  }
  const doubted = ["claim-renewal-unchecked", "storage-assumed"];
  const allowedTopologies = [{ matchLabelExpressions: [{ key: "zone", values: ["b"] }] }];
  assert.deepEqual(await codesWith("own", {}), ["storage-assumed"]);
  assert.deepEqual(await codesWith("other", {}), doubted);
  assert.deepEqual(await codesWith("own", { provisioner: "kubernetes.io/no-provisioner" }), doubted);
  assert.deepEqual(await codesWith("own", { allowedTopologies }), doubted);
  const driverOf = (storageCapacity: boolean) =>
    objectOf("storage.k8s.io/v1", "CSIDriver", "example.com", { spec: { storageCapacity } });
  assert.deepEqual(await codesWith("own", {}, driverOf(true)), doubted);
  const quota = objectOf("v1", "ResourceQuota", "a", { spec: { hard: { "requests.storage": "9Gi" } } });
  assert.deepEqual(await codesWith("own", {}, quota), doubted);
  const withoutDrivers = objectOf("storage.k8s.io/v1", "CSINode", "n0", { spec: {} });
  assert.deepEqual(await codesWith("own", {}, driverOf(false), withoutDrivers), [
    "driver-may-be-missing",
    "storage-assumed",
  ]);
});
