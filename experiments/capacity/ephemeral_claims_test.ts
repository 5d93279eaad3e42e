/** `tests/soak/installation_test.ts` compares the case of a class without a provisioner with Kubernetes. */
import assert from "node:assert/strict";
import { node, objectOf, podsOf, requesting, workload } from "../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";

const driver = "example.com";
const claimSpec = {
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage: "1Gi" } },
  storageClassName: "own",
};
const spec = requesting(1, { volumes: [{ name: "data", ephemeral: { volumeClaimTemplate: { spec: claimSpec } } }] });
const storageClass = objectOf("storage.k8s.io/v1", "StorageClass", "own", { provisioner: driver });
const status = { replicas: 1, updatedReplicas: 1 };
const running = [{ ...workload("Deployment", "web", 1, spec), status }, ...podsOf("Deployment", "web", ["n0"], spec)];

Deno.test("the replacement of a removed node's pod needs the driver of its ephemeral volume's class", async () => {
  const csiNode = (name: string, ...drivers: string[]) =>
    objectOf("storage.k8s.io/v1", "CSINode", name, {
      spec: { drivers: drivers.map((each) => ({ name: each, nodeID: name })) },
    });
  const dumped = running.map((each) => ({
    ...each,
    metadata: { ...each.metadata, ...each.kind === "Pod" && { uid: "1" } },
  }));
  const lacksDriverWith = async (...drivers: string[]) => {
    const cluster = [node("n0"), node("n1"), storageClass, ...dumped, csiNode("n0", driver), csiNode("n1", ...drivers)];
    return answerIn(await benchOn(cluster, () => ({ withoutNodes: ["n0"] }))).remarks.some(({ code }) =>
      code === "driver-may-be-missing"
    );
  };
  assert.deepEqual([await lacksDriverWith(), await lacksDriverWith(driver)], [true, false]);
});

Deno.test("the replacement of a removed node's pod is doubted if the provisioner of its ephemeral volume is gone", async () => {
  const cluster = [node("n0"), node("n1"), { ...storageClass, provisioner: "kubernetes.io/rbd" }, ...running];
  assert.equal(answerIn(await benchOn(cluster, () => ({ withoutNodes: ["n0"] }))).verdict, "unknown");
});
