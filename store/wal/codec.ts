import { ByteReader, ByteWriter } from "../../base/binary.ts";
import { crc32c } from "../../base/crc32c.ts";
import { crc32 } from "../../platform/crc32.ts";
import { entriesBytes, readEntries, writeEntries } from "../raft/entry_codec.ts";
import { readConfiguration, writeConfiguration } from "../raft/configuration.ts";
import type { Configuration, Entry, HardState, SnapshotPoint } from "../raft/messages.ts";

/**
 * The WAL is a chain of frames. Each frame is one save, which a crash keeps or loses whole, and is written only after
 * the previous one is synced. So a bad frame followed by a good one is corruption, not a torn write.
 *
 *     0 magic u32 | 4 payload length u32 | 8 sequence float64 | 16 previous checksum u32 | 20 checksum u32 | payload | 0..
 *
 * The CRC-32 covers the first 20 bytes and the payload, which chains the frames. Frames start at multiples of 8, so a
 * header's first 8 bytes never straddle two sectors. The rest of a segment is zeros or, if it was recycled, old frames
 * with lower sequence numbers.
 */
const magic = 0x53577232; // "SWr2"
/** "SWr1", the legacy format with a CRC-32C. It is only read. */
const magicCrc32c = 0x53577231;
const headerBytes = 24;
const alignment = 8;

export interface SegmentStart {
  readonly clusterId: string;
  readonly memberId: string;
  readonly segment: number;
}

export type WalRecord =
  | { readonly kind: "segmentStart"; readonly start: SegmentStart }
  | { readonly kind: "hardState"; readonly hardState: HardState }
  | { readonly kind: "entries"; readonly entries: readonly Entry[] }
  /** Records that the snapshot at this point is complete on disk. */
  | { readonly kind: "snapshotMark"; readonly point: SnapshotPoint }
  /** The initial configuration, stored in the first segment. Later ones are in entries and snapshots. */
  | { readonly kind: "configuration"; readonly configuration: Configuration };

/** The sequence number and checksum of the last frame. */
export interface ChainPoint {
  readonly sequence: number;
  readonly checksum: number;
}

export const chainStart: ChainPoint = { sequence: 0, checksum: 0 };

/** Returns the padded frame and the new chain position. Reusing `writer` overwrites its previous result. */
export function encodeFrame(
  chain: ChainPoint,
  records: readonly WalRecord[],
  writer: ByteWriter = new ByteWriter(0),
): { bytes: Uint8Array<ArrayBuffer>; chain: ChainPoint } {
  const sequence = chain.sequence + 1;
  let payloadBytes = 256;
  for (const record of records) if (record.kind === "entries") payloadBytes += entriesBytes(record.entries);
  writer.reset(headerBytes + payloadBytes);
  writer.u32(magic);
  writer.u32(0);
  writer.f64(sequence);
  writer.u32(chain.checksum);
  writer.u32(0);
  for (const record of records) writeRecord(writer, record);
  const length = writer.length - headerBytes;
  writer.patchU32(4, length);
  const checksum = checksumOf(crc32, writer.finish(), 0, length);
  writer.patchU32(20, checksum);
  writer.zeros((alignment - (writer.length % alignment)) % alignment);
  return { bytes: writer.finish(), chain: { sequence, checksum } };
}

function checksumOf(crc: typeof crc32, bytes: Uint8Array, at: number, length: number): number {
  const head = crc(bytes.subarray(at, at + 20));
  return crc(bytes.subarray(at + headerBytes, at + headerBytes + length), head);
}

function writeRecord(writer: ByteWriter, record: WalRecord): void {
  switch (record.kind) {
    case "segmentStart":
      writer.u8(1);
      writer.text(record.start.clusterId);
      writer.text(record.start.memberId);
      writer.f64(record.start.segment);
      return;
    case "hardState":
      writer.u8(2);
      writer.f64(record.hardState.term);
      writer.f64(record.hardState.commit);
      writer.u8(record.hardState.vote === null ? 0 : 1);
      writer.text(record.hardState.vote ?? "");
      return;
    case "entries":
      writer.u8(3);
      writeEntries(writer, record.entries);
      return;
    case "snapshotMark":
      writer.u8(4);
      writer.f64(record.point.index);
      writer.f64(record.point.term);
      return;
    case "configuration":
      writer.u8(5);
      writeConfiguration(writer, record.configuration);
      return;
  }
}

function readRecord(reader: ByteReader): WalRecord {
  const type = reader.u8();
  switch (type) {
    case 1: {
      const clusterId = reader.text();
      const memberId = reader.text();
      return { kind: "segmentStart", start: { clusterId, memberId, segment: reader.counter() } };
    }
    case 2: {
      const term = reader.counter();
      const commit = reader.counter();
      const voted = reader.u8() === 1;
      const vote = reader.text();
      return { kind: "hardState", hardState: { term, commit, vote: voted ? vote : null } };
    }
    case 3:
      return { kind: "entries", entries: readEntries(reader) };
    case 4: {
      const index = reader.counter();
      return { kind: "snapshotMark", point: { index, term: reader.counter() } };
    }
    case 5:
      return { kind: "configuration", configuration: readConfiguration(reader) };
    default:
      throw new RangeError(`unknown record type ${type}`);
  }
}

interface FrameAt {
  readonly sequence: number;
  readonly previousChecksum: number;
  readonly checksum: number;
  /** The offset after the frame and its padding. */
  readonly end: number;
  readonly payload: Uint8Array;
}

/** Parses the frame at `at` without checking its place in the chain. Returns null if it is invalid. */
function frameAt(bytes: Uint8Array, at: number): FrameAt | null {
  if (bytes.length - at < headerBytes) return null;
  const view = new DataView(bytes.buffer, bytes.byteOffset + at, headerBytes);
  const kind = view.getUint32(0);
  if (kind !== magic && kind !== magicCrc32c) return null;
  const length = view.getUint32(4);
  if (length > bytes.length - at - headerBytes) return null;
  const checksum = view.getUint32(20);
  if (checksumOf(kind === magic ? crc32 : crc32c, bytes, at, length) !== checksum) return null;
  return {
    sequence: view.getFloat64(8),
    previousChecksum: view.getUint32(16),
    checksum,
    end: Math.ceil((at + headerBytes + length) / alignment) * alignment,
    payload: bytes.subarray(at + headerBytes, at + headerBytes + length),
  };
}

export interface SegmentContent {
  readonly frames: readonly (readonly WalRecord[])[];
  readonly chain: ChainPoint;
  /** The offset after the last valid frame. */
  readonly end: number;
  /**
   * Classifies the bytes after `end`. `clean`: zeros. `stale`: old frames of a recycled segment, and possibly a torn
   * write. `torn`: an unsynced write. `corrupt`: synced data is damaged.
   */
  readonly tail: Tail;
}

type Tail = "clean" | "stale" | "torn" | "corrupt";

/** Decodes a segment. `chain` is the end of the previous segment, or null for the oldest one. */
export function decodeSegment(bytes: Uint8Array, chain: ChainPoint | null): SegmentContent {
  const frames: WalRecord[][] = [];
  let last = chain;
  let at = 0;
  for (;;) {
    const frame = frameAt(bytes, at);
    if (frame === null || (last !== null && frame.sequence <= last.sequence)) break;
    const follows = last === null ||
      (frame.sequence === last.sequence + 1 && frame.previousChecksum === last.checksum);
    if (!follows) return { frames, chain: last ?? chainStart, end: at, tail: "corrupt" };
    try {
      const reader = new ByteReader(frame.payload);
      const records: WalRecord[] = [];
      while (!reader.done) records.push(readRecord(reader));
      frames.push(records);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      // The checksum is valid, but the content is not.
      return { frames, chain: last ?? chainStart, end: at, tail: "corrupt" };
    }
    last = { sequence: frame.sequence, checksum: frame.checksum };
    at = frame.end;
  }
  return { frames, chain: last ?? chainStart, end: Math.min(at, bytes.length), tail: classifyTail(bytes, at, last) };
}

function classifyTail(bytes: Uint8Array, from: number, last: ChainPoint | null): Tail {
  let zero = true;
  for (let i = from; i < bytes.length; i++) {
    if (bytes[i] !== 0) {
      zero = false;
      break;
    }
  }
  if (zero) return "clean";
  let stale = false;
  for (let at = from; at + headerBytes <= bytes.length; at += alignment) {
    if (bytes[at] !== magic >>> 24) continue; // Cheaply skip offsets that cannot start a frame.
    const frame = frameAt(bytes, at);
    if (frame === null) continue;
    if (frame.sequence > (last?.sequence ?? 0)) return "corrupt";
    stale = true;
  }
  return stale ? "stale" : "torn";
}
