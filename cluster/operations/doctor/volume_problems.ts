/** Detects bound volumes whose data have gone from this machine, for `status` and `doctor`. */
import type { PersistentVolume } from "../../../api/gen/types.ts";
import { clusterPaths, dataDirectory } from "../../directory/mod.ts";
import type { ClusterSpec } from "../../model/mod.ts";
import { mayExist } from "../../system/mod.ts";
import { requiredPathOf } from "../control/mod.ts";

const maxNamed = 5;

export async function lostVolumesProblem(
  { name, joined }: ClusterSpec,
  volumes: readonly PersistentVolume[],
): Promise<{ readonly check: "files"; readonly cause: string; readonly cure: string } | null> {
  const site = { directory: dataDirectory(name), machine: joined?.node ?? "" };
  const lost: string[] = [];
  for (const volume of volumes) {
    const relativePath = requiredPathOf(volume, site);
    const path = `${site.directory}/${clusterPaths.volumes}/${relativePath}`;
    if (relativePath === undefined || await mayExist(path)) continue;
    lost.push(`${path} (claim ${volume.spec?.claimRef?.namespace}/${volume.spec?.claimRef?.name})`);
  }
  if (lost.length === 0) return null;
  const more = lost.length > maxNamed ? `, and ${lost.length - maxNamed} more` : "";
  return {
    check: "files",
    cause: `The directories of bound volumes are missing: ${lost.slice(0, maxNamed).join(", ")}${more}`,
    cure: `put them back, or deno task cluster backup restore --name ${name} FILE; ` +
      "to start empty, mkdir -p -m 777 DIRECTORY, after which new backups replace those with the data",
  };
}
