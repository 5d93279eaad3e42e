import { addOns } from "../../../cluster/model/spec.ts";
import { clusterVerb } from "../../verb.ts";

export const addonsDisable = clusterVerb({
  name: "disable",
  summary: "disable an add-on and delete its objects; your own objects and its CRDs are kept",
  destroys: true,
  takes: { addon: { help: "the add-on's name", choices: addOns } },
  run: async (cluster, { addon }) => (await import("../../addons.ts")).disableAddOn(cluster, addon),
});
