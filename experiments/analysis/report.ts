/** Combines the results of all runs into the report, which docs/experiments.md describes. */
import {
  type Difference,
  mean,
  pairedDifference,
  type Percentiles,
  percentiles,
  supportedOnly,
} from "../common/statistics.ts";
import type { Expectations } from "../file/types.ts";
import type { Group } from "../plan/runs.ts";
import type { Setup } from "../recording/rows.ts";
import { notesOf } from "./notes.ts";
import type { RunResult, TrafficResult } from "./run_result.ts";

/** The record of what was run, and where. */
export interface Provenance {
  readonly file: string;
  readonly source: string;
  readonly seed: number;
  readonly repeat: number;
  readonly version: string;
  readonly clock: "live" | "virtual";
  readonly cores: number;
  readonly loadAverage: number;
  readonly interrupted: boolean;
}

export interface TrafficSummary {
  readonly name: string;
  readonly requests: number;
  readonly failed: number;
  /** The mean and the maximum over the runs. */
  readonly outageMs: { readonly mean: number; readonly max: number };
  readonly gapMs: { readonly mean: number; readonly max: number };
  readonly hasRecovered: boolean;
  /** The percentiles of the requests of all runs together. */
  readonly latencyMs: Percentiles;
}

export interface VariantSummary {
  readonly name: string;
  readonly setup: Setup;
  readonly runs: number;
  readonly traffic: readonly TrafficSummary[];
}

/** The amounts by which a variant's figures exceed those of the first variant. Runs with the same seed are paired. */
export interface Comparison {
  readonly variant: string;
  readonly baseline: string;
  readonly traffic: string;
  readonly outageMs: Difference;
  readonly gapMs: Difference;
  readonly failedShare: Difference;
}

export interface ExpectationResult {
  readonly variant: string;
  readonly traffic: string;
  readonly figure: keyof Expectations;
  readonly limit: number;
  /** The figure of the worst run, or null if nothing was measured. */
  readonly worst: number | null;
  readonly ok: boolean;
}

export interface ExperimentReport extends Provenance {
  /** Whether every run did what the file says, and every expectation held. */
  readonly green: boolean;
  readonly notes: readonly string[];
  readonly variants: readonly VariantSummary[];
  readonly comparisons: readonly Comparison[];
  readonly expectations: readonly ExpectationResult[];
  readonly runs: readonly RunResult[];
}

/** A run's result, with the latencies of each traffic, which percentiles over several runs need. */
export interface FinishedRun {
  readonly result: RunResult;
  readonly latenciesMs: readonly Float32Array[];
}

const figures: Readonly<Record<keyof Expectations, (traffic: TrafficResult) => number>> = {
  outage: ({ outageMs }) => outageMs,
  gap: ({ gapMs }) => gapMs,
  failed: ({ failed, requests }) => failed / requests,
  // With too few samples for the percentile, the maximum must meet the limit.
  p99: ({ latencyMs }) => latencyMs.p99 ?? latencyMs.max ?? 0,
};

export function reportOf(
  provenance: Provenance,
  groups: readonly Group[],
  finished: readonly FinishedRun[],
): ExperimentReport {
  const runs = finished.map(({ result }) => result).toSorted((a, b) => a.run - b.run);
  const expectations = groups.flatMap((group) => verdictsOf(group, runs));
  const [baseline, ...others] = groups;
  return {
    ...provenance,
    green: !provenance.interrupted && runs.length > 0 && runs.every(({ problems }) => problems.length === 0) &&
      expectations.every(({ ok }) => ok),
    notes: notesOf(runs),
    variants: groups.flatMap((group) =>
      summaryOf(group, finished.filter(({ result }) => result.variant === group.name)) ?? []
    ),
    comparisons: others.flatMap((group) => baseline === undefined ? [] : comparisonsOf(baseline, group, runs)),
    expectations,
    runs,
  };
}

/** Returns one traffic's results by seed, leaving out runs that sent nothing. */
function resultsOf(group: Group, traffic: string, runs: readonly RunResult[]): Map<number, TrafficResult> {
  return new Map(
    runs.filter(({ variant }) => variant === group.name).flatMap((run) =>
      run.traffic.filter(({ name, requests }) => name === traffic && requests > 0).map((each) =>
        [run.seed, each] as const
      )
    ),
  );
}

function summaryOf(group: Group, finished: readonly FinishedRun[]): VariantSummary | undefined {
  const runs = finished.map(({ result }) => result);
  const traffic = group.variant.traffic.flatMap(({ name }, i): TrafficSummary[] => {
    const results = [...resultsOf(group, name, runs).values()];
    const spread = (values: number[]) => ({ mean: Math.round(mean(values)), max: Math.max(...values) });
    return results.length === 0 ? [] : [{
      name,
      requests: results.reduce((sum, { requests }) => sum + requests, 0),
      failed: results.reduce((sum, { failed }) => sum + failed, 0),
      outageMs: spread(results.map(figures.outage)),
      gapMs: spread(results.map(figures.gap)),
      hasRecovered: results.every(({ hasRecovered }) => hasRecovered),
      latencyMs: supportedOnly(percentiles(finished.values().flatMap(({ latenciesMs }) => latenciesMs[i] ?? []))),
    }];
  });
  return runs[0] && { name: group.name, setup: runs[0].setup, runs: runs.length, traffic };
}

function comparisonsOf(baseline: Group, group: Group, runs: readonly RunResult[]): Comparison[] {
  return group.variant.traffic.flatMap(({ name }, i) => {
    // A varied item of `traffic` may have another name, so its place decides.
    const first = resultsOf(baseline, baseline.variant.traffic[i]?.name ?? "", runs);
    const [outageMs, gapMs, failedShare] = [figures.outage, figures.gap, figures.failed].map((figure) =>
      pairedDifference([...resultsOf(group, name, runs)].flatMap(([seed, result]) => {
        const other = first.get(seed);
        return other === undefined ? [] : [[figure(other), figure(result)] as const];
      }))
    );
    const names = { variant: group.name, baseline: baseline.name, traffic: name };
    return outageMs && gapMs && failedShare ? [{ ...names, outageMs, gapMs, failedShare }] : [];
  });
}

function verdictsOf(group: Group, runs: readonly RunResult[]): ExpectationResult[] {
  const limits = Object.entries(group.variant.expect) as [keyof Expectations, number][];
  return group.variant.traffic.flatMap(({ name }) => {
    const results = [...resultsOf(group, name, runs).values()];
    return limits.map(([figure, limit]) => {
      const worst = results.length === 0 ? null : Math.max(...results.map(figures[figure]));
      // An outage that has not ended has no length to be judged by.
      const isKnown = figure !== "outage" || results.every(({ hasRecovered }) => hasRecovered);
      return {
        variant: group.name,
        traffic: name,
        figure,
        limit,
        worst,
        ok: isKnown && worst !== null && worst <= limit,
      };
    });
  });
}
