/** The types that scheduler plug-ins and queue policies share. */

/**
 * Amounts by resource name: `cpu` in millicores, `memory` in bytes, and each extended resource or size of huge pages,
 * such as `nvidia.com/gpu`, that the node has or its pods request.
 */
export interface SchedulerResources {
  readonly cpu: number;
  readonly memory: number;
  readonly [extended: string]: number | undefined;
}

/** The facts about a job that its pods' specs do not have. `bench` takes them from the job's row in the trace. */
export interface JobFacts {
  /** The time of the arrival, on the same clock as `nowMs`. */
  readonly arrivedMs: number;
  /** It is empty if no user is known. */
  readonly user: string;
  /** The duration that the user asked for. If there is none, it is the real duration, or Infinity if that is unknown too. */
  readonly estimateMs: number;
  /** The cells of the row as texts, by the titles of their columns. */
  readonly columns: Readonly<Record<string, string>>;
}
