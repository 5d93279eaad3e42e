/** Decides, for live and virtual runs alike, when the pods of a job do work: only while its gang is whole. */
import type { JobLog } from "./job_log.ts";
import * as limits from "./limits.ts";
import type { PodLog } from "./pod_log.ts";

interface Gang {
  readonly onNodes: Set<number>;
  /** The gang's minimum, less its pods that have finished. */
  needed: number;
}

/** Pods are named by their rows in the log. */
export class JobClock {
  readonly #log: PodLog;
  readonly #jobs: JobLog;
  readonly #gangs = new Map<number, Gang>();
  /** How often each pod was submitted again since any pod last arrived or finished. */
  readonly #restarts = new Map<number, number>();

  constructor(log: PodLog, jobs: JobLog) {
    this.#log = log;
    this.#jobs = jobs;
  }

  /** Returns how many pods of a pod's job must be on nodes for the job to run. */
  neededFor(row: number): number {
    return Math.max(1, this.#gangOf(row)?.needed ?? 1);
  }

  arrived(): void {
    if (this.#restarts.size > 0) this.#restarts.clear();
  }

  /** @returns the pods whose durations begin now */
  bound(row: number): number[] {
    const gang = this.#gangOf(row);
    gang?.onNodes.add(row);
    if (gang === undefined || gang.onNodes.size > gang.needed) return [row];
    return gang.onNodes.size === gang.needed ? [...gang.onNodes] : [];
  }

  finished(row: number): void {
    const gang = this.#gangOf(row);
    if (gang?.onNodes.delete(row)) gang.needed--;
    if (this.#restarts.size > 0) this.#restarts.clear();
  }

  /** @returns the other pods that lose their progress, because their gang is no longer whole */
  preempted(row: number): number[] {
    const gang = this.#gangOf(row);
    return gang?.onNodes.delete(row) && gang.onNodes.size === gang.needed - 1 ? [...gang.onNodes] : [];
  }

  /** Records that a victim waits again. @returns its new row, or null if it is given up so that the run can end */
  submitAgain(row: number, atMs: number): number | null {
    const next = this.#log.submitAgain(this.#jobs, row, atMs);
    const restarts = (this.#restarts.get(row) ?? 0) + 1;
    this.#restarts.set(next, restarts);
    if (restarts < limits.maxFruitlessRestarts) return next;
    this.#log.explain(next, `it was removed ${restarts} times while no other pod arrived or finished`);
    return null;
  }

  #gangOf(row: number): Gang | undefined {
    const job = this.#jobs.jobOf(row);
    const needed = this.#jobs.minimums.get(job);
    if (needed === undefined) return undefined;
    return this.#gangs.getOrInsertComputed(job, () => ({ onNodes: new Set(), needed }));
  }
}
