import { outputFlag, waitFlag } from "../flags.ts";
import { defineClusterVerb, type VerbGroup } from "../verb.ts";

const memberList = defineClusterVerb({
  name: "list",
  summary: "list the store's members",
  flags: { output: outputFlag },
  run: async (cluster, { output }) => (await import("../member.ts")).memberList(cluster, output),
});

const memberAdd = defineClusterVerb({
  name: "add",
  summary: "add a store member, with its own process and etcd gateway",
  recordedAs: "member add",
  flags: { learner: { help: "add it as a learner, which replicates the log but does not vote" }, wait: waitFlag },
  run: async (cluster, { learner, wait }) =>
    (await import("../member.ts")).memberAdd(cluster, { learner, waitMs: wait }),
});

const memberPromote = defineClusterVerb({
  name: "promote",
  summary: "promote a learner to a voting member",
  takes: { member: { help: "member name, e.g. store-3" } },
  run: async (cluster, { member }) => (await import("../member.ts")).memberPromote(cluster, member),
});

const memberRemove = defineClusterVerb({
  name: "remove",
  summary: "remove a member from the store; its data directory is kept",
  recordedAs: "member remove",
  destroys: true,
  takes: { member: { help: "member name, e.g. store-3" } },
  run: async (cluster, { member }) => (await import("../member.ts")).memberRemove(cluster, member),
});

const memberReplace = defineClusterVerb({
  name: "replace",
  summary: "replace a member whose data is lost or damaged",
  recordedAs: "member replace",
  destroys: true,
  takes: { member: { help: "member name, e.g. store-1" } },
  flags: { wait: waitFlag },
  notes: "The other members must have a quorum; otherwise see `recover`. If the command is interrupted, run it again.",
  run: async (cluster, { member, wait }) => (await import("../member.ts")).memberReplace(cluster, member, wait),
});

export const memberVerbs: VerbGroup = {
  name: "member",
  summary: "manage the store's members",
  verbs: [memberList, memberAdd, memberPromote, memberRemove, memberReplace],
};
