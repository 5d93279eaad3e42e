import { type Evaluation, groupByCode } from "./evaluation.ts";
import type { NodeInfo, PodInfo } from "./node_info.ts";
import { FilterRunner } from "./filter_runner.ts";
import { type Evaluator, preFilterExcludedCode, type Profile } from "./profile.ts";
import type { Snapshot } from "./snapshot.ts";

/**
 * Returns the unoptimized evaluator, which runs every plugin on every node as upstream does. It is the test oracle for
 * the other evaluators, and the best one to read first.
 */
export function referenceEvaluator(profile: Profile): Evaluator {
  return { profile, evaluate: (snapshot, pod) => evaluate(profile, snapshot, pod) };
}

function evaluate(profile: Profile, snapshot: Snapshot, pod: PodInfo): Evaluation {
  const filterRunner = new FilterRunner(profile, snapshot, pod);
  const reasons = snapshot.nodes.map((node) => filterRunner.code(node));
  const feasibleNodes = snapshot.nodes.filter((_, index) => reasons[index] === 0);
  const byPlugin = new Map<NodeInfo, Record<string, number>>(feasibleNodes.map((node) => [node, {}]));
  for (const { name, weight, prepare } of profile.scores) {
    const ranks = prepare(pod, snapshot)?.(feasibleNodes, Int32Array.from(feasibleNodes, ({ index }) => index));
    if (ranks !== undefined) byPlugin.values().forEach((scores, i) => scores[name] = weight * (ranks[i] ?? 0));
  }
  const scores = snapshot.nodes.map((node) =>
    byPlugin.has(node) ? Object.values(byPlugin.get(node) ?? {}).reduce((a, b) => a + b, 0) : -1
  );
  const best = scores.reduce((a, b) => Math.max(a, b), -1);
  const winners = feasibleNodes.filter((node) => scores[node.index] === best).map((node) => node.index);
  return {
    feasible: feasibleNodes.length,
    best,
    ties: winners.length,
    scoresOf: (node) => byPlugin.get(node) ?? {},
    pick: (tie) => winners[tie] ?? -1,
    reason: (index) => reasons[index] ?? preFilterExcludedCode,
    score: (index) => scores[index] ?? -1,
    firstAbove(from, bar) {
      let index = from;
      while ((scores[index] ?? Infinity) <= bar) index++;
      return index;
    },
    isPreemptible: () => null,
    groups: () => groupByCode(Int32Array.from(reasons), reasons.length, null),
  };
}
