import { clusterVerb } from "../../verb.ts";
import { componentArgument, leaderFlag } from "./targets.ts";

export const chaosPause = clusterVerb({
  name: "pause",
  summary: "SIGSTOP one component; its connections stay open but idle",
  takes: { component: componentArgument },
  flags: { leader: leaderFlag },
  run: async (cluster, { component, leader }) =>
    (await import("../../chaos.ts")).chaosPause(cluster, { target: component, leader }),
});
