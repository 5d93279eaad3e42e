import { clusterVerb } from "../../verb.ts";

export const memberPromote = clusterVerb({
  name: "promote",
  summary: "let a learner vote",
  takes: { member: { help: "e.g. store-3" } },
  run: async (cluster, { member }) => (await import("../../member.ts")).memberPromote(cluster, member),
});
