import { Deque } from "../../base/deque.ts";
import type { KeyValue, StoreEvent } from "../types.ts";
import { type KeyRecord, versionAt } from "./key_index.ts";
import { toPlainKeyValue } from "./overflow.ts";

/** One write. Entries are ordered by revision, then by position in the transaction. */
export interface HistoryEntry {
  readonly kv: KeyValue;
  readonly record: KeyRecord;
}

/** All retained writes in revision order, for watches that start in the past. */
export class History {
  readonly #entries = new Deque<HistoryEntry>();

  get size(): number {
    return this.#entries.size;
  }

  append(entry: HistoryEntry): void {
    this.#entries.push(entry);
  }

  at(index: number): HistoryEntry | undefined {
    return this.#entries.at(index);
  }

  /** Index of the first entry with modRevision >= `revision`; `size` when there is none. */
  indexOf(revision: number): number {
    let low = 0;
    let high = this.#entries.size;
    while (low < high) {
      const middle = (low + high) >> 1;
      const entry = this.#entries.at(middle);
      if (entry !== undefined && entry.kv.modRevision < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Removes and returns the oldest entry if it is older than `revision`. */
  shiftBefore(revision: number): HistoryEntry | undefined {
    const first = this.#entries.at(0);
    return first !== undefined && first.kv.modRevision < revision ? this.#entries.shift() : undefined;
  }

  clear(): void {
    this.#entries.clear();
  }
}

/** Returns the pair that `entry` replaced, unless there was none or it has been compacted. */
export function previousOf(entry: HistoryEntry, compactRevision: number): KeyValue | undefined {
  // At the compact revision the older version may already be freed, so omit it to stay deterministic.
  if (entry.kv.modRevision <= compactRevision) return undefined;
  const before = versionAt(entry.record, entry.kv.modRevision - 1);
  return before === undefined || before.version === 0 ? undefined : toPlainKeyValue(before);
}

export function eventOf(version: KeyValue, prevKv: KeyValue | undefined): StoreEvent {
  const kv = toPlainKeyValue(version);
  const type = kv.version === 0 ? "delete" : "put";
  return prevKv === undefined ? { type, kv } : { type, kv, prevKv };
}
