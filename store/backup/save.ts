import type { Platform } from "../../platform/mod.ts";
import { readCurrentRevision, readPagesAt } from "../pages.ts";
import { type Store, StoreError } from "../types.ts";
import { type BackupHeader, type BackupLease, type BackupSummary, BackupWriter } from "./format.ts";

/** A backup restarts at the current revision if its revision is compacted meanwhile, up to this many attempts. */
const attempts = 3;
/** The TTL for a lease that expired during the backup, so that its keys also expire after a restore. */
const endedLeaseTtlSeconds = 60;

/**
 * Saves the store's content at one revision. It reads page by page, so no member blocks or holds a copy. The file
 * appears at `path` only once it is complete and durable. An existing file is never overwritten.
 */
export async function saveBackup(
  store: Store,
  target: Omit<BackupHeader, "revision" | "savedAtMs"> & { readonly path: string },
  deps: Pick<Platform, "disk" | "clock">,
): Promise<BackupSummary> {
  const { disk, clock } = deps;
  const { path, ...about } = target;
  if (await disk.stat(path) !== null) throw new StoreError("InvalidArgument", `Cannot save to ${path}: it exists`);
  // With the cluster ID in the name, this overwrites a file left by a killed save, but never one of the user's files.
  const temporary = `${path}.${about.clusterId.slice(0, 8)}.tmp`;
  for (let attempt = 1;; attempt++) {
    try {
      const file = await disk.open(temporary, { create: true, truncate: true });
      let written;
      try {
        written = await writeAll(store, new BackupWriter(file), { ...about, savedAtMs: clock.now() });
      } finally {
        file.close();
      }
      await disk.rename(temporary, path);
      await disk.syncDirectory(path.includes("/") ? path.slice(0, path.lastIndexOf("/")) || "/" : ".");
      return written;
    } catch (error) {
      await disk.remove(temporary).catch(() => {}); // The original error is more useful.
      const shouldRetry = error instanceof StoreError && error.code === "Compacted" && attempt < attempts;
      if (!shouldRetry) throw error;
    }
  }
}

async function writeAll(
  store: Store,
  writer: BackupWriter,
  about: Omit<BackupHeader, "revision">,
): Promise<BackupSummary> {
  const revision = await readCurrentRevision(store);
  const header = { ...about, revision };
  await writer.header(header);
  const leases = new Set<bigint>();
  for await (const page of readPagesAt(store, revision)) {
    for (const { lease } of page) if (lease !== 0n) leases.add(lease);
    await writer.pairs(page);
  }
  return { ...header, ...await writer.end(await leasesOf(store, leases)) };
}

/** Returns all current leases, plus expired ones that the saved pairs still reference. */
async function leasesOf(store: Store, named: ReadonlySet<bigint>): Promise<BackupLease[]> {
  const found: BackupLease[] = [];
  for (const id of new Set([...await store.leases(), ...named])) {
    const { ttlSeconds, grantedTtlSeconds } = await store.leaseTimeToLive(id);
    const ended = ttlSeconds < 0;
    if (!ended || named.has(id)) found.push({ id, ttlSeconds: ended ? endedLeaseTtlSeconds : grantedTtlSeconds });
  }
  return found;
}
