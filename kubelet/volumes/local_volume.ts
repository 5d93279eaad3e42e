import type { HostPathVolumeSource } from "../../api/gen/types.ts";
import type { Disk } from "../../platform/mod.ts";
import { checkHostPath } from "./host_path.ts";
import { VolumeError } from "./types.ts";

/**
 * Finds a volume of the default class in this cluster's own directory. The path in its PersistentVolume is never
 * mounted, because it may belong to the cluster that this one was copied from. The directory is never created here,
 * whatever the hostPath's type says: the provisioner made it before the PersistentVolume, so its absence is a loss.
 * @param path the volume's directory in this cluster @returns `path` @throws VolumeError
 */
export async function findLocalVolume(
  disk: Disk,
  volume: string,
  stored: HostPathVolumeSource,
  path: string,
): Promise<string> {
  if (await disk.inspect(path) === null) {
    throw new VolumeError(
      volume,
      await disk.inspect(stored.path).catch(() => null) === null
        ? `its directory ${path} is missing: put it back, restore a backup, or start empty with mkdir -p -m 777`
        : `its data are in ${stored.path}, outside this cluster: copy or move them to ${path}`,
    );
  }
  await checkHostPath(disk, volume, { path, type: "Directory" });
  return path;
}
