/** The tables and sentences that the text and the HTML report share. The first row of a table is its head. */
import { timerText } from "../analysis/causes.ts";
import type { Comparison, ExpectationResult, ExperimentReport, VariantSummary } from "../analysis/report.ts";
import type { RunResult } from "../analysis/run_result.ts";
import { readTimer, timerNames, timersOf } from "../../cluster/model/mod.ts";
import type { Difference } from "../common/statistics.ts";
import type { Setup, TimelineEvent } from "../recording/rows.ts";

export type Table = string[][];

export function timeText(ms: number): string {
  const size = Math.abs(ms);
  return size < 1_000 ? `${size < 10 ? Number(ms.toFixed(1)) : Math.round(ms)} ms` : `${(ms / 1_000).toFixed(1)} s`;
}

export function shareText(share: number): string {
  return `${Number((100 * share).toPrecision(2))} %`;
}

export function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? "" : "s"}`;
}

export function setupText(
  { controlPlanes, workers, hollowNodes, zones, runtime, timerProfile, timersMs, ...rest }: Setup,
): string {
  const changed = timerNames.filter((name) => timersMs[name] !== readTimer(timersOf(timerProfile), name));
  return [
    ...rest.system === "kubernetes" ? [`Kubernetes ${rest.kubernetesVersion}`] : [],
    counted(controlPlanes, "control plane"),
    `${counted(workers, "worker")} (${runtime})`,
    ...hollowNodes > 0 ? [counted(hollowNodes, "simulated node")] : [],
    ...zones > 0 ? [counted(zones, "zone")] : [],
    `timers ${[timerProfile, ...changed.map((name) => `${name}=${timerText(timersMs[name])}`)].join(" ")}`,
    ...rest.hasSchedulerConfig ? ["its own scheduler configuration"] : [],
    ...rest.standingFaults.map((line) => `standing fault: ${line}`),
  ].join(", ");
}

export function provenanceText({ file, seed, runs, version, cores, loadAverage }: ExperimentReport): string {
  return `${file}: ${counted(runs.length, "run")} from seed ${seed}; Sauropod ${version} on ${
    counted(cores, "core")
  } at load ${loadAverage}`;
}

/** Adds a first column for the variant, unless there is only one. */
function byVariant(head: string[], rows: readonly (readonly [variant: string, ...cells: string[]])[]): Table {
  const isVaried = rows.some(([variant]) => variant !== "");
  return [["variant", ...head], ...rows].map((row) => row.slice(isVaried ? 0 : 1));
}

export function trafficTable(variants: readonly VariantSummary[]): Table {
  const spread = ({ mean, max }: { mean: number; max: number }) =>
    mean === max ? timeText(max) : `${timeText(mean)}, max ${timeText(max)}`;
  const rows = variants.flatMap(({ name: variant, traffic }) =>
    traffic.map(({ name, requests, failed, outageMs, gapMs, hasRecovered, latencyMs: { p50, p99, max } }) =>
      [
        variant,
        name,
        `${requests}`,
        `${failed} (${shareText(failed / requests)})`,
        (hasRecovered ? "" : "over ") + spread(outageMs),
        spread(gapMs),
        ...[p50, p99, max].map((ms) => ms === null ? "-" : timeText(ms)),
      ] as const
    )
  );
  return byVariant(["traffic", "requests", "failed", "outage", "gap", "p50", "p99", "max"], rows);
}

function differenceText({ mean, interval, isShown }: Difference, format: (value: number) => string): string {
  const signed = (value: number) => (value > 0 ? "+" : "") + format(value);
  if (interval === null) return `${signed(mean)} in one run`;
  return isShown ? `${signed(mean)} (${interval.map(signed).join(" to ")})` : "no difference shown";
}

export function comparisonTable(comparisons: readonly Comparison[]): Table {
  return [
    [`compared with ${comparisons[0]?.baseline}`, "traffic", "outage (95 %)", "gap", "failed"],
    ...comparisons.map(({ variant, traffic, outageMs, gapMs, failedShare }) => [
      variant,
      traffic,
      differenceText(outageMs, timeText),
      differenceText(gapMs, timeText),
      differenceText(failedShare, shareText),
    ]),
  ];
}

export function verdictText({ variant, traffic, figure, limit, worst, ok }: ExpectationResult): string {
  const format = figure === "failed" ? shareText : timeText;
  const found = worst === null ? "was not measured" : ok || worst > limit ? `is ${format(worst)}` : "had not ended";
  return `${variant === "" ? "" : `${variant}: `}${traffic}: ${figure} ${found}; the limit is ${format(limit)}`;
}

/** Events of one kind that follow each other within this time share a row. */
const burstMs = 1_000;

/** Returns a timeline with times that count from the first fault or step. */
export function timelineTable(timeline: readonly TimelineEvent[]): Table {
  const zeroMs = timeline.find(({ event }) => event === "fault" || event === "step")?.atMs ?? 0;
  const bursts: [TimelineEvent, ...TimelineEvent[]][] = [];
  const open = new Map<string, TimelineEvent[]>();
  for (const each of timeline) {
    const key = each.object.startsWith("pod/") ? each.event : `${each.event} ${each.object}`;
    const burst = open.get(key);
    if (burst?.[0] !== undefined && each.event !== "step" && each.atMs - burst[0].atMs < burstMs) burst.push(each);
    else open.set(key, bursts[bursts.push([each]) - 1] ?? []);
  }
  return [
    ["at", "gap", "event", "object", "why"],
    ...bursts.map(([first, ...others], i) => {
      const more = new Set(others.map(({ object }) => object)).difference(new Set([first.object])).size;
      const gapMs = first.atMs - (bursts[i - 1]?.[0].atMs ?? first.atMs);
      const { cause } = more === 0 ? others.at(-1) ?? first : first;
      return [
        timeText(first.atMs - zeroMs),
        gapMs < 50 ? "" : `+${timeText(gapMs)}`,
        first.event,
        first.object + (more > 0 ? ` and ${more} more` : ""),
        cause,
      ];
    }),
  ];
}

/** Returns each variant's run with a problem, or else with the longest outage. */
export function worstRuns({ runs }: ExperimentReport): RunResult[] {
  const badness = ({ problems, traffic }: RunResult) =>
    problems.length > 0 ? Number.MAX_VALUE : Math.max(0, ...traffic.map(({ outageMs, gapMs }) => outageMs + gapMs));
  return [...Map.groupBy(runs, ({ variant }) => variant).values()].flatMap((own) =>
    own.toSorted((a, b) => badness(b) - badness(a))[0] ?? []
  );
}

export function runTitle({ run, variant, seed }: Pick<RunResult, "run" | "variant" | "seed">): string {
  return `run ${run} (${variant === "" ? "" : `${variant}, `}seed ${seed})`;
}

/** Returns a line for each expectation, problem and checked history, with whether it is good. */
export function findingsOf(report: ExperimentReport): (readonly [ok: boolean, text: string])[] {
  const histories = report.runs.flatMap(({ traffic }) => traffic.flatMap(({ history }) => history ?? []));
  const sound = histories.filter(({ conclusion }) => conclusion === "green");
  const writes = sound.reduce((sum, { acknowledgedWrites }) => sum + acknowledgedWrites, 0);
  const checked =
    `${sound.length} of ${histories.length} histories are linearizable, with none of ${writes} acknowledged writes lost and no watch event missed`;
  return [
    ...histories.length > 0 ? [[sound.length === histories.length, checked] as const] : [],
    ...report.expectations.map((verdict) => [verdict.ok, verdictText(verdict)] as const),
    ...report.runs.flatMap((run) => run.problems.map((problem) => [false, `${runTitle(run)}: ${problem}`] as const)),
    ...report.interrupted ? [[false, "The experiment was interrupted"] as const] : [],
  ];
}
