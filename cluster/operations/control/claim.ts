/** Takes a directory for a new cluster, and removes it again. */
import { namesIfDirectory } from "../../../platform/files.ts";
import { type Disk, DiskError, type Platform } from "../../../platform/mod.ts";
import {
  dataDirectory,
  layout,
  type LifecycleLock,
  lockLifecycle,
  markers,
  requireUnusedName,
  writeCreation,
} from "../../directory/mod.ts";
import { failedError, systemFailure } from "../../system/mod.ts";
import { removeInUserNamespace } from "../../host/rootless/mod.ts";

/**
 * Takes the directory for a new cluster. Whoever holds the result has made all that is in it, and may remove it again.
 * @param tidy removes what an interrupted command has left outside the directory
 * @throws CliError when the name is taken
 */
export async function claimDirectory(
  name: string,
  tidy: () => Promise<void>,
  platform: Platform,
): Promise<LifecycleLock> {
  const { disk } = platform;
  await requireUnusedName(name, disk);
  const directory = dataDirectory(name);
  await disk.mkdir(directory).catch((cause) => {
    const { reason } = systemFailure(cause.cause ?? cause);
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
    if ((await disk.list(directory)).includes(layout.spec)) await tidy();
    await emptyDirectory(directory, platform);
    await writeCreation(name, { step: "prepare" }, disk);
    await disk.remove(`${directory}/${layout.removedSpec}`);
    return lock;
  } catch (error) {
    lock[Symbol.dispose]();
    throw error;
  }
}

/** From here on the directory holds no cluster. A rename needs no free space, so it works on a full disk. */
export async function markRemoved(name: string, disk: Disk): Promise<void> {
  const directory = dataDirectory(name);
  await disk.rename(`${directory}/${layout.spec}`, `${directory}/${layout.removedSpec}`).then(
    () => disk.syncDirectory(directory),
    (error) => {
      if (!(error instanceof DiskError && error.kind === "notFound")) throw error;
    },
  );
}

/** Idempotent. @throws when something is still mounted below it: that data is not the cluster's */
export async function removeDirectory(name: string, platform: Platform): Promise<void> {
  const directory = dataDirectory(name);
  await emptyDirectory(directory, platform);
  // A power loss must not leave data without a marker. The directory may be gone already.
  await platform.disk.syncDirectory(directory).catch(() => {});
  for (const marker of markers) await platform.disk.remove(`${directory}/${marker}`);
  // Not recursive: a new cluster may have taken the name since the lock file went.
  await platform.disk.remove(directory).catch(() => {});
}

async function emptyDirectory(directory: string, platform: Platform): Promise<void> {
  for (const entry of await namesIfDirectory(platform.disk, directory) ?? []) {
    if (!markers.includes(entry)) await removeTree(`${directory}/${entry}`, platform);
  }
}

/** Removes what may hold files of containers. Idempotent. @throws when something is mounted below it */
export async function removeTree(path: string, { disk }: Platform): Promise<void> {
  await disk.remove(path, { recursive: true }).catch(async (error) => {
    // Files of rootless containers may belong to ids that only the user's namespaces have.
    const isDenied = error instanceof DiskError && error.kind === "permission";
    if (!isDenied || !await removeInUserNamespace(path)) throw error;
  });
}
