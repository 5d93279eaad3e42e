/** An oracle tries every order in which the controllers of a few workloads can create and delete their pods. */
import assert from "node:assert/strict";
import type { PodSpec } from "../../../api/gen/types.ts";
import { node, objectOf, podsOf, workload } from "../../../tests/kit/objects.ts";
import { chooser } from "../../../tests/kit/random.ts";
import { seedsOfVariable } from "../../../tests/kit/seeds.ts";
import { answerIn, benchOn } from "../../bench/test_cluster.ts";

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
