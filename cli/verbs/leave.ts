import { defineClusterVerb } from "../verb.ts";

export const leave = defineClusterVerb({
  name: "leave",
  summary: "take this machine out of its cluster, and delete the cluster's data on it",
  recordedAs: "leave",
  destroys: true,
  onWorkers: true,
  notes: "A control-plane machine first leaves the store, and refuses if the store would then lose its quorum.",
  run: async (cluster) => (await import("../join.ts")).leave(cluster),
});
