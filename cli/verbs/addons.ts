import { addOns } from "../../cluster/model/mod.ts";
import { outputFlag, waitFlag } from "../flags.ts";
import { defineClusterVerb, type VerbGroup } from "../verb.ts";

const addonsList = defineClusterVerb({
  name: "list",
  summary: "list the add-ons and their status",
  flags: { output: outputFlag },
  run: async (cluster, { output }) => (await import("../addons.ts")).listAddOns(cluster, output),
});

const addonsEnable = defineClusterVerb({
  name: "enable",
  summary: "enable an add-on in the running cluster, or recreate its missing objects",
  takes: { addon: { help: "the add-on's name", choices: addOns } },
  flags: { wait: waitFlag },
  examples: ["deno task cluster addons enable metrics && kubectl top nodes"],
  recordedAs: ({ addon }) => `addons enable ${addon}`,
  run: async (cluster, { addon, wait }) => (await import("../addons.ts")).enableAddOn(cluster, addon, wait),
});

const addonsDisable = defineClusterVerb({
  name: "disable",
  summary: "disable an add-on and delete its objects; your own objects and its CRDs are kept",
  destroys: true,
  takes: { addon: { help: "the add-on's name", choices: addOns } },
  recordedAs: ({ addon }) => `addons disable ${addon}`,
  run: async (cluster, { addon }) => (await import("../addons.ts")).disableAddOn(cluster, addon),
});

export const addonsVerbs: VerbGroup = {
  name: "addons",
  summary: "list, enable and disable add-ons",
  verbs: [addonsList, addonsEnable, addonsDisable],
};
