/** Combines the results of all runs into the report, which docs/experiment-reports.md describes. */
import type { Assumption } from "../../objects/assumption.ts";
import { type DoubtCode, isOpen, openDoubts, type ReportedDoubt, reportedDoubts } from "../../report/doubts.ts";
import {
  type Difference,
  mean,
  pairedDifference,
  type Percentiles,
  percentiles,
  supportedOnly,
} from "../../report/statistics.ts";
import { checksRegisters, withProbes } from "../experiment_file/traffic.ts";
import type { Expectations, Traffic } from "../experiment_file/types.ts";
import type { RunGroup } from "../plan/runs.ts";
import type { Setup } from "../recording/rows.ts";
import type { Caveat } from "./caveats.ts";
import { notesOf } from "./notes.ts";
import type { RunResult, TrafficResult } from "./run_result.ts";
import { caveatsOnChecks, touchesLimit } from "./touched_figures.ts";
import { failedShareOf, windowOf } from "./window.ts";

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
  /** The codes of `--accept` and `accept:`. */
  readonly accepted?: readonly DoubtCode[];
  /** Every stand-in, omission and ignored field of the input. */
  readonly assumptions: readonly Assumption[];
}

export interface TrafficSummary {
  readonly name: string;
  readonly requests: number;
  readonly failed: number;
  /** The share of the requests in the report's window that failed, as the mean over the runs. */
  readonly failedShare: number;
  /** The mean and the maximum over the runs. */
  readonly outageCount: { readonly mean: number; readonly max: number };
  readonly outageSumMs: { readonly mean: number; readonly max: number };
  readonly outageMs: { readonly mean: number; readonly max: number };
  readonly gapMs: { readonly mean: number; readonly max: number };
  readonly hasRecovered: boolean;
  /** For a client pod, its lost writes in all runs together. It is null if those of some run are unknown. */
  readonly lost?: number | null;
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
  readonly outageSumMs: Difference;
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
  /** Whether the limit held under faults that reached the application. */
  readonly ok: boolean;
  /** It is `inconclusive` if the limit held, but a doubt that touches it is not accepted. */
  readonly verdict: Exclude<ExperimentVerdict, "no expectations">;
  /** The caveats say what the runs of this variant did not test. */
  readonly caveats: readonly string[];
}

export type ExperimentVerdict = "green" | "red" | "inconclusive" | "no expectations";

export interface ExperimentReport extends Provenance {
  /** Whether every run did what the file says, and every expectation is ok. That is also so without expectations. */
  readonly green: boolean;
  readonly verdict: ExperimentVerdict;
  /** The caveats say what the runs did not test. `notes` begins with them too. */
  readonly caveats: readonly string[];
  /** The caveats that can change the verdict, and touch a limit that held or a check. */
  readonly doubts: readonly ReportedDoubt[];
  /** The time from the start of each run over which shares of failed requests are taken. It holds every failure. */
  readonly windowMs: number;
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

/** One traffic in one run, with its share of failures in the report's window. */
interface Measured extends TrafficResult {
  readonly failedShare: number;
}

interface Runs {
  readonly runs: readonly RunResult[];
  readonly windowMs: number;
  readonly accepted?: readonly string[] | undefined;
}

interface Judgement {
  readonly result: ExpectationResult;
  readonly doubts: readonly Caveat[];
}

/** The figures that each item of traffic has by itself. */
type Figure = Exclude<keyof Expectations, "linearizable">;

const figures: Readonly<Record<Exclude<Figure, "lost">, (traffic: Measured) => number>> = {
  outage: ({ outageMs }) => outageMs,
  outageSum: ({ outageSumMs }) => outageSumMs,
  gap: ({ gapMs }) => gapMs,
  failed: ({ failedShare }) => failedShare,
  // With too few samples for the percentile, the maximum must meet the limit.
  p99: ({ latencyMs }) => latencyMs.p99 ?? latencyMs.max ?? 0,
};

export function reportOf(
  provenance: Provenance,
  groups: readonly RunGroup[],
  finished: readonly FinishedRun[],
): ExperimentReport {
  const runs = finished.map(({ result }) => result).toSorted((a, b) => a.run - b.run);
  const windowMs = windowOf(runs);
  const { accepted } = provenance;
  const judgements = groups.flatMap((group) => judgementsOf(group, { runs, windowMs, accepted }));
  const expectations = judgements.map(({ result }) => result);
  const doubts = reportedDoubts(
    [...judgements.flatMap(({ doubts }) => doubts), ...runs.flatMap(caveatsOnChecks)],
    accepted,
  );
  const isComplete = !provenance.interrupted && runs.length > 0 && runs.every(({ problems }) => problems.length === 0);
  const caveats = caveatsOfReport(groups, runs);
  const verdict = isComplete ? worstVerdict(expectations, runs, doubts) : "red";
  return {
    ...provenance,
    green: verdict === "green" || verdict === "no expectations",
    verdict,
    doubts,
    caveats,
    notes: [...caveats, ...notesOf(runs)],
    windowMs,
    variants: groups.flatMap((group) =>
      summaryOf(group, finished.filter(({ result }) => result.variant === group.name), { runs, windowMs }) ?? []
    ),
    comparisons: groups.flatMap((group) => {
      // The cases of a scenario are compared only with themselves on another system.
      const baseline = groups.find(({ variant }) => variant.case === group.variant.case);
      return baseline === undefined || baseline === group ? [] : comparisonsOf(baseline, group, { runs, windowMs });
    }),
    expectations,
    runs,
  };
}

/** Whether one run, judged by itself, has a problem or fails an expectation. */
export function isRed(group: RunGroup, run: RunResult): boolean {
  return run.problems.length > 0 ||
    judgementsOf(group, { runs: [run], windowMs: windowOf([run]) }).some(({ result }) => result.verdict === "red");
}

function worstVerdict(
  expectations: readonly ExpectationResult[],
  runs: readonly RunResult[],
  doubts: readonly ReportedDoubt[],
): ExperimentVerdict {
  const verdicts = expectations.map(({ verdict }) => verdict);
  if (verdicts.includes("red")) return "red";
  if (verdicts.includes("inconclusive") || doubts.some(isOpen)) return "inconclusive";
  // A check of the user's is an expectation too, and one that failed is among its run's problems.
  // So are the checks of a control plane: its history, its recovery and its bystanders.
  const isJudged = verdicts.length > 0 || runs.some(({ checks, availability }) => checks.length > 0 || availability);
  return isJudged ? "green" : "no expectations";
}

/** Each caveat names its variant, except one that all cases of a scenario share, such as a warning about the timers. */
function caveatsOfReport(groups: readonly RunGroup[], runs: readonly RunResult[]): string[] {
  const ofGroups = groups.map((group) => ({ name: group.name, texts: caveatTexts(group, runs) }));
  const hasCases = groups.length > 1 && groups.every(({ variant }) => variant.case !== undefined);
  const shared = ofGroups[0]?.texts.filter((text) => hasCases && ofGroups.every(({ texts }) => texts.includes(text))) ??
    [];
  const ofVariants = ofGroups.flatMap(({ name, texts }) =>
    texts.filter((text) => !shared.includes(text)).map((text) => name === "" ? text : `${name}: ${text}`)
  );
  return [...shared, ...ofVariants];
}

function caveatsOfGroup(group: RunGroup, runs: readonly RunResult[]): RunResult["caveats"] {
  return runs.filter(({ variant }) => variant === group.name).flatMap(({ caveats }) => caveats);
}

function caveatTexts(group: RunGroup, runs: readonly RunResult[]): string[] {
  return [...new Set(caveatsOfGroup(group, runs).map(({ text }) => text))];
}

/** Returns one traffic's results by seed, leaving out runs that sent nothing. */
function resultsOf(group: RunGroup, traffic: string, { runs, windowMs }: Runs): Map<number, Measured> {
  return new Map(
    runs.filter(({ variant }) => variant === group.name).flatMap((run) =>
      run.traffic.filter(({ name, requests }) => name === traffic && requests > 0).map((each) =>
        [run.seed, { ...each, failedShare: failedShareOf(each, run, { runs, windowMs }) }] as const
      )
    ),
  );
}

function summaryOf(group: RunGroup, finished: readonly FinishedRun[], all: Runs): VariantSummary | undefined {
  const runs = finished.map(({ result }) => result);
  const traffic = withProbes(group.variant.traffic).flatMap(({ name }, i): TrafficSummary[] => {
    const results = [...resultsOf(group, name, all).values()];
    const spread = (values: number[]) => ({ mean: Math.round(mean(values)), max: Math.max(...values) });
    const counts = results.map(({ outages }) => outages.length);
    return results.length === 0 ? [] : [{
      name,
      requests: results.reduce((sum, { requests }) => sum + requests, 0),
      failed: results.reduce((sum, { failed }) => sum + failed, 0),
      failedShare: mean(results.map(figures.failed)),
      outageCount: { mean: mean(counts), max: Math.max(...counts) },
      outageSumMs: spread(results.map(figures.outageSum)),
      outageMs: spread(results.map(figures.outage)),
      gapMs: spread(results.map(figures.gap)),
      hasRecovered: results.every(({ hasRecovered }) => hasRecovered),
      ...results.some(({ client }) => client) &&
        {
          lost: results.some(({ lost }) => lost === null)
            ? null
            : results.reduce((sum, { lost }) => sum + (lost ?? 0), 0),
        },
      latencyMs: supportedOnly(percentiles(finished.values().flatMap(({ latenciesMs }) => latenciesMs[i] ?? []))),
    }];
  });
  return runs[0] && { name: group.name, setup: runs[0].setup, runs: runs.length, traffic };
}

function comparisonsOf(baseline: RunGroup, group: RunGroup, all: Runs): Comparison[] {
  return withProbes(group.variant.traffic).flatMap(({ name }, i) => {
    // A varied item of `traffic` may have another name, so its place decides.
    const first = resultsOf(baseline, withProbes(baseline.variant.traffic)[i]?.name ?? "", all);
    const compared = [figures.outage, figures.outageSum, figures.gap, figures.failed];
    const [outageMs, outageSumMs, gapMs, failedShare] = compared.map((figure) =>
      pairedDifference([...resultsOf(group, name, all)].flatMap(([seed, result]) => {
        const other = first.get(seed);
        return other === undefined ? [] : [[figure(other), figure(result)] as const];
      }))
    );
    const names = { variant: group.name, baseline: baseline.name, traffic: name };
    return outageMs && outageSumMs && gapMs && failedShare
      ? [{ ...names, outageMs, outageSumMs, gapMs, failedShare }]
      : [];
  });
}

function judgementsOf(group: RunGroup, all: Runs): Judgement[] {
  return [...verdictsOf(group, all), ...linearizabilityOf(group, all)];
}

/** The clients of registers share one history, and so one result. Its figure is 1 for a violation. */
function linearizabilityOf(group: RunGroup, { runs, windowMs, accepted = [] }: Runs): Judgement[] {
  const figure = "linearizable";
  const limit = group.variant.expect.linearizable;
  if (limit === undefined) return [];
  const names = group.variant.traffic.filter(checksRegisters).map(({ name }) => name);
  const answers = runs.filter(({ variant }) => variant === group.name).map(({ linearizable }) => linearizable);
  const worst = answers.includes(false) ? 1 : answers.length > 0 && answers.every(Boolean) ? 0 : null;
  const doubts = caveatsOfGroup(group, runs).filter((caveat) =>
    worst !== 1 && names.some((name) => touchesLimit(caveat, { name, figure, limit, worst: 0, windowMs }))
  );
  const isUnknown = worst === null && !doubts.some(({ code }) => code === "history-undecided");
  const verdict = worst === 1 ? "red" : isUnknown || openDoubts(doubts, accepted).length > 0 ? "inconclusive" : "green";
  const caveats = caveatTexts(group, runs);
  const traffic = names.join(", ");
  return [{
    result: { variant: group.name, traffic, figure, limit, worst, ok: verdict === "green", verdict, caveats },
    doubts,
  }];
}

function verdictsOf(group: RunGroup, all: Runs): Judgement[] {
  const { windowMs, accepted = [] } = all;
  const { linearizable: _, ...ofTraffic } = group.variant.expect;
  const limits = Object.entries(ofTraffic) as [Figure, number][];
  const caveats = caveatTexts(group, all.runs);
  const clientsOf = (name: string) =>
    all.runs.filter(({ variant }) => variant === group.name).flatMap(({ traffic }) =>
      traffic.filter((each) => each.name === name && each.client)
    );
  // A client that prints no operations has no figures. A limit that is left without any traffic still fails.
  const judged = withProbes(group.variant.traffic);
  const printing = judged.filter(({ name }) => {
    const clients = clientsOf(name);
    return clients.length === 0 || clients.some(({ client }) => client?.hasOperations);
  });
  const writing = group.variant.traffic.filter((each) =>
    each.kind === "pod" && (!checksRegisters(each) || clientsOf(each.name).some(({ client }) => client?.acknowledged))
  );
  const isJudged = (traffic: Traffic, figure: keyof Expectations) => {
    const applies = (each: Traffic) =>
      figure !== "lost" || (writing.length > 0 ? writing.includes(each) : each.kind === "pod");
    return applies(traffic) && (printing.includes(traffic) || !printing.some(applies));
  };
  return judged.flatMap((traffic) => {
    const { name } = traffic;
    const results = [...resultsOf(group, name, all).values()];
    const losses = clientsOf(name).map(({ lost }) => lost ?? Infinity);
    return limits.filter(([figure]) => isJudged(traffic, figure)).map(([figure, limit]) => {
      const values = figure === "lost" ? losses : results.map(figures[figure]);
      const worst = values.length === 0 || values.includes(Infinity) ? null : Math.max(...values);
      // An outage that has not ended has no length to be judged by.
      const isKnown = figure !== "outage" && figure !== "outageSum" ||
        results.every(({ hasRecovered }) => hasRecovered);
      const holds = isKnown && worst !== null && worst <= limit;
      const doubts = holds
        ? caveatsOfGroup(group, all.runs).filter((each) => touchesLimit(each, { name, figure, limit, worst, windowMs }))
        : [];
      const verdict = !holds ? "red" : openDoubts(doubts, accepted).length > 0 ? "inconclusive" : "green";
      const ok = verdict === "green";
      return { result: { variant: group.name, traffic: name, figure, limit, worst, ok, verdict, caveats }, doubts };
    });
  });
}
