import { createLocalVolumes, type LocalVolumes } from "../../controllers/mod.ts";
import { dataDirectory } from "../directory/home.ts";
import { clusterPaths } from "../directory/paths.ts";
import type { EntryContext } from "./_entry.ts";

export function openLocalVolumes({ spec, platform }: EntryContext): LocalVolumes {
  return createLocalVolumes(platform.disk, `${dataDirectory(spec.name)}/${clusterPaths.volumes}`, {
    ...platform,
    path: Deno.env.get("PATH") ?? "/usr/bin:/bin",
  });
}
