import { addOns } from "../../../cluster/model/spec.ts";
import { clusterVerb } from "../../verb.ts";

export const addonsDisable = clusterVerb({
  name: "disable",
  summary: "delete an add-on's objects; yours stay, and so do the kinds that it defined",
  destroys: true,
  takes: { addon: { help: "which one", choices: addOns } },
  run: async (cluster, { addon }) => (await import("../../addons.ts")).disableAddOn(cluster, addon),
});
