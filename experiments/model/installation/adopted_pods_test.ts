import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { adoptionRemarks } from "./adopted_pods.ts";

async function doubtsOf(kind: string, metadata: object): Promise<string[]> {
  const cluster = [node("a"), workload(kind, "web", 1, requesting(1)), ...podsOf(kind, "web", ["a"], requesting(1))];
  const pod: KubeObject = objectOf("v1", "Pod", "bare", { metadata, spec: requesting(1) });
  const outcome = await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": [pod] });
  return answerIn(outcome).remarks.filter(({ verdict }) => verdict !== "fits").map(({ code }) => code);
}

Deno.test("an added pod is doubted if a controller of its namespace would adopt it", async () => {
  const labels = { app: "web" };
  for (const kind of ["ReplicaSet", "DaemonSet"]) {
    assert.deepEqual(await doubtsOf(kind, { labels }), ["pod-may-be-adopted"]);
    assert.deepEqual(await doubtsOf(kind, { labels: { app: "other" } }), []);
    assert.deepEqual(await doubtsOf(kind, { labels, namespace: "other" }), []);
  }
  const legacy = objectOf("v1", "ReplicationController", "web", { spec: { selector: labels } });
  assert.equal(adoptionRemarks([objectOf("v1", "Pod", "bare", { metadata: { labels } })], [legacy]).length, 1);
  // A Deployment's ReplicaSets also select the hash of their template.
  assert.deepEqual(await doubtsOf("Deployment", { labels }), []);
});

Deno.test("an added workload is doubted if it may adopt pods of the cluster, or needs their names", async () => {
  async function verdictOn(kind: string, metadata: object): Promise<string> {
    const orphan = objectOf("v1", "Pod", "db-0", { metadata, spec: requesting(5, { nodeName: "a" }) });
    const manifests = { "app.yaml": [workload(kind, "db", 1, requesting(5))] };
    const outcome = await benchOn([node("a"), orphan], (at) => ({ add: [`${at}/app.yaml`] }), manifests);
    const { verdict, remarks } = answerIn(outcome);
    assert.equal(remarks.some(({ code }) => code === "orphan-may-be-adopted"), verdict === "unknown");
    return verdict;
  }
  const labels = { app: "db" };
  for (const kind of ["StatefulSet", "ReplicaSet", "DaemonSet"]) {
    assert.equal(await verdictOn(kind, { labels }), "unknown");
  }
  assert.equal(await verdictOn("StatefulSet", { labels: { app: "other" } }), "unknown");
  const ownerReferences = [{ apiVersion: "example.com/v1", kind: "Database", name: "db", uid: "db", controller: true }];
  assert.equal(await verdictOn("StatefulSet", { labels, ownerReferences }), "unknown");
  assert.equal(await verdictOn("StatefulSet", { name: "db-7", labels }), "unknown");
  assert.equal(await verdictOn("StatefulSet", { name: "db-7", labels: { app: "other" } }), "does not fit");
  assert.equal(await verdictOn("StatefulSet", { labels, namespace: "other" }), "does not fit");
  assert.equal(await verdictOn("ReplicaSet", { labels: { app: "other" } }), "does not fit");
  assert.equal(await verdictOn("Deployment", { labels }), "does not fit");
  assert.equal(await verdictOn("Deployment", { labels: { ...labels, "pod-template-hash": "abc" } }), "unknown");
});
