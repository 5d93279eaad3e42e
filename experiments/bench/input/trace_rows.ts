/** Holds the rows of a trace, and makes pods of them. A million rows are kept as columns of numbers, not as objects. */
import type { Pod } from "../../../api/gen/types.ts";
import { type Amounts, type PodConstraints, podWith } from "../../objects/shapes.ts";
import * as limits from "../limits.ts";
import { objectName } from "./shared_fields.ts";
import type { PodList } from "./workload.ts";

/** The rare properties of pods, which all rows that have the same ones share. */
export interface PodKind extends PodConstraints, Pick<Amounts, "others"> {
  /** The text in the column of gangs, of which `group` is the form for an object's name. */
  readonly groupText: string;
  /** The fewest pods with which the gang starts. Without it, or with 0, the gang needs all. */
  readonly minPods?: number;
}

/** One row. It stands for `copies` jobs of `size` pods each, and its amounts are those of a whole job. */
export interface JobRow {
  readonly name: string;
  readonly user: string;
  readonly copies: number;
  readonly size: number;
  readonly cpu: number;
  readonly memory: number;
  readonly gpuMilli: number;
  /** Whether each pod takes an equal share of a GPU. Otherwise the pods get whole GPUs, and some may get none. */
  readonly sharesGpus: boolean;
  readonly kind: PodKind;
  readonly arrivalMs: number;
  readonly lifetimeMs: number;
  readonly estimateMs: number | undefined;
  readonly recordedWaitMs: number | undefined;
  /** The offsets of the row in the table's text. */
  readonly start: number;
  readonly end: number;
}

export type JobAmounts = Pick<JobRow, "size" | "cpu" | "memory" | "gpuMilli" | "sharesGpus">;

/** A column that takes no memory while all its values are the usual one. */
class SparseColumn<T> {
  readonly #usual: T;
  readonly #values: T[] = [];

  constructor(usual: T) {
    this.#usual = usual;
  }

  /** Rows must be set in ascending order. */
  set(row: number, value: T): void {
    if (Object.is(value, this.#usual)) return;
    while (this.#values.length < row) this.#values.push(this.#usual);
    this.#values.push(value);
  }

  at(row: number): T {
    return row < this.#values.length ? this.#values[row] ?? this.#usual : this.#usual;
  }
}

/** Returns one of `size` shares whose sum is `total`. They are whole multiples of `step` if the total is one. */
function shareOf(total: number, size: number, index: number, step: number): number {
  if (size === 1) return total;
  const unit = total % step === 0 ? step : 1;
  const units = total / unit;
  return unit * (Math.floor(units / size) + (index < units % size ? 1 : 0));
}

/** Returns the amounts of one pod of a job, in whole cores, mebibytes and GPUs where the job has enough of them. */
export function podAmountsOf({ cpu, memory, gpuMilli, sharesGpus, size }: JobAmounts, index: number): Amounts {
  return {
    cpu: shareOf(cpu, size, index, cpu >= 1_000 * size ? 1_000 : 1),
    memory: shareOf(memory, size, index, 2 ** 20),
    gpuMilli: shareOf(gpuMilli, size, index, sharesGpus ? 1 : 1_000),
  };
}

const plainKind: PodKind = { groupText: "" };

export class TraceRows {
  #count = 0;
  #pods = 0;
  #firstArrivalMs = Infinity;
  #lastArrivalMs = -Infinity;
  readonly #userNames = new Map<string, string>();
  readonly #kindNumbers = new Map<PodKind, number>();
  readonly #names = new SparseColumn("");
  readonly #users = new SparseColumn("");
  readonly #copies = new SparseColumn(1);
  readonly #sizes = new SparseColumn(1);
  readonly #cpus = new SparseColumn(0);
  readonly #memories = new SparseColumn(0);
  readonly #gpus = new SparseColumn(0);
  readonly #sharesGpus = new SparseColumn(false);
  readonly #kinds = new SparseColumn(plainKind);
  readonly #arrivals = new SparseColumn(0);
  readonly #lifetimes = new SparseColumn(Infinity);
  /** NaN stands for a time that is not known. */
  readonly #estimates = new SparseColumn(NaN);
  readonly #waits = new SparseColumn(NaN);
  readonly #starts = new SparseColumn(0);
  readonly #ends = new SparseColumn(0);
  /** These hold how far a pod's index is ahead of its row's, which is 0 as long as each row has one pod. */
  readonly #leadOfPod = new SparseColumn(0);
  readonly #leadOfRow = new SparseColumn(0);

  get count(): number {
    return this.#count;
  }

  get pods(): number {
    return this.#pods;
  }

  /** The first arrival on the trace's own clock. */
  get originMs(): number {
    return this.#firstArrivalMs;
  }

  get spanMs(): number {
    return this.#lastArrivalMs - this.#firstArrivalMs;
  }

  add(job: JobRow): void {
    const row = this.#count++;
    this.#names.set(row, job.name);
    if (job.user !== "") this.#users.set(row, this.#userNames.getOrInsert(job.user, job.user));
    this.#copies.set(row, job.copies);
    this.#sizes.set(row, job.size);
    this.#cpus.set(row, job.cpu);
    this.#memories.set(row, job.memory);
    this.#gpus.set(row, job.gpuMilli);
    this.#sharesGpus.set(row, job.sharesGpus);
    this.#kinds.set(row, job.kind);
    this.#arrivals.set(row, job.arrivalMs);
    this.#lifetimes.set(row, job.lifetimeMs);
    this.#estimates.set(row, job.estimateMs ?? NaN);
    this.#waits.set(row, job.recordedWaitMs ?? NaN);
    this.#starts.set(row, job.start);
    this.#ends.set(row, job.end);
    this.#leadOfRow.set(row, this.#pods - row);
    for (let i = 0; i < job.copies * job.size; i++, this.#pods++) this.#leadOfPod.set(this.#pods, this.#pods - row);
    this.#firstArrivalMs = Math.min(this.#firstArrivalMs, job.arrivalMs);
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs, job.arrivalMs);
  }

  /** Returns a row, whose arrival counts from the first of the trace. */
  at(row: number): JobRow {
    const known = (ms: number) => Number.isNaN(ms) ? undefined : ms;
    return {
      name: this.#names.at(row),
      user: this.#users.at(row),
      copies: this.#copies.at(row),
      size: this.#sizes.at(row),
      cpu: this.#cpus.at(row),
      memory: this.#memories.at(row),
      gpuMilli: this.#gpus.at(row),
      sharesGpus: this.#sharesGpus.at(row),
      kind: this.#kinds.at(row),
      arrivalMs: this.#arrivals.at(row) - this.#firstArrivalMs,
      lifetimeMs: this.#lifetimes.at(row),
      estimateMs: known(this.#estimates.at(row)),
      recordedWaitMs: known(this.#waits.at(row)),
      start: this.#starts.at(row),
      end: this.#ends.at(row),
    };
  }

  #rowOf(pod: number): number {
    return pod - this.#leadOfPod.at(pod);
  }

  /** Returns the index of a pod among those of its row. */
  #placeOf(pod: number): number {
    return this.#leadOfPod.at(pod) - this.#leadOfRow.at(this.#rowOf(pod));
  }

  /** Returns the index of the first pod of a pod's job. */
  #firstOfJob(pod: number): number {
    return pod - this.#placeOf(pod) % this.#sizes.at(this.#rowOf(pod));
  }

  #jobName(pod: number): string {
    const row = this.#rowOf(pod);
    const name = this.#names.at(row);
    const size = this.#sizes.at(row);
    if (name === "") return `${size === 1 ? "pod" : "job"}-${this.#firstOfJob(pod) + 1}`;
    return this.#copies.at(row) === 1 ? name : `${name}-${Math.floor(this.#placeOf(pod) / size) + 1}`;
  }

  #podAt(pod: number, cache: Map<string, Pod>): Pod {
    const row = this.#rowOf(pod);
    const size = this.#sizes.at(row);
    const kind = this.#kinds.at(row);
    const whole = { cpu: this.#cpus.at(row), memory: this.#memories.at(row), gpuMilli: this.#gpus.at(row) };
    const { cpu, memory, gpuMilli } = size === 1 ? whole : podAmountsOf(this.at(row), this.#placeOf(pod) % size);
    const gang = size > 1 && !kind.group ? this.#firstOfJob(pod) + 1 : 0;
    if (cache.size >= limits.maxCachedShapes) cache.clear();
    // Mebibytes are mostly small integers, which V8 formats several times faster than large numbers.
    const key = `${cpu} ${memory / 2 ** 20} ${gpuMilli} ${
      this.#kindNumbers.getOrInsert(kind, this.#kindNumbers.size)
    } ${gang}`;
    return cache.getOrInsertComputed(key, () => {
      // The number keeps apart jobs of the same name, such as the runs of one that was requeued.
      const group = gang === 0 ? kind.group : `${objectName(this.#jobName(pod)).slice(0, 40)}p${gang}`;
      return podWith({ cpu, memory, gpuMilli, others: kind.others }, { ...kind, group });
    });
  }

  /** Returns the pods in the order of the rows. */
  toPodList(hasArrivals: boolean, cellsBetween: (start: number, end: number) => Record<string, string>): PodList {
    const cache = new Map<string, Pod>();
    return {
      count: this.#pods,
      podAt: (pod) => this.#podAt(pod, cache),
      nameAt: (pod) => {
        const size = this.#sizes.at(this.#rowOf(pod));
        return size === 1 ? this.#jobName(pod) : `${this.#jobName(pod)}-${this.#placeOf(pod) % size + 1}`;
      },
      ...hasArrivals && { arrivalAt: (pod: number) => this.#arrivals.at(this.#rowOf(pod)) - this.#firstArrivalMs },
      lifetimeAt: (pod) => this.#lifetimes.at(this.#rowOf(pod)),
      continuesJobAt: (pod) => this.#firstOfJob(pod) !== pod,
      minPodsAt: (pod) => this.#kinds.at(this.#rowOf(pod)).minPods,
      rowAt: (pod) => {
        const { kind, user, estimateMs, recordedWaitMs, start, end } = this.at(this.#rowOf(pod));
        const job = kind.groupText || this.#jobName(pod);
        return { job, user, estimateMs, recordedWaitMs, columns: () => cellsBetween(start, end) };
      },
    };
  }
}
