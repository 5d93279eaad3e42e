import assert from "node:assert/strict";
import type { OwnerReference, Pod } from "../../api/gen/types.ts";
import { getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../tests/kit/objects.ts";
import { isDump, Owners, ownerText, selectorOf } from "./owners.ts";

function by(kind: string, name: string, apiVersion = "apps/v1"): OwnerReference {
  return { apiVersion, kind, name, uid: name, controller: true };
}

function podOf(owner?: OwnerReference, metadata: Pod["metadata"] = {}): Pod {
  const ownerReferences = owner === undefined ? [] : [owner];
  return {
    kind: "Pod",
    metadata: { name: "p", ownerReferences, ...metadata },
    spec: requesting(1, { nodeName: "n0" }),
  };
}

function owned(kind: string, name: string, owner: OwnerReference): KubeObject {
  return objectOf("apps/v1", kind, name, { metadata: { ownerReferences: [owner] } });
}

Deno.test("Owners.of() finds the outermost built-in owner, and says who replaces the pod", () => {
  const hashed = { labels: { "pod-template-hash": "abc" } };
  const mirror = { annotations: { "kubernetes.io/config.mirror": "x" } };
  const set = by("ReplicaSet", "web-abc");
  const job = by("Job", "j", "batch/v1");
  const cases: [Pod, KubeObject[], string][] = [
    [podOf(), [], "pod/p nobody"],
    [podOf(undefined, { name: "etcd-n0", ...mirror }), [], "pod/etcd kubelet"],
    [podOf(by("Node", "n0", "v1"), { name: "etcd" }), [], "pod/etcd kubelet"],
    [podOf(set, hashed), [], "deployment/web controller"],
    [podOf(set), [], "replicaset/web-abc controller"],
    [podOf(set, hashed), [objectOf("apps/v1", "ReplicaSet", "web-abc")], "replicaset/web-abc controller"],
    [podOf(set), [owned("ReplicaSet", "web-abc", by("Deployment", "shop"))], "deployment/shop controller"],
    [podOf(set), [owned("ReplicaSet", "web-abc", by("Rollout", "r", "a.io/v1"))], "replicaset/web-abc controller"],
    [podOf(by("StatefulSet", "web-abc"), hashed), [], "statefulset/web-abc controller"],
    [podOf(job), [owned("Job", "j", by("CronJob", "c", "batch/v1"))], "cronjob/c controller"],
    [podOf(job), [owned("Job", "j", job)], "job/j controller"],
    [podOf(by("Job", "j", "batch.volcano.sh/v1")), [], "job/j operator"],
    [podOf({ ...by("Database", "d", "v1"), controller: false }), [], "database/d operator"],
  ];
  for (const [pod, objects, expected] of cases) {
    const owner = new Owners(objects).of(pod);
    assert.equal(`${ownerText(owner)} ${owner.managedBy}`, expected);
  }
});

Deno.test("Owners.standInsFor() selects by the Deployment's selector, or else by the labels that all pods share", () => {
  const pods = ["a", "b"].map((own) =>
    podOf(by("ReplicaSet", "web-abc"), { labels: { app: "web", team: "t", own, "pod-template-hash": "abc" } })
  );
  const selectorsWith = (...objects: KubeObject[]) => new Owners(objects).standInsFor(pods).map(selectorOf);
  const matchLabels = { app: "web", "pod-template-hash": "abc" };
  assert.deepEqual(selectorsWith(), [{ matchLabels: { ...matchLabels, team: "t" } }]);
  assert.deepEqual(selectorsWith(workload("Deployment", "web", 2, requesting(1))), [{ matchLabels }]);
  assert.deepEqual(selectorsWith(objectOf("apps/v1", "ReplicaSet", "web-abc")), []);
  assert.deepEqual(new Owners([]).standInsFor([podOf(by("DaemonSet", "d")), podOf()]), []);
});

Deno.test("the stand-in for a ReplicationController has plain labels as its selector", () => {
  const labels = { app: "web" };
  const [holder] = new Owners([]).standInsFor([podOf(by("ReplicationController", "web", "v1"), { labels })]);
  assert.deepEqual([holder?.apiVersion, getPath(holder, "spec", "selector")], ["v1", labels]);
  assert.deepEqual(selectorOf(holder), { matchLabels: labels });
});

Deno.test("isDump() needs a node, and a pod or a built-in workload that a cluster has seen", () => {
  const manifest = workload("Deployment", "web", 1, requesting(1));
  const observed = { ...manifest, status: { observedGeneration: 1 } };
  const seen = [podOf(), ...podsOf("Pod", "pending", [""], requesting(1)), observed];
  for (const each of seen) assert.deepEqual([isDump([node("n0"), each]), isDump([each])], [true, false]);
  for (const each of [manifest, objectOf("v1", "Pod", "p"), { ...observed, apiVersion: "a.io/v1" }]) {
    assert.equal(isDump([node("n0"), each]), false);
  }
});
