import { parseGracePeriod } from "../../cluster/host/faults/mod.ts";
import { timeoutScalingWaitFlag } from "../flags.ts";
import { defineClusterVerb } from "../verb.ts";

export const stop = defineClusterVerb({
  name: "stop",
  summary: "stop the cluster's processes and keep its data",
  onWorkers: true,
  flags: {
    gracePeriod: {
      value: "<duration>",
      help: "time that pods get to run preStop hooks and exit; the last third is reserved for critical pods",
      parse: parseGracePeriod,
      default: 15_000,
      defaultText: "15s",
    },
    wait: timeoutScalingWaitFlag,
  },
  run: async (cluster, { gracePeriod }) => (await import("../down.ts")).stop(cluster, gracePeriod),
});
