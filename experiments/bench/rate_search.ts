/** Chooses the rates that `--slo` tries, and says which of them a scheduler sustains. */
import { mean, quantile } from "../report/statistics.ts";
import type { FinishedBenchRun } from "./analysis/run_result.ts";
import * as limits from "./limits.ts";
import type { SustainedRate } from "./report/latency_types.ts";

/** The runs of one scheduler at one rate and number of nodes. */
export interface RateTrial {
  readonly rate: number;
  readonly keptUp: boolean;
  readonly podsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** Whether a run failed for another reason than an overload, so that other rates would fail too. */
  readonly hasFailed: boolean;
}

export function trialsOf(finished: readonly FinishedBenchRun[]): RateTrial[] {
  return Array.from(Map.groupBy(finished, ({ result }) => result.rate ?? NaN), ([rate, own]) => {
    const runs = own.map(({ result }) => result);
    const waitsMs = Float64Array.from(own.flatMap(({ waitsMs }) => [...waitsMs])).sort();
    return {
      rate,
      keptUp: runs.every(({ keptUp }) => keptUp),
      podsPerSecond: mean(runs.map(({ podsPerSecond }) => podsPerSecond ?? 0)),
      p50Ms: quantile(waitsMs, 50),
      p99Ms: quantile(waitsMs, 99),
      hasFailed: own.some(({ result, isUnanswered }) => result.problems.length > 0 && !isUnanswered),
    };
  });
}

function meets({ keptUp, hasFailed, p99Ms }: RateTrial, sloMs: number): boolean {
  return keptUp && !hasFailed && p99Ms <= sloMs;
}

export function highestRateOf(trials: readonly RateTrial[], sloMs: number): number | null {
  const rates = trials.filter((trial) => meets(trial, sloMs)).map(({ rate }) => rate);
  return rates.length === 0 ? null : Math.max(...rates);
}

export function sustainedRatesOf(finished: readonly FinishedBenchRun[], sloMs: number): SustainedRate[] {
  return [...Map.groupBy(finished, ({ result }) => result.nodes)].flatMap(([nodes, all]) =>
    Array.from(
      Map.groupBy(all, ({ result }) => result.scheduler),
      ([scheduler, own]) => ({ scheduler, nodes, rate: highestRateOf(trialsOf(own), sloMs) }),
    )
  );
}

/** Whole numbers are close enough to each other only from 30 on. */
function rounded(rate: number): number {
  return rate >= 30 ? Math.round(rate) : Number(rate.toPrecision(3));
}

/**
 * Returns the next rate to try, or null at the end. The search doubles or halves the rate until one meets the limit and a
 * higher one misses it, and then bisects. An overloaded run shows about how many pods can pass, which saves some steps.
 * @param podsAt returns the number of pods that a run at a rate would have
 */
export function nextRate(trials: readonly RateTrial[], sloMs: number, podsAt: (rate: number) => number): number | null {
  if (trials.some(({ hasFailed }) => hasFailed)) return null;
  const { resolution, lowestRate, shortestRunMs, fruitlessRuns } = limits.rateSearch;
  const low = highestRateOf(trials, sloMs);
  const [high] = trials.filter(({ rate }) => rate > (low ?? 0)).sort((a, b) => a.rate - b.rate);
  if (high === undefined) {
    if (low === null) return null;
    // In a shorter run, even a backlog that grows would stay within the limit.
    const isLongEnough = (rate: number) => 1_000 * podsAt(rate) / rate >= Math.max(shortestRunMs, 2 * sloMs);
    return [2, 1.5, 1.2].map((factor) => rounded(factor * low)).find(isLongEnough) ?? null;
  }
  if (low === null) {
    // A scheduler that keeps up and still misses the limit is rarely helped by less load.
    const calm = trials.filter(({ keptUp }) => keptUp);
    if (calm.length >= fruitlessRuns || calm.filter(({ p50Ms }) => p50Ms > sloMs).length >= 2) return null;
    const lower = high.keptUp || high.podsPerSecond === 0
      ? high.rate / 2
      : 0.9 * Math.min(high.podsPerSecond, 0.9 * high.rate);
    return high.rate <= lowestRate ? null : rounded(Math.max(lowestRate, lower));
  }
  if (high.rate <= low * (1 + resolution)) return null;
  const middle = Math.sqrt(low * high.rate);
  const justAboveCapacity = high.podsPerSecond * (1 + resolution / 2);
  const isCapacityKnown = !high.keptUp && justAboveCapacity > low;
  return rounded(
    isCapacityKnown ? Math.min(middle, Math.max(justAboveCapacity, low * (1 + 0.75 * resolution))) : middle,
  );
}
