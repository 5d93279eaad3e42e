/**
 * Swaps a stopped cluster's data with a backup's, so that a crash at any point loses neither. It works in the cluster's
 * `restore/` directory:
 *
 * - `staging/` is being filled, and can be discarded.
 * - Renaming it to `incoming/` commits. From then on, the next holder of the lifecycle lock finishes the swap.
 * - `outgoing/` keeps the replaced data until the cluster has started. Renaming it to `incoming/` rolls back.
 * - `earlier-ID/` is the `outgoing/` of an interrupted restore, which stays unfinished if a later one is rolled back.
 */
import { utf8 } from "../../../base/bytes.ts";
import { errorMessage } from "../../../base/errors.ts";
import { mountsBelow } from "../../../base/mountinfo.ts";
import { readText, withFile } from "../../../platform/files.ts";
import type { Disk, Platform } from "../../../platform/mod.ts";
import { emptyRecord, encodeRecord } from "../../model/mod.ts";
import { removeTree } from "../control/mod.ts";
import { failedError, listDirectory, readTextIfPresent } from "../../system/mod.ts";
import { clusterPaths, dataDirectory, readSpec } from "../../directory/mod.ts";
import { applyRequestedImageNames } from "./image_names.ts";
import type { BringUpOptions } from "./wait_ready.ts";
import { registerSubnet } from "../../host/network/mod.ts";

const directories = [
  clusterPaths.pki,
  clusterPaths.config,
  clusterPaths.volumes,
  "data",
  "members",
  clusterPaths.unfinished,
] as const;

function pathsOf(name: string) {
  const root = dataDirectory(name);
  const work = `${root}/${clusterPaths.restore}`;
  return { root, work, staging: `${work}/staging`, incoming: `${work}/incoming`, outgoing: `${work}/outgoing` };
}

async function exists(disk: Disk, path: string): Promise<boolean> {
  return await disk.stat(path) !== null;
}

/** @throws CliError if a directory to swap is a symlink or mount point, which a rename cannot move properly */
export async function requireSwappableData(name: string, disk: Disk): Promise<void> {
  const root = await disk.realPath(dataDirectory(name));
  const mountPoints = mountsBelow(await readText(disk, "/proc/self/mountinfo").catch(() => ""), root);
  for (const path of directories.map((each) => `${root}/${each}`)) {
    if (!mountPoints.includes(path) && (await disk.inspect(path))?.kind !== "link") continue;
    throw failedError(`Cannot replace ${path}: it is a link or a mount point`, {
      hint: "restore the backup in another SAUROPOD_HOME",
    });
  }
}

export async function createStagingDirectory(name: string, platform: Platform): Promise<string> {
  const { staging } = pathsOf(name);
  await removeTree(staging, platform);
  await platform.disk.mkdir(staging);
  return staging;
}

export async function discardStaging(name: string, platform: Platform): Promise<void> {
  const { staging, work } = pathsOf(name);
  await removeTree(staging, platform);
  await platform.disk.remove(work).catch(() => {}); // This succeeds only if it is empty.
}

/** Swaps the staged data into place. The cluster must be stopped. */
export async function commitStaging(name: string, platform: Platform): Promise<void> {
  const { root, work, staging, incoming, outgoing } = pathsOf(name);
  const { disk, random } = platform;
  // Make every entry exist on both sides, so that a rollback is the same swap again.
  for (const side of [root, staging]) await completeEntries(side, disk);
  await withFile(disk, `${staging}/${clusterPaths.spec}`, {}, (file) => file.sync());
  for (const directory of [staging, root]) await disk.syncDirectory(directory);
  // An earlier restore was interrupted. Keep its `outgoing/`, which may be the only copy of the replaced data.
  if (await exists(disk, outgoing)) await disk.rename(outgoing, `${work}/earlier-${random.uuid().slice(0, 8)}`);
  await disk.rename(staging, incoming);
  await finishDataSwap(name, platform);
}

async function completeEntries(directory: string, disk: Disk): Promise<void> {
  for (const each of directories) await disk.mkdir(`${directory}/${each}`);
  const record = `${directory}/${clusterPaths.configuration}`;
  if (!await exists(disk, record)) await disk.writeFileAtomic(record, utf8(encodeRecord(emptyRecord)));
}

/** Rolls back {@linkcode commitStaging}. The cluster must be stopped. */
export async function revertDataSwap(name: string, platform: Platform): Promise<void> {
  const { incoming, outgoing } = pathsOf(name);
  await finishDataSwap(name, platform);
  await platform.disk.rename(outgoing, incoming);
  await finishDataSwap(name, platform);
  await removeTree(outgoing, platform);
  await discardStaging(name, platform);
}

/** Whether a restore has committed or has taken the names of images, and the cluster has not started since. */
export async function isRestoreUnfinished(name: string, disk: Disk): Promise<boolean> {
  const { root, work } = pathsOf(name);
  const entries = await listDirectory(work, disk) ?? [];
  return entries.some((entry) => /^(incoming$|outgoing$|earlier-)/.test(entry)) ||
    await exists(disk, `${root}/${clusterPaths.imageNames}`);
}

/** Finishes a committed exchange, and gives the data in place their images. The caller holds the lifecycle lock. */
export async function finishDataSwap(name: string, platform: Platform): Promise<void> {
  await swapIncoming(name, platform);
  await applyRequestedImageNames(dataDirectory(name), platform);
}

async function swapIncoming(name: string, platform: Platform): Promise<void> {
  const { disk } = platform;
  const { root, work, incoming, outgoing } = pathsOf(name);
  const entries = await listDirectory(incoming, disk);
  if (entries === null) return;
  await disk.syncDirectory(work);
  await disk.mkdir(outgoing);
  await disk.syncDirectory(work);
  for (const entry of entries) {
    const current = `${root}/${entry}`;
    const former = `${outgoing}/${entry}`;
    if (entry === clusterPaths.spec) {
      // Copy the spec instead of moving it, because `start` does not recognize a directory without one.
      const text = await readTextIfPresent(current, disk);
      if (text !== null) await disk.writeFileAtomic(former, utf8(text));
    } else if (await exists(disk, current) && !await exists(disk, former)) await disk.rename(current, former);
    // Sync, so that a power loss cannot persist the second rename without the first.
    await disk.syncDirectory(outgoing);
    await disk.rename(`${incoming}/${entry}`, current);
  }
  await disk.syncDirectory(root);
  const spec = await readSpec(name, disk).catch(() => null);
  if (spec !== null) await registerSubnet(name, spec.slice, platform);
  await disk.remove(incoming);
  await disk.syncDirectory(work);
}

/** Deletes a restore's replaced data and leftovers once the cluster has started. */
export async function removeRestoreLeftovers(
  name: string,
  { onProgress }: BringUpOptions,
  platform: Platform,
): Promise<void> {
  const { work } = pathsOf(name);
  if (await platform.disk.stat(work) === null) return;
  await removeTree(work, platform).then(() => platform.disk.syncDirectory(dataDirectory(name))).catch((error) => {
    onProgress({ kind: "log", line: `The replaced data stay in ${work}: ${errorMessage(error)}` });
  });
}
