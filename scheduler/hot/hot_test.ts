import assert from "node:assert/strict";
import * as layout from "../../asm/layout.ts";
import { type Prng, prng } from "../../base/prng.ts";
import type { Evaluation } from "../core/evaluation.ts";
import { FilterRunner } from "../core/filter_runner.ts";
import { podInfo } from "../core/node_info.ts";
import type { Plugin } from "../core/plugin.ts";
import { Profile } from "../core/profile.ts";
import { scoreForStrategy } from "../plugins/scoring_strategy.ts";
import { shortageFlags } from "../plugins/shortages.ts";
import { referenceEvaluator } from "../core/reference.ts";
import { Snapshot } from "../core/snapshot.ts";
import { defaultProfile, plugins } from "../plugins/mod.ts";
import { node, pod, randomNode, randomPod, randomProfile, withRandomTerms } from "../testing.ts";
import { createFastEvaluator } from "./evaluator.ts";

function copy(evaluation: Evaluation, { nodes, nodes: { length: count } }: Snapshot) {
  return {
    feasible: evaluation.feasible,
    best: evaluation.best,
    ties: evaluation.ties,
    reasons: Array.from({ length: count }, (_, i) => evaluation.reason(i)),
    scores: Array.from({ length: count }, (_, i) => evaluation.score(i)),
    winners: Array.from({ length: evaluation.ties }, (_, tie) => evaluation.pick(tie)),
    byPlugin: nodes.filter(({ index }) => evaluation.reason(index) === 0).map(evaluation.scoresOf),
  };
}

/** Changes something: nodes come, change and go; pods are placed and removed. */
function mutate(random: Prng, snapshot: Snapshot, step: number, placed: string[]): void {
  const name = `n${random.int(40)}`;
  switch (random.int(6)) {
    case 0:
    case 1:
      return snapshot.setNode(randomNode(random, name));
    case 2:
      return random.int(3) === 0 ? snapshot.removeNode(name) : snapshot.setNode(randomNode(random, name));
    case 3: {
      const gone = placed[random.int(placed.length + 1)];
      if (gone !== undefined) snapshot.removePod(gone);
      return;
    }
    default: {
      const info = podInfo(withRandomTerms(random, randomPod(random, `placed-${step}`)));
      if (random.int(8) === 0) return snapshot.nominations.set({ pod: info, node: name, victims: [] });
      placed.push(info.uid);
      return snapshot.setPod(info, name);
    }
  }
}

/** A hundred cases each. `deno task soak:scheduler` makes it a million in all. */
const seeds = Number(Deno.env.get("SCHEDULER_SEEDS") ?? 30);

/** Filters at both ends of the list and a score, none of which compiles to anything. */
const odd: Plugin = {
  name: "Odd",
  filter: {
    reject: (_pod, { pods }) => pods.size === 3 ? ["three is a crowd"] : [],
    applies: ({ priority }) => priority > 0,
  },
};
const last: Plugin = {
  name: "Last",
  filter: { reject: (pod, { index }) => (index + pod.request.cpu) % 7 === 0 ? [`not ${index}`] : [] },
  score: { weight: 5, raw: (_pod, { pods }) => pods.size, normalize: "most" },
};

for (
  const [title, profile] of [["plugins", defaultProfile], [
    "more plugins",
    new Profile([odd, ...plugins, last]),
  ]] as const
) {
  Deno.test(`the WASM evaluator gives the same reasons, scores and winners as ${title} in ${seeds * 100} random clusters`, () => {
    compare(() => profile);
  });
}

Deno.test("the WASM evaluator agrees with the scheduler plugins under random scoring strategies, weights and versions", () => {
  compare((random) => {
    const profile = randomProfile(random);
    const fit = profile.scores.find(({ name }) => name === "NodeResourcesFit");
    assert.deepEqual([fit?.compiles?.column, profile.weights.balance > 0], ["fit", true], "both run in the kernel");
    return profile;
  });
});

Deno.test("scoreForStrategy() uses the WASM fast path only for integer resource weights up to its maximum", () => {
  const compiles = (weight: number) =>
    scoreForStrategy({ type: "MostAllocated", resources: [{ name: "cpu", weight }], shape: [] }).compiles;
  assert.deepEqual([layout.maxStrategyWeight, layout.maxStrategyWeight + 1, 0.5].map(compiles), [
    "fit",
    undefined,
    undefined,
  ]);
});

Deno.test("the WASM evaluator agrees with the scheduler plugins with 40 extended resources, more than it has columns for", () => {
  const random = prng(3);
  const amounts = (oneIn: number, most: number) =>
    Object.fromEntries(
      Array.from({ length: 40 }, (_, i) => [`example.com/r${i}`, `${random.int(most)}`]).filter(() =>
        random.int(oneIn) === 0
      ),
    );
  const snapshot = new Snapshot();
  const hot = createFastEvaluator(defaultProfile);
  const reference = referenceEvaluator(defaultProfile);
  for (let step = 0; step < 200; step++) {
    snapshot.setNode(node(`n${random.int(100)}`, { allocatable: amounts(1, 30) }));
    const info = podInfo(pod(`p${step}`, { requests: amounts(1 + random.int(20), 4) }));
    const got = copy(hot.evaluate(snapshot, info), snapshot);
    assert.deepEqual(got, copy(reference.evaluate(snapshot, info), snapshot), `step ${step}`);
    snapshot.setPod(info, snapshot.nodes[got.winners[0] ?? 0]?.name ?? "");
  }
});

function compare(profileOf: (random: Prng) => Profile): void {
  let feasible = 0;
  let ties = 0;
  for (let seed = 1; seed <= seeds; seed++) {
    const random = prng(seed);
    const profile = profileOf(prng(seed));
    // The dirty set has one consumer a profile, so each evaluator gets a snapshot of its own, fed by the same calls.
    const worlds = [
      createFastEvaluator(profile, "wasm"),
      createFastEvaluator(profile, "twin"),
      referenceEvaluator(profile),
    ].map((evaluator) => ({
      evaluator,
      snapshot: new Snapshot(),
      placed: [] as string[],
    }));
    for (let step = 0; step < 100; step++) {
      const changes = random.int(step < 20 ? 8 : 4);
      const fork = random.int(0x7fffffff);
      const candidate = podInfo(withRandomTerms(random, randomPod(random, `candidate-${step}`)));
      const [wasm, twin, reference] = worlds.map(({ evaluator, snapshot, placed }) => {
        const same = prng(fork);
        for (let i = 0; i < changes; i++) mutate(same, snapshot, step * 10 + i, placed);
        return copy(evaluator.evaluate(snapshot, candidate), snapshot);
      });
      const where = `seed ${seed} step ${step}`;
      assert.deepEqual(wasm, reference, where);
      assert.deepEqual(twin, reference, where);
      feasible += reference?.feasible ?? 0;
      ties += (reference?.ties ?? 0) > 1 ? 1 : 0;
    }
  }
  assert.ok(feasible > 5_000, `the clusters must have feasible nodes, had ${feasible}`);
  assert.ok(ties > 50, `there must be ties, were ${ties}`);
}

Deno.test("the scheduler's incremental rescoring of nodes for consecutive similar pods equals scoring from scratch", () => {
  for (let seed = 1; seed <= seeds / 10; seed++) {
    const random = prng(seed);
    const snapshot = new Snapshot();
    const count = 130 + random.int(70);
    for (let i = 0; i < count; i++) snapshot.setNode(randomNode(random, `n${i}`));
    const profile = seed % 3 === 1 ? defaultProfile : randomProfile(random);
    const hot = createFastEvaluator(profile);
    const reference = referenceEvaluator(profile);
    let like = podInfo(randomPod(random, "first"));
    for (let step = 0; step < 200; step++) {
      if (random.int(20) === 0) like = podInfo(randomPod(random, "next"));
      if (random.int(50) === 0) snapshot.setNode(randomNode(random, `n${random.int(count + 5)}`));
      if (random.int(50) === 0) snapshot.sort();
      if (random.int(4) === 0) snapshot.removePod(`${random.int(step + 1)}`);
      const got = copy(hot.evaluate(snapshot, like), snapshot);
      assert.deepEqual(got, copy(reference.evaluate(snapshot, like), snapshot), `seed ${seed} step ${step}`);
      snapshot.setPod({ ...like, uid: `${step}` }, snapshot.nodes[got.winners[0] ?? 0]?.name ?? "");
    }
  }
});

Deno.test("the WASM evaluator agrees with the scheduler plugins when there are more distinct pod specs than cache slots", () => {
  const random = prng(7);
  const snapshot = new Snapshot();
  for (let i = 0; i < 9; i++) snapshot.setNode(randomNode(random, `n${i}`));
  const hot = createFastEvaluator(defaultProfile);
  const reference = referenceEvaluator(defaultProfile);
  for (let round = 0; round < 3; round++) {
    for (let i = 0; i < 50; i++) {
      const info = podInfo(pod("p", { spec: { nodeSelector: { size: `${i}` } } }));
      assert.deepEqual(
        copy(hot.evaluate(snapshot, info), snapshot),
        copy(reference.evaluate(snapshot, info), snapshot),
        `round ${round} signature ${i}`,
      );
    }
  }
});

Deno.test("the WASM evaluator still agrees with the scheduler plugins as its buffers grow to hold 300 nodes", () => {
  const snapshot = new Snapshot();
  const hot = createFastEvaluator(defaultProfile);
  const reference = referenceEvaluator(defaultProfile);
  const want = podInfo(pod("want", { requests: { cpu: "1", memory: "1Gi" } }));
  for (let i = 0; i < 300; i++) {
    snapshot.setNode(node(`n${i}`));
    snapshot.setPod(podInfo(pod(`p${i}`, { requests: { cpu: `${i % 5}` } })), `n${i}`);
    if (i % 37 !== 0 && i !== 299) continue;
    const got = copy(hot.evaluate(snapshot, want), snapshot);
    assert.deepEqual(got, copy(reference.evaluate(snapshot, want), snapshot), `${i + 1} nodes`);
  }
});

Deno.test("the WASM scorer's memory layout constants are identical in its TypeScript and AssemblyScript sources", async () => {
  assert.deepEqual(
    [
      layout.insufficientPodsBit,
      layout.insufficientCpuBit,
      layout.insufficientMemoryBit,
      layout.insufficientEphemeralBit,
    ],
    [shortageFlags.pods, shortageFlags.cpu, shortageFlags.memory, shortageFlags.ephemeral],
  );
  const source = await Deno.readTextFile(new URL("../../asm/assembly/layout.ts", import.meta.url));
  const stated = new Map(
    [...source.matchAll(/export const (\w+): \w+ = (\w+)(?: << (\w+))?;/g)].map((m) => [
      m[1],
      Number(m[2]) << Number(m[3] ?? 0),
    ]),
  );
  const expected: Record<string, number> = {};
  const upper = (name: string) => name.replace(/[A-Z]/g, (c) => `_${c}`).toUpperCase();
  for (const [name, index] of Object.entries(layout.nodeColumns)) {
    expected[upper(name).replace("NON_ZERO", "NONZERO")] = index;
  }
  for (const [name, index] of Object.entries(layout.signatureCacheColumns)) expected[`SLOT_${upper(name)}`] = index;
  for (const [name, index] of Object.entries(layout.resultWordIndexes)) expected[`RESULT_${upper(name)}`] = index;
  for (const [name, index] of Object.entries(layout.scoredColumns)) expected[`SCORED_${upper(name)}`] = index;
  Object.assign(expected, {
    TERM_WEIGHT_SHIFT: layout.termWeightShift,
    BIT_PODS: layout.insufficientPodsBit,
    BIT_CPU: layout.insufficientCpuBit,
    BIT_MEMORY: layout.insufficientMemoryBit,
    BIT_EPHEMERAL: layout.insufficientEphemeralBit,
  });
  assert.deepEqual(Object.fromEntries(stated), expected);
});

Deno.test("the scheduler lists all of a node's insufficient resources at once, in kube-scheduler's wording", () => {
  const snapshot = new Snapshot();
  snapshot.setNode(node("n", { allocatable: { cpu: "1", memory: "1Gi", pods: "0" } }));
  const info = podInfo(pod("p", { requests: { cpu: "2", memory: "2Gi", "example.com/gpu": "1" } }));
  const code = createFastEvaluator(defaultProfile).evaluate(snapshot, info).reason(0);
  const [only] = snapshot.nodes;
  assert.ok(only);
  assert.deepEqual(new FilterRunner(defaultProfile, snapshot, info).texts(code, only), [
    "Too many pods",
    "Insufficient cpu",
    "Insufficient memory",
    "Insufficient example.com/gpu",
  ]);
});
