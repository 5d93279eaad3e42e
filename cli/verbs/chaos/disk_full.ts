import { clusterVerb } from "../../verb.ts";

export const chaosDiskFull = clusterVerb({
  name: "disk-full",
  summary: "simulate a full disk for a component",
  takes: { component: { help: "comma-separated component names or kinds, or leader for the store's leader" } },
  run: async (cluster, { component }) => (await import("../../chaos_faults.ts")).chaosDiskFull(cluster, component),
});
