import { fromUtf8 } from "../../../base/bytes.ts";
import type { Disk } from "../../../platform/mod.ts";
import { seedMember, type SeedState } from "../../../store/mod.ts";
import { changeSpec, clusterPaths, parseSpec } from "../../directory/mod.ts";
import { type ClusterSpec, recoveredRoster, storeMemberName, storeMembers } from "../../model/mod.ts";
import { installStagedData, stagedDirectory, stagingPrefix, storeIdOf } from "./store_data.ts";

/**
 * Reseeds every member of a stopped cluster with `state` under a new store ID. The new directories are staged first,
 * and writing the ID to the spec is the commit point. After a later crash, each member installs its own directory.
 * @param beforeCommit makes what the new state needs beside the store. It runs once `state` has been read.
 * @returns the directories that the old data was moved to
 */
export async function reseedStore(
  disk: Disk,
  root: string,
  state: SeedState,
  beforeCommit?: () => Promise<void>,
): Promise<string[]> {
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
    await beforeCommit?.();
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

async function removeStaging(disk: Disk, root: string): Promise<void> {
  for (const name of await disk.list(`${root}/data`)) {
    if (name.startsWith(stagingPrefix)) await disk.remove(`${root}/data/${name}`, { recursive: true });
  }
}
