/** Tells whether the pods of a run piled up, and where. */
import { mean } from "../../engine/common/statistics.ts";
import * as limits from "../limits.ts";
import type { PodLog } from "../pod_log.ts";
import { type Bottleneck, type CpuUse, type Overload, pathParts } from "../report/latency_types.ts";
import type { LiveFigures } from "../report/types.ts";

/** Returns the number of pods that waited at each pod's arrival. @param rows are in the order of arrival */
function backlogsOf(log: PodLog, rows: readonly number[]): Uint32Array {
  const leftAt = (row: number) => [log.boundMs[row], log.endedMs[row]].find((atMs) => !Number.isNaN(atMs)) ?? Infinity;
  const departures = Float64Array.from(rows, leftAt).sort();
  let left = 0;
  return Uint32Array.from(rows, (row, i) => {
    while (left < i && (departures[left] ?? Infinity) <= (log.arrivedMs[row] ?? 0)) left++;
    return i - left;
  });
}

/**
 * A pause raises the backlog's peak but not its trough, and a scheduler that works in cycles may show no trough in a
 * short run. So both must rise. The first quarter has no meaningful trough, because every run starts empty.
 */
function grows(backlogs: Uint32Array, unbound: number): boolean {
  const part = (from: number, to: number) =>
    backlogs.subarray(Math.floor(from * backlogs.length), Math.ceil(to * backlogs.length));
  const trough = (from: number, to: number) => part(from, to).reduce((a, b) => Math.min(a, b));
  const peak = (from: number, to: number) => part(from, to).reduce((a, b) => Math.max(a, b));
  const { share, pods } = limits.backlogGrowth;
  const least = Math.max(pods, share * backlogs.length / 2);
  // The number of pods under way varies by its square root if they arrive at random.
  const chance = 2 * Math.sqrt(trough(0.25, 0.5));
  const growth = Math.min(trough(0.75, 1) - trough(0.25, 0.5), peak(0.5, 1) - peak(0, 0.5));
  return unbound > least || growth > Math.max(least, chance);
}

/** Returns null if the backlog did not grow. @param live is undefined in virtual time, where pods wait only for room */
export function overloadOf(log: PodLog, measured: readonly number[], live: LiveFigures | undefined): Overload | null {
  const rows = measured.toSorted((a, b) => (log.arrivedMs[a] ?? 0) - (log.arrivedMs[b] ?? 0));
  const backlogs = backlogsOf(log, rows);
  if (!grows(backlogs, rows.filter((row) => log.isWaiting(row)).length)) return null;
  const backlog = backlogs.at(-1) ?? 0;
  const timeOf = timeMeasureOf(log, rows);
  const hasPath = log.pathMs.submit.length > 0;
  const parts = pathParts.map((part) => ({ part, ms: timeOf((row) => log.pathMs[part][row]) }));
  const part = hasPath ? parts.reduce((a, b) => b.ms > a.ms ? b : a).part : null;
  const lacksRoom = live === undefined ||
    rows.filter((row) => log.rejected.has(row)).length >= Math.min(Math.max(backlog, 1), limits.inspectedPods) / 2;
  if (lacksRoom) return { backlog, bottleneck: "room", part };

  const generator = timeOf((row) => log.lateMs[row]);
  const [submit = 0, deliver = 0, decide = 0, commit = 0, notify = 0] = parts.map(({ ms }) => ms);
  // A scheduler that lists seldom, or reads its watch slowly, delays `deliver` itself. A slow watch delays `notify` as much.
  const slowWatch = Math.max(0, Math.min(deliver, notify));
  const create = timeOf((row) => log.stagesMs.create[row]);
  const api = (hasPath ? submit + commit + notify + slowWatch : create) - generator;
  const scheduler = hasPath ? deliver + decide - slowWatch : timeOf((row) => log.waitMsOf(row)) - create;
  const where = generator > Math.max(api, scheduler) ? "generator" : api > scheduler ? "API" : "scheduler";
  return { backlog, bottleneck: live.cpuUse ? bottleneckOf(where, live.cpuUse) : where, part };
}

/**
 * Returns a function that gives how much a column's mean rose during the run, so that a long but constant part is not
 * blamed. If the latency did not rise, as under a scheduler that takes the newest pod first, it gives the mean itself.
 */
function timeMeasureOf(log: PodLog, rows: readonly number[]): (column: (row: number) => number | undefined) => number {
  type Column = (row: number) => number | undefined;
  const meanOf = (some: readonly number[], column: Column) => mean(some.flatMap((row) => column(row) ?? [])) || 0;
  const early = rows.slice(0, Math.ceil(rows.length / 4));
  const late = rows.slice(Math.floor(rows.length / 2));
  const rise = (column: Column) => meanOf(late, column) - meanOf(early, column);
  return rise((row) => log.waitMsOf(row)) > 0 ? rise : (column) => meanOf(rows, column);
}

/** Pods queue up in front of whichever process gets too little CPU time, so a full machine is blamed before that process. */
function bottleneckOf(where: Bottleneck, { machine, generator, scheduler }: CpuUse): Bottleneck {
  const { saturated, idle } = limits.cpuUse;
  const isOwnLimit = scheduler !== null && (scheduler < idle || scheduler >= saturated);
  if (where === "scheduler" && isOwnLimit) return where;
  if ((generator ?? 0) >= saturated) return "generator";
  return (machine ?? 0) >= saturated ? "machine" : where;
}
