import assert from "node:assert/strict";
import {
  absentNodeCode,
  absoluteBalanceBaseline,
  createScoreEngine,
  type EngineOptions,
  nodeColumns,
} from "../../asm/mod.ts";
import { must } from "../../base/assert.ts";
import { type Prng, prng } from "../../base/prng.ts";
import { selectNode } from "../core/cycle.ts";
import { emptyListers } from "../core/listers.ts";
import { podInfo } from "../core/node_info.ts";
import { Profile } from "../core/profile.ts";
import { referenceEvaluator } from "../core/reference.ts";
import { Snapshot } from "../core/snapshot.ts";
import { defaultProfile, plugins } from "../plugins/mod.ts";
import { balanceScore } from "../plugins/node_resources_balanced_allocation.ts";
import { scoreForStrategy } from "../plugins/scoring_strategy.ts";
import { randomNode, randomPod, randomStrategy, withRandomTerms } from "../testing.ts";
import { createFastEvaluator } from "./evaluator.ts";
import { scalarKernel } from "./scalar_kernel.ts";

const seeds = Number(Deno.env.get("SCHEDULER_SEEDS") ?? 30);

function randomOptions(random: Prng): EngineOptions {
  const strategy = random.int(2) === 0 ? undefined : scoreForStrategy(randomStrategy(random)).strategy;
  return {
    strategy: strategy && { ...strategy, weights: strategy.resources.map(({ weight }) => weight) },
    isBalanceAbsolute: random.int(2) === 0,
  };
}

Deno.test("the WASM scorer's floating-point shortcuts give the same scores as the reference code at rounding boundaries", () => {
  let engine = createScoreEngine(70, 1);
  for (let seed = 1; seed <= seeds * 100; seed++) {
    const random = prng(seed);
    if (seed % 25 === 0) engine = createScoreEngine(70, 1, randomOptions(random));
    const twin = scalarKernel(engine);
    const upTo = (bits: number) => Math.floor(random.next() * 2 ** random.int(bits + 1));
    const cpu = upTo(19);
    const memory = upTo(44);
    const request = { cpu, memory, ephemeral: 0, any: true, nonZeroCpu: cpu || 100, nonZeroMemory: memory || 2 ** 27 };
    const weights = { fit: random.int(101), balance: random.int(4), taints: 3, affinity: 2 };
    /** With the pod, a whole percentage is used, give or take a few units or a few errors of float32. */
    const usedOf = (capacity: number, wanted: number) => {
      const off = random.int(2) === 0 ? random.int(3) - 1 : (random.next() - 0.5) * capacity * 2 ** -random.int(24);
      return Math.max(0, Math.round(capacity * random.int(104) / 100 + off) - wanted);
    };
    const count = 1 + random.int(70);
    engine.scored.forEach(({ allocatable, used }, resource) => {
      const wanted = engine.wanted[resource] = random.int(8) === 0 ? -1 : upTo(44);
      for (let i = 0; i < count; i++) {
        // Capacities just below 2^43 are the largest that float64 handles. Some requests miss a percentage by 1 / capacity.
        const capacity = allocatable[i] = random.int(4) === 0
          ? 2 ** 43 - upTo(42)
          : upTo(50) * (random.int(2) === 0 ? 1 : 4);
        used[i] = usedOf(capacity, wanted);
      }
    });
    for (let i = 0; i < count; i++) {
      const allocatable = { cpu: cpu * random.int(3) + upTo(21), memory: memory * random.int(3) + upTo(50) };
      const used = { cpu: usedOf(allocatable.cpu, cpu), memory: usedOf(allocatable.memory, memory) };
      const set = (column: number, value: number) => must(engine.columns[column], "it exists")[i] = value;
      set(nodeColumns.allocCpu, allocatable.cpu);
      set(nodeColumns.allocMemory, allocatable.memory);
      set(nodeColumns.allocPods, 1);
      set(nodeColumns.usedCpu, used.cpu);
      set(nodeColumns.usedMemory, used.memory);
      set(nodeColumns.nonZeroCpu, usedOf(allocatable.cpu, request.nonZeroCpu));
      set(nodeColumns.nonZeroMemory, usedOf(allocatable.memory, request.nonZeroMemory));
      set(
        nodeColumns.balance,
        engine.options.isBalanceAbsolute ? absoluteBalanceBaseline : balanceScore(used, allocatable),
      );
      engine.derive(i);
    }
    engine.slot(0).code.fill(0).fill(absentNodeCode, count);
    const [got, expected] = [engine, twin].map((kernel) => {
      kernel.filter(count, 0, false, request);
      kernel.score(count, 0, request, weights);
      return { scores: engine.scores.slice(0, count), result: engine.result.slice() };
    });
    assert.deepEqual(got, expected, `seed ${seed}`);
  }
});

Deno.test("selectNode() gives the same nodes, messages and preemption victims with the WASM evaluator as with plugins", () => {
  // A filter that is not compiled keeps preemption from its shortcuts.
  const reference = referenceEvaluator(new Profile([...plugins, { name: "Passes", filter: { reject: () => [] } }]));
  const budget = { spec: { selector: { matchLabels: { app: "app0" } } }, status: { disruptionsAllowed: 1 } };
  let preemptions = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const random = prng(seed);
    const hot = createFastEvaluator(defaultProfile);
    const listers = { ...emptyListers, budgets: () => seed % 2 === 0 ? [budget] : [] };
    const snapshot = new Snapshot(listers);
    const plain = new Snapshot(listers);
    for (let i = seed % 23; i >= 0; i--) {
      const node = randomNode(random, `n${i}`);
      for (const each of [snapshot, plain]) each.setNode(node);
    }
    for (let step = 0; step < 100; step++) {
      const made = randomPod(random, `p${step}`);
      const labelled = withRandomTerms(random, made);
      const info = podInfo(seed % 5 === 0 ? labelled : { ...labelled, spec: must(made.spec, "it has one") });
      const pod = { ...info, priority: random.int(4), startedAt: random.int(3) };
      const options = { explain: 1 + random.int(6) };
      for (const node of plain.nodes) node.sortedPods = null;
      const decision = selectNode(snapshot, pod, { evaluator: hot, random: prng(step) }, options);
      const expected = selectNode(plain, pod, { evaluator: reference, random: prng(step) }, options);
      assert.deepEqual(decision, expected, `seed ${seed} step ${step}`);
      for (const each of [snapshot, plain]) {
        if (decision.ok) each.setPod(pod, decision.node);
        else if (decision.remedy?.kind === "preempt") {
          for (const { uid } of decision.remedy.victims) each.removePod(uid);
          if (step % 4 === 0) each.nominations.set({ pod, node: decision.remedy.node, victims: [] });
          else each.setPod(pod, decision.remedy.node);
        }
      }
      if (!decision.ok && decision.remedy?.kind === "preempt") preemptions++;
    }
  }
  assert.ok(preemptions > 100, `only ${preemptions} preemptions`);
});
