/** Records the jobs of a run. A job is a single pod, or a gang. */
import type { PodInfo } from "../../scheduler/core/node_info.ts";
import { demandOf } from "../objects/shapes.ts";
import { jobNameOf, type TraceRow } from "./input/workload.ts";

/** The rows are columns of numbers, in which NaN is a value that is not known, because a trace has millions. */
export class JobLog {
  readonly names: string[] = [];
  readonly users: string[] = [];
  readonly priorities: number[] = [];
  /** The sums of the requests of each job's pods. */
  readonly cpus: number[] = [];
  readonly gpuMillis: number[] = [];
  readonly estimatesMs: number[] = [];
  readonly recordedWaitsMs: number[] = [];
  /** The time of the first hold that a queue policy made for a job, by job. */
  readonly heldUntilMs = new Map<number, number>();
  /** The number of pods at which each gang is whole, by job. */
  readonly minimums = new Map<number, number>();
  /** For each row of a pod that was submitted again, the row that it replaces. */
  readonly replaced = new Map<number, number>();
  /** The jobs that fit on no empty cluster. */
  readonly tooLarge = new Set<number>();
  /** The other jobs for which no placement was found even on the empty cluster. */
  readonly unplaceable = new Set<number>();
  /** The row of the first job's first pod in the log of pods. All later rows belong to jobs. */
  readonly firstRow: number;
  /** Whether the run stopped early, so that the jobs that had not ended have no outcome. */
  isInterrupted = false;
  /** Whether any pod has a duration. If none has, the figures of jobs mean nothing. */
  hasEnds = false;
  readonly #durationsMs: number[] = [];
  readonly #jobOfPod: number[] = [];
  readonly #podCpus: number[] = [];
  readonly #podGpuMillis: number[] = [];
  readonly #gangs = new Map<string, number>();

  constructor(firstRow: number) {
    this.firstRow = firstRow;
  }

  get count(): number {
    return this.names.length;
  }

  jobOf(row: number): number {
    return this.#jobOfPod[row - this.firstRow] ?? -1;
  }

  durationMsOf(row: number): number {
    return this.#durationsMs[row - this.firstRow] ?? Infinity;
  }

  cpuOfPod(row: number): number {
    return this.#podCpus[row - this.firstRow] ?? 0;
  }

  gpuMilliOfPod(row: number): number {
    return this.#podGpuMillis[row - this.firstRow] ?? 0;
  }

  /** Records the next pod. A gang has the facts of its first pod. */
  addPod(
    { name, group, priority, pod }: Pick<PodInfo, "name" | "group" | "priority" | "pod">,
    row: TraceRow | undefined,
    { durationMs, minimum = 1 }: { readonly durationMs: number; readonly minimum: number | undefined },
  ): void {
    const job = group === null ? this.count : this.#gangs.getOrInsert(group, this.count);
    if (job === this.count) {
      this.names.push(jobNameOf({ name, pod }, row));
      if (group !== null) this.minimums.set(job, Math.max(1, minimum));
      this.users.push(row?.user ?? "");
      this.priorities.push(priority);
      this.estimatesMs.push(row?.estimateMs ?? NaN);
      this.recordedWaitsMs.push(row?.recordedWaitMs ?? NaN);
    }
    const { cpu, gpuMilli } = demandOf(pod);
    this.cpus[job] = (this.cpus[job] ?? 0) + cpu;
    this.gpuMillis[job] = (this.gpuMillis[job] ?? 0) + gpuMilli;
    this.#jobOfPod.push(job);
    this.#podCpus.push(cpu);
    this.#podGpuMillis.push(gpuMilli);
    this.#durationsMs.push(durationMs);
    this.hasEnds ||= durationMs !== Infinity;
  }

  /** Records the next pod as the replacement of a victim. */
  addReplacement(row: number): void {
    this.replaced.set(this.firstRow + this.#jobOfPod.length, row);
    for (const column of [this.#jobOfPod, this.#podCpus, this.#podGpuMillis, this.#durationsMs]) {
      column.push(column[row - this.firstRow] ?? 0);
    }
  }
}
