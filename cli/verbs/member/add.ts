import { waitFlag } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const memberAdd = clusterVerb({
  name: "add",
  summary: "add a store member, with its own process and etcd gateway",
  flags: { learner: { help: "add it as a learner, which replicates the log but does not vote" }, wait: waitFlag },
  run: async (cluster, { learner, wait }) =>
    (await import("../../member.ts")).memberAdd(cluster, { learner, waitMs: wait }),
});
