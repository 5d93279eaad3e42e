import { clusterVerb } from "../../verb.ts";
import { componentArgument, leaderFlag } from "./targets.ts";

export const chaosKill = clusterVerb({
  name: "kill",
  summary: "SIGKILL one component; the supervisor restarts it",
  takes: { component: componentArgument },
  flags: { leader: leaderFlag },
  examples: ["deno task cluster chaos kill store --leader"],
  run: async (cluster, { component, leader }) =>
    (await import("../../chaos.ts")).chaosKill(cluster, { target: component, leader }),
});
