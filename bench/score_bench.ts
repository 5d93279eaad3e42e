/**
 * Measures the time to filter and score one pod against all nodes: in WASM SIMD, in TypeScript over the same columns,
 * and plugin by plugin over objects, as upstream does. It excludes API reads, the queue, binding and writing changed
 * columns (one node here, as after each bind).
 *
 * The input is seeded random clusters of 100, 1,000 and 5,000 nodes with five pods each, and 64 different pods. The
 * results (reasons, scores, winner) of all implementations are hashed and compared. Further rows:
 * - `alike`: WASM with the same pod repeated.
 * - `decide`: `wasm` plus choosing a node and recording the best ones.
 * - `preempt`: finding victims for a pod that fits nowhere, on full nodes with four pods each.
 * - `wave`: `preempt` while nominated pods occupy half of the nodes.
 *
 * A second table has the CPU time of a whole decision under each scoring strategy (`score_strategies.ts`).
 *
 * Usage: `deno run -A bench/score_bench.ts [--json] [--quick] [--strategies]`; the last prints only the second table.
 */
import { crc32c } from "../base/crc32c.ts";
import { prng } from "../base/prng.ts";
import { percentile } from "../experiments/report/statistics.ts";
import { selectNode } from "../scheduler/core/cycle.ts";
import { type PodInfo, podInfo } from "../scheduler/core/node_info.ts";
import type { Evaluator } from "../scheduler/core/profile.ts";
import { referenceEvaluator } from "../scheduler/core/reference.ts";
import { Snapshot } from "../scheduler/core/snapshot.ts";
import { createFastEvaluator } from "../scheduler/hot/evaluator.ts";
import { maxDecisionNodes } from "../scheduler/limits.ts";
import { defaultProfile } from "../scheduler/plugins/mod.ts";
import { node, pod, randomPod } from "../scheduler/testing.ts";
import { benchStrategies, strategyTable } from "./score_strategies.ts";

const seed = 42;

export interface ScoreResult {
  readonly nodes: number;
  readonly way: "wasm" | "alike" | "twin" | "plugins" | "decide" | "preempt" | "wave";
  /** Median, smallest and largest of the rounds, microseconds a pod. */
  readonly microseconds: number;
  readonly microsecondsMin: number;
  readonly microsecondsMax: number;
  readonly podsPerRound: number;
  readonly hash: number;
}

/** Returns nodes of sixteen shapes, each with five pods of random sizes. */
export function randomCluster(count: number): Snapshot {
  const random = prng(seed);
  const snapshot = new Snapshot();
  for (let i = 0; i < count; i++) {
    const name = `node-${i}`;
    snapshot.setNode(node(name, {
      allocatable: { cpu: `${4 * (1 + random.int(4))}`, memory: `${16 * (1 + random.int(4))}Gi` },
      labels: { zone: `zone-${i % 3}` },
      ...(random.int(20) === 0 ? { taints: [{ key: "dedicated", effect: "NoSchedule" }] } : {}),
    }));
    for (let j = 0; j < 5; j++) {
      const requests = { cpu: `${100 * (1 + random.int(9))}m`, memory: `${128 * (1 + random.int(8))}Mi` };
      snapshot.setPod(podInfo(pod(`pod-${i}-${j}`, { requests })), name);
    }
  }
  return snapshot;
}

/** Returns pods like those of ReplicaSets, with few distinct signatures and no host ports. */
export function variedPods(): PodInfo[] {
  const random = prng(seed + 1);
  return Array.from({ length: 64 }, (_, i) => {
    const { spec } = randomPod(random, "shape");
    const requests = { cpu: `${50 * (1 + random.int(20))}m`, memory: `${64 * (1 + random.int(30))}Mi` };
    const like = i % 8 === 0 && spec?.tolerations !== undefined ? { tolerations: spec.tolerations } : {};
    return podInfo(pod(`want-${i}`, { requests, spec: like }));
  });
}

function hashOf(evaluator: Evaluator, snapshot: Snapshot, pods: readonly PodInfo[]): number {
  const numbers: number[] = [];
  for (const each of pods) {
    const evaluation = evaluator.evaluate(snapshot, each);
    numbers.push(evaluation.feasible, evaluation.best, evaluation.ties, evaluation.pick(0));
    for (let i = 0; i < snapshot.nodes.length; i++) numbers.push(evaluation.reason(i), evaluation.score(i));
  }
  return crc32c(new Uint8Array(new Int32Array(numbers).buffer));
}

function measure(way: ScoreResult["way"], evaluator: Evaluator, count: number, quick: boolean): ScoreResult {
  const snapshot = randomCluster(count);
  const pods = variedPods();
  const hash = hashOf(evaluator, snapshot, pods);
  const touched = podInfo(pod("touch", { requests: { cpu: "1m" } }));
  const podsPerRound = Math.max(
    8,
    Math.floor((quick ? 2e4 : way === "plugins" ? 2e5 : way === "twin" ? 2e6 : 1e7) / count),
  );
  const deps = { evaluator, random: prng(seed) };
  let moves = 0;
  const times = time(podsPerRound, quick, (i) => {
    // Change one node between pods, as a bind does.
    const name = `node-${i % count}`;
    // Use a new key each time, because V8's Map slows down when one key is repeatedly deleted and added.
    snapshot.removePod(`${moves}`);
    snapshot.setPod({ ...touched, uid: `${++moves}` }, name);
    const next = pods[way === "alike" ? 0 : i % pods.length] ?? touched;
    if (way === "decide") return void selectNode(snapshot, next, deps, { explain: maxDecisionNodes });
    const evaluation = evaluator.evaluate(snapshot, next);
    if (evaluation.feasible > 0) evaluation.pick(0);
  });
  return { nodes: count, way, ...times, hash };
}

/**
 * Measures preemption. Victims are restored at once so that the cluster stays full; the hash covers their names.
 * @param way with `wave`, every second node has already been cleared for a nominated pod
 */
function measurePreemption(way: "preempt" | "wave", count: number, quick: boolean): ScoreResult {
  const highPriorityPod = (name: string) =>
    podInfo(pod(name, { requests: { cpu: "3", memory: "500Mi" }, spec: { priority: 10 } }));
  const snapshot = new Snapshot();
  for (let i = 0; i < count; i++) {
    snapshot.setNode(node(`node-${i}`, { allocatable: { cpu: "4", memory: "32Gi" } }));
    const isTaken = way === "wave" && i % 2 === 0;
    if (isTaken) snapshot.nominations.set({ pod: highPriorityPod(`nominated-${i}`), node: `node-${i}`, victims: [] });
    for (let j = 0; j < (isTaken ? 1 : 4); j++) {
      snapshot.setPod(podInfo(pod(`pod-${i}-${j}`, { requests: { cpu: "900m", memory: "500Mi" } })), `node-${i}`);
    }
  }
  const deps = { evaluator: createFastEvaluator(defaultProfile), random: prng(seed) };
  const preemptor = highPriorityPod("urgent");
  const names: string[] = [];
  const times = time(quick ? 4 : 50, quick, () => {
    const decision = selectNode(snapshot, preemptor, deps, { explain: maxDecisionNodes });
    if (decision.ok || decision.remedy?.kind !== "preempt") throw new Error("the pod must preempt");
    for (const victim of decision.remedy.victims) {
      snapshot.setPod(victim, decision.remedy.node);
      names.push(victim.name);
    }
  });
  return { nodes: count, way, ...times, hash: crc32c(new TextEncoder().encode(names.join())) };
}

function time(podsPerRound: number, quick: boolean, onePod: (i: number) => void) {
  const rounds: number[] = [];
  for (let round = 0; round < (quick ? 3 : 15); round++) {
    const start = performance.now();
    for (let i = 0; i < podsPerRound; i++) onePod(i);
    rounds.push(((performance.now() - start) * 1000) / podsPerRound);
  }
  // Discard the first third of the rounds as JIT warm-up.
  const warm = rounds.slice(Math.floor(rounds.length / 3));
  const at = (percent: number) => percentile(warm, percent) ?? 0;
  return { microseconds: at(50), microsecondsMin: at(0), microsecondsMax: at(100), podsPerRound };
}

/** @throws if the evaluators produce different results */
export function benchScoring(options: { readonly quick: boolean }): ScoreResult[] {
  const results: ScoreResult[] = [];
  for (const count of options.quick ? [100, 1000] : [100, 1000, 5000]) {
    const measurements = [
      measure("wasm", createFastEvaluator(defaultProfile, "wasm"), count, options.quick),
      measure("alike", createFastEvaluator(defaultProfile, "wasm"), count, options.quick),
      measure("decide", createFastEvaluator(defaultProfile, "wasm"), count, options.quick),
      measure("twin", createFastEvaluator(defaultProfile, "twin"), count, options.quick),
      measure("plugins", referenceEvaluator(defaultProfile), count, options.quick),
    ];
    for (const { way, hash } of measurements) {
      if (hash !== measurements[0]?.hash) throw new Error(`${way} disagrees with wasm at ${count} nodes: ${hash}`);
    }
    results.push(
      ...measurements,
      measurePreemption("preempt", count, options.quick),
      measurePreemption("wave", count, options.quick),
    );
  }
  return results;
}

if (import.meta.main) {
  const quick = Deno.args.includes("--quick");
  const results = Deno.args.includes("--strategies") ? [] : benchScoring({ quick });
  const strategies = benchStrategies({ quick });
  if (Deno.args.includes("--json")) {
    const machine = { deno: Deno.version.deno, v8: Deno.version.v8, arch: Deno.build.arch, seed };
    console.log(JSON.stringify({ bench: "score", machine, results, strategies }, null, 2));
  } else {
    if (results.length > 0) console.log("nodes   way       us/pod (min-max)      us/node   times wasm   result");
    for (const result of results) {
      const base = results.find(({ nodes, way }) => nodes === result.nodes && way === "wasm");
      const spread = `${result.microseconds.toFixed(1)} (${result.microsecondsMin.toFixed(1)}-${
        result.microsecondsMax.toFixed(1)
      })`;
      console.log(
        `${String(result.nodes).padEnd(8)}${result.way.padEnd(10)}${spread.padEnd(22)}` +
          `${(result.microseconds / result.nodes).toFixed(4).padEnd(10)}` +
          `${(result.microseconds / (base?.microseconds ?? 1)).toFixed(1).padEnd(13)}${result.hash.toString(16)}`,
      );
    }
    console.log(strategyTable(strategies));
  }
}
