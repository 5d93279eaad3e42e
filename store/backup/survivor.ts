import { DiskError } from "../../platform/mod.ts";
import { MemberDirectory } from "../directory.ts";
import { createMemberState } from "../front.ts";
import { intervalOf } from "../mvcc/interval.ts";
import { isTombstone } from "../mvcc/key_index.ts";
import { CompactedSnapshotBuilder } from "../mvcc/snapshot.ts";
import { noConfiguration } from "../raft/configuration.ts";
import type { SnapshotPoint } from "../raft/messages.ts";
import { type KeyValue, StoreError } from "../types.ts";
import { type LogLocation, readStorage } from "../wal/open.ts";
import { checkWatermark, readWatermark, type WatermarkConfig } from "../wal/watermark.ts";
import { decodeCommand } from "../wire.ts";
import { type BackupHeader, BackupWriter } from "./format.ts";
import { bumpRevision, type RevisionChooser, type SeedState } from "./restore.ts";

/** Reads a member's data directory without modifying it, so that a new cluster can be started from it. */

export interface MemberHealth {
  /** The reason why the member would refuse to start, or null if it can start. */
  readonly problem: string | null;
  /** The member's last entry; null if the log is empty or cannot be read. A log that was rolled back can be read. */
  readonly last: SnapshotPoint | null;
}

export async function inspectMember(location: LogLocation, watermark: WatermarkConfig): Promise<MemberHealth> {
  let last: SnapshotPoint | null = null;
  try {
    // Read the watermark first, so that a running member's log can only be ahead of it.
    const reached = await readWatermark(location.disk, watermark);
    const storage = await readStorage(location);
    const end = storage?.restored.entries.at(-1) ?? storage?.restored.snapshot;
    if (end !== undefined && end.index > 0) last = { index: end.index, term: end.term };
    checkWatermark(location.directory, storage?.lastFrame ?? 0, reached);
    return { problem: null, last };
  } catch (error) {
    if (!(error instanceof StoreError || error instanceof DiskError)) throw error;
    return { problem: error.message, last };
  }
}

/**
 * Replays the whole log, including entries not known to be committed, because a follower learns of a commit later than
 * the client does. @throws StoreError Corrupt, DiskError
 */
export async function readLogContent(location: LogLocation) {
  const storage = await readStorage(location);
  if (storage === null) throw new StoreError("Corrupt", `Cannot use the log at ${location.directory}: it is missing`);
  const { snapshotData, entries } = storage.restored;
  const { machine, mvcc } = createMemberState(decodeCommand);
  if (snapshotData !== null) {
    machine.restore(new MemberDirectory(noConfiguration).restore(snapshotData, noConfiguration));
  }
  for (const { kind, index, data } of entries) if (kind === "command") machine.apply(index, data);
  // Read the index directly, because an active alarm would reject a range request.
  const kvs: KeyValue[] = [];
  mvcc.index.forRange(intervalOf(Uint8Array.of(0), Uint8Array.of(0)), ({ latest }) => {
    if (!isTombstone(latest)) kvs.push(latest);
  });
  const leases = new Map(mvcc.leases.ids().map((id) => [id, mvcc.leases.ttlSeconds(id) ?? 0]));
  return { kvs, leases, revision: mvcc.revision, alarms: mvcc.alarms.list() };
}

/** Reads the initial state of a new cluster from a member's log. @throws StoreError Corrupt, DiskError */
export async function readStateFromLog(
  location: LogLocation,
  chooseRevision: RevisionChooser = bumpRevision,
): Promise<SeedState & { readonly keys: number }> {
  const { kvs, leases, ...content } = await readLogContent(location);
  const revision = await chooseRevision(content.revision);
  async function* parts(): AsyncGenerator<Uint8Array> {
    const snapshot = new CompactedSnapshotBuilder({ revision, leases });
    for (const kv of kvs) {
      const part = snapshot.add(kv);
      if (part !== null) yield part;
    }
    yield snapshot.end();
  }
  return { revision, parts, keys: kvs.length };
}

/** Writes a backup, in the format of `saveBackup`, from a member's log. @throws StoreError Corrupt, DiskError */
export async function saveBackupFromLog(
  location: LogLocation,
  { path, ...header }: Omit<BackupHeader, "revision"> & { readonly path: string },
): Promise<void> {
  const { kvs, leases, revision } = await readLogContent(location);
  const file = await location.disk.open(path, { create: true, truncate: true });
  try {
    const writer = new BackupWriter(file);
    await writer.header({ ...header, revision });
    await writer.pairs(kvs);
    await writer.end([...leases].map(([id, ttlSeconds]) => ({ id, ttlSeconds })));
  } finally {
    file.close();
  }
}
