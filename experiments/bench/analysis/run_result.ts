/** Derives the figures of one run from its recording. */
import type { Doubt } from "../../report/doubts.ts";
import { mean, percentiles, quantile, supportedOnly } from "../../report/statistics.ts";
import type { BenchWorkload } from "../input/workload.ts";
import { type JobTable, jobTableOf } from "../job_table.ts";
import * as limits from "../limits.ts";
import type { BenchRecording, PodLog } from "../pod_log.ts";
import { type PathPart, pathParts } from "../report/latency_types.ts";
import { type BenchRun, type DataItem, gaugeNames, type RunIdentity, type Stage, stageNames } from "../report/types.ts";
import { auditRun } from "./audit.ts";
import { mayHaveGrown, overloadOf } from "./backlog.ts";
import { distributionOf, jobFiguresOf, jobSamplesOf } from "./job_figures.ts";
import { builtInStepsOf, decideMeansOf, partTimesOf, pathTimesOf } from "./pod_paths.ts";
import { countSlowPods } from "./slow_pods.ts";

export interface FinishedBenchRun {
  readonly result: BenchRun;
  readonly isUnanswered: boolean;
  readonly warnings: readonly Doubt[];
  readonly waitsMs: Float64Array;
  readonly stagesMs: ReadonlyMap<Stage, Float64Array>;
  readonly pathMs: ReadonlyMap<PathPart, Float64Array>;
  readonly jobs: JobTable | null;
  /** Returns the values behind the distributions of the jobs. Only plots need them, so they are not kept. */
  readonly jobSamples: () => ReturnType<typeof jobSamplesOf> | null;
  /** Some rows of the timeline, for plots. */
  readonly points: readonly Float64Array[];
  readonly dataItems: readonly DataItem[];
}

const uncertainBacklogWarning =
  "It may not have kept up: its backlog rose, though no more than random arrivals can explain. Steady --arrivals or more --pods would tell.";

/** A closure inside `finishedRun` would keep the run's whole log of pods alive. */
function samplerOf(jobs: JobTable | null): FinishedBenchRun["jobSamples"] {
  return () => jobs && jobSamplesOf(jobs);
}

/** A job that could not run on the empty cluster says nothing about the scheduler, unless this scheduler did place it. */
function rowsThatCanRun(rows: readonly number[], { log, jobs }: BenchRecording): readonly number[] {
  if (jobs === undefined) return rows;
  const placed = new Set(rows.filter((row) => log.nodes[row] !== "").map((row) => jobs.jobOf(row)));
  const canRun = (job: number) => placed.has(job) || !jobs.tooLarge.has(job) && !jobs.unplaceable.has(job);
  return rows.filter((row) => canRun(jobs.jobOf(row)));
}

export function finishedRun(
  identity: RunIdentity,
  recording: BenchRecording,
  { mayLeavePods = false, resultName = identity.workload, speed = 1, rate, operations }: Partial<
    Pick<
      BenchWorkload,
      "mayLeavePods" | "resultName" | "speed" | "rate" | "operations"
    >
  >,
): FinishedBenchRun {
  const { log, jobs: jobLog, problems: reported, live, failures } = recording;
  const rows = log.isMeasured.flatMap((isMeasured, row) => isMeasured ? row : []);
  const unbound = rows.filter((row) => log.nodes[row] === "");
  const waitsMs = Float64Array.from(rows, (row) => log.waitMsOf(row));
  const stagesMs = new Map(
    stageNames.filter((stage) => log.stagesMs[stage].length > 0)
      .map((stage) => [stage, Float64Array.from(rows.flatMap((row) => log.stagesMs[stage][row] ?? []))]),
  );
  const bound = rows.length - unbound.length;
  const lastMs = rows.reduce((last, row) => Math.max(last, log.boundMs[row] || 0), 0);
  const unboundReason = unbound.values().map((row) => log.reasonOf(row)).find((reason) => reason !== undefined) ?? null;
  // A pod that the workload itself deleted while it waited is no failure of the scheduler.
  const starved = unbound.filter((row) => Number.isNaN(log.endedMs[row])).length;
  const why = unboundReason === null ? "" : `: ${unboundReason}`;
  const own = failures !== undefined
    ? failures
    : rows.length === 0
    ? ["nothing was measured"]
    : bound === 0 || starved > 0 && !mayLeavePods
    ? [`${unbound.length} of ${rows.length} pods never got a node${why}`]
    : [];
  const { usage } = log;
  const { audit, progress } = auditRun(recording);
  const problems = [...new Set([...reported, ...audit.violations])];
  const jobs = jobLog?.hasEnds && progress !== null ? jobTableOf(jobLog, log, progress, speed) : null;
  // A plot would otherwise show an earlier row for all the time of a row that was thinned out.
  const lastsLong = (i: number) =>
    (usage.rows[i + 1]?.[0] ?? 0) - (usage.rows[i]?.[0] ?? 0) > log.endMs / limits.plotPoints;
  const stride = Math.ceil(usage.rows.length / limits.plotPoints);
  const partValues = (part: PathPart) =>
    Float64Array.from(live === undefined ? [] : rows.flatMap((row) => log.pathMs[part][row] ?? []));
  const pathMs = new Map(pathParts.map((part) => [part, partValues(part)]));
  const path = pathTimesOf((part) => pathMs.get(part) ?? new Float64Array());
  const steps = path && (recording.steps ?? builtInStepsOf(log, rows));
  const offered = rate === undefined ? [] : rowsThatCanRun(rows, recording);
  const overload = offered.length === 0 ? null : overloadOf(log, offered, live);
  return {
    result: {
      ...identity,
      nodes: usage.nodeCount,
      hasGpus: usage.capacity[2] > 0,
      pods: rows.length,
      bound,
      unbound: unbound.length,
      unboundReason,
      waited: rows.filter((row) => log.boundMs[row] !== log.arrivedMs[row]).length,
      ended: log.endedMs.reduce((count, atMs) => count + (Number.isNaN(atMs) ? 0 : 1), 0) - log.preempted.size,
      preempted: log.preempted.size,
      durationMs: log.endMs,
      podsPerSecond: live === undefined || bound === 0 ? null : 1_000 * bound / (lastMs - log.measuredSinceMs),
      rate: rate ?? null,
      isBurst: operations?.every((each) => each.opcode !== "createPods" || each.pods.arrivalAt === undefined) ?? false,
      keptUp: rate === undefined ? null : offered.length > 0 && overload === null,
      overload,
      waitMs: distributionOf(waitsMs),
      latencyMs: live === undefined || rows.length === 0 ? null : partTimesOf(waitsMs),
      pathMs: path,
      decideMs: decideMeansOf(steps, path, unbound.length),
      stagesMs: Object.fromEntries([...stagesMs].map(([stage, values]) => [stage, supportedOnly(percentiles(values))])),
      // The cast is safe, because every name is mapped.
      usage: Object.fromEntries(gaugeNames.map((name) => [name, usage.summaryOf(name)])) as BenchRun["usage"],
      live: live ?? null,
      jobs: jobs && jobFiguresOf(jobs),
      audit,
      slowPods: countSlowPods(log.slowPods.values()),
      problems: problems.length > 0 && (rows.length === 0 || jobLog?.isInterrupted) ? problems : [...problems, ...own],
    },
    isUnanswered: recording.isUnanswered ?? false,
    warnings: live !== undefined && overload === null && offered.length > 0 && mayHaveGrown(log, offered)
      ? [{ code: "backlog-uncertain", text: uncertainBacklogWarning }]
      : [],
    waitsMs,
    stagesMs,
    pathMs,
    jobs,
    jobSamples: samplerOf(jobs),
    points: usage.rows.filter((_, i, { length }) => i % stride === 0 || i === length - 1 || lastsLong(i)),
    dataItems: live === undefined || bound === 0
      ? []
      : dataItemsOf({ ...identity, workload: resultName }, log, rows, lastMs),
  };
}

/** Like scheduler_perf, the throughput is sampled once a second. */
function dataItemsOf(
  { workload, scheduler, run }: RunIdentity,
  log: PodLog,
  rows: readonly number[],
  lastMs: number,
): DataItem[] {
  const spanMs = Math.max(1, lastMs - log.measuredSinceMs);
  const perSecond = new Float64Array(Math.max(1, Math.floor(spanMs / 1_000)));
  const bucketMs = spanMs / perSecond.length;
  const bound = rows.filter((row) => log.nodes[row] !== "");
  for (const row of bound) {
    const i = Math.min(perSecond.length - 1, Math.floor(((log.boundMs[row] ?? 0) - log.measuredSinceMs) / bucketMs));
    perSecond[i] = (perSecond[i] ?? 0) + 1_000 / bucketMs;
  }
  // scheduler_perf gives every item all labels, and perf-dash finds a series by them.
  const unused = "not applicable";
  const item = (metric: string, unit: string, values: Float64Array, result = unused): DataItem[] => {
    const sorted = values.filter(Number.isFinite).sort();
    const shares = [50, 90, 95, 99].map((percent) => [`Perc${percent}`, quantile(sorted, percent)]);
    const labels = {
      Metric: metric,
      Name: workload,
      Scheduler: scheduler,
      Run: `${run}`,
      event: unused,
      extension_point: unused,
      plugin: unused,
      result,
    };
    return sorted.length === 0
      ? []
      : [{ data: { Average: mean([...sorted]), ...Object.fromEntries(shares) }, unit, labels }];
  };
  // A pod for which no extender was consulted has no such stage.
  const stageMs = (stage: Stage, row: number) => log.stagesMs[stage][row] ?? (stage === "extender" ? 0 : NaN);
  const sumOf = (...stages: Stage[]) =>
    Float64Array.from(bound, (row) => stages.reduce((sum, stage) => sum + stageMs(stage, row), 0));
  const attempt = ["filter", "extender", "score", "bind"] as const;
  return [
    ...item("SchedulingThroughput", "pods/s", perSecond),
    ...item("CreateToBound", "ms", Float64Array.from(rows, (row) => log.waitMsOf(row))),
    ...item("scheduler_pod_scheduling_sli_duration_seconds", "ms", sumOf("queue", ...attempt)),
    ...item("scheduler_scheduling_attempt_duration_seconds", "ms", sumOf(...attempt), "scheduled"),
  ];
}
