import { clusterVerb } from "../../verb.ts";

export const memberRemove = clusterVerb({
  name: "remove",
  summary: "remove a member from the store; its data directory is kept",
  destroys: true,
  takes: { member: { help: "member name, e.g. store-3" } },
  run: async (cluster, { member }) => (await import("../../member.ts")).memberRemove(cluster, member),
});
