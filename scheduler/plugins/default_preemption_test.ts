import assert from "node:assert/strict";
import type { PodDisruptionBudget, PodSpec } from "../../api/gen/types.ts";
import { prng } from "../../base/prng.ts";
import { selectNode } from "../core/cycle.ts";
import { podInfo } from "../core/node_info.ts";
import { Profile } from "../core/profile.ts";
import { Snapshot } from "../core/snapshot.ts";
import { emptyListers } from "../core/listers.ts";
import { createFastEvaluator } from "../hot/evaluator.ts";
import { node, pod } from "../testing.ts";
import { defaultProfile, plugins } from "./mod.ts";

/** Nodes have 4 cpu. */
type Running = readonly [name: string, cpu: number, priority: number, startedAt?: number];

/** Returns the victims for a pod of priority 10, or the reason why there are none. */
function victims(
  nodes: readonly (readonly Running[])[],
  cpu: number,
  more: { guarded?: string; spec?: Partial<PodSpec> } = {},
): string {
  const budget: PodDisruptionBudget = { spec: { selector: { matchLabels: { name: more.guarded ?? "" } } } };
  const snapshot = new Snapshot({ ...emptyListers, budgets: () => [budget] });
  nodes.forEach((pods, i) => {
    snapshot.setNode(node(`n${i}`));
    for (const [name, cpu, priority, startedAt = 0] of pods) {
      snapshot.setPod({
        ...podInfo(pod(name, { labels: { name }, requests: { cpu: `${cpu}` }, spec: { priority } })),
        startedAt,
      }, `n${i}`);
    }
  });
  const state = () => structuredClone(snapshot.nodes.map(({ podsVersion: _, sortedPods: __, ...rest }) => rest));
  const before = state();
  const wanted = podInfo(pod("new", { requests: { cpu: `${cpu}` }, spec: { priority: 10, ...more.spec } }));
  const decision = selectNode(snapshot, wanted, { evaluator: createFastEvaluator(defaultProfile), random: prng(1) }, {
    explain: 1,
  });
  assert.deepEqual(state(), before, "all that was supposed is taken back");
  assert.ok(!decision.ok && decision.remedy !== undefined);
  return decision.remedy.kind === "preempt"
    ? decision.remedy.victims.map(({ name }) => name).join()
    : decision.remedy.message;
}

Deno.test("DefaultPreemption evicts as few pods as possible, sparing PDB-protected, then higher-priority, then older ones", () => {
  assert.equal(victims([[["a", 1, 1], ["b", 2, 2], ["c", 1, 3]]], 2), "b");
  assert.equal(victims([[["old", 2, 1, 5], ["young", 2, 1, 6]]], 2), "young");
  assert.equal(victims([[["a", 2, 1], ["b", 2, 2]]], 2, { guarded: "a" }), "b");
  assert.equal(victims([[["a", 4, 1]]], 2, { guarded: "a" }), "a", "a budget is a wish");
});

Deno.test("DefaultPreemption picks the node by PDB violations, highest victim priority, sum of priorities, and latest start", () => {
  assert.equal(victims([[["a", 4, 1]], [["b", 4, 5]]], 4, { guarded: "a" }), "b");
  assert.equal(victims([[["a", 2, 4], ["b", 2, 4]], [["c", 4, 5]]], 4), "a,b");
  assert.equal(victims([[["a", 2, 4], ["b", 2, -9]], [["c", 4, 4]]], 4), "c");
  assert.equal(victims([[["a", 4, 1, 1]], [["b", 4, 1, 3]], [["c", 4, 1, 2]]], 4), "b");
});

Deno.test("DefaultPreemption evicts the pods that violate anti-affinity, and no pod needlessly", () => {
  const term = { labelSelector: { matchLabels: { name: "b" } }, topologyKey: "kubernetes.io/hostname" };
  const rules = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
  assert.equal(victims([[["a", 1, 1], ["b", 1, 2]]], 1, { spec: { affinity: { podAntiAffinity: rules } } }), "b");
  assert.match(victims([[["a", 1, 1]]], 1, { spec: { affinity: { podAffinity: rules } } }), /not helpful/);
  assert.equal(
    victims([[["a", 1, 1], ["b", 3, 10]], [["c", 4, 10]]], 2),
    "preemption: 0/2 nodes are available: 1 Insufficient cpu, 1 No preemption victims found for incoming pod.",
  );
});

Deno.test("DefaultPreemption's fast path on resource sums chooses the same victims as running every filter", () => {
  // A filter that is not compiled may read anything, so it rules the sums out.
  const asking = new Profile([...plugins, { name: "Passes", filter: { reject: () => [] } }]);
  let preemptions = 0;
  for (let seed = 0; seed < 300; seed++) {
    const random = prng(seed);
    const some = (name: string, priority: number, cpuMax: number) => {
      const requests = { cpu: `${random.int(cpuMax + 1)}`, memory: `${random.int(4)}Gi` };
      return podInfo(pod(name, { requests, spec: { priority } }));
    };
    const snapshot = new Snapshot();
    for (let i = 0; i < 4; i++) {
      const taints = random.int(5) === 0 ? [{ key: "closed", effect: "NoSchedule" }] : [];
      snapshot.setNode(
        node(`n${i}`, { allocatable: { cpu: "4", memory: "8Gi", pods: `${4 + random.int(2)}` }, taints }),
      );
      for (let j = 0; j < 4; j++) snapshot.setPod(some(`p${i}-${j}`, random.int(12), 2), `n${i}`);
      if (random.int(3) === 0) {
        snapshot.nominations.set({ pod: some(`w${i}`, 9 + random.int(3), 2), node: `n${i}`, victims: [] });
      }
    }
    const wanted = some("new", 10, 4);
    const [bySums, byFilters] = [defaultProfile, asking].map((profile) =>
      selectNode(snapshot, wanted, { evaluator: createFastEvaluator(profile), random: prng(seed) }, { explain: 1 })
    );
    assert.deepEqual(bySums, byFilters, `seed ${seed}`);
    if (bySums?.ok === false && bySums.remedy?.kind === "preempt") preemptions++;
  }
  assert.ok(preemptions > 100, `only ${preemptions} preemptions`);
});
