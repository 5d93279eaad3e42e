import type { Disk } from "../../../platform/mod.ts";
import type { WatermarkConfig } from "../../../store/mod.ts";
import { clusterPaths } from "../../directory/portable.ts";
import type { ClusterSpec } from "../../model/mod.ts";

/** Locates and replaces the store members' data inside a cluster's directory (`root`). */

export const stagingPrefix = "staged-";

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

export function stagedDirectory(root: string, storeId: string, member: string): string {
  return `${root}/data/${stagingPrefix}${storeId}/${member}`;
}
