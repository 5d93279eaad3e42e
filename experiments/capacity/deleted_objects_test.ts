import assert from "node:assert/strict";
import type { KubeObject } from "../../api/meta.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../bench/test_cluster.ts";
import { withMetadata } from "../model/helm/testing.ts";
import { nameOf } from "../objects/objects.ts";

const size = { storage: "1Gi" };
const accessModes = ["ReadWriteMany"];
const pod = requesting(1, { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] });
const web = workload("Deployment", "web", 1, pod);
const claim = objectOf("v1", "PersistentVolumeClaim", "data", {
  spec: { accessModes, volumeName: "v", resources: { requests: size } },
});
const others = [
  objectOf("v1", "Service", "web", { spec: { ports: [{ port: 80 }] } }),
  objectOf("v1", "ServiceAccount", "robot"),
  objectOf("v1", "PersistentVolume", "v", { spec: { accessModes, capacity: size, nfs: { server: "s", path: "/" } } }),
];

/** Returns the objects that are doubted if unchanged manifests are applied while one of the cluster's is being deleted. */
async function doubtedObjects(manifests: readonly KubeObject[], deleted?: KubeObject): Promise<string[]> {
  const ending = { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: ["example.com/hold"] };
  const present = [{ ...web, status: { replicas: 1, updatedReplicas: 1 } }, claim, ...others]
    .map((each) => deleted && nameOf(each) === nameOf(deleted) ? withMetadata(each, ending) : each);
  const cluster = [node("a"), ...present, ...podsOf("Deployment", "web", ["a"], pod)];
  const outcome = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": manifests });
  return [
    ...new Set(answerIn(outcome).remarks.flatMap(({ verdict, objects }) => verdict === "unknown" ? objects : [])),
  ];
}

Deno.test("an object of the manifests is doubted if the cluster is deleting it", async () => {
  const manifests = [web, claim, ...others];
  assert.deepEqual(await doubtedObjects(manifests), []);
  for (const each of manifests) assert.deepEqual(await doubtedObjects(manifests, each), [nameOf(each)]);
});

Deno.test("a claim that is being deleted is doubted if the application mounts it, although no pod starts", async () => {
  assert.deepEqual(await doubtedObjects([web], claim), [nameOf(claim)]);
  assert.deepEqual(await doubtedObjects([workload("Deployment", "other", 1, requesting(1))], claim), []);
});
