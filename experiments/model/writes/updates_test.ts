import assert from "node:assert/strict";
import type { KubeObject } from "../../../api/meta.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { uncheckedInput } from "../../input/testing.ts";
import { contentsOf } from "../contents.ts";
import { updatesOf } from "./updates.ts";

async function add(cluster: readonly object[], application: readonly object[]): Promise<string> {
  const files = { "app.yaml": application };
  const outcome = await benchOn([node("n0"), ...cluster], (at) => ({ add: [`${at}/app.yaml`] }), files);
  const { verdict, summary } = answerIn(outcome);
  return `${verdict}: ${summary}`;
}

const quotaOf = (hard: object) => objectOf("v1", "ResourceQuota", "q", { spec: { hard } });
const pods = podsOf("StatefulSet", "db", ["n0", "n0", "n0"], requesting(1));

Deno.test("an update that may never replace all pods is not said not to fit because of their successors", async () => {
  const cluster = [quotaOf({ "requests.cpu": "4" }), workload("StatefulSet", "db", 3, requesting(1)), ...pods];
  const setOf = (cpu: number, updateStrategy: object) =>
    workload("StatefulSet", "db", 3, requesting(cpu), { updateStrategy });
  const big = workload("Deployment", "big", 1, requesting(2));
  for (const strategy of [{ type: "OnDelete" }, { rollingUpdate: { partition: 2 } }]) {
    assert.match(await add(cluster, [setOf(2, strategy)]), /^unknown: These workloads may be counted with their new/);
    assert.match(await add(cluster, [setOf(1, strategy), big]), /^does not fit/);
    const elsewhere = workload("Deployment", "other/huge", 1, requesting(100));
    assert.match(await add(cluster, [setOf(2, strategy), elsewhere]), /^does not fit/);
  }
  assert.match(await add(cluster, [setOf(2, { type: "RollingUpdate" })]), /^does not fit/);
});

Deno.test("a pod may get the room that the successors of such an update are counted with", async () => {
  const urgent = objectOf("scheduling.k8s.io/v1", "PriorityClass", "urgent", { value: 10 });
  const cluster = [urgent, workload("StatefulSet", "db", 3, requesting(1)), ...pods];
  const larger = workload("StatefulSet", "db", 3, requesting(2, { priorityClassName: "urgent" }), {
    updateStrategy: { type: "OnDelete" },
  });
  const answer = await add(cluster, [larger, workload("Deployment", "other/web", 1, requesting(4))]);
  assert.match(answer, /^unknown: These workloads may be counted with their new/);
});

Deno.test("claims that a scale-down deletes may free the quota that other pods lack", async () => {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const setOf = (name: string, replicas: number, whenScaled: string) =>
    workload("StatefulSet", name, replicas, requesting(1), {
      volumeClaimTemplates: [{ metadata: { name: "d" }, spec }],
      persistentVolumeClaimRetentionPolicy: { whenScaled },
    });
  const claims = [0, 1, 2].map((i) => objectOf("v1", "PersistentVolumeClaim", `d-db-${i}`, { spec }));
  const answerFor = (replicas: number, whenScaled: string) =>
    add([quotaOf({ persistentvolumeclaims: "3" }), setOf("db", 3, whenScaled), ...pods, ...claims], [
      setOf("db", replicas, whenScaled),
      setOf("cache", 2, whenScaled),
    ]);
  assert.match(await answerFor(1, "Delete"), /^unknown: These StatefulSets delete claims when they shrink/);
  assert.match(await answerFor(1, "Retain"), /^does not fit/);
  assert.match(await answerFor(3, "Delete"), /^does not fit/);
});

Deno.test("a bare pod is not said to be lost to a successor that may never be created", async () => {
  const urgent = objectOf("scheduling.k8s.io/v1", "PriorityClass", "urgent", { value: 10 });
  const bare = objectOf("v1", "Pod", "bare", { spec: requesting(4, { nodeName: "n0" }) });
  const cluster = [urgent, workload("StatefulSet", "db", 3, requesting(1)), ...pods, bare];
  const answerFor = (type: string) =>
    add(cluster, [
      workload("StatefulSet", "db", 3, requesting(2, { priorityClassName: "urgent" }), { updateStrategy: { type } }),
    ]);
  assert.match(await answerFor("OnDelete"), /^unknown: These workloads may be counted with their new.*is lost/);
  assert.match(await answerFor("RollingUpdate"), /^does not fit.*is lost/);
});

Deno.test("a manifest that states the default partition is not told to state it", async () => {
  const setOf = (rollingUpdate: object) =>
    workload("StatefulSet", "db", 3, requesting(1), { updateStrategy: { type: "RollingUpdate", rollingUpdate } });
  const cluster = [setOf({ partition: 2 }), ...pods];
  for (const unstated of [{}, { partition: null }]) {
    assert.match(await add(cluster, [setOf(unstated)]), /^unknown.*partition.*State them/);
  }
  assert.match(await add(cluster, [setOf({ partition: 0 })]), /^fits/);
});

Deno.test("the advice for a stuck rollout covers a quota on revisions", async () => {
  const earlier = { ...workload("StatefulSet", "db", 3, requesting(1)), status: { observedGeneration: 1 } };
  const cluster = [quotaOf({ "count/controllerrevisions.apps": "0" }), earlier, ...pods];
  const answer = await add(cluster, [workload("StatefulSet", "db", 3, requesting(2))]);
  assert.match(answer, /^unknown: These workloads may get stuck.*ControllerRevisions is full, raise it/);
});

Deno.test("fewer replicas may make room for a pod, unless it is larger than every node", async () => {
  const unstated = workload("StatefulSet", "db", 0, requesting(1), { replicas: undefined });
  const beside = (cpu: number) => add(pods, [unstated, workload("Deployment", "web", 1, requesting(cpu))]);
  assert.match(await beside(7), /^unknown.*drop to 1/);
  assert.match(await beside(100), /^does not fit/);
});

Deno.test("an update gets a remark on a pause, a partition, new ordinals or deleted claims only if that has an effect", () => {
  const setOf = (replicas: number, spec: object) => workload("StatefulSet", "db", replicas, requesting(1), spec);
  const cluster = uncheckedInput([
    node("n0"),
    setOf(3, {}),
    ...pods,
    quotaOf({ pods: "9", persistentvolumeclaims: "9" }),
  ]);
  const before = contentsOf(cluster);
  const partitioned = (replicas: number, partition: number) =>
    setOf(replicas, { updateStrategy: { rollingUpdate: { partition } } });
  const paused = (replicas: number) => workload("Deployment", "web", replicas, requesting(1), { paused: true });
  const deleting = { persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" } };
  const cases: [code: string, remarked: KubeObject, unremarked: KubeObject][] = [
    ["paused", paused(1), paused(0)],
    ["grows-below-partition", partitioned(4, 4), partitioned(4, 3)],
    ["ordinals-exchanged", setOf(3, { ordinals: { start: 1 } }), setOf(2, { ordinals: { start: 1 } })],
    ["claim-quota-kept", setOf(2, deleting), setOf(3, deleting)],
  ];
  const update = { cluster, before, after: before, unchanged: new Set<string>(), playsRollouts: true };
  for (const [code, ...manifests] of cases) {
    assert.deepEqual(
      manifests.map((each) => updatesOf([each], update).remarks.some((remark) => remark.code === code)),
      [true, false],
      code,
    );
  }
});
