import { duration } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";
import { oneWayFlag, sidesArgument } from "./targets.ts";

export const chaosDelay = clusterVerb({
  name: "delay",
  summary: "add latency to the links between components",
  takes: { side: sidesArgument },
  flags: {
    oneWay: oneWayFlag,
    by: { value: "<duration>", help: "latency to add in each direction, e.g. 75ms", parse: duration, required: true },
    jitter: {
      value: "<duration>",
      help: "maximum random latency to add on top of --by",
      parse: duration,
      default: 0,
      defaultText: "none",
    },
  },
  async run(cluster, { side, oneWay, by, jitter }) {
    const { chaosLinks } = await import("../../chaos_faults.ts");
    await chaosLinks(cluster, { groups: side, oneWay, condition: { delayMs: by, jitterMs: jitter } });
  },
});
