import { createLocalVolumes, type LocalVolumes } from "../../controllers/mod.ts";
import { dataDirectory, layout } from "../directory/home.ts";
import type { Entry } from "./_entry.ts";

export function openLocalVolumes({ spec, platform }: Entry): LocalVolumes {
  return createLocalVolumes(platform.disk, `${dataDirectory(spec.name)}/${layout.volumes}`, {
    ...platform,
    path: Deno.env.get("PATH") ?? "/usr/bin:/bin",
  });
}
