/** The restore steps that snapshots and backups share, which turn a saved store into the members' initial state. */
import { dirname } from "node:path";
import { isControllerEnabled } from "../../../api/controller_names.ts";
import { UnreadableValueError } from "../../../apiserver/mod.ts";
import { createLocalVolumes } from "../../../controllers/mod.ts";
import type { Disk, Platform } from "../../../platform/mod.ts";
import { readBackupState, type RestoredState, seedMember } from "../../../store/mod.ts";
import { loadStoredCodec } from "../../host/apiserver/mod.ts";
import { tokenKeyIds } from "../../host/pki/mod.ts";
import { memberDirectory, storeIdOf } from "../../host/store_client/mod.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import { failedError, readTextIfPresent } from "../../system/mod.ts";
import { type ClusterSpec, storeMemberName, storeMembers, workersOf } from "../../model/mod.ts";
import { findUndecryptable } from "./completeness.ts";
import { ObjectRewriter } from "./objects.ts";
import { reserveRevision } from "../reshape/mod.ts";

export interface RestoredStore {
  readonly state: RestoredState;
  /** The rewriter has its full results only after a member has been seeded with `state`. */
  readonly objects: ObjectRewriter;
  /** Returns why a saved value cannot be decrypted, or null if all can. */
  readonly findUndecryptable: () => Promise<string | null>;
}

/**
 * @param saved.directory the saved cluster's directory, or null if unknown
 * @param root the directory that holds the restored cluster's configuration
 * @throws StoreError, DiskError; and CliError while a member is seeded, for an object that cannot be read
 */
export async function readRestoredStore(
  saved: { readonly path: string; readonly directory: string | null },
  { spec, root }: { readonly spec: ClusterSpec; readonly root: string },
  platform: Platform,
): Promise<RestoredStore> {
  const codec = await loadStoredCodec(spec, root, platform);
  const workers = new Set(workersOf(spec).map(({ node }) => node));
  const { joined, listen } = spec;
  const publicKeys = await readTextIfPresent(`${root}/${clusterPaths.pki}/sa.pub`, platform.disk);
  const issuesTokens = publicKeys !== null && isControllerEnabled("serviceaccount-token", spec.controllers);
  const objects = new ObjectRewriter({
    ...issuesTokens && { tokenKeyIds: tokenKeyIds(publicKeys) },
    savedDirectory: saved.directory,
    directory: dataDirectory(spec.name),
    isLocalNode: (node) => workers.has(node) || (spec.hollowNodes > 0 && node.startsWith("hollow-")),
    joined: joined === undefined || listen === undefined ? null : { node: joined.node, address: listen },
  }, codec);
  const state = await readBackupState(platform.disk, saved.path, {
    rewrite(kv) {
      try {
        return objects.rewrite(kv);
      } catch (cause) {
        throw cause instanceof UnreadableValueError
          ? failedError(`Cannot restore: ${cause.message}`, { cause })
          : cause;
      }
    },
    chooseRevision: (revision) => reserveRevision(revision, platform),
  });
  return { state, objects, findUndecryptable: () => findUndecryptable(platform.disk, saved.path, codec) };
}

export async function seedStoreMembers(
  root: string,
  spec: ClusterSpec,
  { state }: RestoredStore,
  { disk }: Platform,
): Promise<void> {
  const memberIds = storeMembers(spec).map(storeMemberName);
  for (const id of memberIds) {
    const member = { clusterId: storeIdOf(spec), id, memberIds, dataDirectory: memberDirectory(root, id) };
    await seedMember(member, state, disk);
  }
}

/**
 * Creates empty directories for the volumes that were not restored, and returns warnings about missing data.
 * @param root the directory that contains the restored `volumes/`
 * @param isCopy whether the saved cluster may still be running alongside this one
 */
export async function createMissingVolumes(
  { objects }: RestoredStore,
  { spec, root, isCopy }: { readonly spec: ClusterSpec; readonly root: string; readonly isCopy: boolean },
  { disk }: Platform,
): Promise<string[]> {
  const volumes = `${root}/${clusterPaths.volumes}`;
  const present = new Set(await disk.inspect(volumes) === null ? [] : await disk.list(volumes));
  const missing = [...objects.localVolumes].filter(([handle]) => !present.has(handle));
  const handlesOn = (isHere: boolean) =>
    missing.flatMap(([handle, machine]) => (machine === (spec.joined?.node ?? "")) === isHere ? [handle] : []);
  // A directory that exists may hold a pod's symlinks, so nothing is created below one.
  const own = [...objects.ownVolumes].filter((path) => path !== "" && !present.has(path.split("/")[0] ?? ""));
  await createVolumeDirectories(disk, volumes, handlesOn(true), own);
  const noteFor = (names: readonly string[], sentence: string) =>
    names.length === 0 ? [] : [`${sentence}: ${names.slice(0, 5).join(", ")}${names.length > 5 ? ", ..." : ""}`];
  return [
    ...noteFor([...handlesOn(true), ...own], "The file has no data for these volumes, which start empty"),
    ...noteFor(handlesOn(false), "These volumes lie on other machines, and were not restored"),
    ...noteFor(
      isCopy ? [...objects.externalVolumes] : [],
      "These PersistentVolumes lie outside the cluster, so this one shares their data with the saved one",
    ),
  ];
}

/** Creates the directories aside and then moves them, because a repeated restore leaves alone those that exist. */
async function createVolumeDirectories(
  disk: Disk,
  volumes: string,
  handles: readonly string[],
  paths: readonly string[],
): Promise<void> {
  const draft = `${volumes}/.restore`;
  await disk.remove(draft, { recursive: true });
  if (handles.length + paths.length === 0) return;
  for (const handle of handles) await createLocalVolumes(disk, draft).make(handle);
  for (const path of paths) {
    await disk.mkdir(`${draft}/${path}`);
    await disk.setMode(`${draft}/${path}`, 0o777); // Containers may run as any user.
    // Nothing creates the directories again, so they must survive a loss of power.
    for (let each = path; each !== "."; each = dirname(each)) await disk.syncDirectory(`${draft}/${each}`);
  }
  for (const name of await disk.list(draft)) await disk.rename(`${draft}/${name}`, `${volumes}/${name}`);
  await disk.remove(draft, { recursive: true });
  for (const directory of [volumes, dirname(volumes)]) await disk.syncDirectory(directory);
}
