import { invariant } from "../../base/assert.ts";
import { ByteReader, ByteWriter } from "../../base/binary.ts";
import { concatBytes, emptyBytes, utf8 } from "../../base/bytes.ts";
import type { Alarm, KeyValue, LeaseId, Revision } from "../types.ts";
import { type KeyRecord, versionsAfterCompaction } from "./key_index.ts";
import type { Mvcc } from "./mvcc.ts";

/**
 * The snapshot's magic number. The format is little-endian:
 * - magic, then revision and compactRevision (f64)
 * - leases: count (f64), each with id (i64), TTL and checkpointed TTL or 0 (f64)
 * - alarms: count (f64), each with kind (u32), length (u32) and member id
 * - the pairs older than the history by key, then the history in order; each list ends with 0xffffffff
 * A pair is: key and value lengths (u32), create, mod, version (f64), lease (i64), key, value. Equal states give equal
 * bytes. Unlike msgpack, this format needs only one copy of the data.
 */
const magic = 0x33505353;
/** The magic number of snapshots whose leases have no checkpoints. */
const uncheckpointedMagic = 0x32505353;
/** The magic number of snapshots with counts before the lists, and the alarms at the end. */
const countedMagic = 0x31505353;
const endOfList = 0xffffffff;
const littleEndian = true;

const partBytes = 256 * 1024;
/** Old values may each need a disk read, so an empty part is emitted after this many to let the consumer pause. */
const valuesPerPause = 8;
/** The most keys scanned per part. Keys without an old version take time but add no bytes. */
const keysPerPart = 4_096;

/** Versions are immutable, so this can be encoded while commands apply. Close it, or no version is ever freed. */
export class MvccSnapshot {
  readonly #mvcc: Mvcc;
  readonly #revision: Revision;
  readonly #compactRevision: number;
  readonly #first: ByteWriter;
  #closed = false;

  constructor(mvcc: Mvcc) {
    this.#mvcc = mvcc;
    this.#revision = mvcc.revision;
    this.#compactRevision = mvcc.compactRevision;
    this.#first = writeHeader({
      revision: mvcc.revision,
      compactRevision: mvcc.compactRevision,
      leases: mvcc.leases.ids().map((id) => ({
        id,
        ttlSeconds: mvcc.leases.ttlSeconds(id) ?? 0,
        checkpointSeconds: mvcc.leases.checkpointSeconds(id),
      })),
      alarms: mvcc.alarms.list(),
    });
    mvcc.pins++;
  }

  close(): void {
    if (this.#closed) return;
    this.#closed = true;
    this.#mvcc.pins--;
  }

  /** Yields the encoded parts. It can be called only once, and throws if the snapshot is closed meanwhile. */
  *parts(): Generator<Uint8Array> {
    this.#checkOpen();
    const writer = this.#first;
    for (let from: string | null = ""; from !== null;) {
      from = this.#writeOlder(writer, from);
      yield takePart(writer);
      this.#checkOpen();
    }
    writer.u32(endOfList);
    const { history } = this.#mvcc;
    for (let i = history.indexOf(this.#compactRevision);; i++) {
      const kv = history.at(i)?.kv;
      if (kv === undefined || kv.modRevision > this.#revision) break;
      writePair(writer, kv);
      if (writer.length >= partBytes) yield takePart(writer);
      else if (i % valuesPerPause === valuesPerPause - 1) yield emptyBytes;
      this.#checkOpen();
    }
    writer.u32(endOfList);
    yield takePart(writer);
  }

  /** The snapshot may have been closed while the generator was suspended. */
  #checkOpen(): void {
    if (this.#closed) throw new Error("The snapshot was closed before its end");
  }

  /** Writes the versions that predate the history, at most one per key. Returns the key to resume from, or null. */
  #writeOlder(writer: ByteWriter, from: string): string | null {
    let left = keysPerPart;
    let next: string | null = null;
    this.#mvcc.index.forRange({ from, to: null, single: false }, (record: KeyRecord) => {
      if (left-- === 0 || writer.length >= partBytes) {
        next = record.text;
        return false;
      }
      const oldest = record.older === null ? record.latest : versionsAfterCompaction(record, this.#compactRevision)[0];
      if (oldest === undefined || oldest.modRevision >= this.#compactRevision || oldest.version === 0) return true;
      writePair(writer, oldest);
      return true;
    });
    return next;
  }
}

/** Builds the snapshot of a store that has the given pairs and no history. Pairs must be added in key order. */
export class CompactedSnapshotBuilder {
  readonly #writer: ByteWriter;

  constructor({ revision, leases }: { readonly revision: number; readonly leases: ReadonlyMap<LeaseId, number> }) {
    const granted = [...leases].map(([id, ttlSeconds]) => ({ id, ttlSeconds, checkpointSeconds: 0 }))
      .sort((a, b) => a.id < b.id ? -1 : 1);
    this.#writer = writeHeader({ revision, compactRevision: revision, leases: granted, alarms: [] });
  }

  /** Adds a pair. Returns a part if one is full, and otherwise null. */
  add(kv: KeyValue): Uint8Array | null {
    writePair(this.#writer, kv);
    return this.#writer.length < partBytes ? null : takePart(this.#writer);
  }

  end(): Uint8Array {
    this.#writer.u32(endOfList);
    this.#writer.u32(endOfList); // The history is empty.
    return takePart(this.#writer);
  }
}

interface SnapshotHeader {
  readonly revision: number;
  readonly compactRevision: number;
  /** The leases, sorted by ID. */
  readonly leases: readonly { readonly id: LeaseId; readonly ttlSeconds: number; readonly checkpointSeconds: number }[];
  readonly alarms: readonly Alarm[];
}

function writeHeader({ revision, compactRevision, leases, alarms }: SnapshotHeader): ByteWriter {
  const writer = new ByteWriter(partBytes + 64 * 1024, littleEndian);
  writer.u32(magic);
  writer.f64(revision);
  writer.f64(compactRevision);
  writer.f64(leases.length);
  for (const { id, ttlSeconds, checkpointSeconds } of leases) {
    writer.i64(id);
    writer.f64(ttlSeconds);
    writer.f64(checkpointSeconds);
  }
  writer.f64(alarms.length);
  for (const { memberId, kind } of alarms) {
    const id = utf8(memberId);
    writer.u32(kind === "NoSpace" ? 1 : 2);
    writer.u32(id.length);
    writer.raw(id);
  }
  return writer;
}

export function encodeSnapshot(mvcc: Mvcc): Uint8Array {
  const snapshot = new MvccSnapshot(mvcc);
  try {
    return concatBytes([...snapshot.parts()]);
  } finally {
    snapshot.close();
  }
}

/** Replaces the content of `mvcc`. @throws RangeError if truncated, BugError for a wrong magic number */
export function restoreSnapshot(mvcc: Mvcc, bytes: Uint8Array): void {
  const reader = new ByteReader(bytes, littleEndian);
  const kind = reader.u32();
  const known = [magic, uncheckpointedMagic, countedMagic].includes(kind);
  invariant(known, "these bytes are no snapshot of this store");
  const revision = reader.f64() as Revision;
  mvcc.reset(revision, reader.f64());
  for (let left = reader.f64(); left > 0; left--) {
    const id = reader.i64();
    mvcc.leases.grant(id, reader.f64());
    if (kind === magic) mvcc.leases.checkpoint({ id, remainingSeconds: reader.f64() });
  }
  if (kind !== countedMagic) {
    readAlarms(mvcc, reader);
    for (let list = 0; list < 2; list++) {
      for (let length = reader.u32(); length !== endOfList; length = reader.u32()) mvcc.load(readPair(reader, length));
    }
    return;
  }
  for (let list = 0; list < 2; list++) {
    for (let left = reader.f64(); left > 0; left--) mvcc.load(readPair(reader, reader.u32()));
  }
  if (!reader.done) readAlarms(mvcc, reader); // The oldest snapshots have no alarms.
}

function readAlarms(mvcc: Mvcc, reader: ByteReader): void {
  for (let left = reader.f64(); left > 0; left--) {
    const kind = reader.u32() === 1 ? "NoSpace" : "Corrupt";
    mvcc.alarms.set({ memberId: reader.text(), kind }, true);
  }
}

function takePart(writer: ByteWriter): Uint8Array {
  const part = writer.finish().slice();
  writer.reset(0);
  return part;
}

function writePair(writer: ByteWriter, kv: KeyValue): void {
  const { value } = kv; // The getter may read from disk.
  writer.u32(kv.key.length);
  writer.u32(value.length);
  writer.f64(kv.createRevision);
  writer.f64(kv.modRevision);
  writer.f64(kv.version);
  writer.i64(kv.lease);
  writer.raw(kv.key);
  writer.raw(value);
}

function readPair(reader: ByteReader, keyLength: number): KeyValue {
  const valueLength = reader.u32();
  const createRevision = reader.f64() as Revision;
  const modRevision = reader.f64() as Revision;
  const version = reader.f64();
  const lease = reader.i64();
  // Copies, so that no pair keeps the whole snapshot in memory.
  const key = reader.raw(keyLength).slice();
  return { key, value: reader.raw(valueLength).slice(), createRevision, modRevision, version, lease };
}
