/** Tells whether the pods of a run piled up, and where. */
import { mean } from "../../report/statistics.ts";
import * as limits from "../limits.ts";
import type { PodLog } from "../pod_log.ts";
import { type Bottleneck, type CpuUse, type Overload, pathParts } from "../report/latency_types.ts";
import { gaugeNames, type LiveFigures } from "../report/types.ts";

type Column = (row: number) => number | undefined;

function leftAtMs(log: PodLog, row: number): number {
  return [log.boundMs[row], log.endedMs[row]].find((atMs) => !Number.isNaN(atMs)) ?? Infinity;
}

/** Returns the number of pods that waited at each pod's arrival. @param rows are in the order of arrival */
function backlogsOf(log: PodLog, rows: readonly number[]): Uint32Array {
  const departures = Float64Array.from(rows, (row) => leftAtMs(log, row)).sort();
  let left = 0;
  return Uint32Array.from(rows, (row, i) => {
    while (left < i && (departures[left] ?? Infinity) <= (log.arrivedMs[row] ?? 0)) left++;
    return i - left;
  });
}

/** Returns whether the backlog rose or fell through each third of a stretch, while pods were bound all along. */
function trendOf(stretch: Uint32Array): "rising" | "falling" | null {
  const steps = [0, 1, 2].map((third) => {
    const from = Math.floor(third * (stretch.length - 1) / 3);
    const to = Math.floor((third + 1) * (stretch.length - 1) / 3);
    return { change: (stretch[to] ?? 0) - (stretch[from] ?? 0), arrivals: to - from };
  });
  if (steps.every(({ change }) => change < 0)) return "falling";
  // During a pause no pod is bound, so each arrival adds to the backlog.
  return steps.every(({ change, arrivals }) => change > 0 && change < arrivals) ? "rising" : null;
}

/** Returns the coefficient of variation of the times between arrivals, from 0 for steady ones up to the 1 of Poisson's. */
function irregularityOf(arrivalsMs: readonly number[]): number {
  const gapsMs = arrivalsMs.slice(1).map((atMs, i) => atMs - (arrivalsMs[i] ?? 0));
  const meanMs = mean(gapsMs);
  return Math.min(1, Math.sqrt(mean(gapsMs.map((ms) => (ms - meanMs) ** 2))) / meanMs) || 0;
}

function leastGrowthOf(pods: number): number {
  return Math.max(limits.backlogGrowth.pods, limits.backlogGrowth.share * pods);
}

/** The first quarter has no meaningful trough, because every run starts empty. */
function grows(backlogs: Uint32Array, arrivalsMs: readonly number[], irregularity: number): boolean {
  const spanMs = (arrivalsMs.at(-1) ?? 0) - (arrivalsMs[0] ?? 0);
  const part = (from: number, to: number) =>
    backlogs.subarray(Math.floor(from * backlogs.length), Math.ceil(to * backlogs.length));
  const trough = (from: number, to: number) => part(from, to).reduce((a, b) => Math.min(a, b));
  const peak = (from: number, to: number) => part(from, to).reduce((a, b) => Math.max(a, b));
  const { endMs } = limits.backlogGrowth;
  const least = leastGrowthOf(backlogs.length);
  // The number of pods under way varies by its square root if they arrive at random.
  const marginOver = (baseline: number) => Math.max(least, 2 * irregularity * Math.sqrt(baseline));
  const end = 1 - Math.min(0.25, Math.max(0.1, endMs / spanMs));
  const isRising = [0.75, end].some((from) => {
    const baseline = trough(0.25, from);
    return trough(from, 1) - baseline > marginOver(baseline) && trendOf(part(from, 1)) === "rising";
  });
  // A scheduler that works in cycles shows no steady trend, and may show no trough in a short time, so its peaks must rise too.
  const earlier = trough(0.25, 0.5);
  const staysHigh = Math.min(trough(0.75, 1) - earlier, peak(0.75, 1) - peak(0, 0.5)) > marginOver(earlier);
  const isRecovering = trough(0.25, 0.75) <= least && [0.75, 0.95].some((from) => trendOf(part(from, 1)) === "falling");
  return isRising || staysHigh && !isRecovering;
}

/** A scheduler of somebody's own may not mark the pods that it cannot place, so full nodes count too. */
function lacksRoom(log: PodLog, rows: readonly number[], atMs: number): boolean {
  const waiting = rows.filter((row) => leftAtMs(log, row) > atMs);
  const rejected = waiting.filter((row) => log.rejected.has(row));
  const gauges = log.usage.rows.findLast((row) => (row[0] ?? 0) <= atMs);
  const isFull = gaugeNames.some((name, i) =>
    name.startsWith("allocated") && (gauges?.[i + 1] ?? 0) >= limits.fullShare
  );
  return isFull || rejected.length > 0 && rejected.length >= Math.min(waiting.length, limits.inspectedPods) / 2;
}

function historyOf(log: PodLog, measured: readonly number[]) {
  const rows = measured.toSorted((a, b) => (log.arrivedMs[a] ?? 0) - (log.arrivedMs[b] ?? 0));
  return { rows, arrivalsMs: rows.map((row) => log.arrivedMs[row] ?? 0), backlogs: backlogsOf(log, rows) };
}

/** Returns whether the backlog would count as growing if the arrivals had been steady. */
export function mayHaveGrown(log: PodLog, measured: readonly number[]): boolean {
  const { arrivalsMs, backlogs } = historyOf(log, measured);
  return grows(backlogs, arrivalsMs, 0);
}

/** Returns null if the backlog did not grow. @param live is undefined in virtual time, where pods wait only for room */
export function overloadOf(log: PodLog, measured: readonly number[], live: LiveFigures | undefined): Overload | null {
  const { rows, arrivalsMs, backlogs } = historyOf(log, measured);
  const lastMs = arrivalsMs.at(-1) ?? 0;
  const hasLeftPods = rows.filter((row) => log.isWaiting(row)).length > leastGrowthOf(rows.length);
  if (!hasLeftPods && !grows(backlogs, arrivalsMs, irregularityOf(arrivalsMs))) return null;
  const sizes = { backlog: backlogs.at(-1) ?? 0, peak: backlogs.reduce((a, b) => Math.max(a, b)) };
  if (live === undefined) return { ...sizes, bottleneck: "room", part: null };
  const timeOf = timeMeasureOf(log, rows);
  const hasPath = log.pathMs.submit.length > 0;
  const parts = pathParts.map((part) => ({ part, ms: timeOf((row) => log.pathMs[part][row]) }));
  const part = hasPath ? parts.reduce((a, b) => b.ms > a.ms ? b : a).part : null;
  const whole = timeOf((row) => log.waitMsOf(row));
  const generator = timeOf((row) => log.lateMs[row]);
  const create = timeOf((row) => log.stagesMs.create[row]);
  // A job's pods that this process creates wait for the API before their admission too.
  const admission = Math.max(0, timeOf((row) => log.stagesMs.admission[row]) - Math.max(create, generator));
  if (lacksRoom(log, rows, lastMs) || admission > whole / 2) return { ...sizes, bottleneck: "room", part };

  const [, deliver = 0, decide = 0, , notify = 0] = parts.map(({ ms }) => ms);
  // A scheduler that lists seldom, or reads its watch slowly, delays `deliver` itself. A slow watch delays `notify` as much.
  const slowWatch = Math.max(0, Math.min(deliver, notify));
  const byController = log.stagesMs.create.length === 0 ? timeOf((row) => log.stagesMs.podCreation[row]) : 0;
  const scheduler = hasPath ? deliver + decide - slowWatch + admission + byController : whole - create;
  const api = whole - scheduler - generator;
  const where = generator > Math.max(api, scheduler) ? "generator" : api > scheduler ? "API" : "scheduler";
  // A scheduler may also be idle because an API without CPU time answers its bindings slowly.
  const isApiCalm = hasPath && api < whole / 10;
  return { ...sizes, bottleneck: live.cpuUse ? bottleneckOf(where, live.cpuUse, isApiCalm) : where, part };
}

/**
 * Returns a function that gives how much a column's mean rose during the run, so that a long but constant part is not
 * blamed. If the latency did not rise, as under a scheduler that takes the newest pod first, it gives the mean itself.
 */
function timeMeasureOf(log: PodLog, rows: readonly number[]): (column: Column) => number {
  const meanOf = (some: readonly number[], column: Column) => mean(some.flatMap((row) => column(row) ?? [])) || 0;
  const early = rows.slice(0, Math.ceil(rows.length / 4));
  const late = rows.slice(Math.floor(rows.length / 2));
  const rise = (column: Column) => meanOf(late, column) - meanOf(early, column);
  return rise((row) => log.waitMsOf(row)) > 0 ? rise : (column) => meanOf(rows, column);
}

/** Pods queue up in front of whichever process gets too little CPU time, so a full machine is blamed before that process. */
function bottleneckOf(where: Bottleneck, { machine, generator, scheduler }: CpuUse, isApiCalm: boolean): Bottleneck {
  const { saturated, idle } = limits.cpuUse;
  const isOwnLimit = scheduler !== null && (scheduler < idle && isApiCalm || scheduler >= saturated);
  if (where === "scheduler" && isOwnLimit) return where;
  if ((generator ?? 0) >= saturated) return "generator";
  return (machine ?? 0) >= saturated ? "machine" : where;
}
