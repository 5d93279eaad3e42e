/** Says which paths below a cluster's `volumes/` its objects rely on, for backups, `status` and `doctor`. */
import { normalize } from "node:path";
import type { PersistentVolume } from "../../../api/gen/types.ts";
import { diskLabel, localVolumeHandle } from "../../../api/volume_binding.ts";
import { clusterPaths } from "../../directory/mod.ts";

export interface VolumeSite {
  /** The cluster's directory. */
  readonly directory: string;
  /** "" for the cluster's first machine. */
  readonly machine: string;
}

export function machineOf(volume: PersistentVolume): string {
  return volume.metadata?.annotations?.[diskLabel] ?? "";
}

/** Returns the part of `path` below `volumes/` of a cluster's directory, or undefined if it lies elsewhere. */
export function belowVolumes(directory: string, path: string): string | undefined {
  const prefix = normalize(`${directory}/${clusterPaths.volumes}/`);
  return normalize(`${path}/`).startsWith(prefix) ? normalize(path).slice(prefix.length) : undefined;
}

/** Returns the path below `volumes/` that must exist on this machine for a bound volume, if there is one. */
export function requiredPathOf(volume: PersistentVolume, { directory, machine }: VolumeSite): string | undefined {
  if (volume.status?.phase !== "Bound" || machineOf(volume) !== machine) return undefined;
  const { local, hostPath } = volume.spec ?? {};
  // A hostPath of any other type is created by its first pod, so it may not exist yet.
  const own = local ?? (["Directory", "File"].includes(hostPath?.type ?? "") ? hostPath : undefined);
  return localVolumeHandle(volume) ?? belowVolumes(directory, own?.path ?? "");
}
