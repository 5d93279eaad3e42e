import { duration } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";
import { oneWayFlag, sidesArgument } from "./targets.ts";

export const chaosDelay = clusterVerb({
  name: "delay",
  summary: "slow the links between components",
  takes: { side: sidesArgument },
  flags: {
    oneWay: oneWayFlag,
    by: { value: "<duration>", help: "each way, e.g. 75ms", parse: duration, required: true },
    jitter: { value: "<duration>", help: "up to this much more", parse: duration, default: 0, defaultText: "none" },
  },
  async run(cluster, { side, oneWay, by, jitter }) {
    const { chaosLinks } = await import("../../chaos_faults.ts");
    await chaosLinks(cluster, { groups: side, oneWay, condition: { delayMs: by, jitterMs: jitter } });
  },
});
