import { timeoutScalingWaitFlag } from "../flags.ts";
import { defineClusterVerb } from "../verb.ts";

export const stop = defineClusterVerb({
  name: "stop",
  summary: "stop the cluster's processes and keep its data",
  onWorkers: true,
  flags: { wait: timeoutScalingWaitFlag },
  run: async (cluster) => (await import("../down.ts")).stop(cluster),
});
