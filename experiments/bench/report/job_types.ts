/** The figures of jobs in the report of a benchmark. A job is a single pod, or a gang. */
import type { Percentiles } from "../../report/statistics.ts";

export interface Distribution extends Percentiles {
  readonly mean: number | null;
}

export interface JobTimes {
  /** From arrival to the last start, for the jobs that started. */
  readonly waitMs: Distribution;
  /** From arrival to end, for the jobs that ran to their end. */
  readonly completionMs: Distribution;
  /** The completion time divided by the duration or 10 s, whichever is longer, and at least 1. */
  readonly boundedSlowdown: Distribution;
}

/** The figures of a set of jobs. Over several runs, counts and ratios are means, and distributions are pooled. */
export interface JobFigures extends JobTimes {
  readonly jobs: number;
  /** These fit on no empty cluster. No other figure but `jobs` includes them. */
  readonly tooLarge: number;
  /** These are left out likewise, because no placement was found for them even on the empty cluster. */
  readonly unplaceable: number;
  readonly neverStarted: number;
  /** These started, but did not run to their end. */
  readonly unfinished: number;
  /** These have more pods than their minimum, and so may go on waiting after their start. */
  readonly elastic: number;
  /** These have no estimate of their own, so a queue policy sees their real duration. */
  readonly withoutEstimate: number;
  /** These ran for longer than their estimates. */
  readonly pastEstimate: number;
  /** A queue policy held room for these, and those that are `late` started after the time of their first hold. */
  readonly held: number;
  readonly late: number;
  /** From the first arrival to the last end, or to the end of the run if a job did not end. */
  readonly makespanMs: number;
  /** The jobs' requests times their running times, as a share of the cluster's capacity times the makespan of all jobs. */
  readonly cpuUtilisation: number | null;
  readonly gpuUtilisation: number | null;
  /** The same jobs with the waits that the trace has recorded, or null if it has none. */
  readonly recorded: JobTimes | null;
}

export interface JobGroup extends JobFigures {
  /** A user, a range of sizes such as `5-8 GPUs`, or a priority. */
  readonly name: string;
}

export const groupings = ["byUser", "bySize", "byPriority"] as const;
export type Grouping = typeof groupings[number];

/** A grouping is empty if all jobs are in one group. Users come in descending order of their utilisation. */
export interface JobSummary extends JobFigures, Readonly<Record<Grouping, readonly JobGroup[]>> {
  /** The 95 % confidence interval of the mean wait, from the means of the runs. It is null for a single run. */
  readonly meanWaitIntervalMs: readonly [low: number, high: number] | null;
}

/** Amounts of work in CPU seconds or GPU seconds. Invariant: submitted = finished + destroyed + remaining. */
export interface WorkAccount {
  /** The pods' requests times their durations, and once more what was destroyed, since it has to be done again. */
  readonly submitted: number;
  readonly finished: number;
  /** The progress that pods had made when they, or their gangs, were preempted. */
  readonly destroyed: number;
  /** The whole work of the pods that had not finished at the end. */
  readonly remaining: number;
  /** The room that pods held while their gangs were not whole. It is no work. */
  readonly wasted: number;
}

export interface RunAudit {
  /** A run with a violation fails, and is not compared. */
  readonly violations: readonly string[];
  /** It is null if no job has an end. */
  readonly work: { readonly cpu: WorkAccount; readonly gpu: WorkAccount } | null;
  /** The gangs of which a part held nodes without the rest, for over a second or at the end. */
  readonly splitGangs: readonly string[];
  /** It is equal for two runs of a workload that finished the same jobs, and null if the run followed no jobs. */
  readonly finishedDigest: string | null;
}
