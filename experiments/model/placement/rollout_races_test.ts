/** An oracle tries every order in which the controllers of a few workloads can create and delete their pods. */
import assert from "node:assert/strict";
import type { PodSpec } from "../../../api/gen/types.ts";
import { node, objectOf, podsOf, requesting, workload } from "../../../tests/kit/objects.ts";
import { chooser } from "../../../tests/kit/random.ts";
import { seedsOfVariable } from "../../../tests/kit/seeds.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";
import { hostLabel } from "../../objects/shapes.ts";

type Size = readonly [cpu: number, memory: number];

interface Update {
  readonly name: string;
  readonly replicas: number;
  /** A surge creates a pod before it deletes one, and a StatefulSet deletes one first. */
  readonly strategy: "surge" | "StatefulSet" | "Recreate";
  readonly before: Size;
  readonly after: Size;
}

type Counts = readonly (readonly [old: number, created: number])[];

function usageOf(updates: readonly Update[], counts: Counts, resource: 0 | 1): number {
  return updates.reduce((sum, { before, after }, i) => {
    const [old = 0, created = 0] = counts[i] ?? [];
    return sum + old * before[resource] + created * after[resource];
  }, 0);
}

function canStick(updates: readonly Update[], limit: Size): boolean {
  const seen = new Set<string>();
  function leadsToStuck(counts: Counts): boolean {
    if (seen.has(`${counts}`)) return false;
    seen.add(`${counts}`);
    const next = updates.flatMap(({ replicas, strategy }, i) => {
      const [old = 0, created = 0] = counts[i] ?? [];
      const total = old + created;
      const deletes = old > 0 && { surge: total > replicas, StatefulSet: total === replicas, Recreate: true }[strategy];
      if (deletes) return [counts.with(i, [old - 1, created])];
      const grown = counts.with(i, [old, created + 1]);
      const fits = usageOf(updates, grown, 0) <= limit[0] && usageOf(updates, grown, 1) <= limit[1];
      return created < replicas && fits ? [grown] : [];
    });
    if (next.length > 0) return next.some(leadsToStuck);
    return updates.some(({ replicas }, i) => counts[i]?.[1] !== replicas);
  }
  return leadsToStuck(updates.map(({ replicas }) => [replicas, 0]));
}

function specOf([cpu, memory]: Size, image: string): PodSpec {
  return { containers: [{ name: "c", image, resources: { requests: { cpu: `${cpu}`, memory: `${memory}Gi` } } }] };
}

async function verdictOn(updates: readonly Update[], limit: Size, isQuota: boolean): Promise<string> {
  const strategies = {
    surge: { strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } },
    StatefulSet: {},
    Recreate: { strategy: { type: "Recreate" } },
  };
  const kindOf = ({ strategy }: Update) => strategy === "StatefulSet" ? strategy : "Deployment";
  const workloadOf = (each: Update, spec: PodSpec) =>
    workload(kindOf(each), each.name, each.replicas, spec, strategies[each.strategy]);
  const allocatable = isQuota ? { cpu: "99", memory: "99Gi" } : { cpu: `${limit[0]}`, memory: `${limit[1]}Gi` };
  const hard = { cpu: `${limit[0]}`, memory: `${limit[1]}Gi` };
  const cluster = [
    { ...node("n0"), status: { allocatable: { ...allocatable, pods: "99" } } },
    ...isQuota ? [objectOf("v1", "ResourceQuota", "q", { spec: { hard } })] : [],
    ...updates.flatMap((each) => [
      { ...workloadOf(each, specOf(each.before, "app")), status: { observedGeneration: 1 } },
      ...podsOf(kindOf(each), each.name, Array(each.replicas).fill("n0"), specOf(each.before, "app")),
    ]),
  ];
  const manifests = { "app.yaml": updates.map((each) => workloadOf(each, specOf(each.after, "app:2"))) };
  return answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), manifests)).verdict;
}

for (const isQuota of [true, false]) {
  Deno.test(`rollouts that share a ${isQuota ? "quota" : "node"} fit only if no order leaves one stuck`, async () => {
    const wrong: number[] = [];
    const counts = { stuck: 0, safe: 0, passed: 0 };
    for (const seed of seedsOfVariable("ROLLOUT_SEEDS", 60)) {
      const choose = chooser(seed);
      const updates = choose(["a", "b"], ["a", "b", "c"]).map((name): Update => {
        const before: Size = [choose(1, 2, 3, 4), choose(1, 2)];
        const after: Size = [choose(before[0], 1, 2, 3, 4), choose(before[1], before[1], 1, 3)];
        const strategy = choose<Update["strategy"]>("surge", "surge", "StatefulSet", "Recreate");
        return { name, replicas: choose(1, 2, 3), strategy, before, after };
      });
      // The first state and the last both fit.
      const ends = [true, false].map((isOld): Counts => updates.map(({ replicas: n }) => isOld ? [n, 0] : [0, n]));
      const mostOf = (resource: 0 | 1) => Math.max(...ends.map((each) => usageOf(updates, each, resource)));
      const limit: Size = [mostOf(0) + choose(0, 1, 2, 3, 4), mostOf(1) + choose(1, 2, 9, 9)];
      const fits = await verdictOn(updates, limit, isQuota) === "fits";
      const sticks = canStick(updates, limit);
      if (fits && sticks) wrong.push(seed);
      counts[sticks ? "stuck" : "safe"]++;
      if (fits) counts.passed++;
    }
    assert.deepEqual(wrong, [], "these seeds fit, and can get stuck");
    assert.ok(counts.stuck > 0 && counts.passed >= 0.7 * counts.safe, JSON.stringify(counts));
  });
}

const surging = { strategy: { rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } };

/** Returns a running workload with a pod on each of those nodes. */
function running(kind: string, name: string, nodeNames: readonly string[], spec: PodSpec): object[] {
  const object = { ...workload(kind, name, nodeNames.length, spec), status: { observedGeneration: 1 } };
  return [object, ...podsOf(kind, name, nodeNames, spec)];
}

async function verdictOnAdding(cluster: readonly object[], ...manifests: object[]): Promise<string> {
  return answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), { "app.yaml": manifests })).verdict;
}

Deno.test("a workload that gains replicas may take the node that another rollout needs", async () => {
  const cluster = (cpu: number) => [
    node("n0", { cpu }),
    ...running("Deployment", "a", ["n0"], requesting(3)),
    ...running("Deployment", "b", ["n0"], requesting(1)),
    ...running("Deployment", "c", ["n0"], requesting(1)),
  ];
  const manifests = [
    workload("Deployment", "a", 1, requesting(4), surging),
    workload("Deployment", "b", 1, requesting(2), surging),
    workload("Deployment", "c", 3, requesting(1), { strategy: { type: "Recreate" } }),
  ];
  assert.equal(await verdictOnAdding(cluster(11), ...manifests), "unknown");
  assert.equal(await verdictOnAdding(cluster(12), ...manifests), "fits");
});

Deno.test("a pod of the same size may move to the only node that another rollout can use", async () => {
  const pinned = requesting(1, { nodeSelector: { [hostLabel]: "n0" } });
  const cluster = [
    node("n0", { cpu: 4 }),
    node("n1", { cpu: 3 }),
    ...running("Deployment", "a", ["n0"], pinned),
    ...running("Deployment", "b", ["n1"], requesting(3)),
  ];
  const manifests = [
    workload("Deployment", "a", 1, pinned, surging),
    workload("Deployment", "b", 1, requesting(3), surging),
  ];
  assert.equal(await verdictOnAdding(cluster, ...manifests), "unknown");
});

Deno.test("a rollout is doubted if it preempts a pod in only one order", async () => {
  const high = requesting(2, { priorityClassName: "high" });
  const cluster = [
    node("n0", { cpu: 6 }),
    objectOf("scheduling.k8s.io/v1", "PriorityClass", "high", { value: 9 }),
    ...running("Deployment", "a", ["n0"], { ...high, priority: 9 }),
    ...running("StatefulSet", "b", ["n0"], requesting(1)),
  ];
  const manifests = [workload("Deployment", "a", 1, high, surging), workload("StatefulSet", "b", 1, requesting(3))];
  assert.equal(await verdictOnAdding(cluster, ...manifests), "unknown");
});

Deno.test("an old ReplicaSet that grows may take the quota that another workload's scale-down frees", async () => {
  const cluster = [
    node("n0", { cpu: 99 }),
    objectOf("v1", "ResourceQuota", "q", { spec: { hard: { cpu: "8" } } }),
    ...running("Deployment", "a", ["n0"], requesting(2)),
    ...running("Deployment", "b", ["n0", "n0", "n0"], requesting(2)),
  ];
  const manifests = [
    workload("Deployment", "a", 3, requesting(1), surging),
    workload("Deployment", "b", 1, requesting(2), { strategy: { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } } }),
  ];
  assert.equal(await verdictOnAdding(cluster, ...manifests), "unknown");
});

Deno.test("the answer says that several rollouts were not tried in every order", async () => {
  const cluster = [node("n0"), ...["a", "b"].flatMap((name) => running("Deployment", name, ["n0"], requesting(1)))];
  for (const names of [["a"], ["a", "b"]]) {
    const manifests = { "app.yaml": names.map((name) => workload("Deployment", name, 1, requesting(2))) };
    const { summary } = answerIn(await benchOn(cluster, (at) => ({ add: [`${at}/app.yaml`] }), manifests));
    assert.equal(summary.includes("only a few orders"), names.length > 1);
  }
});

Deno.test("a new workload may wait for the room that a rollout frees", async () => {
  const cluster = [
    node("n0"),
    ...running("StatefulSet", "a", ["n0"], requesting(6)),
    ...running("StatefulSet", "b", ["n0"], requesting(1)),
  ];
  const manifests = [
    workload("Deployment", "new", 1, requesting(4)),
    ...["a", "b"].map((name) => workload("StatefulSet", name, 1, requesting(1))),
  ];
  assert.equal(await verdictOnAdding(cluster, ...manifests), "fits");
});

Deno.test("the finished pod of a last hook may take the quota of a rollout for which Helm does not wait", async () => {
  const quota = (count: string) => objectOf("v1", "ResourceQuota", "q", { spec: { hard: { "count/pods": count } } });
  const cluster = [node("n0"), ...running("Deployment", "a", ["n0", "n0"], requesting(1))];
  const hook = objectOf("batch/v1", "Job", "task", {
    metadata: { annotations: { "helm.sh/hook": "post-upgrade" } },
    spec: { template: { spec: requesting(1, { restartPolicy: "Never" }) } },
  });
  const manifests = [workload("Deployment", "a", 2, requesting(1), surging), hook];
  assert.equal(await verdictOnAdding([...cluster, quota("3")], ...manifests), "unknown");
  assert.equal(await verdictOnAdding([...cluster, quota("4")], ...manifests), "fits");
});
