/**
 * Decides whether a process holds far more memory than the cluster's data explains. The allowance is generous, and only
 * memory that stays counts, so that load and garbage raise no alarm.
 */

const megabyte = 1024 * 1024;

export const memoryCheckMs = 30_000;
/** Memory must be over the allowance at so many checks in a row, which is three minutes. */
export const memoryChecks = 7;
/** A component needs up to this for its code, its young generation and the requests under way, whatever the data. */
const baseBytes = 384 * megabyte;
/** Decoded objects, indexes and garbage take up to so many times the store's size. */
const bytesPerDataByte = 8;
/** The store's size is taken to be this where no member on this machine can be asked. */
const assumedDataBytes = 128 * megabyte;
/** One process for all components has a copy of the data in each of them. */
const allInOneFactor = 3;

export interface MemoryGrowth {
  /** Anonymous memory, resident or swapped: the least of the last three minutes. */
  readonly bytes: number;
  readonly explainedBytes: number;
}

/** The recent memory of one process. */
export class MemoryHistory {
  readonly #factor: number;
  #recent: number[] = [];
  /** A process seldom gives memory back, so the most data that it has seen counts. */
  #mostDataBytes: number | null = null;

  constructor(kind: string) {
    this.#factor = kind === "all-in-one" ? allInOneFactor : 1;
  }

  /** Whether the store's size could matter for a process that holds so much. */
  needsDataBytes(bytes: number): boolean {
    return bytes > baseBytes;
  }

  /** To be called every {@linkcode memoryCheckMs}. @param dataBytes the store's size; null if it is not known */
  record(bytes: number, dataBytes: number | null): MemoryGrowth | undefined {
    if (dataBytes !== null) this.#mostDataBytes = Math.max(this.#mostDataBytes ?? 0, dataBytes);
    this.#recent = [...this.#recent, bytes].slice(-memoryChecks);
    const explainedBytes = baseBytes + this.#factor * bytesPerDataByte * (this.#mostDataBytes ?? assumedDataBytes);
    const least = Math.min(...this.#recent);
    return this.#recent.length === memoryChecks && least > explainedBytes
      ? { bytes: least, explainedBytes }
      : undefined;
  }
}
