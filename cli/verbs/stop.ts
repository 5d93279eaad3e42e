import { stretchFlag } from "../flags.ts";
import { clusterVerb } from "../verb.ts";

export const stop = clusterVerb({
  name: "stop",
  summary: "stop the cluster's processes and keep its data",
  onWorkers: true,
  flags: { wait: stretchFlag },
  run: async (cluster) => (await import("../down.ts")).stop(cluster),
});
