import { share } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";
import { oneWayFlag, sidesArgument } from "./targets.ts";

export const chaosDrop = clusterVerb({
  name: "drop",
  summary: "drop a share of the traffic between components; streams retransmit after 200 ms",
  takes: { side: sidesArgument },
  flags: {
    oneWay: oneWayFlag,
    share: { value: "<share>", help: "share of the traffic to drop, e.g. 50%", parse: share, required: true },
  },
  async run(cluster, { side, oneWay, share }) {
    const { chaosLinks } = await import("../../chaos_faults.ts");
    await chaosLinks(cluster, { groups: side, oneWay, condition: { lossRate: share } });
  },
});
