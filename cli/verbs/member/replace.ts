import { waitFlag } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const memberReplace = clusterVerb({
  name: "replace",
  summary: "replace a member whose data is lost or damaged",
  destroys: true,
  takes: { member: { help: "member name, e.g. store-1" } },
  flags: { wait: waitFlag },
  notes: "The other members must have a quorum; otherwise see `recover`. If the command is interrupted, run it again.",
  run: async (cluster, { member, wait }) => (await import("../../member.ts")).memberReplace(cluster, member, wait),
});
