/** The report of a benchmark, which `-o json` prints. */
import type { Assumption } from "../../input/mod.ts";
import type { CapacityAnswer } from "../../model/answer_types.ts";
import type { ReportedDoubt } from "../../report/doubts.ts";
import type { Difference, Percentiles } from "../../report/statistics.ts";
import type { OtherLoad } from "../machine_load.ts";
import type { Distribution, JobFigures, JobSummary, RunAudit } from "./job_types.ts";
import type { CpuUse, DecideMeans, Overload, PartTimes, PathTimes, SustainedRate } from "./latency_types.ts";
import type { ReplayLoad, TableReading } from "./reading_types.ts";

/**
 * The parts of a live pod's latency: the API's response to its creation, and then the built-in scheduler's steps. The
 * last three divide the wait of a job's pod under any scheduler.
 */
export const stageNames = [
  "create",
  "queue",
  "filter",
  "extender",
  "score",
  "bind",
  "admission",
  "podCreation",
  "binding",
] as const;
export type Stage = typeof stageNames[number];

/** The columns of `timeline.csv` after the time. Allocated, stranded and arrived resources are shares of the cluster's. */
export const gaugeNames = [
  "pending",
  "running",
  "allocated_cpu",
  "allocated_memory",
  "allocated_gpu",
  "stranded_cpu",
  "stranded_memory",
  "stranded_gpu",
  "nodes_in_use",
  "arrived_cpu",
  "arrived_gpu",
] as const;
export type Gauge = typeof gaugeNames[number];

export interface GaugeSummary {
  /** The average over time, from the first pod's arrival to the end of the run. */
  readonly mean: number;
  readonly peak: number;
  readonly end: number;
}

export type SlowCause =
  | "collecting"
  | "compiling"
  | "snapshotting"
  | "compacting"
  | "waiting for the disk"
  | "waiting for a core"
  | "waiting for an extender"
  | "working"
  | "no pause";

/** Why a live pod took over three times the median of its run. */
export interface SlowPod {
  readonly cause: SlowCause;
  /** A process of the cluster, or `bench` itself. It is null if no pause explains the pod. */
  readonly process: string | null;
}

export interface SlowPodCount extends SlowPod {
  readonly pods: number;
}

export interface LiveFigures {
  /** CPU milliseconds for each measured pod. They are null where they cannot be told apart, or without /proc. */
  readonly schedulerCpuMs: number | null;
  readonly clusterCpuMs: number | null;
  readonly cpuUse?: CpuUse;
  readonly warmUp: { readonly pods: number; readonly isLevel: boolean };
}

export interface RunIdentity {
  /** The number of the run, from 1. */
  readonly run: number;
  readonly workload: string;
  readonly scheduler: string;
  readonly seed: number;
}

export type Waits = Distribution;

/** Each is null in virtual time. */
export interface LatencyFigures {
  /** The time from arrival to binding, to which the means of the path add up. */
  readonly latencyMs: PartTimes | null;
  /** It is null on real Kubernetes. */
  readonly pathMs: PathTimes | null;
  /** It is null unless the scheduler tells its steps, and has bound every pod. */
  readonly decideMs: DecideMeans | null;
}

export interface BenchRun extends RunIdentity, LatencyFigures {
  readonly nodes: number;
  readonly hasGpus: boolean;
  /** These count the measured pods. Those that `waited` were not bound at the instant of their arrival. */
  readonly pods: number;
  readonly bound: number;
  readonly unbound: number;
  readonly waited: number;
  /** These count all pods. */
  readonly ended: number;
  readonly preempted: number;
  /** The scheduler's last message about a pod without a node. */
  readonly unboundReason: string | null;
  readonly durationMs: number;
  /** From the start of the measurement to its last binding. It is null in virtual time. */
  readonly podsPerSecond: number | null;
  /** The pods that are offered a second. It is null for `--rate max`, and for the arrivals of a trace. */
  readonly rate: number | null;
  /** Whether the pods are created as fast as possible. Their latency is then mostly the time behind earlier ones. */
  readonly isBurst: boolean;
  /** It is false if the backlog grew or nothing was measured, and null where `rate` is. */
  readonly keptUp: boolean | null;
  /** It is null unless the backlog grew. */
  readonly overload: Overload | null;
  /** From arrival to binding. A pod without a node counts until its end or the run's. */
  readonly waitMs: Waits;
  readonly stagesMs: Partial<Record<Stage, Percentiles>>;
  readonly usage: Readonly<Record<Gauge, GaugeSummary>>;
  readonly live: LiveFigures | null;
  /** It is null if no job has an end, and in a live run of single pods. */
  readonly jobs: JobFigures | null;
  readonly audit: RunAudit;
  /** The most frequent is first. It is empty in virtual time. */
  readonly slowPods: readonly SlowPodCount[];
  readonly problems: readonly string[];
}

/** An entry of scheduler_perf's results. */
export interface DataItem {
  readonly data: Readonly<Record<string, number>>;
  readonly unit: string;
  readonly labels: Readonly<Record<string, string>>;
}

export type Unit = "ms" | "share" | "count" | "perSecond" | "ratio";

/** The figures of all runs of one scheduler on one workload. Percentiles are of the pooled pods, and the rest are means. */
export interface BenchSummary extends LatencyFigures {
  readonly workload: string;
  readonly scheduler: string;
  readonly runs: number;
  readonly waitMs: Waits;
  readonly stagesMs: Partial<Record<Stage, Percentiles>>;
  readonly jobs: JobSummary | null;
  /** The sums over the runs. */
  readonly slowPods: readonly SlowPodCount[];
  readonly figures: readonly { readonly name: string; readonly unit: Unit; readonly value: number | null }[];
}

export interface BenchComparison extends Difference {
  readonly workload: string;
  /** The difference is that of `scheduler` minus `baseline`. */
  readonly scheduler: string;
  readonly baseline: string;
  readonly figure: string;
  readonly unit: Unit;
}

export interface BenchReport {
  /** Whether every run measured something without a problem, each scheduler met `--slo` at some rate, and no doubt is open. */
  readonly green: boolean;
  /** The warnings that can change the answer. */
  readonly doubts: readonly ReportedDoubt[];
  readonly interrupted: boolean;
  readonly clock: "live" | "virtual";
  readonly version: string;
  readonly kubernetesVersion: string;
  /** The options that were given. */
  readonly options: Readonly<Record<string, unknown>>;
  /** It is null in virtual time, whose result does not depend on the machine. */
  readonly machine:
    | { readonly cores: number; readonly loadAverage: number; readonly otherLoad: OtherLoad | null }
    | null;
  /** Each has its `policy`, its `profiles` or its `command`, and a `label` if it was typed as another word than its name. */
  readonly schedulers: readonly {
    readonly name: string;
    readonly label?: string;
    readonly periodMs?: number | undefined;
    readonly isSimulated?: boolean;
  }[];
  readonly skipped: readonly { readonly name: string; readonly reason: string }[];
  readonly notes: readonly string[];
  /** The reasons to distrust the figures: a busy machine, too high a `--speed`, or input that may be misread. */
  readonly warnings: readonly string[];
  /** It has an entry for each value of `--load-factor`, in ascending order. */
  readonly loads: readonly ReplayLoad[];
  /** How each table of the input was read: the trace, and then the nodes. */
  readonly tables: readonly TableReading[];
  readonly summaries: readonly BenchSummary[];
  readonly comparisons: readonly BenchComparison[];
  readonly runs: readonly BenchRun[];
  /** It has an entry for each number of nodes and scheduler with `--slo`, and is empty otherwise. */
  readonly sustained: readonly SustainedRate[];
  readonly dataItems: readonly DataItem[];
  /** The stand-ins for what the input lacks, and the parts of it that were left out. */
  readonly assumptions: readonly Assumption[];
  /** Each run's answer, if a cluster was replayed as itself or asked a question. Otherwise it is empty. */
  readonly capacity: readonly (RunIdentity & CapacityAnswer)[];
}
