import { dirname } from "node:path";
import { ImageError } from "../../../containers/mod.ts";
import type { Disk, Platform } from "../../../platform/mod.ts";
import { saveBackup, saveBackupFromLog } from "../../../store/mod.ts";
import {
  dataDirectory,
  imageDirectory,
  lockLifecycle,
  readCreationProgress,
  requireSpec,
} from "../../directory/mod.ts";
import { exists, failedError, isDiskFull, notReadyError, systemFailure, usageError } from "../../system/mod.ts";
import { openImageStore } from "../../host/images/mod.ts";
import { requireIntactPki } from "../../host/pki/mod.ts";
import { createLiveControl, queryStatus } from "../control/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { readNewestStoreLog, withStore } from "../reshape/mod.ts";
import {
  appendDigest,
  appendDocument,
  appendStream,
  looksLikeBackup,
  readFileChunks,
  withFileAppender,
} from "./archive.ts";
import { isRestoreUnfinished } from "../lifecycle/mod.ts";
import { inspectSavedStore, requireKeyFiles } from "./completeness.ts";
import { runFileJob } from "./file_jobs.ts";
import { entryNames, formatVersion, type Manifest } from "./format.ts";
import { WriterPause } from "./pause.ts";

/** The copy is retried, because a pod that starts during it is not paused and may modify files. */
const attempts = 3;

export interface SaveRequest {
  readonly name: string;
  /** An absolute path. */
  readonly path: string;
  readonly withImages: boolean;
  /** Called if a volume is missing. Without this callback, or if it would overwrite a backup, such a save fails. */
  readonly onWarning?: (line: string) => void;
  /** Called with the temporary files' paths, so that the caller can remove them when interrupted. */
  readonly onDrafts?: (paths: readonly string[]) => void;
}

/** Saves a consistent backup of a running or stopped cluster. An existing backup is replaced only on success. */
export async function saveCluster(request: SaveRequest, platform: Platform): Promise<Manifest> {
  const { name, withImages } = request;
  const { disk } = platform;
  using _lock = await lockLifecycle(name, platform);
  const path = await requireTarget(request.path, name, disk);
  if (await isRestoreUnfinished(name, disk) && await queryStatus(name, platform) === null) {
    throw notReadyError(`A restore of cluster "${name}" was interrupted`, {
      hint: `deno task cluster start --name ${name} finishes it`,
    });
  }
  const spec = await requireSpec(name, disk);
  await requireSavable(spec, platform);
  requireKeyFiles(spec);
  await requireIntactPki(name, disk);
  // The name is fixed per cluster, so the next save overwrites a killed one's leftovers. The lock prevents clashes.
  const tempPath = `${path}.${spec.clusterId.slice(0, 8)}.tmp`;
  // The store's copy lies there too, so that a cluster whose disk is full can be saved to another.
  const snapshot = `${path}.${spec.clusterId.slice(0, 8)}.store.tmp`;
  request.onDrafts?.([tempPath, snapshot]);
  try {
    return await replaceBackup(disk, path, tempPath, async () => {
      const { manifest, missingVolumes } = await copyPaused({ name, draft: tempPath, snapshot, withImages }, platform);
      const unsavedVolumes = missingVolumes.slice(0, 5).join(", ");
      if (unsavedVolumes !== "") {
        const what = missingVolumes.every((each) => each.endsWith(".tar"))
          ? "files of volume snapshots"
          : "directories of bound volumes";
        const message = `The ${what} are missing: ${unsavedVolumes}`;
        if (request.onWarning === undefined || (await disk.stat(path) !== null && await looksLikeBackup(disk, path))) {
          throw failedError(message, {
            hint:
              "an earlier backup may have their data: restore it, save to a new file, or delete their claims or VolumeSnapshots",
          });
        }
        request.onWarning(message);
      }
      if (manifest.withImages) await appendImages(tempPath, manifest, platform);
      return manifest;
    });
  } catch (cause) {
    if (!isDiskFull(cause)) throw cause;
    throw failedError(`Cannot write ${path}: the disk is full`, { hint: "an earlier backup is unchanged", cause });
  } finally {
    for (const each of [tempPath, snapshot]) await disk.remove(each).catch(() => {});
  }
}

/** Has `fill` write a backup to the new file `draft`, which replaces `path` only when it is complete and durable. */
export async function replaceBackup<T>(disk: Disk, path: string, draft: string, fill: () => Promise<T>): Promise<T> {
  await disk.remove(draft);
  await disk.open(draft, { createNew: true }).then((file) => file.close(), (cause) => {
    throw usageError(`Cannot write ${path}: ${systemFailure(cause).reason}`, { cause });
  });
  const result = await fill();
  await appendDigest(disk, draft);
  await disk.rename(draft, path);
  await disk.syncDirectory(dirname(path));
  return result;
}

/** Checks that the backup may be written to `path`, and returns it with symlinks resolved. */
async function requireTarget(path: string, name: string, disk: Disk): Promise<string> {
  const real = await disk.realPath(path).catch(() => null);
  const existing = real === null ? null : await disk.inspect(real);
  if (existing !== null && !(existing.kind === "file" && (existing.size === 0 || await looksLikeBackup(disk, path)))) {
    throw usageError(`Cannot save to ${path}: it exists, and is not a backup`);
  }
  await requireOutsideCluster(real ?? path, name, disk);
  return real ?? path;
}

export async function requireOutsideCluster(path: string, name: string, disk: Disk): Promise<void> {
  if (!await isInClusterDirectory(path, name, disk)) return;
  throw usageError(`Cannot save to ${path}: it is in the cluster's own directory, which down removes`);
}

export async function isInClusterDirectory(path: string, name: string, disk: Disk): Promise<boolean> {
  const resolve = (each: string) => disk.realPath(each).catch(() => each);
  return `${await resolve(dirname(path))}/`.startsWith(`${await resolve(dataDirectory(name))}/`);
}

async function requireSavable({ name, store }: ClusterSpec, platform: Platform): Promise<void> {
  if (store !== undefined) {
    throw failedError(`The store of cluster "${name}" is an external etcd: use its own snapshots`, {
      hint: "etcdctl snapshot save FILE",
    });
  }
  if (await readCreationProgress(name, platform.disk) === null) return;
  throw notReadyError(`The creation of cluster "${name}" has not finished`, {
    hint: `deno task cluster start --name ${name} finishes it`,
  });
}

interface CopyOptions {
  readonly name: string;
  readonly draft: string;
  readonly snapshot: string;
  readonly withImages: boolean;
}

/** Copies the store and files with writers paused. The copy is consistent if the files' fingerprint is unchanged. */
async function copyPaused(
  { name, draft, snapshot, withImages }: CopyOptions,
  platform: Platform,
): Promise<{ readonly manifest: Manifest; readonly missingVolumes: readonly string[] }> {
  const { disk } = platform;
  const directory = dataDirectory(name);
  await using pause = new WriterPause(name, platform);
  for (let attempt = 1; attempt <= attempts; attempt++) {
    await pause.stopWriters();
    const spec = await requireSpec(name, disk);
    const before = await runFileJob(spec, { action: "fingerprint", directory, file: draft }, platform);
    await saveStore(spec, snapshot, platform);
    const { images: imageNames, missingVolumes } = await inspectSavedStore(spec, snapshot, platform);
    const images = await findImages(imageNames, platform);
    const savedAt = new Date(platform.clock.now()).toISOString();
    const manifest = { format: formatVersion, savedAt, directory, images, withImages: withImages && images.length > 0 };
    await disk.open(draft, { truncate: true }).then((file) => file.close());
    await withFileAppender(disk, draft, async (append) => {
      await appendDocument(append, entryNames.manifest, manifest);
      await appendDocument(append, entryNames.spec, spec);
      const sizeBytes = (await disk.stat(snapshot))?.size ?? 0;
      await appendStream(append, { path: entryNames.store, sizeBytes }, readFileChunks(disk, snapshot));
    });
    const after = await runFileJob(spec, { action: "pack", directory, file: draft }, platform);
    const isSameSpec = JSON.stringify(spec) === JSON.stringify(await requireSpec(name, disk));
    if (before !== null && before === after && isSameSpec) return { manifest, missingVolumes };
  }
  throw failedError(`The files of cluster "${name}" changed during each of ${attempts} copies`, {
    hint: `save it while it is stopped: deno task cluster stop --name ${name}`,
  });
}

async function saveStore(spec: ClusterSpec, path: string, platform: Platform): Promise<void> {
  await platform.disk.remove(path);
  const target = { path, clusterId: spec.clusterId, note: "" };
  if (await queryStatus(spec.name, platform) === null) {
    await saveBackupFromLog(await readNewestStoreLog(spec, platform), { ...target, savedAtMs: platform.clock.now() });
  } else await withStore(createLiveControl(spec.name, platform), (store) => saveBackup(store, target, platform));
}

export async function findImages(names: readonly string[], platform: Platform): Promise<Manifest["images"]> {
  if (names.length === 0 || !exists(imageDirectory())) return [];
  const store = await openImageStore(platform);
  const found = [];
  for (const name of names) {
    const image = await store.find(name).catch((error) => {
      if (error instanceof ImageError && error.kind === "invalidName") return null;
      throw error;
    });
    if (image !== null) found.push({ name, id: image.id });
  }
  return found;
}

async function appendImages(draft: string, { images }: Manifest, platform: Platform): Promise<void> {
  const store = await openImageStore(platform);
  const names = images.map(({ name }) => name);
  // The tar header needs the size first. Reading the images twice is cheaper than a temporary copy.
  let sizeBytes = 0;
  for await (const chunk of await store.save(names)) sizeBytes += chunk.length;
  const chunks = await store.save(names);
  await withFileAppender(
    platform.disk,
    draft,
    (append) => appendStream(append, { path: entryNames.images, sizeBytes }, chunks),
  );
}
