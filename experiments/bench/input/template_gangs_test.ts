import assert from "node:assert/strict";
import type { ObjectMeta, PodSpec } from "../../../api/gen/types.ts";
import { node, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { benchOn } from "../test_cluster.ts";

interface Spelling {
  readonly apiVersion: string;
  readonly kind: string;
  specFor(minimum: number): object;
  readonly metadata?: ObjectMeta;
  readonly podSpec?: Partial<PodSpec>;
}

const coscheduling: Spelling = {
  apiVersion: "scheduling.x-k8s.io/v1alpha1",
  kind: "PodGroup",
  specFor: (minMember) => ({ minMember }),
  metadata: { labels: { "scheduling.x-k8s.io/pod-group": "g" } },
};
const volcano: Spelling = {
  ...coscheduling,
  apiVersion: "scheduling.volcano.sh/v1beta1",
  metadata: { annotations: { "scheduling.k8s.io/group-name": "g" } },
};
const kueue: Spelling = {
  apiVersion: "kueue.x-k8s.io/v1beta1",
  kind: "Workload",
  specFor: (minimum) => ({ podSets: [{ count: 1 }, { count: 9, minCount: minimum - 1 }] }),
  metadata: { labels: { "kueue.x-k8s.io/pod-group-name": "g" } },
};
const kubernetes: Spelling = {
  apiVersion: "scheduling.k8s.io/v1alpha2",
  kind: "PodGroup",
  specFor: (minCount) => ({ schedulingPolicy: { gang: { minCount } } }),
  podSpec: { schedulingGroup: { podGroupName: "g" } },
};

function group({ apiVersion, kind, specFor }: Spelling, minimum: number, metadata: ObjectMeta = {}) {
  return { apiVersion, kind, metadata: { name: "g", ...metadata }, spec: specFor(minimum) };
}

/** Returns a Deployment whose pods ask for one CPU each, and name the group `g`. */
function member({ metadata, podSpec }: Spelling, key: string, replicas: number) {
  const labels = { app: key.replace(/.*\//, ""), ...metadata?.labels };
  const template = { metadata: { ...metadata, labels }, spec: requesting(1, podSpec) };
  return workload("Deployment", key, replicas, template.spec, { template });
}

async function place(objects: readonly object[], { cpu, pods }: { cpu: number; pods: number }) {
  const { report } = await benchOn([node("n0", { cpu }), ...objects], { pods });
  return { bound: report.runs[0]?.bound, notes: report.notes.join("\n") };
}

Deno.test("the workloads of one group are a gang with its minimum, in each system and in each copy", async () => {
  for (const spelling of [coscheduling, volcano, kueue, kubernetes]) {
    const members = [member(spelling, "leader", 1), member(spelling, "worker", 3)];
    const whole = await place([group(spelling, 4), ...members], { cpu: 7, pods: 8 });
    assert.equal(whole.bound, 4, spelling.apiVersion);
    assert.doesNotMatch(whole.notes, /Left out|Gangs/);
    assert.equal((await place([group(spelling, 3), ...members], { cpu: 3, pods: 4 })).bound, 3, spelling.apiVersion);
  }
});

Deno.test("a gang whose group is not in its namespace needs all its pods, and the report names it", async () => {
  const objects = [
    group(coscheduling, 2, { namespace: "a" }),
    member(coscheduling, "a/web", 4),
    member(coscheduling, "b/web", 4),
  ];
  const { bound, notes } = await place(objects, { cpu: 3, pods: 8 });
  assert.equal(bound, 3);
  assert.match(notes, /need all their pods[^:]*: b\.g\.$/m);
  assert.equal((await place(objects.toSpliced(1, 1), { cpu: 3, pods: 4 })).bound, 0);
});

Deno.test("a gang with fewer pods than its minimum is filled up with copies, and the report names it", async () => {
  const { bound, notes } = await place([group(coscheduling, 3), member(coscheduling, "web", 1)], { cpu: 5, pods: 6 });
  assert.equal(bound, 3);
  assert.match(notes, /fewer pods than their minimum[^:]*: default\.g\./);
});

Deno.test("the report names a gang that --pods cuts short, and a Job of Kueue that lacks its Workload", async () => {
  const gang = [group(coscheduling, 3), member(coscheduling, "web", 3)];
  assert.match((await place(gang, { cpu: 5, pods: 5 })).notes, /start below their minimum.*: 1\. The first has 2 of 3/);
  const job = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: "train", labels: { "kueue.x-k8s.io/queue-name": "team" } },
    spec: { parallelism: 4, template: { spec: requesting(1, { restartPolicy: "Never" }) } },
  };
  assert.match((await place([job], { cpu: 4, pods: 4 })).notes, /Jobs of Kueue that are drawn as single pods.*: train/);
});

Deno.test("a workload of a dump is in the gang that only its pods name, or whose Workload it owns", async () => {
  const pods = podsOf("Deployment", "web", ["n0", "", "", ""], requesting(1))
    .map((pod) => ({ ...pod, metadata: { ...pod.metadata, ...volcano.metadata } }));
  const web = workload("Deployment", "web", 4, requesting(1));
  const owner = { apiVersion: "batch/v1", kind: "Job", name: "train", uid: "train" };
  const job = {
    apiVersion: owner.apiVersion,
    kind: owner.kind,
    metadata: { name: owner.name, uid: owner.uid },
    spec: { parallelism: 4, template: { spec: requesting(1, { restartPolicy: "Never" }) } },
  };
  for (
    const objects of [
      [group(volcano, 4), ...pods],
      [group(volcano, 4), web, ...pods],
      [group(kueue, 4, { ownerReferences: [owner] }), job],
    ]
  ) assert.equal((await place(objects, { cpu: 7, pods: 8 })).bound, 4);
});
