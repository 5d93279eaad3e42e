import { waitFlag } from "../flags.ts";
import { defineClusterVerb, type VerbGroup } from "../verb.ts";

const machineRemove = defineClusterVerb({
  name: "remove",
  summary: "remove a lost control-plane machine from the cluster, with its store members and its Nodes",
  recordedAs: "machine remove",
  destroys: true,
  takes: { machine: { help: "machine name, as status shows it" } },
  flags: { wait: waitFlag },
  notes: "The command refuses if the store would lose its quorum. If the machine still runs, run leave on it instead.",
  run: async (cluster, { machine, wait }) => (await import("../machine.ts")).machineRemove(cluster, machine, wait),
});

const machineAddress = defineClusterVerb({
  name: "address",
  summary: "give this machine a new address, or tell it the new addresses of control-plane machines",
  recordedAs: "machine address",
  onWorkers: true,
  takes: { addresses: { help: "this machine's ADDRESS, or MACHINE=ADDRESS", many: true } },
  flags: { wait: waitFlag },
  examples: ["machine address 192.168.2.5", "machine address a=192.168.2.5 b=192.168.2.6 c=192.168.2.7"],
  notes: "It restarts this machine's components and containers. Other machines follow once they reach a control plane.",
  run: async (cluster, { addresses, wait }) =>
    (await import("../machine_address.ts")).changeMachineAddresses(cluster, addresses, wait),
});

export const machineVerbs: VerbGroup = {
  name: "machine",
  summary: "manage the cluster's machines",
  verbs: [machineRemove, machineAddress],
};
