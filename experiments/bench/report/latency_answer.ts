/** Says in a few sentences how long each scheduler takes, where the time goes, and at what load it breaks down. */
import { mean } from "../../report/statistics.ts";
import { counted } from "../../report/text.ts";
import { curveFlagOf } from "../input/options.ts";
import { slowFactor } from "../limits.ts";
import { sentencesOn } from "./conclusion.ts";
import { pathParts, type PathTimes } from "./latency_types.ts";
import { overloadText, rateText } from "./overload_text.ts";
import { durationText } from "./tables.ts";
import type { BenchReport, BenchRun, BenchSummary } from "./types.ts";

/** One scheduler's runs of one workload. */
export interface Point {
  readonly scheduler: string;
  readonly workload: string;
  readonly nodes: number;
  readonly rate: number | null;
  readonly runs: readonly BenchRun[];
  readonly summary: BenchSummary | undefined;
  readonly hasFailed: boolean;
  readonly fellBehind: boolean;
}

export function isCurve({ options }: BenchReport): boolean {
  return curveFlagOf(options) !== undefined;
}

/** Returns whether the report is about the latency of pods, rather than about jobs or placements. */
export function isAboutLatency(report: BenchReport): boolean {
  const { clock, runs, schedulers, loads } = report;
  return clock === "live" && runs.length > 0 &&
    (isCurve(report) ||
      loads.length < 2 && runs.every(({ jobs }) => jobs === null) &&
        !schedulers.some(({ isSimulated }) => isSimulated));
}

export function sloMsOf({ options: { slo } }: BenchReport): number | undefined {
  return typeof slo === "number" ? slo : undefined;
}

/** Returns the points by scheduler, nodes and rate. @param report has its schedulers' labels */
export function pointsOf({ runs, summaries, schedulers }: BenchReport): Point[] {
  const labels = schedulers.map(({ name, label = name }) => label);
  return [...Map.groupBy(runs, ({ workload }) => workload)].flatMap(([workload, all]) =>
    labels.flatMap((scheduler) => {
      const own = all.filter((run) => run.scheduler === scheduler);
      return own.length === 0 ? [] : {
        scheduler,
        workload,
        nodes: Math.max(...all.map(({ nodes }) => nodes)),
        rate: own[0]?.rate ?? null,
        runs: own,
        summary: summaries.find((each) => each.workload === workload && each.scheduler === scheduler),
        hasFailed: own.some(({ problems }) => problems.length > 0),
        fellBehind: own.some(({ overload }) => overload !== null),
      };
    })
  ).sort((a, b) =>
    labels.indexOf(a.scheduler) - labels.indexOf(b.scheduler) || a.nodes - b.nodes || (a.rate ?? 0) - (b.rate ?? 0)
  );
}

/** Only the latency of such a point describes its scheduler. */
export function isSteady({ hasFailed, fellBehind, summary }: Point): boolean {
  return !hasFailed && !fellBehind && Boolean(summary?.latencyMs);
}

export function longestPartOf(path: PathTimes): typeof pathParts[number] {
  return pathParts.reduce((a, b) => path[b].mean > path[a].mean ? b : a);
}

function listText(items: readonly string[]): string {
  return items.length < 2 ? items.join("") : `${items.slice(0, -1).join(", ")} and ${items.at(-1)}`;
}

function latencyText({ summary }: Point): string {
  const { p99 = null, max = null } = summary?.waitMs ?? {};
  const tail = p99 === null ? `slowest ${durationText(max ?? NaN)}` : `p99 ${durationText(p99)}`;
  return `${durationText(summary?.latencyMs?.p50 ?? NaN)} (${tail})`;
}

function mediansSentence(points: readonly Point[]): string[] {
  const [first, ...others] = points;
  if (first === undefined) return [];
  const load = `${first.rate === null ? "" : ` at ${rateText(first.rate)}`} on ${counted(first.nodes, "node")}`;
  const clauses = [
    `${first.scheduler} binds a pod in a median of ${latencyText(first)}`,
    ...others.map((point) => `${point.scheduler} in ${latencyText(point)}`),
  ];
  return [`${listText(clauses)},${load}.`];
}

/** Names the longest part of the first path, and for each other path the part in which it differs most from that. */
function pathSentences(points: readonly Point[]): string[] {
  const [first, ...others] = points.flatMap(({ scheduler, summary }) =>
    summary?.pathMs ? { scheduler, path: summary.pathMs } : []
  );
  if (first === undefined) return [];
  const totalOf = (path: PathTimes) => pathParts.reduce((sum, part) => sum + path[part].mean, 0);
  const longest = longestPartOf(first.path);
  if (others.length === 0) {
    const share = `${durationText(first.path[longest].mean)} of a mean of ${durationText(totalOf(first.path))}`;
    return [`The longest part of ${first.scheduler}'s path is ${longest}, with ${share}.`];
  }
  return others.map(({ scheduler, path }) => {
    const gapIn = (part: typeof longest) => Math.abs(path[part].mean - first.path[part].mean);
    const part = pathParts.reduce((a, b) => gapIn(b) > gapIn(a) ? b : a);
    const own = durationText(path[part].mean);
    const base = durationText(first.path[part].mean);
    const ownTotal = durationText(totalOf(path));
    const baseTotal = durationText(totalOf(first.path));
    return `${scheduler}'s path differs from ${first.scheduler}'s most in ${part}: ${own} against ${base}, of means of ${ownTotal} and ${baseTotal}.`;
  });
}

/** Returns the most frequent cause of a scheduler's slow pods, if they are enough to decide its p99. */
function slowPodSentences({ scheduler, summary }: Point): string[] {
  const counts = summary?.slowPods ?? [];
  const total = counts.reduce((sum, { pods }) => sum + pods, 0);
  if (total <= (summary?.waitMs.count ?? 0) / 100) return [];
  const causes = Array.from(
    Map.groupBy(counts, ({ cause }) => cause),
    ([cause, own]) => ({ cause, process: own[0]?.process, pods: own.reduce((sum, { pods }) => sum + pods, 0) }),
  );
  const { cause, process, pods } = causes.reduce((a, b) => b.pods > a.pods ? b : a);
  const why = process
    ? `${pods} of them met a process that was ${cause}, mostly ${process}`
    : `for ${pods} of them no pause of the cluster was seen`;
  return [`Under ${scheduler}, ${counted(total, "pod")} took over ${slowFactor} times the median; ${why}.`];
}

function failureSentences(points: readonly Point[]): string[] {
  return points.filter(({ hasFailed }) => hasFailed).map(({ scheduler, workload, runs }) =>
    `${scheduler} failed on ${workload}, and is not ranked: ${
      runs.flatMap(({ problems }) => problems)[0]?.replace(/(?<![.?])$/, ".")
    }`
  );
}

function isBurst({ runs }: Point): boolean {
  return runs.some(({ isBurst }) => isBurst);
}

function throughputSentence(points: readonly Point[]): string[] {
  const clauses = points.map((point) => `${point.scheduler} binds ${rateText(meanPodsPerSecond(point))}`);
  return points.length === 0 ? [] : [
    `${listText(clauses)} on ${counted(points[0]?.nodes ?? 0, "node")}, when they are created as fast as possible.`,
    "Their latency is then mostly the time behind earlier pods. Give a --rate to measure it.",
  ];
}

function workloadSentences(report: BenchReport, points: readonly Point[]): string[] {
  const sound = points.filter(({ hasFailed }) => !hasFailed);
  const measured = sound.filter((point) => isSteady(point) && point.runs.every(({ unbound }) => unbound === 0));
  // A full cluster is a result of placement, and the pods without a node are compared.
  const ranked = sound.filter(({ runs }) => runs.every(({ overload }) => (overload?.bottleneck ?? "room") === "room"));
  const isRanked = ranked.length > 1 && ranked[0] === points[0] || measured.length < ranked.length;
  const behind = sound.filter(({ fellBehind }) => fellBehind);
  return [
    ...failureSentences(points),
    ...behind.map(({ scheduler, runs }) => `${scheduler} ${overloadText(runs)}`),
    ...behind.length > 0 ? ["Such a run's latency depends on the number of pods, so it is not ranked by that."] : [],
    ...measured.some(isBurst) ? throughputSentence(measured) : mediansSentence(measured),
    ...isRanked ? sentencesOn(report, ranked.flatMap(({ runs }) => runs)) : [],
    ...pathSentences(measured),
    ...measured.flatMap(slowPodSentences),
  ];
}

/** Groups the points into curves of one scheduler and one number of nodes. */
export function seriesOf(points: readonly Point[]): Point[][] {
  return [...Map.groupBy(points, ({ nodes, scheduler }) => `${nodes} ${scheduler}`).values()];
}

function sloSentences(report: BenchReport, points: readonly Point[], sloMs: number): string[] {
  const hasSizes = new Set(report.sustained.map(({ nodes }) => nodes)).size > 1;
  const on = (nodes: number) => ` on ${counted(nodes, "node")}`;
  const results = report.sustained.map(({ scheduler, nodes, rate }) => {
    const own = points.filter((point) => point.scheduler === scheduler && point.nodes === nodes);
    const next = own.find((point) => (point.rate ?? 0) > (rate ?? 0));
    const isBounded = next !== undefined && !next.hasFailed;
    const amount = rate === null ? "none of the rates tried" : `${isBounded ? "" : "at least "}${rateText(rate)}`;
    const name = `${scheduler}${hasSizes ? on(nodes) : ""}`;
    const miss = next?.summary?.latencyMs?.p99 ?? NaN;
    const limit = next === undefined
      ? report.options.rates !== undefined || report.interrupted
        ? undefined
        : `${name} was not tried at a higher rate, whose run would be too short. More --pods, or more --nodes to hold them, let the search go on.`
      : next.hasFailed
      ? undefined
      : next.fellBehind
      ? `${name} ${overloadText(next.runs)}`
      : [
        `${name} keeps up with ${rateText(next.rate ?? NaN)}, but its p99 is then ${durationText(miss)}.`,
        ...slowPodSentences(next),
      ].join(" ");
    const verb = own.every(({ hasFailed }) => hasFailed) ? "was not measured" : `sustains ${amount}`;
    return { claim: `${scheduler} ${verb}${hasSizes ? on(nodes) : ""}`, limit };
  });
  const where = hasSizes ? "" : on(report.sustained[0]?.nodes ?? 0);
  return [
    `Within a p99 of ${durationText(sloMs)}${where}, ${listText(results.map(({ claim }) => claim))}.`,
    ...results.flatMap(({ limit }) => limit ?? []),
    ...durationSentences(report, points),
  ];
}

/** A scheduler whose client may send a burst passes a short run at a rate that it cannot hold. */
function durationSentences({ sustained }: BenchReport, points: readonly Point[]): string[] {
  const best = points.filter((point) =>
    sustained.some(({ scheduler, nodes, rate }) =>
      point.scheduler === scheduler && point.nodes === nodes && point.rate === rate
    )
  );
  const durationsMs = best.flatMap(({ runs }) => runs.map(({ pods, rate }) => 1_000 * pods / (rate ?? NaN)));
  if (durationsMs.length === 0) return [];
  const shortest = durationText(Math.min(...durationsMs));
  return [
    `A rate was held for as little as ${shortest}, in which a client's burst allowance can hide an overload; more --pods would tell.`,
  ];
}

function curveSentences(report: BenchReport, points: readonly Point[]): string[] {
  const byRate = report.options.rates !== undefined;
  const hasSizes = byRate && new Set(points.map(({ nodes }) => nodes)).size > 1;
  const all = byRate ? seriesOf(points) : [...Map.groupBy(points, ({ scheduler }) => scheduler).values()];
  const loadOf = ({ rate, nodes }: Point) => byRate ? `at ${rateText(rate ?? NaN)}` : `on ${counted(nodes, "node")}`;
  const medianOf = (point: Point) =>
    `${isBurst(point) ? rateText(meanPodsPerSecond(point)) : durationText(point.summary?.latencyMs?.p50 ?? NaN)} ${
      loadOf(point)
    }`;
  const binds = points.some(isBurst) ? "binds" : "binds a pod in a median of";
  const described = all.map((series) => {
    const { scheduler = "", nodes = 0 } = series[0] ?? {};
    const name = `${scheduler}${hasSizes ? ` on ${counted(nodes, "node")}` : ""}`;
    const steady = series.filter(isSteady);
    const behind = series.find(({ fellBehind, hasFailed }) => fellBehind && !hasFailed);
    const ends = [...new Set([...behind ? [] : steady.slice(0, 1), ...steady.slice(-1)])];
    const facts = [
      ...behind ? [`falls behind ${loadOf(behind)}`] : [],
      ...ends.length > 0 ? [`${binds} ${ends.map(medianOf).join(" and ")}`] : [],
    ];
    return {
      claim: `${name} ${facts.join(", but ") || "was not measured"}`,
      why: behind && `${name}${byRate ? "" : ` ${loadOf(behind)}`} ${overloadText(behind.runs)}`,
    };
  });
  return [`${described.map(({ claim }) => claim).join("; ")}.`, ...described.flatMap(({ why }) => why ?? [])];
}

/** Returns the points of the workload at which the most schedulers are steady, and of those the lightest. */
export function sharedPointsOf(points: readonly Point[]): Point[] {
  const workloads = [...Map.groupBy(points.filter(isSteady), ({ workload }) => workload).values()];
  return workloads.reduce((a, b) => b.length > a.length ? b : a, []);
}

/** The first sentence is the answer. @param report has its schedulers' labels */
export function latencySentences(report: BenchReport): string[] {
  const points = pointsOf(report);
  if (!isCurve(report)) {
    const workloads = [...Map.groupBy(points, ({ workload }) => workload)];
    return workloads.flatMap(([workload, own]) =>
      workloadSentences(report, own).map((words, i) =>
        i === 0 && workloads.length > 1 ? `${workload}: ${words}` : words
      )
    );
  }
  const sloMs = sloMsOf(report);
  const shared = sharedPointsOf(points);
  return [
    ...sloMs === undefined ? curveSentences(report, points) : sloSentences(report, points, sloMs),
    ...failureSentences(points),
    ...pathSentences(shared).map((words) => `${words.slice(0, -1)} (${shared[0]?.workload}).`),
  ];
}

export function meanPodsPerSecond({ runs }: Point): number {
  return mean(runs.flatMap(({ podsPerSecond }) => podsPerSecond ?? []));
}
