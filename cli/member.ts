import { createLiveControl } from "../cluster/operations/control/mod.ts";
import {
  addMember,
  type JoinOptions,
  listMembers,
  promoteMember,
  reconfigureCluster,
  removeMember,
  replaceMember,
  replaceRosterMember,
  withReconfigureLock,
} from "../cluster/operations/reshape/mod.ts";
import type { ClusterSpec } from "../cluster/model/mod.ts";
import { ok, print, table } from "./output.ts";

/** Implements `cluster member`, which manages the store's Raft membership. */

export async function memberList(spec: ClusterSpec, output: "text" | "json"): Promise<void> {
  const members = await listMembers(createLiveControl(spec.name));
  if (output === "json") return print(JSON.stringify(members, null, 2));
  print(table(
    ["MEMBER", "ROLE", "PEER", "ETCD"],
    members.map(({ id, leader, isLearner, peerAddress, endpoint }) => [
      id,
      leader ? "leader" : isLearner ? "learner" : "follower",
      peerAddress,
      endpoint ?? "-",
    ]),
  ));
}

export async function memberAdd(spec: ClusterSpec, options: JoinOptions): Promise<void> {
  const { name, endpoint } = await withReconfigureLock(createLiveControl(spec.name), (it) => addMember(it, options));
  ok(`added ${name}${options.learner ? ", a learner" : ""}; its etcd endpoint is ${endpoint}`);
}

export async function memberPromote(spec: ClusterSpec, name: string): Promise<void> {
  await withReconfigureLock(createLiveControl(spec.name), (it) => promoteMember(it, name));
  ok(`${name} votes now`);
}

export async function memberRemove(spec: ClusterSpec, name: string): Promise<void> {
  await withReconfigureLock(createLiveControl(spec.name), (it) => removeMember(it, name));
  ok(`removed ${name}; its data stay in data/${name}`);
}

export async function memberReplace({ name: cluster }: ClusterSpec, name: string, waitMs: number): Promise<void> {
  const successor = await reconfigureCluster(
    cluster,
    { waitMs, report: ok },
    (it) => it.spec.roster === undefined ? replaceMember(it, name, waitMs) : replaceRosterMember(it, name),
  );
  ok(`${successor} has replaced ${name}, whose data stay in data/${name}`);
}
