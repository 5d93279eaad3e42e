import type { SpillRef, SpillStore } from "../../base/overflow.ts";
import { type SlabAllocator, SlabRef } from "../../base/slabs.ts";
import type { KeyValue, LeaseId, Revision } from "../types.ts";

export interface MemoryOptions {
  readonly slabs: SlabAllocator;
  /** The disk storage for superseded values, which historical reads and watches still need. */
  readonly overflow: SpillStore;
  /** The bytes of recent history that stay in memory. The current value of a key always does. */
  readonly residentBytes: number;
  /** The same limit as a number of entries, which even an idle store reaches within minutes. Default: no limit. */
  readonly residentEntries?: number;
  /** Shorter values are stored inline, without a slab cell. */
  readonly valueBytesMin: number;
}

/** A version whose value is stored in a slab while it is current or recent, and on disk afterwards. */
export class SpillableVersion implements KeyValue {
  readonly key: Uint8Array;
  readonly createRevision: Revision;
  readonly modRevision: Revision;
  readonly version: number;
  readonly lease: LeaseId;
  #location: SpillRef | SlabRef;

  constructor(kv: KeyValue, place: SlabRef) {
    this.key = kv.key;
    this.createRevision = kv.createRevision;
    this.modRevision = kv.modRevision;
    this.version = kv.version;
    this.lease = kv.lease;
    this.#location = place;
  }

  get valueLength(): number {
    return this.#location.length;
  }

  /** Returns a new copy of the value on every access. */
  get value(): Uint8Array {
    return this.#location.read();
  }

  /** See {@linkcode SpillRef.move}. */
  move(): number {
    return this.#location instanceof SlabRef ? 0 : this.#location.move();
  }

  get inMemory(): boolean {
    return this.#location instanceof SlabRef;
  }

  /** Spills the value to disk. It stays in memory if the write fails. */
  moveTo(overflow: SpillStore): void {
    const from = this.#location;
    // The history may still reference a version that compaction has released.
    if (!(from instanceof SlabRef) || !from.held) return;
    const place = overflow.put(from.view());
    if (place === null) return;
    this.#location = place;
    from.release();
  }

  release(): void {
    this.#location.release();
  }
}

/** Returns the stored form of a version, with a long value moved into a slab. */
export function toStoredVersion(kv: KeyValue, { slabs, valueBytesMin }: MemoryOptions): KeyValue {
  return kv.value.length < valueBytesMin ? kv : new SpillableVersion(kv, slabs.put(kv.value));
}

/** Returns a plain pair for readers, whose value stays valid after the stored one is moved or freed. */
export function toPlainKeyValue(kv: KeyValue): KeyValue {
  if (!(kv instanceof SpillableVersion)) return kv;
  const { key, value, createRevision, modRevision, version, lease } = kv;
  return { key, value, createRevision, modRevision, version, lease };
}

export function valueLength(kv: KeyValue): number {
  return kv instanceof SpillableVersion ? kv.valueLength : kv.value.length;
}
