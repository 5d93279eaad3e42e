import type { Disk } from "../../platform/mod.ts";
import type { Configuration, Entry, HardState, SnapshotPoint } from "../raft/messages.ts";
import { StoreError } from "../types.ts";
import { type ChainPoint, chainStart, decodeSegment, encodeFrame, type SegmentContent } from "./codec.ts";
import { firstSegmentBytes } from "./limits.ts";
import { LogReplay } from "./recovery.ts";
import { SnapshotFiles } from "./snapshot_files.ts";
import { syncAncestors } from "./sync_ancestors.ts";
import {
  createSpareSegment,
  fillZeros,
  type Segment,
  segmentHeaderRecords,
  segmentPath,
  spareSegmentPath,
  spareSegmentPattern,
  Wal,
  type WalOptions,
} from "./wal.ts";
import { checkWatermark } from "./watermark.ts";

export interface Storage {
  readonly wal: Wal;
  readonly snapshots: SnapshotFiles;
  readonly restored: {
    readonly hardState: HardState;
    readonly snapshot: SnapshotPoint;
    /** Null if there is no snapshot, in which case its index is 0. */
    readonly snapshotData: Uint8Array | null;
    /** The contiguous entries after the snapshot. */
    readonly entries: readonly Entry[];
  };
  /** The initial configuration, or null if the segment that recorded it was deleted. */
  readonly firstConfiguration: Configuration | null;
  readonly tornBytes: number;
}

export type LogLocation = Pick<WalOptions, "disk" | "directory" | "identity">;

const segmentPattern = /^([0-9]{16})\.wal$/;
const noSnapshot: SnapshotPoint = { index: 0, term: 0 };

/**
 * Opens or creates a member's data directory. A torn write is truncated, but damage to synced data is an error.
 * @param watermark the frame that the log must reach
 * @throws StoreError Corrupt
 */
export async function openStorage(options: WalOptions, watermark = 0): Promise<Storage> {
  const { disk, directory } = options;
  await disk.mkdir(directory);
  const snapshots = new SnapshotFiles(disk, directory);
  const { segments, others } = await listSegments(disk, directory);
  for (const name of others) if (spareSegmentPattern.test(name)) await disk.remove(`${directory}/${name}`);
  await snapshots.clean();
  const replay = new LogReplay();
  if (segments.length === 0) {
    if ((await snapshots.list()).length > 0) throw corrupt(directory, "snapshots but no log");
    checkWatermark(directory, 0, watermark);
    await syncAncestors(disk, directory);
    const wal = await createWal(options);
    const restored = { hardState: replay.hardState, snapshot: noSnapshot, snapshotData: null, entries: [] };
    return { wal, snapshots, restored, firstConfiguration: options.configuration ?? null, tornBytes: 0 };
  }
  const last = await replaySegments(options, segments, replay);
  const snapshot = await chooseSnapshot(directory, snapshots, replay);
  checkWatermark(directory, last.chain.sequence, watermark);
  const wal = await reopenWal(options, segments, last, replay);
  const { tail, end, size } = last;
  const tornBytes = tail === "torn" ? size - end : 0;
  return { wal, snapshots, restored: snapshot, firstConfiguration: replay.configuration, tornBytes };
}

/** Reads what `openStorage` would restore, changing nothing. Returns null without a log. @throws StoreError Corrupt */
export async function readStorage(
  location: LogLocation,
): Promise<{ readonly restored: Storage["restored"]; readonly lastFrame: number } | null> {
  const { disk, directory } = location;
  if (await disk.stat(directory) === null) return null;
  const { segments } = await listSegments(disk, directory);
  if (segments.length === 0) return null;
  const replay = new LogReplay();
  const last = await replaySegments(location, segments, replay);
  const restored = await chooseSnapshot(directory, new SnapshotFiles(disk, directory), replay);
  return { restored, lastFrame: last.chain.sequence };
}

async function listSegments(disk: Disk, directory: string): Promise<{ segments: Segment[]; others: string[] }> {
  const segments: Segment[] = [];
  const others: string[] = [];
  for (const name of await disk.list(directory)) {
    const digits = segmentPattern.exec(name)?.[1];
    if (digits === undefined) others.push(name);
    else segments.push({ number: Number(digits), path: `${directory}/${name}`, lastIndex: 0, bytes: 0 });
  }
  return { segments, others }; // Names are zero-padded, so sorting them also sorts the numbers.
}

async function replaySegments(
  options: LogLocation,
  segments: readonly Segment[],
  replay: LogReplay,
): Promise<SegmentContent & { size: number }> {
  let chain: ChainPoint | null = null;
  /** The error for garbage at the previous segment's end. It is dropped if this segment continues that one. */
  let tornTailError: StoreError | null = null;
  for (const [i, segment] of segments.entries()) {
    const before = segments[i - 1];
    if (before !== undefined && segment.number !== before.number + 1) {
      throw corrupt(segment.path, `segment ${before.number + 1} is missing`);
    }
    const bytes = await options.disk.readFile(segment.path);
    segment.bytes = bytes.length;
    const content: SegmentContent = decodeSegment(bytes, chain);
    if (content.frames.length === 0 && tornTailError !== null) throw tornTailError;
    checkIdentity(options, segment, content);
    const isLast = i === segments.length - 1;
    const damage = corrupt(segment.path, `damaged at byte ${content.end}`);
    if (content.tail === "corrupt") throw damage;
    tornTailError = content.tail === "torn" ? damage : null;
    for (const record of content.frames.flat()) {
      replay.take(record);
      if (record.kind === "entries") {
        segment.lastIndex = Math.max(segment.lastIndex, record.entries.at(-1)?.index ?? 0);
      }
    }
    chain = content.chain;
    if (isLast) return { ...content, size: bytes.length };
  }
  throw corrupt(options.directory, "no segment");
}

/** Validates a segment's first frame, which is always synced before the segment gets its name. */
function checkIdentity(options: LogLocation, segment: Segment, content: SegmentContent): void {
  const first = content.frames[0]?.[0];
  if (first?.kind !== "segmentStart") throw corrupt(segment.path, "its first frame is damaged");
  const { clusterId, memberId, segment: number } = first.start;
  if (number !== segment.number) throw corrupt(segment.path, `it says it is segment ${number}`);
  if (clusterId !== options.identity.clusterId || memberId !== options.identity.memberId) {
    throw corrupt(segment.path, `it belongs to member ${memberId} of cluster ${clusterId}`);
  }
}

/** Selects the newest snapshot that is marked in the log, readable, and contiguous with the log's entries. */
async function chooseSnapshot(
  directory: string,
  snapshots: SnapshotFiles,
  replay: LogReplay,
): Promise<Storage["restored"]> {
  if (replay.problem !== null) throw corrupt(directory, replay.problem);
  if (replay.hardState.commit > replay.lastIndex) {
    throw corrupt(
      directory,
      `entries up to ${replay.hardState.commit} were committed, the log ends at ${replay.lastIndex}`,
    );
  }
  const { hardState } = replay;
  for (const point of await snapshots.list()) {
    if (!replay.marks.some((mark) => mark.index === point.index && mark.term === point.term)) continue;
    const entries = replay.entriesAfter(point);
    const snapshotData = entries === null ? null : await snapshots.read(point);
    if (entries !== null && snapshotData !== null) return { hardState, snapshot: point, snapshotData, entries };
  }
  const entries = replay.entriesAfter(noSnapshot);
  if (entries === null) throw corrupt(directory, "no readable snapshot that the log joins");
  return { hardState, snapshot: noSnapshot, snapshotData: null, entries };
}

async function createWal(options: WalOptions): Promise<Wal> {
  const { disk, directory, identity } = options;
  const capacity = Math.min(firstSegmentBytes, options.segmentBytes);
  const file = await createSpareSegment(options, capacity);
  const hardState: HardState = { term: 0, vote: null, commit: 0 };
  const records = segmentHeaderRecords({ ...identity, segment: 1 }, hardState, noSnapshot);
  const { configuration } = options;
  if (configuration !== undefined) records.push({ kind: "configuration", configuration });
  const { bytes, chain } = encodeFrame(chainStart, records);
  await file.writeAt(0, bytes);
  await file.sync();
  const path = segmentPath(directory, 1);
  await disk.rename(spareSegmentPath(directory), path);
  await disk.syncDirectory(directory);
  const segments: Segment[] = [{ number: 1, path, lastIndex: 0, bytes: capacity }];
  return new Wal(options, { segments, file, offset: bytes.length, capacity, chain, hardState, mark: noSnapshot });
}

/** Reopens the WAL and zeroes its tail first, so that the remains of two torn writes cannot form a valid frame. */
async function reopenWal(
  options: WalOptions,
  segments: Segment[],
  last: SegmentContent & { size: number },
  replay: LogReplay,
): Promise<Wal> {
  const path = segments.at(-1)?.path ?? "";
  const file = await options.disk.open(path, {});
  try {
    if (last.tail === "torn") {
      await file.truncate(last.end);
      await fillZeros(file, last.end, Math.max(options.segmentBytes, last.end));
    } else if (last.tail === "stale") await fillZeros(file, last.end, last.size);
    await file.sync(); // The last frame may only be in the page cache, and new frames will depend on it.
    const { mark } = replay;
    const { chain, end: offset } = last;
    const capacity = await file.size();
    return new Wal(options, { segments, file, offset, capacity, chain, hardState: replay.hardState, mark });
  } catch (error) {
    file.close();
    throw error;
  }
}

function corrupt(where: string, what: string): StoreError {
  return new StoreError("Corrupt", `Cannot use the log at ${where}: ${what}`);
}
