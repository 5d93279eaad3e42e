import { fromUtf8 } from "../../../base/bytes.ts";
import type { Disk } from "../../../platform/mod.ts";
import { seedMember, type SeedState, type WatermarkConfig } from "../../../store/mod.ts";
import { changeSpec, layout, parseSpec } from "../../directory/mod.ts";
import { type ClusterSpec, recoveredRoster, storeMembers, storeName } from "../../model/mod.ts";

/** Where the store's members keep their data inside a cluster's directory (`root`), and how all of it is exchanged. */

const stagingPrefix = "staged-";

/** Members refuse peers and logs of another id. */
export function storeIdOf(spec: ClusterSpec): string {
  return spec.storeId ?? spec.clusterId;
}

export function memberDirectory(root: string, member: string): string {
  return `${root}/data/${member}`;
}

/** Beside `data/` and not in it, so that it outlives whatever happens to a member's data. */
export function watermarkPath(root: string, spec: ClusterSpec, member: string): string {
  return `${root}/members/${storeIdOf(spec)}/${member}`;
}

export async function watermarkOf(
  disk: Disk,
  root: string,
  spec: ClusterSpec,
  member: string,
): Promise<WatermarkConfig> {
  // Every release writes the kubeconfig once all members have started: this protects clusters older than watermarks.
  const expectsLog = spec.storeId !== undefined || await disk.stat(`${root}/${layout.kubeconfig}`) !== null;
  return { path: watermarkPath(root, spec, member), expectsLog };
}

/**
 * Gives every member of a stopped cluster `state` under a new store id. The new directories are staged first, and the
 * change of the id in the spec commits: killed before it nothing has changed, after it each member installs its own.
 * @returns the directories in which the former data were set aside
 */
export async function reseedStore(disk: Disk, root: string, state: SeedState): Promise<string[]> {
  const specPath = `${root}/${layout.spec}`;
  const spec = parseSpec(fromUtf8(await disk.readFile(specPath)), specPath);
  const memberIds = storeMembers(spec).map(storeName);
  await disk.mkdir(`${root}/data`);
  for (const id of memberIds) await installStaged(disk, root, spec, id);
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
  // The new id must be durable before any directory is exchanged.
  const file = await disk.open(specPath, {});
  await file.sync().finally(() => file.close());
  await disk.syncDirectory(root);
  const setAside: string[] = [];
  for (const id of memberIds) setAside.push(...await installStaged(disk, root, changed, id));
  await removeStaging(disk, root);
  return setAside;
}

/** The new store has only this machine's members, so the other machines are no longer the cluster's. */
function withStoreId(spec: ClusterSpec, storeId: string): ClusterSpec {
  const { isRemoved: _, ...kept } = spec;
  if (spec.roster === undefined) return { ...spec, storeId };
  const formerStoreIds = [...spec.formerStoreIds ?? [], storeIdOf(spec)];
  return { ...kept, storeId, formerStoreIds, roster: recoveredRoster(spec.roster, spec.machineId ?? "", Date.now()) };
}

/** Finishes a committed `reseedStore` for one member; otherwise does nothing. @returns what it set aside */
export async function installStaged(disk: Disk, root: string, spec: ClusterSpec, member: string): Promise<string[]> {
  if (spec.storeId === undefined) return [];
  const staged = stagedDirectory(root, spec.storeId, member);
  if (await disk.stat(staged) === null) return [];
  const directory = memberDirectory(root, member);
  const setAside = await disk.inspect(directory) === null ? [] : [`${directory}.before-${spec.storeId.slice(0, 8)}`];
  for (const aside of setAside) await disk.rename(directory, aside);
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
