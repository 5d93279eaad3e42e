/** Claims and removes cluster directories. */
import { type Disk, DiskError, type Platform } from "../../../platform/mod.ts";
import {
  clusterPaths,
  dataDirectory,
  homeDirectory,
  lockLifecycle,
  markerFiles,
  requireUnusedName,
  writeCreationProgress,
} from "../../directory/mod.ts";
import { failedError, type FileLock, listDirectory, systemFailure } from "../../system/mod.ts";
import { removeInUserNamespace } from "../../host/rootless/mod.ts";

/**
 * Claims an empty directory for a new cluster. The lock's holder owns all of its contents and may remove them.
 * @param tidy removes an interrupted command's leftovers outside the directory
 * @throws CliError if the name is taken
 */
export async function claimDirectory(
  name: string,
  tidy: () => Promise<void>,
  platform: Platform,
): Promise<FileLock> {
  const { disk } = platform;
  await requireUnusedName(name, disk);
  const directory = dataDirectory(name);
  await disk.mkdir(directory).catch((cause) => {
    const { reason } = systemFailure(cause);
    throw failedError(`Cannot make the data directory ${directory}: ${reason}`, { cause });
  });
  const lock = await lockLifecycle(name, platform);
  // The command that held the lock may have made a cluster meanwhile, or removed the directory.
  if (!await lock.isCurrent()) {
    lock[Symbol.dispose]();
    return await claimDirectory(name, tidy, platform);
  }
  try {
    await requireUnusedName(name, disk);
    await disk.setMode(directory, 0o700);
    if ((await disk.list(directory)).includes(clusterPaths.spec)) await tidy();
    await emptyDirectory(directory, platform);
    await writeCreationProgress(name, { step: "prepare" }, disk);
    await disk.remove(`${directory}/${clusterPaths.removedSpec}`);
    return lock;
  } catch (error) {
    lock[Symbol.dispose]();
    throw error;
  }
}

/** Marks the directory as no longer a cluster. It uses a rename, which works on a full disk. */
export async function markRemoved(name: string, disk: Disk): Promise<void> {
  const directory = dataDirectory(name);
  await disk.rename(`${directory}/${clusterPaths.spec}`, `${directory}/${clusterPaths.removedSpec}`).then(
    () => disk.syncDirectory(directory),
    (error) => {
      if (!(error instanceof DiskError && error.kind === "notFound")) throw error;
    },
  );
}

/** Removes a cluster's directory. Idempotent. @throws if something is mounted below it, to protect that data */
export async function removeDirectory(name: string, platform: Platform): Promise<void> {
  const directory = dataDirectory(name);
  await emptyDirectory(directory, platform);
  // Sync first, so that a power loss cannot leave data without a marker. The directory may already be gone.
  await platform.disk.syncDirectory(directory).catch(() => {});
  for (const marker of markerFiles) await platform.disk.remove(`${directory}/${marker}`);
  // Not recursive, because a new cluster may have claimed the name once the lock file was removed.
  await platform.disk.remove(directory).catch(() => {});
  await platform.disk.syncDirectory(homeDirectory()).catch(() => {});
}

/** Removes all of a cluster's files but those that mark its state. */
export async function emptyDirectory(directory: string, platform: Platform): Promise<void> {
  for (const entry of await listDirectory(directory, platform.disk) ?? []) {
    if (!markerFiles.includes(entry)) await removeTree(`${directory}/${entry}`, platform);
  }
}

/** Removes a tree that may contain containers' files. Idempotent. @throws if something is mounted below it */
export async function removeTree(path: string, { disk }: Platform): Promise<void> {
  await disk.remove(path, { recursive: true }).catch(async (error) => {
    // Rootless containers' files may be owned by subordinate IDs, which need a user namespace.
    const isDenied = error instanceof DiskError && error.kind === "permission";
    if (!isDenied || !await removeInUserNamespace(path)) throw error;
  });
}
