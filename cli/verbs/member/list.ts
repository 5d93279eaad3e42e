import { outputFlag } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const memberList = clusterVerb({
  name: "list",
  summary: "list the store's members",
  flags: { output: outputFlag },
  run: async (cluster, { output }) => (await import("../../member.ts")).memberList(cluster, output),
});
