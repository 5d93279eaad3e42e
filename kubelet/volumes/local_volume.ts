import type { HostPathVolumeSource } from "../../api/gen/types.ts";
import type { Disk } from "../../platform/mod.ts";
import { checkHostPath } from "./host_path.ts";
import { VolumeError } from "./types.ts";

/**
 * Prepares a volume of the default class in this cluster's own directory. The path in its PersistentVolume is never
 * mounted, because it may belong to the cluster that this one was copied from.
 * @param path the volume's directory in this cluster @returns `path` @throws VolumeError
 */
export async function findLocalVolume(
  disk: Disk,
  volume: string,
  stored: HostPathVolumeSource,
  path: string,
): Promise<string> {
  const isMissing = await disk.inspect(path) === null;
  // Fail instead of creating an empty directory, which would look like data loss.
  if (isMissing && await disk.inspect(stored.path).catch(() => null) !== null) {
    throw new VolumeError(volume, `its data are in ${stored.path}, outside this cluster: copy or move them to ${path}`);
  }
  await checkHostPath(disk, volume, { ...stored, path });
  // Make it world-writable, like a newly provisioned volume.
  if (isMissing) await disk.setMode(path, 0o777);
  return path;
}
