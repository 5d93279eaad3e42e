import { dirname } from "node:path";
import {
  createMissingVolumes,
  readRestoredStore,
  requireDecryptable,
  requireOutsideCluster,
  type RestoredStore,
  seedStoreMembers,
} from "../cluster/operations/backup/mod.ts";
import { finishDataSwap } from "../cluster/operations/lifecycle/mod.ts";
import { failedError, requireWritableFile, toAbsolutePath } from "../cluster/system/mod.ts";
import { withStore } from "../cluster/operations/reshape/mod.ts";
import { type BackupSummary, readBackup, saveBackup, StoreError } from "../store/mod.ts";
import { DiskError } from "../platform/mod.ts";
import {
  clusterNames,
  dataDirectory,
  lockLifecycle,
  ownArguments,
  readSpec,
  withUnfinishedRecord,
} from "../cluster/directory/mod.ts";
import { createLiveControl, queryStatus, requireRunning, stopProcesses } from "../cluster/operations/control/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { type ClusterSpec, hasPodNetwork, serviceCidr } from "../cluster/model/mod.ts";
import { requireOthersStopped } from "../cluster/operations/machines/mod.ts";
import { reseedStore } from "../cluster/host/store_client/mod.ts";
import { print, printNote, printProgress } from "./output.ts";
import { up, type UpOptions } from "./up.ts";
import { featuresOf } from "../api/versions/mod.ts";

/** Implements `cluster snapshot`, which saves the store to one file and restores clusters from it. */

type Output = "text" | "json";

/** Returns the note, stored in a snapshot, that records the range of its cluster IPs. */
function addressNote(spec: ClusterSpec): string {
  return hasPodNetwork(spec) ? `services ${serviceCidr(spec)}` : `slice ${spec.slice}`;
}

export async function snapshotSave(spec: ClusterSpec, file: string, output: Output): Promise<void> {
  const platform = cliPlatform();
  requireOwnStore(spec);
  await requireRunning(spec.name, platform);
  const path = toAbsolutePath(file);
  await requireOutsideCluster(path, spec.name, platform.disk);
  await requireWritableFile(path);
  const target = { path, clusterId: spec.clusterId, note: addressNote(spec), directory: dataDirectory(spec.name) };
  const summary = await withCliErrors(() =>
    withStore(createLiveControl(spec.name, platform), (store) => saveBackup(store, target, platform))
  );
  if (output === "json") print(json(path, summary));
  else print(`Saved ${summary.pairs} keys of revision ${summary.revision} to ${path} (${summary.fileBytes} bytes)`);
}

export async function snapshotStatus(file: string, output: Output): Promise<void> {
  const path = toAbsolutePath(file);
  const summary = await withCliErrors(() => readBackup(cliPlatform().disk, path));
  if (output === "json") return print(json(path, summary));
  print([
    `file       ${path}, ${summary.fileBytes} bytes, whole`,
    `saved      ${new Date(summary.savedAtMs).toISOString()}`,
    `cluster    ${summary.clusterId}`,
    `revision   ${summary.revision}`,
    `keys       ${summary.pairs}`,
    `leases     ${summary.leases}`,
  ].join("\n"));
}

export async function snapshotRestore(file: string, options: UpOptions): Promise<void> {
  const platform = cliPlatform();
  const path = toAbsolutePath(file);
  // Validate the file first, so that an invalid one leaves nothing behind.
  const directory = await savedDirectory(await withCliErrors(() => readBackup(platform.disk, path)));
  let restored: RestoredStore | undefined;
  const seed = (spec: ClusterSpec) =>
    withCliErrors(async () => {
      await requireDecryptable(spec, path, platform);
      restored = await readRestoredStore({ path, directory }, { spec, root: dataDirectory(spec.name) }, platform);
      await seedStoreMembers(dataDirectory(spec.name), spec, restored, platform);
      await complete(spec, restored);
    });
  await up({ ...options, seed });
  if (restored !== undefined) announce(restored);
}

/** Replaces the store data of a stopped cluster with the snapshot. */
export async function snapshotReplace(spec: ClusterSpec, file: string): Promise<void> {
  const platform = cliPlatform();
  requireOwnStore(spec);
  const path = toAbsolutePath(file);
  using _lock = await lockLifecycle(spec.name, platform);
  if (await queryStatus(spec.name, platform) !== null) {
    throw failedError(`Cannot replace the data of cluster "${spec.name}": it runs`, {
      hint: `deno task cluster stop --name ${spec.name}`,
    });
  }
  const summary = await withCliErrors(() => readBackup(platform.disk, path));
  await requireOthersStopped(spec, platform);
  await stopProcesses(spec.name, platform); // A killed supervisor may have left members running.
  await finishDataSwap(spec.name, platform);
  await withCliErrors(() => requireDecryptable(spec, path, platform));
  const root = dataDirectory(spec.name);
  const saved = { path, directory: await savedDirectory(summary) };
  const restored = await withCliErrors(() => readRestoredStore(saved, { spec, root }, platform));
  const { disk } = platform;
  const command = { verb: "snapshot restore", repetition: ownArguments(spec.name, [file]) };
  await withUnfinishedRecord({ directory: root, disk }, command, async () => {
    const former = await withCliErrors(() => reseedStore(disk, root, restored.state, () => complete(spec, restored)));
    for (const directory of former) await disk.remove(directory, { recursive: true });
    for (const parent of new Set(former.map((each) => dirname(each)))) await disk.syncDirectory(parent);
  });
  announce(restored);
  printProgress(`Next: deno task cluster start --name ${spec.name}`);
}

/** For a snapshot that does not record its cluster's directory, looks for that cluster in this home. */
async function savedDirectory({ directory, clusterId }: BackupSummary): Promise<string | null> {
  if (directory !== undefined) return directory;
  for (const name of await clusterNames()) {
    if ((await readSpec(name).catch(() => null))?.clusterId === clusterId) return dataDirectory(name);
  }
  return null;
}

async function complete(spec: ClusterSpec, restored: RestoredStore): Promise<void> {
  const { summary } = restored.state;
  const isCopy = summary.clusterId !== spec.clusterId;
  const root = dataDirectory(spec.name);
  for (const line of await createMissingVolumes(restored, { spec, root, isCopy }, cliPlatform())) printNote(line);
  const { savedVersion } = restored.objects;
  const { version } = featuresOf(spec);
  if (savedVersion !== undefined && savedVersion !== version) {
    printNote(
      `The snapshot's nodes ran Kubernetes ${savedVersion}, and its objects may not fit this cluster's ${version}`,
    );
    printNote(`To keep its version, restore it as a new cluster with --kubernetes-version ${savedVersion}`);
  }
  if (summary.note !== addressNote(spec)) {
    const clusterCidr = serviceCidr(spec);
    printNote(
      `Services keep their cluster IPs, which are outside this cluster's range (${clusterCidr}): recreate them`,
    );
  }
}

function requireOwnStore(spec: ClusterSpec): void {
  if (spec.store === undefined) return;
  throw failedError(`The store of cluster "${spec.name}" is an external etcd: use its own snapshots`, {
    hint: "etcdctl snapshot save FILE",
  });
}

function announce({ state: { summary, revision } }: RestoredStore): void {
  printProgress(`Restored ${summary.pairs} keys of revision ${summary.revision}; revisions continue from ${revision}`);
}

function json(file: string, summary: BackupSummary): string {
  const { clusterId, revision, savedAtMs, pairs, leases, fileBytes } = summary;
  const savedAt = new Date(savedAtMs).toISOString();
  return JSON.stringify({ file, clusterId, revision, savedAt, keys: pairs, leases, fileBytes }, null, 2);
}

/** Runs `work`, and turns errors that a user can act on into messages without a stack. */
export async function withCliErrors<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    if (!(error instanceof StoreError || error instanceof DiskError)) throw error;
    throw failedError(error.message, { cause: error });
  }
}
