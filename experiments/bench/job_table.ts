/** Joins the logs of pods and of jobs into one row for each job. */
import type { JobLog } from "./job_log.ts";
import * as limits from "./limits.ts";
import type { PodLog } from "./pod_log.ts";

/** The audit's account of when jobs ran. */
export interface JobProgress {
  /** For each job, the time at which it last became whole. */
  readonly startedMs: Float64Array;
  /** For each row of the log of pods, the running time in a whole gang that no preemption has destroyed. */
  readonly workedMs: Float64Array;
}

/** NaN is a time that never came. */
export interface JobTable {
  readonly log: JobLog;
  readonly pods: Uint32Array;
  /** A gang arrives and starts with the pod that completes its minimum, and ends with its last pod. */
  readonly arrivedMs: Float64Array;
  readonly startedMs: Float64Array;
  readonly endedMs: Float64Array;
  /** The time that the job would take if none of its pods waited. */
  readonly idealMs: Float64Array;
  /** The bound of the slowdown, in the replay's time. */
  readonly slowdownBoundMs: number;
  /** When each row of the log of pods got and left its node. */
  readonly stays: Pick<PodLog, "boundMs" | "endedMs">;
  readonly preempted: ReadonlySet<number>;
  /** The pods' requests times their running times, without destroyed work and wasted room. */
  readonly cpuTime: Float64Array;
  readonly gpuTime: Float64Array;
  readonly capacity: { readonly cpu: number; readonly gpuMilli: number };
  readonly endMs: number;
}

export function jobTableOf(jobs: JobLog, log: PodLog, { startedMs, workedMs }: JobProgress, speed: number): JobTable {
  const column = () => new Float64Array(jobs.count);
  const table = {
    log: jobs,
    pods: new Uint32Array(jobs.count),
    arrivedMs: column(),
    startedMs,
    endedMs: column(),
    idealMs: column(),
    stays: { boundMs: log.boundMs, endedMs: log.endedMs },
    slowdownBoundMs: limits.slowdownBoundMs / speed,
    preempted: new Set<number>(),
    cpuTime: column(),
    gpuTime: column(),
    capacity: { cpu: log.usage.capacity[0], gpuMilli: log.usage.capacity[2] },
    endMs: log.endMs,
  };
  /** For the rows of pods beyond a minimum, how long after their job they first arrived. */
  const delaysMs = new Map<number, number>();
  for (let row = jobs.firstRow; row < log.count; row++) {
    const job = jobs.jobOf(row);
    if (!jobs.replaced.has(row)) {
      const pods = table.pods[job] = (table.pods[job] ?? 0) + 1;
      if (pods <= (jobs.minimums.get(job) ?? 1)) table.arrivedMs[job] = log.arrivedMs[row] ?? 0;
    }
    // Math.max() returns NaN if one of the pods never got that far.
    table.endedMs[job] = Math.max(table.endedMs[job] ?? 0, log.endedMs[row] ?? NaN);
    if (log.preempted.has(row)) table.preempted.add(job);
    const runMs = workedMs[row] ?? 0;
    const victim = jobs.replaced.get(row);
    const delayMs = victim === undefined
      ? (log.arrivedMs[row] ?? 0) - (table.arrivedMs[job] ?? 0)
      : delaysMs.get(victim) ?? 0;
    if (delayMs > 0) delaysMs.set(row, delayMs);
    table.idealMs[job] = Math.max(table.idealMs[job] ?? 0, delayMs + runMs);
    table.cpuTime[job] = (table.cpuTime[job] ?? 0) + runMs * jobs.cpuOfPod(row);
    table.gpuTime[job] = (table.gpuTime[job] ?? 0) + runMs * jobs.gpuMilliOfPod(row);
  }
  return table;
}

export type JobOutcome = "finished" | "too large" | "unplaceable" | "never started" | "preempted" | "never ended";

export function outcomeOf({ log, startedMs, endedMs, preempted }: JobTable, job: number): JobOutcome {
  if (log.tooLarge.has(job)) return "too large";
  if (Number.isNaN(startedMs[job])) return log.unplaceable.has(job) ? "unplaceable" : "never started";
  return !Number.isNaN(endedMs[job]) ? "finished" : preempted.has(job) ? "preempted" : "never ended";
}

export function boundedSlowdown(
  { idealMs, slowdownBoundMs }: JobTable,
  job: number,
  completionMs: number,
): number {
  return Math.max(1, completionMs / Math.max(idealMs[job] ?? 0, slowdownBoundMs));
}
