import { waitFlag } from "../../flags.ts";
import { clusterVerb } from "../../verb.ts";

export const memberReplace = clusterVerb({
  name: "replace",
  summary: "put a new member in the place of one whose data are lost or damaged",
  destroys: true,
  takes: { member: { help: "e.g. store-1" } },
  flags: { wait: waitFlag },
  notes: "The other members must be a majority; if they are not, see `recover`. Repeat it if it was interrupted.",
  run: async (cluster, { member, wait }) => (await import("../../member.ts")).memberReplace(cluster, member, wait),
});
