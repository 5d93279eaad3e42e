import type { Disk } from "../../platform/mod.ts";
import { MemberDirectory } from "../directory.ts";
import { CompactedSnapshotBuilder } from "../mvcc/snapshot.ts";
import { votersOnly } from "../raft/configuration.ts";
import { type KeyValue, type LeaseId, StoreError } from "../types.ts";
import { segmentBytes as defaultSegmentBytes } from "../wal/limits.ts";
import { openStorage } from "../wal/open.ts";
import { backupBlocks, type BackupSummary, readBackup } from "./format.ts";

/** More revisions than a store can issue between a backup and its restore. etcd suggests the same `--bump-revision`. */
export const revisionBump = 1_000_000_000;

/** Chooses the revision at which a restored store begins, given the saved one. All earlier ones count as compacted. */
export type RevisionChooser = (savedRevision: number) => number | Promise<number>;

export function bumpRevision(savedRevision: number): number {
  return savedRevision + revisionBump;
}

export interface ReadStateOptions {
  /** Returns the value to restore for a key. */
  readonly rewrite?: (kv: KeyValue) => Uint8Array;
  readonly chooseRevision?: RevisionChooser;
}

export interface RestoredState extends SeedState {
  readonly summary: BackupSummary;
}

export interface SeedState {
  /** The restored store's revision, and the oldest one that can be watched from. */
  readonly revision: number;
  /** Streams the state machine snapshot. Each call rereads the backup, so that it is never fully in memory. */
  readonly parts: () => AsyncIterable<Uint8Array>;
}

/** Verifies a backup first. @throws StoreError like `readBackup`, also while iterating over `parts` */
export async function readBackupState(
  disk: Disk,
  path: string,
  { rewrite = ({ value }) => value, chooseRevision = bumpRevision }: ReadStateOptions = {},
): Promise<RestoredState> {
  const leases = new Map<LeaseId, number>();
  const summary = await readBackup(disk, path, (block) => {
    // Leases come last in a backup but first in a snapshot, so collect them in this pass.
    if (block.kind === "leases") { for (const { id, ttlSeconds } of block.leases) leases.set(id, ttlSeconds); }
  });
  const revision = await chooseRevision(summary.revision);
  return { summary, revision, parts: () => partsOf(disk, path, { revision, leases }, rewrite) };
}

async function* partsOf(
  disk: Disk,
  path: string,
  about: { readonly revision: number; readonly leases: ReadonlyMap<LeaseId, number> },
  rewrite: (kv: KeyValue) => Uint8Array,
): AsyncGenerator<Uint8Array> {
  const snapshot = new CompactedSnapshotBuilder(about);
  for await (const block of backupBlocks(disk, path)) {
    if (block.kind !== "pairs") continue;
    for (const kv of block.pairs) {
      const part = snapshot.add({ ...kv, value: rewrite(kv) });
      if (part !== null) yield part;
    }
  }
  yield snapshot.end();
}

/** The synthetic log position of the initial snapshot on every member of a restored cluster. */
const seedPoint = { index: 1, term: 1 };

/**
 * Initializes a member's data directory from restored state, which must be identical for every member.
 * @throws StoreError InvalidArgument if the directory is not empty
 */
export async function seedMember(
  member: {
    readonly clusterId: string;
    readonly id: string;
    readonly memberIds: readonly string[];
    readonly dataDirectory: string;
    readonly segmentBytes?: number;
  },
  { parts }: SeedState,
  disk: Disk,
): Promise<void> {
  const { clusterId, id, memberIds, dataDirectory } = member;
  if (await disk.stat(dataDirectory) !== null && (await disk.list(dataDirectory)).length > 0) {
    throw new StoreError("InvalidArgument", `Cannot restore into ${dataDirectory}: it is not empty`);
  }
  const configuration = votersOnly(memberIds);
  const storage = await openStorage({
    disk,
    directory: dataDirectory,
    configuration,
    identity: { clusterId, memberId: id },
    segmentBytes: member.segmentBytes ?? defaultSegmentBytes,
  });
  try {
    const withMembers = async function* () {
      yield new MemberDirectory(configuration).encode();
      yield* parts();
    };
    await storage.snapshots.write(seedPoint, withMembers());
    const hardState = { term: seedPoint.term, vote: null, commit: seedPoint.index };
    await storage.wal.append([{ kind: "snapshotMark", point: seedPoint }, { kind: "hardState", hardState }]);
  } finally {
    await storage.wal.close();
  }
}
