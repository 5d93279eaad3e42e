import { outputFlag } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const addonsList = clusterVerb({
  name: "list",
  summary: "list the add-ons, and how those that are enabled stand",
  flags: { output: outputFlag },
  run: async (cluster, { output }) => (await import("../../addons.ts")).listAddOns(cluster, output),
});
