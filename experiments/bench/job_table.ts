/** Joins the logs of pods and of jobs into one row for each job. */
import type { JobLog } from "./job_log.ts";
import * as limits from "./limits.ts";
import type { PodLog } from "./pod_log.ts";

/** NaN is a time that never came. */
export interface JobTable {
  readonly log: JobLog;
  readonly pods: Uint32Array;
  /** These are the times of the job's last pod. */
  readonly arrivedMs: Float64Array;
  readonly startedMs: Float64Array;
  readonly endedMs: Float64Array;
  readonly preempted: ReadonlySet<number>;
  /** The pods' requests times their running times. */
  readonly cpuTime: Float64Array;
  readonly gpuTime: Float64Array;
  readonly capacity: { readonly cpu: number; readonly gpuMilli: number };
  readonly endMs: number;
}

export function jobTableOf(jobs: JobLog, log: PodLog): JobTable {
  const column = () => new Float64Array(jobs.count);
  const table = {
    log: jobs,
    pods: new Uint32Array(jobs.count),
    arrivedMs: column(),
    startedMs: column(),
    endedMs: column(),
    preempted: new Set<number>(),
    cpuTime: column(),
    gpuTime: column(),
    capacity: { cpu: log.usage.capacity[0], gpuMilli: log.usage.capacity[2] },
    endMs: log.endMs,
  };
  for (let row = jobs.firstRow; row < log.count; row++) {
    const job = jobs.jobOf(row);
    const boundMs = log.boundMs[row] ?? NaN;
    const endedMs = log.endedMs[row] ?? NaN;
    table.pods[job] = (table.pods[job] ?? 0) + 1;
    // Math.max() returns NaN if one of the pods never got that far.
    table.arrivedMs[job] = Math.max(table.arrivedMs[job] ?? 0, log.arrivedMs[row] ?? 0);
    table.startedMs[job] = Math.max(table.startedMs[job] ?? 0, boundMs);
    table.endedMs[job] = Math.max(table.endedMs[job] ?? 0, endedMs);
    if (log.preempted.has(row)) table.preempted.add(job);
    if (Number.isNaN(boundMs)) continue;
    const runMs = (Number.isNaN(endedMs) ? log.endMs : endedMs) - boundMs;
    table.cpuTime[job] = (table.cpuTime[job] ?? 0) + runMs * jobs.cpuOfPod(row);
    table.gpuTime[job] = (table.gpuTime[job] ?? 0) + runMs * jobs.gpuMilliOfPod(row);
  }
  return table;
}

export type JobOutcome = "finished" | "too large" | "unplaceable" | "never started" | "preempted" | "never ended";

export function outcomeOf({ log, startedMs, endedMs, preempted }: JobTable, job: number): JobOutcome {
  if (log.tooLarge.has(job)) return "too large";
  if (Number.isNaN(startedMs[job])) return log.unplaceable.has(job) ? "unplaceable" : "never started";
  return preempted.has(job) ? "preempted" : Number.isNaN(endedMs[job]) ? "never ended" : "finished";
}

export function boundedSlowdown(waitMs: number, runMs: number): number {
  return Math.max(1, (waitMs + runMs) / Math.max(runMs, limits.slowdownBoundMs));
}
