/** Takes a directory for a new cluster, and removes it again. */
import { DiskError, type Platform } from "../../../platform/mod.ts";
import {
  dataDirectory,
  layout,
  type LifecycleLock,
  lockLifecycle,
  markers,
  requireUnusedName,
  writeCreation,
} from "../../directory/mod.ts";
import { entriesOf, failedError, systemFailure } from "../../system/mod.ts";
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
  await requireUnusedName(name);
  const directory = dataDirectory(name);
  await Deno.mkdir(directory, { recursive: true, mode: 0o700 }).catch((cause) => {
    const { reason } = systemFailure(cause);
    throw failedError(`Cannot make the data directory ${directory}: ${reason}`, { cause });
  });
  const lock = await lockLifecycle(name);
  // The command that held the lock may have made a cluster meanwhile, or removed the directory.
  if (!await lock.isCurrent()) {
    lock[Symbol.dispose]();
    return await claimDirectory(name, tidy, platform);
  }
  try {
    await requireUnusedName(name);
    await Deno.chmod(directory, 0o700);
    if ((await entriesOf(directory))?.includes(layout.spec)) await tidy();
    await emptyDirectory(directory, platform);
    await writeCreation(name, { step: "prepare" });
    await platform.disk.remove(`${directory}/${layout.removedSpec}`);
    return lock;
  } catch (error) {
    lock[Symbol.dispose]();
    throw error;
  }
}

/** From here on the directory holds no cluster. A rename needs no free space, so it works on a full disk. */
export async function markRemoved(name: string): Promise<void> {
  const directory = dataDirectory(name);
  await Deno.rename(`${directory}/${layout.spec}`, `${directory}/${layout.removedSpec}`).catch((error) => {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  });
}

/** Idempotent. @throws when something is still mounted below it: that data is not the cluster's */
export async function removeDirectory(name: string, platform: Platform): Promise<void> {
  const directory = dataDirectory(name);
  await emptyDirectory(directory, platform);
  for (const marker of markers) await platform.disk.remove(`${directory}/${marker}`);
  // Not recursive: a new cluster may have taken the name since the lock file went.
  await Deno.remove(directory).catch(() => {});
}

async function emptyDirectory(directory: string, platform: Platform): Promise<void> {
  for (const entry of await entriesOf(directory) ?? []) {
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
