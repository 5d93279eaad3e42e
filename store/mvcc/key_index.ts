import { BTree } from "../../base/btree.ts";
import { emptyBytes } from "../../base/bytes.ts";
import type { KeyValue, Revision } from "../types.ts";
import type { Interval } from "./interval.ts";
import { SpillableVersion, valueLength } from "./overflow.ts";

/**
 * All kept versions of one key. A version is the KeyValue that readers get, so a read allocates nothing; a deletion is
 * one with version 0 (a tombstone). Invariant: modRevision ascends through `older`, then `latest`.
 */
export interface KeyRecord {
  /** The key as latin1 text; `latest.key` has its bytes. */
  readonly text: string;
  latest: KeyValue;
  /** Null for the many keys with one version. */
  older: KeyValue[] | null;
}

/** Bookkeeping bytes counted for each version beside key and value. */
const versionOverheadBytes = 96;

export function versionBytes(kv: KeyValue): number {
  return versionOverheadBytes + kv.key.length + valueLength(kv);
}

/** The size of a version while it is a key's current value. */
export function liveBytesOf(kv: KeyValue | undefined): number {
  return kv === undefined || isTombstone(kv) ? 0 : versionBytes(kv);
}

export function isTombstone(kv: KeyValue): boolean {
  return kv.version === 0;
}

export function tombstone(key: Uint8Array, revision: Revision): KeyValue {
  return { key, value: emptyBytes, createRevision: 0 as Revision, modRevision: revision, version: 0, lease: 0n };
}

/** The newest version with modRevision <= `revision`, a tombstone included. */
export function versionAt(record: KeyRecord, revision: number): KeyValue | undefined {
  if (record.latest.modRevision <= revision) return record.latest;
  return record.older?.[olderAfter(record.older, revision) - 1];
}

/** Returns the index of the first version in `older` with modRevision > `revision`. */
function olderAfter(older: readonly KeyValue[], revision: number): number {
  let low = 0;
  let high = older.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((older[middle] as KeyValue).modRevision <= revision) low = middle + 1;
    else high = middle;
  }
  return low;
}

export function liveVersionAt(record: KeyRecord, revision: number): KeyValue | undefined {
  const kv = versionAt(record, revision);
  return kv === undefined || kv.version === 0 ? undefined : kv;
}

export class KeyIndex {
  readonly #tree = new BTree<KeyRecord>();
  #bytes = 0;
  #liveBytes = 0;

  get size(): number {
    return this.#tree.size;
  }

  /** The size of all retained versions: keys, values and overhead. */
  get bytes(): number {
    return this.#bytes;
  }

  /** The part of {@linkcode bytes} that the current values take, which no compaction frees. */
  get liveBytes(): number {
    return this.#liveBytes;
  }

  get(text: string): KeyRecord | undefined {
    return this.#tree.get(text);
  }

  append(record: KeyRecord | undefined, text: string, kv: KeyValue): KeyRecord {
    this.#bytes += versionBytes(kv);
    this.#liveBytes += liveBytesOf(kv) - liveBytesOf(record?.latest);
    if (record === undefined) {
      const fresh: KeyRecord = { text, latest: kv, older: null };
      this.#tree.set(text, fresh);
      return fresh;
    }
    if (record.older === null) record.older = [record.latest];
    else record.older.push(record.latest);
    record.latest = kv;
    return record;
  }

  /** Visits records in key order until `visit` returns false. */
  forRange(interval: Interval, visit: (record: KeyRecord) => boolean | void): void {
    if (interval.single) {
      const record = this.#tree.get(interval.from);
      if (record !== undefined) visit(record);
      return;
    }
    this.#tree.forRange(interval.from, interval.to, visit);
  }

  clear(): void {
    this.#tree.clear();
    this.#bytes = 0;
    this.#liveBytes = 0;
  }

  /** Drops versions that no read at or after `compactRevision` can see. That revision's tombstone stays for watches. */
  prune(record: KeyRecord, compactRevision: number): void {
    // Skip a record that was already removed. Its key may have been recreated with a new record.
    if (this.#tree.get(record.text) !== record) return;
    const kept = versionsAfterCompaction(record, compactRevision);
    const total = 1 + (record.older?.length ?? 0);
    if (kept.length === total) return;
    const all = [...(record.older ?? []), record.latest];
    for (let i = 0; i < total - kept.length; i++) {
      const dropped = all[i] as KeyValue;
      this.#bytes -= versionBytes(dropped);
      if (dropped instanceof SpillableVersion) dropped.release();
    }
    const latest = kept.pop();
    if (latest === undefined) {
      this.#tree.delete(record.text);
      return;
    }
    record.latest = latest;
    record.older = kept.length === 0 ? null : kept;
  }
}

/**
 * Returns the versions that survive compaction, oldest first: the newest at or before `compactRevision` (unless it is
 * an earlier tombstone) and all later ones. The result does not depend on what has been freed so far, so all replicas
 * write identical snapshots.
 */
export function versionsAfterCompaction(record: KeyRecord, compactRevision: number): KeyValue[] {
  const all = record.older === null ? [record.latest] : [...record.older, record.latest];
  let first = 0;
  while (first + 1 < all.length && (all[first + 1] as KeyValue).modRevision <= compactRevision) first++;
  const oldest = all[first] as KeyValue;
  if (oldest.version === 0 && oldest.modRevision < compactRevision) first++;
  return first === 0 ? all : all.slice(first);
}
