import { fromUtf8 } from "../../../base/bytes.ts";
import type { Disk } from "../../../platform/mod.ts";
import { seedMember, type SeedState, type WatermarkConfig } from "../../../store/mod.ts";
import { changeSpec, clusterPaths, parseSpec } from "../../directory/mod.ts";
import { type ClusterSpec, recoveredRoster, storeMemberName, storeMembers } from "../../model/mod.ts";

/** Locates and replaces the store members' data inside a cluster's directory (`root`). */

const stagingPrefix = "staged-";

/** Returns the store's ID. Members reject peers and logs that have a different one. */
export function storeIdOf(spec: ClusterSpec): string {
  return spec.storeId ?? spec.clusterId;
}

export function memberDirectory(root: string, member: string): string {
  return `${root}/data/${member}`;
}

/** Locates a member's log, for reading it from outside the member. */
export function memberLog(disk: Disk, root: string, spec: ClusterSpec, member: string) {
  return { disk, directory: memberDirectory(root, member), identity: { clusterId: storeIdOf(spec), memberId: member } };
}

/** The watermark is outside `data/`, so that it survives the loss of a member's data. */
export function watermarkPath(root: string, spec: ClusterSpec, member: string): string {
  return `${root}/members/${storeIdOf(spec)}/${member}`;
}

export async function watermarkConfigOf(
  disk: Disk,
  root: string,
  spec: ClusterSpec,
  member: string,
): Promise<WatermarkConfig> {
  // Every release writes the kubeconfig after all members have started, so this covers clusters without watermarks.
  const expectsLog = spec.storeId !== undefined || await disk.stat(`${root}/${clusterPaths.kubeconfig}`) !== null;
  return { path: watermarkPath(root, spec, member), expectsLog };
}

/**
 * Reseeds every member of a stopped cluster with `state` under a new store ID. The new directories are staged first,
 * and writing the ID to the spec is the commit point. After a later crash, each member installs its own directory.
 * @returns the directories that the old data was moved to
 */
export async function reseedStore(disk: Disk, root: string, state: SeedState): Promise<string[]> {
  const specPath = `${root}/${clusterPaths.spec}`;
  const spec = parseSpec(fromUtf8(await disk.readFile(specPath)), specPath);
  const memberIds = storeMembers(spec).map(storeMemberName);
  await disk.mkdir(`${root}/data`);
  for (const id of memberIds) await installStagedData(disk, root, spec, id);
  await removeStaging(disk, root);
  const storeId = crypto.randomUUID();
  try {
    for (const id of memberIds) {
      const dataDirectory = stagedDirectory(root, storeId, id);
      await seedMember({ clusterId: storeId, id, memberIds, dataDirectory }, state, disk);
    }
  } catch (error) {
    await removeStaging(disk, root);
    throw error;
  }
  const changed = await changeSpec(root, (current) => withStoreId(current, storeId));
  // The new ID must be durable before any directory is swapped.
  const file = await disk.open(specPath, {});
  await file.sync().finally(() => file.close());
  await disk.syncDirectory(root);
  const oldDataPaths: string[] = [];
  for (const id of memberIds) oldDataPaths.push(...await installStagedData(disk, root, changed, id));
  await removeStaging(disk, root);
  return oldDataPaths;
}

/** Sets the new store ID. That store has only local members, so the other machines leave the cluster. */
function withStoreId(spec: ClusterSpec, storeId: string): ClusterSpec {
  const { isRemoved: _, ...kept } = spec;
  if (spec.roster === undefined) return { ...spec, storeId };
  const formerStoreIds = [...spec.formerStoreIds ?? [], storeIdOf(spec)];
  return { ...kept, storeId, formerStoreIds, roster: recoveredRoster(spec.roster, spec.machineId ?? "", Date.now()) };
}

/** Completes a committed `reseedStore` for one member, if there is one. @returns where the old data was moved */
export async function installStagedData(
  disk: Disk,
  root: string,
  spec: ClusterSpec,
  member: string,
): Promise<string[]> {
  if (spec.storeId === undefined) return [];
  const staged = stagedDirectory(root, spec.storeId, member);
  if (await disk.stat(staged) === null) return [];
  const directory = memberDirectory(root, member);
  const setAside = await disk.inspect(directory) === null ? [] : [`${directory}.before-${spec.storeId.slice(0, 8)}`];
  for (const oldDataPath of setAside) await disk.rename(directory, oldDataPath);
  await disk.rename(staged, directory);
  await disk.syncDirectory(`${root}/data`);
  return setAside;
}

function stagedDirectory(root: string, storeId: string, member: string): string {
  return `${root}/data/${stagingPrefix}${storeId}/${member}`;
}

async function removeStaging(disk: Disk, root: string): Promise<void> {
  for (const name of await disk.list(`${root}/data`)) {
    if (name.startsWith(stagingPrefix)) await disk.remove(`${root}/data/${name}`, { recursive: true });
  }
}
