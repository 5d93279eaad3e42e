import { clusterVerb } from "../../verb.ts";

export const memberRemove = clusterVerb({
  name: "remove",
  summary: "take a member out of the store; its data stay in its directory",
  destroys: true,
  takes: { member: { help: "e.g. store-3" } },
  run: async (cluster, { member }) => (await import("../../member.ts")).memberRemove(cluster, member),
});
