import { waitFlag } from "../flags.ts";
import { clusterVerb, type VerbGroup } from "../verb.ts";

const machineRemove = clusterVerb({
  name: "remove",
  summary: "remove a lost control-plane machine from the cluster: its store members and its Nodes",
  destroys: true,
  takes: { machine: { help: "machine name, as status shows it" } },
  flags: { wait: waitFlag },
  notes: "It refuses what would cost the store its quorum. A machine that still runs is taken out by leave, there.",
  run: async (cluster, { machine, wait }) => (await import("../machine.ts")).machineRemove(cluster, machine, wait),
});

export const machineVerbs: VerbGroup = {
  name: "machine",
  summary: "manage the machines that have control planes",
  verbs: [machineRemove],
};
