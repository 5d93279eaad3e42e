import { resultWords, type ScoreEngine } from "../../asm/mod.ts";
import { invariant } from "../../base/assert.ts";
import type { Evaluator } from "../core/evaluation.ts";
import { normalized } from "../core/plugin.ts";
import type { Profile } from "../core/profile.ts";
import { Columns } from "./columns.ts";
import { OneByOne, type Share } from "./one_by_one.ts";
import { type Kernel, twinKernel } from "./twin.ts";

/** How long filter and score take, in the unit of `now`. */
export interface KernelTimes {
  now(): number;
  filtered(took: number): void;
  scored(took: number): void;
}

/**
 * Filters and scores in columns, and one by one where a plugin compiles to none. One evaluator serves one snapshot.
 * @param kind `wasm`, or `twin` for the same work in TypeScript @param times told of every evaluation; null: nobody is
 */
export function hotEvaluator(
  profile: Profile,
  kind: "wasm" | "twin" = "wasm",
  times: KernelTimes | null = null,
): Evaluator {
  const compiled = profile.filters.some(({ compiles }) => compiles !== null && compiles !== "signature");
  invariant(compiled, "the kernel filters by NodeResourcesFit, so every profile lists it");
  const columns = new Columns(profile);
  const oneByOne = new OneByOne(profile);
  let engine: ScoreEngine | undefined;
  let kernel: Kernel | undefined;
  return {
    profile,
    evaluate(snapshot, pod) {
      columns.sync(snapshot);
      if (engine !== columns.engine || kernel === undefined) {
        engine = columns.engine;
        kernel = kind === "wasm" ? engine : twinKernel(engine);
      }
      const { reasons, scores, result } = engine;
      const { count } = columns;
      const word = (index: number): number => result[index] ?? 0;
      const startedAt = times === null ? 0 : times.now();
      const slot = columns.slot(snapshot, pod);
      kernel.filter(count, slot, columns.extra(snapshot, pod), pod.request);
      oneByOne.filter(snapshot, pod, engine, slot);
      const feasible = word(resultWords.feasible);
      const filteredAt = times === null ? 0 : times.now();
      let shares: ReadonlyMap<string, Share> | undefined;
      if (feasible > 0) {
        kernel.score(count, slot, pod.request, profile.weights);
        shares = oneByOne.score(snapshot, pod, engine);
      } else scores.fill(-1, 0, count);
      if (times !== null) {
        times.filtered(filteredAt - startedAt);
        // As upstream: where no node is left, nothing is scored.
        if (feasible > 0) times.scored(times.now() - filteredAt);
      }
      const best = feasible > 0 ? word(resultWords.best) : -1;
      const using = kernel;
      return {
        feasible,
        best,
        ties: feasible > 0 ? word(resultWords.ties) : 0,
        scoresOf(node) {
          const byPlugin: Record<string, number> = {};
          for (const { name, weight, compiles } of profile.scores) {
            const share = shares?.get(name);
            if (share !== undefined) byPlugin[name] = share(node);
            if (compiles === null || compiles.score.applies?.(pod) === false) continue;
            const most = word(compiles.column === "taints" ? resultWords.maxTaints : resultWords.maxAffinity);
            byPlugin[name] = weight * normalized(compiles.score.raw(pod, node), most, compiles.score.normalize);
          }
          return byPlugin;
        },
        pick: (tie) => using.pick(count, best, tie),
        reason: (index) => reasons[index] ?? 0,
        score: (index) => scores[index] ?? -1,
      };
    },
  };
}
