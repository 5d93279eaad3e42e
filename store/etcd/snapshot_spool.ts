import { concatBytes, utf8 } from "../../base/bytes.ts";
import type { ScratchFile } from "../../platform/mod.ts";
import { readCurrentRevision, readPagesAt } from "../pages.ts";
import { type Store, StoreError } from "../types.ts";
import type { BoltPairs } from "./bolt.ts";
import { toKeyValueMessage } from "./convert.ts";
import { etcdLimits } from "./limits.ts";
import { etcdCodec } from "./messages.ts";

/**
 * All pairs at one revision, sorted by (revision, sub-revision) as in etcd's key bucket. The store returns them in key
 * order, so they are spooled to a scratch file, with four numbers per pair in memory.
 */
export class SnapshotSpool implements BoltPairs {
  readonly revision: number;
  readonly #scratch: ScratchFile;
  readonly #modRevisions: number[] = [];
  readonly #subRevisions: number[] = [];
  readonly #offsets: number[] = [];
  readonly #lengths: number[] = [];
  #order = new Uint32Array(0);

  private constructor(scratch: ScratchFile, revision: number) {
    this.#scratch = scratch;
    this.revision = revision;
  }

  /** Spools the store at its current revision. The caller must close the result. @throws StoreError, DiskError */
  static async fill(store: Store, openScratch: () => ScratchFile): Promise<SnapshotSpool> {
    for (let attempt = 1;; attempt++) {
      const spool = new SnapshotSpool(openScratch(), await readCurrentRevision(store));
      try {
        await spool.#fill(store);
        return spool;
      } catch (error) {
        spool.close();
        const wasCompacted = error instanceof StoreError && error.code === "Compacted";
        if (!wasCompacted || attempt === etcdLimits.snapshotAttempts) throw error;
      }
    }
  }

  get size(): number {
    return this.#order.length;
  }

  lengthOf(index: number): number {
    return revisionKeyBytes + this.#of(this.#lengths, index);
  }

  key(index: number): Uint8Array {
    return revisionKey(this.#of(this.#modRevisions, index), this.#of(this.#subRevisions, index));
  }

  value(index: number): Uint8Array {
    return this.#scratch.read(this.#of(this.#offsets, index), this.#of(this.#lengths, index));
  }

  close(): void {
    this.#scratch.close();
  }

  #of(numbers: readonly number[], index: number): number {
    return numbers[this.#order[index] ?? 0] ?? 0;
  }

  async #fill(store: Store): Promise<void> {
    for await (const page of readPagesAt(store, this.revision)) {
      const encoded = page.map((kv) => etcdCodec.encode("KeyValue", toKeyValueMessage(kv)));
      let offset = this.#scratch.append(concatBytes(encoded));
      for (const [i, { modRevision }] of page.entries()) {
        const { length } = encoded[i] ?? new Uint8Array(0);
        this.#modRevisions.push(modRevision);
        this.#offsets.push(offset);
        this.#lengths.push(length);
        offset += length;
      }
    }
    this.#order = Uint32Array.from(this.#modRevisions, (_, i) => i)
      .sort((a, b) => (this.#modRevisions[a] ?? 0) - (this.#modRevisions[b] ?? 0) || a - b);
    let before = -1;
    let place = 0;
    for (const i of this.#order) {
      const revision = this.#modRevisions[i] ?? 0;
      place = revision === before ? place + 1 : 0;
      before = revision;
      this.#subRevisions[i] = place;
    }
  }
}

/** A revision key has an 8-byte main revision, `_`, and an 8-byte sub-revision. */
const revisionKeyBytes = 17;

/** `main_sub`, big-endian, so that byte order is history order. */
export function revisionKey(main: number, sub: number): Uint8Array {
  return concatBytes([uint64(main), utf8("_"), uint64(sub)]);
}

export function uint64(value: number | bigint): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigUint64(0, BigInt.asUintN(64, BigInt(value)));
  return bytes;
}
