import { waitFlag } from "../flags.ts";
import { clusterVerb } from "../verb.ts";

export const recover = clusterVerb({
  name: "recover",
  summary: "rebuild a store that has lost most members from one survivor's data, and start the cluster",
  destroys: true,
  flags: {
    from: { value: "<member>", help: "whose data to use, e.g. store-0", defaultText: "the most recent readable log" },
    wait: waitFlag,
  },
  notes: "Writes that the survivor had not received are lost. All former data are set aside, none are deleted.",
  run: async (cluster, { from, wait }) => (await import("../recover.ts")).recover(cluster, from, wait),
});
