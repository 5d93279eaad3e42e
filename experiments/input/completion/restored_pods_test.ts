import assert from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { mirrorAnnotation } from "../../../api/pods.ts";
import { deployment, objectOf } from "../../../tests/kit/objects.ts";
import type { Assumption } from "../../objects/assumption.ts";
import { assumedIn, fieldOf, namesIn, uncheckedInput } from "../testing.ts";
import type { Input } from "../types.ts";
import { clearAdmittedFields, restoredOwnerOf, restorePods, revisionLabel } from "./restored_pods.ts";

function podOf(kind: string, metadata: object = {}, spec: object = {}): Pod {
  const ownerReferences = [{ apiVersion: "apps/v1", kind, name: "web-1", uid: "1", controller: true }];
  return objectOf("v1", "Pod", "a", {
    metadata: { ownerReferences, ...metadata },
    spec: { nodeName: "n", restartPolicy: "Always", containers: [], ...spec },
  });
}

function restored(...objects: KubeObject[]): Input {
  const assumptions: Assumption[] = [];
  return { ...uncheckedInput(restorePods(objects, [objectOf("v1", "Node", "n")], assumptions)), assumptions };
}

Deno.test("a missing ReplicaSet gets its Deployment's template, or in a rollout what its pods share", () => {
  const labels = { app: "web", "pod-template-hash": "1" };
  for (const [updatedReplicas, containers] of [[2, [{ name: "new" }]], [1, []]] as const) {
    const pods = ["a", "b"].map((name) => podOf("ReplicaSet", { name, labels: { ...labels, name } }));
    const owner: object = {
      ...deployment("web", { containers: [{ name: "new" }] }),
      status: { replicas: 2, updatedReplicas },
    };
    const result = restored(owner, ...pods);
    assert.deepEqual(fieldOf(result, "replicaset/web-1", "spec.template.spec.containers"), containers);
    assert.deepEqual(fieldOf(result, "replicaset/web-1", "spec.selector.matchLabels"), labels);
    assert.deepEqual(result.objects.map(({ object }) => restoredOwnerOf(object)), [
      undefined,
      "deployment/web",
      "replicaset/web-1",
      "replicaset/web-1",
    ]);
    assert.deepEqual(assumedIn(result), ["replicaset/web-1"]);
  }
});

Deno.test("a StatefulSet's pods get its newest revision, which is stated if they had another", () => {
  for (const [revision, assumed] of [["new", []], ["old", ["statefulset/web-1 status"]]] as const) {
    const owner = objectOf("apps/v1", "StatefulSet", "web-1", { status: { updateRevision: "new" } });
    const result = restored(owner, podOf("StatefulSet", { labels: { [revisionLabel]: revision } }));
    assert.deepEqual([fieldOf(result, "pod/a", `metadata.labels.${revisionLabel}`), assumedIn(result)], [
      "new",
      assumed,
    ]);
  }
});

Deno.test("an unready pod stays unready, a Job's pod goes on running, and a static pod stays with its node", () => {
  const marksOf = (pod: Pod) => JSON.stringify(restored(pod).objects).match(/never-ready|exit-after|DaemonSet|Exists/g);
  const running = (status: string): Pod => ({
    ...podOf("Other"),
    status: { phase: "Running", conditions: [{ type: "Ready", status }] },
  });
  assert.equal(marksOf(running("True")), null);
  assert.deepEqual(marksOf(running("False")), ["never-ready"]);
  assert.deepEqual(marksOf(podOf("Job")), ["exit-after"]);
  assert.deepEqual(marksOf(podOf("Node", { annotations: { [mirrorAnnotation]: "1" } })), ["DaemonSet", "Exists"]);
});

Deno.test("clearAdmittedFields() states a priority or an overhead only if a new pod would get another", () => {
  const high = objectOf("scheduling.k8s.io/v1", "PriorityClass", "high", { value: 7 });
  const assumedFor = (spec: object) => assumedIn({ assumptions: clearAdmittedFields([high, podOf("Job", {}, spec)]) });
  assert.deepEqual(assumedFor({}), []);
  assert.deepEqual(assumedFor({ priorityClassName: "high", priority: 7 }), []);
  assert.deepEqual(assumedFor({ priority: 7, overhead: { cpu: "1" } }), ["pod/a priority", "pod/a overhead"]);
});

Deno.test("a pending pod is restored, unlike a pod of an unknown node and a ReplicaSet without replicas", () => {
  const scaled = (kind: string, replicas: number) => objectOf("apps/v1", kind, "a", { spec: { replicas } });
  const cases = [
    [podOf("Job", {}, { nodeName: "" }), 1],
    [podOf("Job", {}, { nodeName: "gone" }), 0],
    [scaled("ReplicaSet", 0), 0],
    [scaled("ReplicaSet", 1), 1],
    [scaled("Deployment", 0), 1],
  ] as const;
  for (const [object, count] of cases) assert.equal(restored(object).objects.length, count);
});

Deno.test("a restored pod loses its devices, and the expressions that the API made of its matchLabelKeys", () => {
  const rule = { matchLabelKeys: ["hash"], labelSelector: { matchExpressions: [{ key: "hash" }, { key: "app" }] } };
  const result = restored(podOf("Job", {}, { topologySpreadConstraints: [rule], resourceClaims: [{ name: "gpu" }] }));
  assert.deepEqual(rule.labelSelector.matchExpressions, [{ key: "app" }]);
  assert.deepEqual(assumedIn(result), ["job/web-1", "pod/a resourceClaims"]);
});

Deno.test("only a built-in owner adopts its pods, and a pod without an owner needs no assumption", () => {
  const ownerOf = (apiVersion: string, kind: string) => ({
    ownerReferences: [{ apiVersion, kind, name: "web-1", uid: "1", controller: true }],
  });
  const foreign = restored(podOf("", ownerOf("a.example/v1", "ReplicaSet")));
  assert.deepEqual(namesIn(foreign), ["pod/a"]);
  assert.match(foreign.assumptions[0]?.assumed ?? "", /nothing replaces/);
  assert.deepEqual(assumedIn(restored(podOf("", { ownerReferences: [] }))), []);
});

Deno.test("a DaemonSet's pods get one revision, which is stated only if they had several", () => {
  const assumedFor = (...revisions: string[]) =>
    assumedIn(restored(
      objectOf("apps/v1", "DaemonSet", "web-1"),
      ...revisions.map((each) => podOf("DaemonSet", { labels: { [revisionLabel]: each } })),
    ));
  assert.deepEqual([assumedFor("a", "a"), assumedFor("a", "b")], [[], ["daemonset/web-1 status"]]);
});

Deno.test("a pod for Windows loses its system, and alone gets the settings that Pod Security then requires", () => {
  for (const name of ["windows", "linux"]) {
    const result = restored(podOf("Job", {}, { os: { name }, containers: [{ name: "c" }] }));
    assert.equal(fieldOf(result, "pod/a", "spec.os"), undefined);
    assert.equal(JSON.stringify(result.objects).includes("RuntimeDefault"), name === "windows");
  }
});
