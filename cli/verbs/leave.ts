import { clusterVerb } from "../verb.ts";

export const leave = clusterVerb({
  name: "leave",
  summary: "end this machine's worker and take its node out of the cluster that it has joined",
  destroys: true,
  onWorkers: true,
  run: async (cluster) => (await import("../join.ts")).leave(cluster),
});
