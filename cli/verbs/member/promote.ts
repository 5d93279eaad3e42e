import { clusterVerb } from "../../verb.ts";

export const memberPromote = clusterVerb({
  name: "promote",
  summary: "promote a learner to a voting member",
  takes: { member: { help: "member name, e.g. store-3" } },
  run: async (cluster, { member }) => (await import("../../member.ts")).memberPromote(cluster, member),
});
