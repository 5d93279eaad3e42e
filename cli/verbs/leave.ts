import { defineClusterVerb } from "../verb.ts";

export const leave = defineClusterVerb({
  name: "leave",
  summary: "take this machine out of its cluster, and delete what it has of the cluster",
  destroys: true,
  onWorkers: true,
  notes: "A control-plane machine hands its share of the store over first, and refuses if that would cost the quorum.",
  run: async (cluster) => (await import("../join.ts")).leave(cluster),
});
