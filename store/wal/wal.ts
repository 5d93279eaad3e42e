import { invariant } from "../../base/assert.ts";
import { ByteWriter } from "../../base/binary.ts";
import { type Disk, DiskError, type DiskFile } from "../../platform/mod.ts";
import type { Configuration, HardState, LogIndex, SnapshotPoint } from "../raft/messages.ts";
import { type ChainPoint, encodeFrame, type SegmentStart, type WalRecord } from "./codec.ts";
import { maxKeptFrameBytes, maxRecycledSegments, preallocateAtFraction, writeChunkBytes } from "./limits.ts";
import { zeroPadded } from "./snapshot_files.ts";

export interface Segment {
  readonly number: number;
  readonly path: string;
  /** The highest entry index in the segment, or 0. It can be deleted once a snapshot covers this index. */
  lastIndex: LogIndex;
  bytes: number;
}

/** A file under a temporary name, which becomes the next segment. */
interface Spare {
  readonly file: DiskFile;
  readonly path: string;
}

export interface WalOptions {
  readonly disk: Disk;
  readonly directory: string;
  readonly identity: { readonly clusterId: string; readonly memberId: string };
  readonly segmentBytes: number;
  /** Called when preallocating the next segment fails with ENOSPC. The current segment remains writable. */
  readonly onNoSpace?: () => void;
  /** The initial configuration, which is written if the directory is new. */
  readonly configuration?: Configuration;
}

export interface WalPosition {
  readonly segments: Segment[];
  /** The open last segment, which is valid up to `offset`. */
  readonly file: DiskFile;
  readonly offset: number;
  /** The segment's preallocated size. Beyond it the next segment begins. */
  readonly capacity: number;
  readonly chain: ChainPoint;
  readonly hardState: HardState;
  readonly mark: SnapshotPoint;
}

/**
 * Appends frames to segments. Each call is one write and one sync; calls run one after another. After a failure the
 * file's content is unknown (fsyncgate): every later call fails too, and the member must stop.
 */
export class Wal {
  readonly #options: WalOptions;
  readonly #segments: Segment[];
  #file: DiskFile;
  #offset: number;
  #capacity: number;
  #chain: ChainPoint;
  #hardState: HardState;
  #mark: SnapshotPoint;
  /** A reusable frame buffer. Each frame is written before the next is encoded. */
  #writer = new ByteWriter();
  #spare: Promise<Spare | null> | null = null;
  /** Obsolete segment files to reuse. They are already allocated, and their old frames have lower sequence numbers. */
  readonly #recycled: string[] = [];
  #tail: Promise<void> = Promise.resolve();
  #closed = false;

  constructor(options: WalOptions, position: WalPosition) {
    this.#options = options;
    this.#segments = position.segments;
    this.#file = position.file;
    this.#offset = position.offset;
    this.#capacity = position.capacity;
    this.#chain = position.chain;
    this.#hardState = position.hardState;
    this.#mark = position.mark;
  }

  get segmentCount(): number {
    return this.#segments.length;
  }

  /** The number of the last frame that is durable. */
  get lastFrame(): number {
    return this.#chain.sequence;
  }

  /** Appends the records as one frame, and resolves when it is durable. */
  append(records: readonly WalRecord[]): Promise<void> {
    this.#tail = this.#tail.then(() => this.#append(records));
    return this.#tail;
  }

  /** Removes the oldest segments whose entries are all <= `index`; never the one being written. */
  async release(index: LogIndex): Promise<void> {
    const old: Segment[] = [];
    while (this.#segments.length > 1 && (this.#segments[0]?.lastIndex ?? 0) <= index) {
      const segment = this.#segments.shift();
      if (segment !== undefined) old.push(segment);
    }
    const { disk, directory, segmentBytes } = this.#options;
    for (const segment of old) {
      const recycled =
        segment.bytes === segmentBytes && this.#recycled.length < Math.max(maxRecycledSegments, old.length)
          ? recycledPath(directory, segment.number)
          : null;
      await (recycled === null ? disk.remove(segment.path) : disk.rename(segment.path, recycled));
      // Sync each removal before the next, oldest first, so that a crash cannot leave a gap between segments.
      await disk.syncDirectory(directory);
      if (recycled !== null) this.#recycled.push(recycled);
    }
  }

  async hasSpace(): Promise<boolean> {
    if (this.#closed) return false;
    if (await this.#spare === null) this.#spare = this.#prepareSpare();
    return await this.#spare !== null;
  }

  async dropRecycled(): Promise<void> {
    const { disk } = this.#options;
    for (const path of this.#recycled.splice(0)) await disk.remove(path);
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    await this.#tail.catch(() => {}); // The caller of `append` has already seen this error.
    (await this.#spare)?.file.close();
    this.#file.close();
  }

  async #append(records: readonly WalRecord[]): Promise<void> {
    if (this.#writer.capacity > maxKeptFrameBytes) this.#writer = new ByteWriter();
    let frame = encodeFrame(this.#chain, records, this.#writer);
    if (this.#offset > 0 && this.#offset + frame.bytes.length > this.#capacity) {
      await this.#rotate();
      frame = encodeFrame(this.#chain, records, this.#writer);
    }
    await this.#file.writeAt(this.#offset, frame.bytes);
    await this.#file.sync();
    this.#offset += frame.bytes.length;
    if (this.#offset > this.#capacity * preallocateAtFraction) this.#spare ??= this.#prepareSpare();
    this.#chain = frame.chain;
    const segment = this.#segments.at(-1);
    invariant(segment !== undefined, "there is a segment to write to");
    segment.bytes = Math.max(segment.bytes, this.#offset);
    for (const record of records) {
      if (record.kind === "hardState") this.#hardState = record.hardState;
      if (record.kind === "snapshotMark" && record.point.index > this.#mark.index) this.#mark = record.point;
      if (record.kind === "entries") {
        segment.lastIndex = Math.max(segment.lastIndex, record.entries.at(-1)?.index ?? 0);
      }
    }
  }

  /** Rotates to a new segment, which starts with the state that would be lost when older ones are deleted. */
  async #rotate(): Promise<void> {
    const number = (this.#segments.at(-1)?.number ?? 0) + 1;
    const { disk, directory, identity } = this.#options;
    const spare = await this.#spare ?? await this.#newSpare();
    const path = segmentPath(directory, number);
    const { bytes, chain } = encodeFrame(
      this.#chain,
      segmentHeaderRecords({ ...identity, segment: number }, this.#hardState, this.#mark),
    );
    await spare.file.writeAt(0, bytes);
    await spare.file.sync();
    await disk.rename(spare.path, path);
    await disk.syncDirectory(directory); // The segment's name must be durable before its entries are acknowledged.
    this.#file.close();
    this.#file = spare.file;
    this.#offset = bytes.length;
    this.#capacity = this.#options.segmentBytes;
    this.#chain = chain;
    this.#segments.push({ number, path, lastIndex: 0, bytes: this.#options.segmentBytes });
    this.#spare = null;
  }

  /** Returns a file for the next segment. It prefers a recycled one, because zero-filling doubles the bytes written. */
  async #newSpare(): Promise<Spare> {
    const { disk, directory, segmentBytes } = this.#options;
    const path = this.#recycled.shift();
    if (path !== undefined) return { file: await disk.open(path, {}), path };
    return { file: await createSpareSegment(this.#options, segmentBytes), path: spareSegmentPath(directory) };
  }

  /** Preallocates the next segment. A failure is harmless here, because rotating retries and reports it. */
  #prepareSpare(): Promise<Spare | null> {
    return this.#newSpare().catch((error) => {
      if (error instanceof DiskError && error.kind === "noSpace") this.#options.onNoSpace?.();
      return null;
    });
  }
}

export function segmentPath(directory: string, number: number): string {
  return `${directory}/${zeroPadded(number)}.wal`;
}

export function spareSegmentPath(directory: string): string {
  return `${directory}/spare.tmp`;
}

function recycledPath(directory: string, number: number): string {
  return `${directory}/spare-${zeroPadded(number)}.tmp`;
}

/** Matches the names of preallocated and recycled segment files. */
export const spareSegmentPattern = /^spare(-[0-9]{16})?\.tmp$/;

export function segmentHeaderRecords(start: SegmentStart, hardState: HardState, mark: SnapshotPoint): WalRecord[] {
  return [
    { kind: "segmentStart", start },
    { kind: "hardState", hardState },
    { kind: "snapshotMark", point: mark },
  ];
}

export async function createSpareSegment(options: WalOptions, length: number): Promise<DiskFile> {
  const file = await options.disk.open(spareSegmentPath(options.directory), { create: true, truncate: true });
  try {
    await fillZeros(file, 0, length);
    await file.sync();
    return file;
  } catch (error) {
    file.close();
    throw error;
  }
}

/** Writes zeros, syncing each chunk so that one large sync does not stall the WAL's. */
export async function fillZeros(file: DiskFile, from: number, to: number): Promise<void> {
  const zeros = new Uint8Array(Math.min(writeChunkBytes, Math.max(0, to - from)));
  for (let at = from; at < to; at += zeros.length) {
    await file.writeAt(at, zeros.subarray(0, Math.min(zeros.length, to - at)));
    await file.sync();
  }
}
