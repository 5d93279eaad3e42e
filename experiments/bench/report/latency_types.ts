/** The parts of a report that are about the latency of live pods. */

/** docs/latency.md defines them. They follow each other without a gap. */
export const pathParts = ["submit", "deliver", "decide", "commit", "notify"] as const;
export type PathPart = typeof pathParts[number];

/** Milliseconds. Unlike those of `waitMs`, these percentiles are given however few pods there are. */
export interface PartTimes {
  readonly mean: number;
  readonly p50: number;
  readonly p99: number;
}

export type PathTimes = Readonly<Record<PathPart, PartTimes>>;

export const decideSteps = ["queue", "filter", "extender", "score", "rest"] as const;

/** Mean milliseconds, which add up to the mean of `decide`. The scheduler has timed all but `rest`. */
export type DecideMeans = Readonly<Record<typeof decideSteps[number], number>>;

/** The steps that a scheduler has timed itself, as means for a bound pod. */
export type SchedulerSteps = Omit<DecideMeans, "rest">;

/** How busy the machine was while pods were measured. Each figure is null where it cannot be told. */
export interface CpuUse {
  /** The share of all cores that any program used. */
  readonly machine: number | null;
  /** These are in cores. */
  readonly generator: number | null;
  readonly scheduler: number | null;
}

/** With `room`, the scheduler has found no node for the waiting pods. */
export type Bottleneck = "scheduler" | "API" | "generator" | "machine" | "room";

export interface Overload {
  /** The pods that waited when the last one arrived. */
  readonly backlog: number;
  /** The most pods that waited at any arrival. */
  readonly peak: number;
  readonly bottleneck: Bottleneck;
  /** The part of the path that grew most. It is null without a path. */
  readonly part: PathPart | null;
}

export interface SustainedRate {
  readonly scheduler: string;
  readonly nodes: number;
  /** The highest rate that was tried and met `--slo`, or null if none did. */
  readonly rate: number | null;
}
