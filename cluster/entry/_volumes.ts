import { createLocalVolumes, type LocalVolumes } from "../../controllers/mod.ts";
import { clusterPaths, dataDirectory } from "../directory/home.ts";
import type { EntryContext } from "./_entry.ts";

export function openLocalVolumes({ spec, platform }: EntryContext): LocalVolumes {
  return createLocalVolumes(platform.disk, `${dataDirectory(spec.name)}/${clusterPaths.volumes}`, {
    ...platform,
    path: Deno.env.get("PATH") ?? "/usr/bin:/bin",
  });
}
