import type { Pod } from "../../api/gen/types.ts";
import type { JobFacts, SchedulerResources } from "./job_facts.ts";

/** A single pod, or a gang whose pods start together. */
export interface QueuedJob extends JobFacts {
  readonly name: string;
  readonly pods: readonly Readonly<Pod>[];
  /** The sum of the pods' requests. */
  readonly requests: SchedulerResources;
  readonly priority: number;
  /** The time of its start, or null while it waits. */
  readonly startedMs: number | null;
}

/** The jobs and the cluster at one instant of virtual time. It is valid only during the call of `admit`. */
export interface JobQueue {
  readonly nowMs: number;
  /** The sum of the resources that the nodes have for jobs. */
  readonly capacity: SchedulerResources;
  /** Yields the waiting jobs in the queue's order, or only those of one user. Jobs may be started meanwhile. */
  waiting(user?: string): Iterable<QueuedJob>;
  /** Yields, in the queue's order, the waiting jobs for which there is room now. It skips the others at almost no cost. */
  fitting(): Iterable<QueuedJob>;
  /** Yields the running jobs, first the one whose estimate ends first. */
  running(): Iterable<QueuedJob>;
  /** Returns the users who have a waiting job. */
  waitingUsers(): readonly string[];
  /** Returns the sum of the requests of a user's running pods. */
  allocatedTo(user: string): SchedulerResources;
  /**
   * Lets the scheduler place all pods of a waiting job now, or none. The job is refused if it does not fit, or if, by its
   * estimate, it would still use room that is held for another job when that job is due. It preempts nothing.
   * @returns whether the job started
   */
  start(job: QueuedJob): boolean;
  /**
   * Holds room for a waiting job at the earliest time at which it fits, if the running jobs end as estimated and earlier
   * holds are kept. A hold lasts until `admit` returns.
   * @returns that time, which is Infinity if the job needs the room of a job without an end
   */
  hold(job: QueuedJob): number;
}

/** Decides which jobs start, and when. The scheduler still chooses their nodes. Only `bench --virtual` runs a queue. */
export interface QueuePolicy {
  /** Orders the queue: a lower number comes first, and then an earlier arrival. It is called once, when the job arrives. */
  jobOrder?(job: QueuedJob): number;
  /**
   * Starts jobs. It is called once in each instant in which a job has arrived or a pod has ended, if any job waits.
   * Without it, jobs start in the queue's order, and the first that does not fit blocks the others.
   */
  admit?(queue: JobQueue): void;
}
