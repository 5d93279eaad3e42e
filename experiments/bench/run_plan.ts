/** Decides which runs a benchmark makes, and in which order. */
import type { FinishedBenchRun } from "./analysis/run_result.ts";
import type { Contender } from "./contenders.ts";
import type { BenchCase } from "./input/cases.ts";
import type { RateSeries } from "./input/points.ts";
import * as limits from "./limits.ts";
import { nextRate, trialsOf } from "./rate_search.ts";

export interface PlannedBenchRun {
  readonly benchCase: BenchCase;
  readonly contender: Contender;
  readonly seed: number;
}

export interface Seeds {
  readonly seed: number;
  readonly repeat: number;
}

/** Interleaves the schedulers, in an order that is reversed each time, so that a drift of the machine meets all alike. */
export function interleaved<T>(entries: readonly T[], { seed, repeat }: Seeds): (T & { readonly seed: number })[] {
  return Array.from(
    { length: repeat },
    (_, i) => (i % 2 === 0 ? entries : entries.toReversed()).map((entry) => ({ ...entry, seed: seed + i })),
  ).flat();
}

export function planRuns(
  cases: readonly BenchCase[],
  contenders: readonly Contender[],
  seeds: Seeds,
): PlannedBenchRun[] {
  return cases.flatMap((benchCase) => interleaved(contenders.map((contender) => ({ benchCase, contender })), seeds));
}

/**
 * Yields the runs of `--slo`. The schedulers take one step of their searches in turn.
 * @param finished gets each run before the next is asked for
 */
export async function* searchRuns(
  allSeries: readonly RateSeries[],
  contenders: readonly Contender[],
  { sloMs, ...seeds }: Seeds & { readonly sloMs: number },
  finished: readonly FinishedBenchRun[],
): AsyncGenerator<PlannedBenchRun> {
  for (const { firstRate, podsAt, caseAt } of allSeries) {
    const before = finished.length;
    for (let step = 0; step < limits.rateSearch.maxSteps; step++) {
      const entries = [];
      for (const contender of contenders) {
        const trials = trialsOf(finished.slice(before).filter(({ result }) => result.scheduler === contender.name));
        const rate = trials.length === 0 ? firstRate : nextRate(trials, sloMs, podsAt);
        const isPossible = rate !== null && 1_000 * podsAt(rate) / rate <= limits.maxLiveMs;
        if (isPossible) entries.push({ contender, benchCase: await caseAt(rate) });
      }
      if (entries.length === 0) break;
      yield* interleaved(entries, seeds);
    }
  }
}
