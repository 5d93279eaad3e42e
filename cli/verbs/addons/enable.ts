import { addOns } from "../../../cluster/model/spec.ts";
import { waitFlag } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const addonsEnable = clusterVerb({
  name: "enable",
  summary: "enable an add-on in the running cluster, or recreate its missing objects",
  takes: { addon: { help: "the add-on's name", choices: addOns } },
  flags: { wait: waitFlag },
  examples: ["deno task cluster addons enable metrics && kubectl top nodes"],
  run: async (cluster, { addon, wait }) => (await import("../../addons.ts")).enableAddOn(cluster, addon, wait),
});
