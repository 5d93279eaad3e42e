/**
 * Decides whether a process uses far more memory than the cluster's data explains. The allowance is generous and only
 * sustained usage counts, so that load spikes and garbage raise no alarm.
 */

const megabyte = 1024 * 1024;

export const memoryCheckIntervalMs = 30_000;
/** The number of consecutive checks (three minutes) at which memory must exceed the allowance. */
export const requiredMemoryChecks = 7;
/** The fixed allowance for code, the young generation and in-flight requests. */
const baseBytes = 384 * megabyte;
/** The allowance per byte of store data, for decoded objects, indexes and garbage. */
const bytesPerDataByte = 8;
/** The assumed store size if no local member can be queried. */
const assumedDataBytes = 128 * megabyte;
/** An all-in-one process holds several components' copies of the data. */
const allInOneFactor = 3;

export interface MemoryGrowth {
  /** The minimum anonymous memory, resident or swapped, over the last three minutes. */
  readonly bytes: number;
  readonly explainedBytes: number;
}

export class MemoryHistory {
  readonly #factor: number;
  #recent: number[] = [];
  /** The peak store size is used, because a process rarely returns memory to the OS. */
  #mostDataBytes: number | null = null;

  constructor(kind: string) {
    this.#factor = kind === "all-in-one" ? allInOneFactor : 1;
  }

  /** Returns whether `bytes` exceeds the fixed allowance, so that the store's size is needed. */
  needsDataBytes(bytes: number): boolean {
    return bytes > baseBytes;
  }

  /** Call this every {@linkcode memoryCheckIntervalMs}. @param dataBytes the store's size, or null if unknown */
  record(bytes: number, dataBytes: number | null): MemoryGrowth | undefined {
    if (dataBytes !== null) this.#mostDataBytes = Math.max(this.#mostDataBytes ?? 0, dataBytes);
    this.#recent = [...this.#recent, bytes].slice(-requiredMemoryChecks);
    const expectedBytes = baseBytes + this.#factor * bytesPerDataByte * (this.#mostDataBytes ?? assumedDataBytes);
    const minRecentBytes = Math.min(...this.#recent);
    return this.#recent.length === requiredMemoryChecks && minRecentBytes > expectedBytes
      ? { bytes: minRecentBytes, explainedBytes: expectedBytes }
      : undefined;
  }
}
