/** Turns the operations of a probe into the rows of a traffic. */
import { probeTroubleMs } from "../clients/limits.ts";
import { type ProbePace, resolutionOf } from "../clients/probe_paces.ts";
import type { ProbeName } from "../clients/probes.ts";
import { isUnderWay, type ProbeRecord } from "../clients/probe_series.ts";
import { requestErrors, type RequestRow, type Span } from "../recording/rows.ts";

/** A probe that runs beside an item of traffic. */
export interface RunningProbe {
  /** The name under which it has its figures. */
  readonly name: string;
  readonly records: readonly ProbeRecord[];
  readonly intervalMs: number;
  /** An operation that takes longer is a sign that the cluster has not recovered. */
  readonly timeoutMs: number;
  /** Only the probes of a control plane count late operations as failed. */
  readonly ofControlPlane?: ProbePace & { readonly name: ProbeName };
}

export function controlPlaneProbe(
  name: string,
  records: readonly ProbeRecord[],
  pace: ProbePace & { readonly name: ProbeName },
): RunningProbe {
  const timeoutMs = Math.max(probeTroubleMs, 2 * pace.lateMs, 2 * pace.intervalMs);
  return { name, records, intervalMs: pace.intervalMs, timeoutMs, ofControlPlane: pace };
}

/** Returns why the operations that were due since a time, or still wait, show no recovery. It is null if they do. */
export function probeTroubleOf(
  { records, timeoutMs, ofControlPlane }: RunningProbe,
  atMs: number,
  nowMs: number,
): string | null {
  // A slow probe may have no operation that was both due and finished since that time.
  const sinceMs = atMs - (ofControlPlane ? timeoutMs - probeTroubleMs : 0);
  // A pod that a scheduler has dropped is never bound, however well the later ones do.
  if (records.some((record) => isUnderWay(record) && nowMs - record.dueAt > timeoutMs)) return requestErrors.timeout;
  const recent = records.slice(records.findLastIndex(({ dueAt }) => dueAt < sinceMs) + 1);
  const failed = recent.findLast(({ failure }) => failure !== undefined)?.failure;
  if (failed !== undefined) return failed.error;
  if (recent.some(({ dueAt, doneAt }) => (doneAt ?? nowMs) - dueAt > timeoutMs)) return requestErrors.timeout;
  return recent.some(({ doneAt }) => doneAt !== null) ? null : "no response";
}

/** Whether one of the latest operations of a control plane's probe was late, or is by now. */
export function isLate({ records, ofControlPlane: pace }: RunningProbe, nowMs: number): boolean {
  const recent = records.slice(records.findLastIndex(({ dueAt }) => dueAt < nowMs - probeTroubleMs) + 1);
  return pace !== undefined && recent.some(({ dueAt, doneAt }) => (doneAt ?? nowMs) - dueAt > pace.lateMs);
}

/**
 * @param endMs when the wait for the last operations ended
 * @param stalls the periods in which this process did not run, in their order. They make no operation late
 */
export function probeRows(
  { records, timeoutMs, ofControlPlane: pace }: RunningProbe,
  endMs: number,
  stalls: readonly Span[],
): RequestRow[] {
  const stalledUntil = cumulativeStall(stalls);
  return records.map(({ dueAt: dueMs, doneAt, failure }) => {
    const latencyMs = (doneAt ?? failure?.at ?? endMs) - dueMs;
    const row = {
      dueMs,
      latencyMs,
      pod: "",
      error: failure?.error ?? (doneAt === null ? requestErrors.unfinished : ""),
    };
    if (pace === undefined) {
      return row.error === "" && latencyMs > timeoutMs ? { ...row, error: requestErrors.timeout } : row;
    }
    if (row.error !== "") return { ...row, lastsMs: pace.intervalMs };
    if (latencyMs - (stalledUntil(dueMs + latencyMs) - stalledUntil(dueMs)) <= pace.lateMs) return row;
    // If the next operation was in time, the service was back within the resolution, whenever this one ended.
    return { ...row, error: requestErrors.late, lastsMs: Math.min(latencyMs, resolutionOf(pace)) };
  });
}

/** Returns the time that those rows stand for which only a stall has kept from being late. */
export function unobservedMsOf(rows: readonly RequestRow[], pace: ProbePace): number {
  return pace.intervalMs * rows.filter(({ error, latencyMs }) => error === "" && latencyMs > resolutionOf(pace)).length;
}

/** Returns a function that says for how long the process had stalled in all, up to a time. */
function cumulativeStall(stalls: readonly Span[]): (atMs: number) => number {
  const sums = [0];
  for (const { fromMs, toMs } of stalls) sums.push((sums.at(-1) ?? 0) + toMs - fromMs);
  return (atMs) => {
    let ended = 0;
    for (let end = stalls.length; ended < end;) {
      const middle = (ended + end) >> 1;
      if ((stalls[middle]?.toMs ?? 0) <= atMs) ended = middle + 1;
      else end = middle;
    }
    return (sums[ended] ?? 0) + Math.max(0, atMs - (stalls[ended]?.fromMs ?? Infinity));
  };
}
