import { outputFlag } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const addonsList = clusterVerb({
  name: "list",
  summary: "list the add-ons and their status",
  flags: { output: outputFlag },
  run: async (cluster, { output }) => (await import("../../addons.ts")).listAddOns(cluster, output),
});
