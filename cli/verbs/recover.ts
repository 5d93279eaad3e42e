import { waitFlag } from "../flags.ts";
import { defineClusterVerb } from "../verb.ts";

export const recover = defineClusterVerb({
  name: "recover",
  summary: "rebuild a store that has lost its quorum from one member's data, and start the cluster",
  destroys: true,
  flags: {
    from: {
      value: "<member>",
      help: "member whose data is used, e.g. store-0",
      defaultText: "the most recent readable log",
    },
    wait: waitFlag,
  },
  notes: "Writes that this member had not received are lost. The old data is moved aside, not deleted.",
  run: async (cluster, { from, wait }) => (await import("../recover.ts")).recover(cluster, from, wait),
});
