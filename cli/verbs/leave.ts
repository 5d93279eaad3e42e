import { clusterVerb } from "../verb.ts";

export const leave = clusterVerb({
  name: "leave",
  summary: "stop this machine's worker and remove its Node from the cluster that it joined",
  destroys: true,
  onWorkers: true,
  run: async (cluster) => (await import("../join.ts")).leave(cluster),
});
