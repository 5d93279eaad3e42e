import { addOns } from "../../../cluster/model/spec.ts";
import { waitFlag } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const addonsEnable = clusterVerb({
  name: "enable",
  summary: "put an add-on into the running cluster, or what is missing of it",
  takes: { addon: { help: "which one", choices: addOns } },
  flags: { wait: waitFlag },
  examples: ["deno task cluster addons enable metrics && kubectl top nodes"],
  run: async (cluster, { addon, wait }) => (await import("../../addons.ts")).enableAddOn(cluster, addon, wait),
});
