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
  /** The value of `#supersededBytes` before each entry. */
  readonly #supersededBefore = new Deque<number>();
  /** A running total of the bytes that a compaction past the entries frees. */
  #supersededBytes = 0;

  get size(): number {
    return this.#entries.size;
  }

  /** @param supersededBytes the size of the versions that only reads from before this write need */
  append(entry: HistoryEntry, supersededBytes = 0): void {
    this.#entries.push(entry);
    this.#supersededBefore.push(this.#supersededBytes);
    this.#supersededBytes += supersededBytes;
  }

  /** The size of the versions that the writes after `revision` superseded. */
  bytesAfter(revision: number): number {
    return this.#bytesFrom(this.indexOf(revision + 1));
  }

  /** The lowest revision whose {@linkcode bytesAfter} is at most `bytes`, or 0 if the whole history is that small. */
  revisionKeeping(bytes: number): number {
    const first = this.#firstIndex((index) => this.#bytesFrom(index) <= bytes);
    return first === 0 ? 0 : this.#entries.at(first - 1)?.kv.modRevision ?? 0;
  }

  #bytesFrom(index: number): number {
    return this.#supersededBytes - (this.#supersededBefore.at(index) ?? this.#supersededBytes);
  }

  at(index: number): HistoryEntry | undefined {
    return this.#entries.at(index);
  }

  /** Index of the first entry with modRevision >= `revision`; `size` when there is none. */
  indexOf(revision: number): number {
    return this.#firstIndex((index) => (this.#entries.at(index)?.kv.modRevision ?? revision) >= revision);
  }

  /** A binary search for the first index from which on `holds` is true. */
  #firstIndex(holds: (index: number) => boolean): number {
    let low = 0;
    let high = this.#entries.size;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (holds(middle)) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  /** Removes and returns the oldest entry if it is older than `revision`. */
  shiftBefore(revision: number): HistoryEntry | undefined {
    const first = this.#entries.at(0);
    if (first === undefined || first.kv.modRevision >= revision) return undefined;
    this.#supersededBefore.shift();
    return this.#entries.shift();
  }

  clear(): void {
    this.#entries.clear();
    this.#supersededBefore.clear();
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
