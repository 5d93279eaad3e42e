import { clusterVerb } from "../../verb.ts";

export const chaosDiskFull = clusterVerb({
  name: "disk-full",
  summary: "let a component find no space on its disk",
  takes: { component: { help: "names, kinds or leader, by commas" } },
  run: async (cluster, { component }) => (await import("../../chaos_faults.ts")).chaosDiskFull(cluster, component),
});
