/** The words and tables that the text and the page of a benchmark share. */
import { acceptanceHint, isOpen } from "../../report/doubts.ts";
import { counted, type Table, timeText } from "../../report/text.ts";
import { slowFactor } from "../limits.ts";
import { type BenchComparison, type BenchReport, type BenchSummary, stageNames, type Unit } from "./types.ts";

export const virtualNote =
  "Virtual time: the scheduler's queue and plug-ins are real code, but there is no API, a decision takes no time, and a victim ends at once.";

const longUnits = [["days", 86_400_000], ["h", 3_600_000], ["min", 60_000]] as const;

/** Returns the unit for an axis or a column of times. */
export function timeUnitFor(longestMs: number): readonly [name: string, ms: number] {
  return [...longUnits, ["s", 1_000] as const].find(([, ms]) => longestMs >= 3 * ms) ?? ["ms", 1];
}

/** Returns a function that writes times in the unit of the longest, so that they can be compared at a glance. */
export function timeWriterFor(all: readonly (number | null | undefined)[]): (ms: number | null | undefined) => string {
  const [unit, unitMs] = timeUnitFor(all.reduce((most: number, ms) => Math.max(most, ms ?? 0), 0));
  return (ms) => {
    if (ms === null || ms === undefined) return "-";
    const value = ms / unitMs;
    return `${value > 0 && value < 1 ? value.toPrecision(2) : value.toFixed(1)} ${unit}`;
  };
}

export function durationText(ms: number): string {
  const size = Math.abs(ms);
  const [unit, unitMs] = longUnits.find(([, each]) => size >= 2 * each) ?? [];
  if (unitMs !== undefined) return `${(ms / unitMs).toFixed(1)} ${unit}`;
  return size > 0 && size < 10 ? `${Number(ms.toPrecision(size < 1 ? 2 : 3))} ms` : timeText(ms);
}

export function valueText(value: number | null | undefined, unit: Unit): string {
  if (value === null || value === undefined) return "-";
  if (unit === "ms") return durationText(value);
  if (unit === "ratio") return value.toFixed(2);
  return unit === "share" ? `${(100 * value).toFixed(2)} %` : `${Number(value.toFixed(1))}`;
}

/** @param total the number of all runs, if it is known */
export function runText(run: number, total: number | null): string {
  return total === null ? `run ${run}` : `run ${run} of ${total}`;
}

export function provenanceText({ runs, version, kubernetesVersion, machine, options }: BenchReport): string {
  // A note describes any other subject.
  const isOwn = (options.subject ?? "sauropod") === "sauropod";
  const topology = options.allInOne ? "all in one" : counted(Number(options.controlPlanes ?? 1), "control plane");
  const parts = [
    `Sauropod ${version}${isOwn ? ` as Kubernetes ${kubernetesVersion}` : ""}`,
    ...machine !== null && isOwn ? [topology] : [],
    ...machine === null ? [] : [`on ${counted(machine.cores, "core")} at load ${machine.loadAverage}`],
  ];
  return `${counted(runs.length, "run")} from seed ${options.seed ?? 1}; ${parts.join(", ")}`;
}

/** Returns whether the run's times are made up, as those of `--inflate` are, and so are not worth showing. */
export function isTimeless({ clock, options }: BenchReport): boolean {
  return clock === "virtual" && options.inflate !== undefined;
}

export function workloadTitle(report: BenchReport, workload: string): string {
  const { runs } = report;
  const own = runs.filter((each) => each.workload === workload);
  const longestMs = Math.max(...own.map(({ durationMs }) => durationMs));
  const length = isTimeless(report) ? "" : `, ${durationText(longestMs)}`;
  return `${workload}: ${counted(Math.max(...own.map(({ nodes }) => nodes)), "node")}${length}`;
}

/** Returns a row for each figure, and a column for each scheduler. If there are jobs, their table has the waits. */
export function figureTable(report: BenchReport, summaries: readonly BenchSummary[]): Table {
  const isLive = report.clock === "live";
  const hasWaits = !isTimeless(report) && summaries.every(({ jobs }) => jobs === null);
  const row = (name: string, text: (summary: BenchSummary) => string) => [name, ...summaries.map(text)];
  const figures =
    summaries[0]?.figures.map(({ name, unit }, i) => row(name, ({ figures }) => valueText(figures[i]?.value, unit))) ??
      [];
  const waits = (["mean", "p50", "p90", "p99", "max"] as const)
    .map((at) => row(`${isLive ? "created to bound" : "wait"}, ${at}`, ({ waitMs }) => valueText(waitMs[at], "ms")));
  const stages = stageNames.filter((stage) => summaries.some(({ stagesMs }) => stage in stagesMs)).map((stage) =>
    row(
      `${stage === "podCreation" ? "pod creation" : stage}, p50 and p99`,
      ({ stagesMs: { [stage]: times } }) =>
        times ? `${valueText(times.p50, "ms")}, ${valueText(times.p99, "ms")}` : "-",
    )
  );
  return [row("", ({ scheduler }) => scheduler), ...figures, ...hasWaits ? waits : [], ...stages];
}

/** Returns a row for each cause of slow pods and its processes, or null if no pod was slow. */
export function slowPodTable(summaries: readonly BenchSummary[]): Table | null {
  const rows = summaries.flatMap(({ scheduler, slowPods }) =>
    Array.from(Map.groupBy(slowPods, ({ cause }) => cause), ([cause, own]) => ({
      cause,
      pods: own.reduce((sum, { pods }) => sum + pods, 0),
      where: own.flatMap(({ process, pods }) => process === null ? [] : `${process} (${pods})`).join(", "),
    })).sort((a, b) => b.pods - a.pods).map(({ cause, pods, where }) => [scheduler, `${pods}`, cause, where || "-"])
  );
  return rows.length === 0 ? null : [[`over ${slowFactor} times the median`, "pods", "cause", "process"], ...rows];
}

export function signedText(value: number, unit: Unit): string {
  const text = valueText(value, unit).replace("%", "points");
  return value > 0 && text !== "0" ? `+${text}` : text;
}

/** Returns a row for each figure and a column for each scheduler. One replay of a trace has no interval. */
function differenceTable(comparisons: readonly BenchComparison[]): Table {
  const schedulers = [...new Set(comparisons.map(({ scheduler }) => scheduler))];
  const rows = Array.from(Map.groupBy(comparisons, ({ figure }) => figure), ([figure, own]) => [
    figure,
    ...schedulers.map((name) => {
      const found = own.find(({ scheduler }) => scheduler === name);
      return found === undefined ? "-" : signedText(found.mean, found.unit);
    }),
  ]);
  return [[`difference from ${comparisons[0]?.baseline}`, ...schedulers], ...rows];
}

/** Returns whether the input is a trace with its own times, so that another seed changes only the choice among equal nodes. */
export function isPlainReplay(
  { clock, tables, options }: Pick<BenchReport, "clock" | "tables" | "options">,
): boolean {
  const isDrawn = options.arrivals === "poisson" || options.lifetime !== undefined || options.inflate !== undefined;
  return clock === "virtual" && !isDrawn && tables.some(({ holds }) => holds === "jobs");
}

export function comparisonTable(report: BenchReport, comparisons: readonly BenchComparison[]): Table {
  if (isPlainReplay(report) && comparisons.every(({ interval }) => interval === null)) {
    return differenceTable(comparisons);
  }
  return [
    [`against ${comparisons[0]?.baseline}`, "figure", "difference", "95 % interval", "pairs"],
    ...comparisons.map(({ scheduler, figure, unit, mean, interval, isShown, pairs }) => {
      const signed = (value: number) => signedText(value, unit);
      const range = interval?.map(signed).join(" to ") ?? "none from one run: use --repeat";
      return [
        scheduler,
        figure,
        isShown || interval === null ? signed(mean) : "no difference shown",
        range,
        `${pairs}`,
      ];
    }),
  ];
}

export function skippedTextsOf({ skipped }: BenchReport): string[] {
  return skipped.map(({ name, reason }) => `skipped ${name}: ${reason}`);
}

export function failureTextsOf({ runs, interrupted, doubts }: BenchReport): string[] {
  const open = doubts.filter(isOpen);
  return [
    ...runs.flatMap(({ run, workload, scheduler, problems }) =>
      problems.map((problem) => `FAILED run ${run} (${workload}, ${scheduler}): ${problem}`)
    ),
    ...open.length > 0
      ? [`FAILED: inconclusive, because of ${counted(open.length, "doubt")} above. ${acceptanceHint(open)}`]
      : [],
    ...interrupted ? ["FAILED: interrupted"] : [],
  ];
}

export function assumptionNotes({ assumptions }: BenchReport): string[] {
  return assumptions.map(({ object, field, assumed }) => `${object}${field && ` ${field}`}: ${assumed}`);
}
