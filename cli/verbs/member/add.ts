import { waitFlag } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const memberAdd = clusterVerb({
  name: "add",
  summary: "one more member, with a process and an etcd gateway of its own",
  flags: { learner: { help: "it receives the log and does not vote" }, wait: waitFlag },
  run: async (cluster, { learner, wait }) =>
    (await import("../../member.ts")).memberAdd(cluster, { learner, waitMs: wait }),
});
