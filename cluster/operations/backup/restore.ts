import { resolve } from "node:path";
import type { Pod } from "../../../api/gen/types.ts";
import { pods } from "../../../api/resources.ts";
import { errorMessage } from "../../../base/errors.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { createInformer } from "../../../client/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { adminClient } from "../../host/access/mod.ts";
import { defaultWaitMs, failedError, notReadyError, usageError } from "../../system/mod.ts";
import { claimDirectory, queryStatus, removeRoutes, stopProcesses } from "../control/mod.ts";
import {
  checkClusterName,
  clusterPaths,
  dataDirectory,
  directoryState,
  ensureHome,
  lockLifecycle,
  readCreationProgress,
  readSpec,
  writeCreationProgress,
  writeSpec,
} from "../../directory/mod.ts";
import { requireMergeable } from "../../host/kubeconfig/mod.ts";
import {
  type BringUpOptions,
  commitStaging,
  createStagingDirectory,
  discardStaging,
  finishDataSwap,
  type ImageName,
  isRestoreUnfinished,
  removeClusterLocked,
  removeRestoreLeftovers,
  requestImageNames,
  requireSwappableData,
  resumeClusterLocked,
  revertDataSwap,
  setImageNames,
} from "../lifecycle/mod.ts";
import { type ClusterSpec, isReady, isWorkerOnly } from "../../model/mod.ts";
import { issueMissingCertificates } from "../../host/pki/mod.ts";
import { adaptSpecForRestore } from "./adapt.ts";
import type { Backup } from "./archive.ts";
import { runFileJob } from "./file_jobs.ts";
import { entryNames, type Manifest } from "./format.ts";
import { createMissingVolumes, readRestoredStore, seedStoreMembers } from "./restored_store.ts";
import { findImages, isInClusterDirectory } from "./save.ts";

export interface RestoreOptions extends BringUpOptions {
  readonly name: string;
  /** Allows replacing a cluster other than the one that was backed up. */
  readonly replace: boolean;
  /** Defaults to the backup's address, if this machine has it. */
  readonly listen?: string | undefined;
  readonly loadImages: (archive: string) => Promise<void>;
}

export interface RestoreResult {
  readonly spec: ClusterSpec;
  /** The UIDs of the pods that were Ready when the backup was taken. */
  readonly readyPods: ReadonlySet<string>;
}

/** Restores and starts the cluster of a verified backup. On failure, any existing cluster is left as it was. */
export async function restoreCluster(
  backup: Backup,
  options: RestoreOptions,
  platform: Platform,
): Promise<RestoreResult> {
  const name = checkClusterName(options.name);
  if (await isInClusterDirectory(await platform.disk.realPath(backup.path), name, platform.disk)) {
    throw usageError(`Move ${backup.path} out of the cluster's directory, which the restore replaces`);
  }
  const isPresent = await directoryState(name, platform.disk) === "cluster";
  return await (isPresent ? restoreInPlace : restoreAsNew)(backup, options, platform);
}

function loggerOf({ onProgress }: RestoreOptions): (line: string) => void {
  return (line) => onProgress({ kind: "log", line });
}

async function restoreAsNew(backup: Backup, options: RestoreOptions, platform: Platform): Promise<RestoreResult> {
  const { name } = options;
  // Addresses held by an interrupted command's leftovers count as this cluster's own.
  const present = await readSpec(name, platform.disk).catch(() => null);
  const spec = await adaptSpecForRestore(
    backup.spec,
    { name, present, listen: options.listen, report: loggerOf(options) },
    platform,
  );
  await requireMergeable(name, null, spec.kindName);
  await ensureHome();
  const cleanUp = () => stopProcesses(name, platform).then(() => removeRoutes(name, platform));
  const formerNames = await namesToBeTaken(backup.manifest, platform);
  using _lock = await claimDirectory(name, cleanUp, platform);
  try {
    const { staging, readyPods } = await stage(backup, spec, options, platform);
    await loadImages(backup.manifest, staging, options, platform);
    await commitStaging(name, platform);
    await writeCreationProgress(name, null, platform.disk);
    const started = await resumeClusterLocked(name, options, platform);
    await removeRestoreLeftovers(name, options, platform);
    return { spec: started, readyPods };
  } catch (error) {
    // The original error is more informative than one of these.
    await removeClusterLocked(name, platform).catch(() => {});
    await setImageNames(formerNames, platform).catch(() => {});
    throw error;
  }
}

async function restoreInPlace(backup: Backup, options: RestoreOptions, platform: Platform): Promise<RestoreResult> {
  const { name } = options;
  using lock = await lockLifecycle(name, platform);
  if (!await lock.isCurrent()) return await restoreCluster(backup, options, platform);
  await finishDataSwap(name, platform);
  const present = await readSpec(name, platform.disk).catch(() => null);
  await requireReplaceable(backup, present, options, platform);
  const spec = await adaptSpecForRestore(
    backup.spec,
    { name, present, listen: options.listen, report: loggerOf(options) },
    platform,
  );
  await requireMergeable(name, null, spec.kindName);
  const wasRunning = await queryStatus(name, platform).then((status) => status !== null, () => true);
  const { staging, readyPods } = await stage(backup, spec, options, platform).catch(async (error) => {
    await discardStaging(name, platform).catch(() => {});
    throw error;
  });
  const stop = async () => {
    await stopProcesses(name, platform);
    await removeRoutes(name, platform);
  };
  const report = loggerOf(options);
  async function resumeFormer(): Promise<void> {
    const quietOptions = { waitMs: Math.max(options.waitMs, defaultWaitMs), onProgress: () => {} };
    if (!wasRunning) return;
    await resumeClusterLocked(name, quietOptions, platform).catch((other) => report(errorMessage(other)));
  }
  await stop();
  // The images come only now, so that no pod of the former cluster starts one of them.
  await loadImages(backup.manifest, staging, options, platform).catch(async (error) => {
    await discardStaging(name, platform);
    await finishDataSwap(name, platform);
    await resumeFormer();
    throw error;
  });
  await commitStaging(name, platform);
  let started: ClusterSpec;
  try {
    started = await resumeClusterLocked(name, options, platform);
  } catch (error) {
    report("The restored cluster did not start: going back to the data from before");
    await stop();
    await revertDataSwap(name, platform);
    if (await isRestoreUnfinished(name, platform.disk)) {
      const work = `${dataDirectory(name)}/${clusterPaths.restore}`;
      report(`These are the data of an earlier, interrupted restore. What that replaced is in ${work}, until start`);
    }
    await resumeFormer();
    throw error;
  }
  await removeRestoreLeftovers(name, options, platform);
  return { spec: started, readyPods };
}

async function requireReplaceable(
  backup: Backup,
  present: ClusterSpec | null,
  options: RestoreOptions,
  platform: Platform,
): Promise<void> {
  const { name, replace } = options;
  if (present !== null && isWorkerOnly(present)) {
    throw failedError(`This machine has joined cluster "${name}"`, {
      hint: `run leave --name ${name} first, or choose another --name`,
    });
  }
  if (await readCreationProgress(name, platform.disk) !== null) {
    throw notReadyError(`The creation of cluster "${name}" has not finished`, {
      hint: `deno task cluster down --name ${name} removes it`,
    });
  }
  if (present?.clusterId !== backup.spec.clusterId && !replace) {
    const verdict = present === null ? "has no readable cluster.json, so it may not be" : "is not";
    throw failedError(`Cluster "${name}" ${verdict} the one that ${backup.path} was taken of`, {
      hint: "--replace deletes its objects and volumes, and restores the backup in their place",
    });
  }
  await requireSwappableData(name, platform.disk);
}

/** Stages the restored cluster's files next to the current ones, which may still be in use. */
async function stage(
  { path, manifest }: Backup,
  spec: ClusterSpec,
  options: RestoreOptions,
  platform: Platform,
): Promise<{ readonly staging: string; readonly readyPods: ReadonlySet<string> }> {
  const { disk } = platform;
  const staging = await createStagingDirectory(spec.name, platform);
  const log = loggerOf(options);
  const lossReport = await runFileJob(spec, { action: "unpack", directory: staging, file: path }, platform);
  if (lossReport !== null) log(lossReport);
  const saved = { path: `${staging}/${entryNames.store}`, directory: manifest.directory };
  const store = await readRestoredStore(saved, { spec, root: staging }, platform);
  await seedStoreMembers(staging, spec, store, platform);
  // Earlier releases saved such backups. They are restored, because they may be the only copy of the other objects.
  const undecryptable = await store.findUndecryptable();
  if (undecryptable !== null) {
    log(`The backup lacks an encryption key, so the API cannot serve every object: ${undecryptable}`);
  }
  const isCopy = resolve(manifest.directory) !== dataDirectory(spec.name);
  for (const line of await createMissingVolumes(store, { spec, root: staging, isCopy }, platform)) log(line);
  await writeSpec(staging, spec, platform.disk);
  // The backup may lack a certificate, or its certificates may lack the machine's new address.
  await issueMissingCertificates(spec, staging);
  for (const each of [entryNames.manifest, entryNames.store]) await disk.remove(`${staging}/${each}`);
  return { staging, readyPods: store.objects.readyPods };
}

/** Loads the staged images. Until the data are swapped, the next start gives the names back to the former images. */
async function loadImages(
  manifest: Manifest,
  staging: string,
  options: RestoreOptions,
  platform: Platform,
): Promise<void> {
  const log = loggerOf(options);
  const changedImages = async () => {
    const localImages = await findImages(manifest.images.map(({ name }) => name), platform);
    return manifest.images.filter((image) =>
      !localImages.some(({ name, id }) => name === image.name && id === image.id)
    );
  };
  if (manifest.withImages && (await changedImages()).length > 0) {
    const formerNames = await namesToBeTaken(manifest, platform);
    await requestImageNames(dataDirectory(options.name), formerNames, platform);
    await requestImageNames(staging, [], platform);
    // A former image may have no other name.
    for (const { name, id } of formerNames) {
      const replacedName = `${name.replace(/:[^:/]*$/, "")}:replaced-${id.replace("sha256:", "").slice(0, 12)}`;
      await setImageNames([{ name: replacedName, id }], platform);
      log(`The backup's image takes the name ${name}. The image that had it is kept as ${replacedName}`);
    }
    await options.loadImages(`${staging}/${entryNames.images}`);
  }
  const missing = (await changedImages()).map(({ name }) => name);
  if (missing.length > 0) log(`These images are missing here, or have changed: ${missing.join(", ")}`);
  await platform.disk.remove(`${staging}/${entryNames.images}`);
}

/** Returns the local images whose names the backup's own will take. */
async function namesToBeTaken({ images, withImages }: Manifest, platform: Platform): Promise<ImageName[]> {
  const local = withImages ? await findImages(images.map(({ name }) => name), platform) : [];
  return local.filter(({ name, id }) =>
    !name.includes("@") && !images.some((image) => image.name === name && image.id === id)
  );
}

/** Waits for the previously Ready pods to become Ready or finish. @returns `namespace/name` of those that did not */
export async function waitForPods({ spec, readyPods }: RestoreResult, timeoutMs: number, platform: Platform) {
  const client = adminClient(spec, platform);
  const isNotReadyYet = (pod: Readonly<Pod>) =>
    readyPods.has(pod.metadata?.uid ?? "") && !isReady(pod) &&
    !["Succeeded", "Failed"].includes(pod.status?.phase ?? "");
  const informer = createInformer<Pod & KubeObject>(client, pods, {}, platform);
  const waiting = new Set<string | undefined>();
  const done = Promise.withResolvers<void>();
  function check(): void {
    if (informer.hasSynced && waiting.size === 0) done.resolve();
  }
  function changed(before: Readonly<Pod> | null, after: Readonly<Pod> | null): void {
    waiting.delete(before?.metadata?.uid);
    if (after !== null && isNotReadyYet(after)) waiting.add(after.metadata?.uid);
    check();
  }
  informer.subscribe({ added: (pod) => changed(null, pod), updated: changed, deleted: (pod) => changed(pod, null) });
  informer.start();
  void informer.synced.then(check);
  const timer = platform.timers.schedule(timeoutMs, done.resolve);
  await done.promise;
  timer.cancel();
  const cached = informer.hasSynced ? informer.list() : null;
  informer.stop();
  const unreadyPods = (cached ?? (await client.list<Pod>(pods)).items).filter(isNotReadyYet);
  return unreadyPods.map(({ metadata }) => `${metadata?.namespace}/${metadata?.name}`);
}
