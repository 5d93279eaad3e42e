import { insufficientPodsBit, resultWordIndexes, type ScoreEngine } from "../../asm/mod.ts";
import { invariant } from "../../base/assert.ts";
import { type CodeGroup, groupByCode } from "../core/evaluation.ts";
import type { PodInfo } from "../core/node_info.ts";
import { normalizeScore } from "../core/plugin.ts";
import type { Evaluator, Profile } from "../core/profile.ts";
import { BlockResultCache } from "./blocks.ts";
import { NodeColumns } from "./columns.ts";
import { type NodeScorer, PerNodePlugins } from "./per_node_plugins.ts";
import { scalarKernel } from "./scalar_kernel.ts";

/**
 * Returns the fast evaluator for one snapshot. Compiled plugins run on columns; the others run node by node.
 * @param kind `wasm`, or `twin` for the TypeScript equivalent
 */
export function createFastEvaluator(
  profile: Profile,
  kind: "wasm" | "twin" = "wasm",
): Evaluator {
  const compiled = profile.filters.some(({ compiles }) => compiles !== null && compiles !== "signature");
  invariant(compiled, "the kernel filters by NodeResourcesFit, so every profile lists it");
  const columns = new NodeColumns(profile);
  const perNodePlugins = new PerNodePlugins(profile);
  const runnersOf = (engine: ScoreEngine) => {
    const kernel = kind === "wasm" ? engine : scalarKernel(engine);
    return { engine, kernel, blocks: new BlockResultCache(kernel, engine) };
  };
  let runners = runnersOf(columns.engine);
  /** The previous pod, if the columns hold only its kernel results, and the number of similar pods before it. */
  let last: PodInfo | null = null;
  let run = 0;
  let staticVersion = -1;
  return {
    profile,
    evaluate(snapshot, pod) {
      const { timer } = profile;
      let at = timer.now();
      const changed = columns.sync(snapshot);
      if (runners.engine !== columns.engine) runners = runnersOf(columns.engine);
      const { engine, kernel, blocks } = runners;
      run = last !== null && staticVersion === snapshot.staticVersion && areEquivalent(last, pod) ? run + 1 : 0;
      staticVersion = snapshot.staticVersion;
      if (run < 2) blocks.reset(columns.count, run === 0);
      else for (const index of changed) blocks.changed(index);
      const { reasons, scores, result } = engine;
      const { count } = columns;
      const word = (index: number): number => result[index] ?? 0;
      const slot = columns.slot(snapshot, pod);
      const filters = perNodePlugins.preFilter(snapshot, pod);
      at = timer.record(
        "PreFilter",
        filters.preselected.reason === null ? "Success" : "UnschedulableAndUnresolvable",
        at,
      );
      blocks.filter(slot, columns.extra(snapshot, pod), pod.request);
      const mayHaveRejected = perNodePlugins.filter(snapshot, pod, filters, engine, slot);
      if (mayHaveRejected) blocks.reset(count, true);
      const feasible = word(resultWordIndexes.feasible);
      // As upstream, a pod that PreFilter rejects counts for no filter, and scoring is skipped if no node is feasible.
      if (filters.preselected.reason === null) at = timer.record("Filter", "Success", at);
      let pluginScores: ReadonlyMap<string, NodeScorer> | undefined;
      if (feasible > 0) {
        columns.want(pod);
        const prepared = perNodePlugins.preScore(snapshot, pod);
        at = timer.record("PreScore", "Success", at);
        blocks.score(slot, pod.request, profile.weights);
        pluginScores = perNodePlugins.score(snapshot, prepared, engine);
        timer.record("Score", "Success", at);
      } else scores.fill(-1, 0, count);
      const best = feasible > 0 ? word(resultWordIndexes.best) : -1;
      const isKernelOnly = !mayHaveRejected && pluginScores?.size === 0;
      last = isKernelOnly ? pod : null;
      const tooSmall = feasible === 0 ? columns.tooSmallFor(snapshot, pod) : null;
      let groups: readonly CodeGroup[] | undefined;
      return {
        feasible,
        best,
        ties: feasible > 0 ? word(resultWordIndexes.ties) : 0,
        scoresOf(node) {
          const byPlugin: Record<string, number> = {};
          for (const { name, weight, compiles } of profile.scores) {
            const share = pluginScores?.get(name);
            if (share !== undefined) byPlugin[name] = share(node);
            if (compiles === null || compiles.score.applies?.(pod) === false) continue;
            const most = word(
              compiles.column === "taints" ? resultWordIndexes.maxTaints : resultWordIndexes.maxAffinity,
            );
            byPlugin[name] = weight * normalizeScore(compiles.score.raw(pod, node), most, compiles.score.normalize);
          }
          return byPlugin;
        },
        pick: (tie) => isKernelOnly ? blocks.pick(best, tie) : kernel.pick(count, best, tie),
        reason: (index) => reasons[index] ?? 0,
        score: (index) => scores[index] ?? -1,
        firstAbove: (from, bar) => engine.firstAbove(count, from, bar),
        groups: () =>
          groups ??= groupByCode(reasons, count, tooSmall)
            .map((group) => profile.filterOf(group.code)?.preemptible ? group : { ...group, preemptible: 0 }),
        isPreemptible(index) {
          const code = reasons[index] ?? 0;
          if (code >= insufficientPodsBit) return tooSmall && tooSmall[index] === 0;
          return profile.filterOf(code)?.preemptible ? null : false;
        },
      };
    },
  };
}

/** Returns whether the kernel would compute the same results for both pods. */
function areEquivalent({ signature, request: a }: PodInfo, { signature: other, request: b }: PodInfo): boolean {
  return a.cpu === b.cpu && a.memory === b.memory && a.ephemeral === b.ephemeral && a.any === b.any &&
    a.nonZeroCpu === b.nonZeroCpu && a.nonZeroMemory === b.nonZeroMemory &&
    signature === other && a.extended.length === b.extended.length &&
    a.extended.every(([name, amount], i) => name === b.extended[i]?.[0] && amount === b.extended[i]?.[1]);
}
