import type { HostPathVolumeSource } from "../../api/gen/types.ts";
import type { Disk } from "../../platform/mod.ts";
import { checkHostPath } from "./host_path.ts";
import { VolumeError } from "./types.ts";

/**
 * Prepares a volume of the default class in this cluster's own directory. The path in its PersistentVolume is never
 * mounted, because it may lie in the cluster that this one was copied from.
 * @param path the volume's directory in this cluster @returns `path` @throws VolumeError
 */
export async function findLocalVolume(
  disk: Disk,
  volume: string,
  stored: HostPathVolumeSource,
  path: string,
): Promise<string> {
  const isMissing = await disk.inspect(path) === null;
  // An empty directory in its place would look like lost data.
  if (isMissing && await disk.inspect(stored.path).catch(() => null) !== null) {
    throw new VolumeError(volume, `its data are in ${stored.path}, outside this cluster: copy or move them to ${path}`);
  }
  await checkHostPath(disk, volume, { ...stored, path });
  // Any user of any image writes there, as in a volume that was just provisioned.
  if (isMissing) await disk.setMode(path, 0o777);
  return path;
}
