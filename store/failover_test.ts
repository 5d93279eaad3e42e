/** These tests check that a deposed leader, or a response from before a restart, misleads no client. */
import assert from "node:assert/strict";
import { must } from "../base/assert.ts";
import { fromUtf8, utf8 } from "../base/bytes.ts";
import { createWorld } from "../platform/sim/mod.ts";
import { delegateTo } from "./bugs.ts";
import { type Member, type MemberConfig, type MemberTesting, startMember } from "./member.ts";
import type { Message } from "./raft/messages.ts";
import { Raft } from "./raft/mod.ts";
import { connectStore } from "./remote.ts";
import type { LeaseId, Store } from "./types.ts";

const ids = ["m0", "m1", "m2"];
const members = ids.map((id) => ({ id, peerAddress: `tcp:${id}:1`, clientAddress: `tcp:${id}:2` }));
const timers = { tickMs: 50, heartbeatTicks: 1, electionTicks: 10 };
const key = utf8("k");

function put(store: Store, value: string, lease: LeaseId = 0n) {
  return store.txn({ compare: [], success: [{ kind: "put", key, value: utf8(value), lease }], failure: [] });
}

async function startTrio(config: Partial<MemberConfig> = {}, testing: MemberTesting = {}) {
  const world = createWorld({ seed: 1 });
  const running = new Map<string, Member>();
  async function boot(id: string, more: Partial<MemberConfig> = {}): Promise<void> {
    const host = world.host(id);
    const own = { clusterId: "c", id, members, dataDirectory: "/data", timers, ...config, ...more };
    running.set(id, await startMember(own, host.running ? host.platform : host.restart(), testing));
  }
  const pass = (ms: number) => world.run(world.nowMs + ms);
  const member = (id: string) => must(running.get(id), "the member has started");
  await world.complete(Promise.all(ids.map((id) => boot(id))));
  await pass(3_000);
  const leader = member("m0").status().leaderId;
  return { world, boot, pass, member, leader, followers: ids.filter((id) => id !== leader) };
}

Deno.test("a leader that is cut off acknowledges no renewal of a lease, also while its hung disk stops its ticks", async () => {
  const { world, pass, member, leader, followers } = await startTrio();
  const { store } = member(leader);
  const { id } = await world.complete(store.leaseGrant(60));
  Object.assign(world.host(leader).diskFaults, { syncSpikeRate: 1, syncSpikeMs: 1e9 });
  await world.complete(put(store, "hangs on the leader's disk"));
  world.network.partition([leader], followers);
  let acknowledged = 0;
  for (let i = 0; i < 10; i++) {
    store.leaseKeepAlive(id).then(() => acknowledged++, () => {});
    await pass(1_000);
  }
  assert.equal(acknowledged, 0);
});

Deno.test("a renewal undoes a checkpoint of the lease that is in the log and not yet applied", async () => {
  const { world, pass, member, leader, followers } = await startTrio({ leaseCheckpointIntervalMs: 6_000 });
  const { store } = member(leader);
  const { id } = await world.complete(store.leaseGrant(10));
  await world.complete(put(store, "held", id));
  const { lastIndex } = member(leader).raftStatus();
  assert.ok(await world.runUntil(() => member(leader).raftStatus().lastIndex > lastIndex, world.nowMs + 8_000));
  const sentAtMs = world.nowMs;
  assert.equal(await world.complete(store.leaseKeepAlive(id)), 10);
  await pass(100);
  world.host(leader).crash();
  await world.run(sentAtMs + 9_900);
  assert.equal((await world.complete(member(followers[0] ?? "").store.range({ key }))).count, 1);
});

Deno.test("a restarted follower takes no ReadIndex response to its earlier process for its own", async () => {
  const responses: Message[] = [];
  const cores = new Map<string, Raft>();
  const { world, boot, pass, member, leader, followers: [reader = ""] } = await startTrio({}, {
    createRaft(config) {
      const core = new Raft(config);
      cores.set(config.id, core);
      function step(message: Message): void {
        if (message.kind === "readIndexAnswer") responses.push(message);
        core.step(message);
      }
      return { ...delegateTo(core), step };
    },
  });
  await world.complete(put(member(leader).store, "old"));
  await world.complete(member(reader).store.range({ key }));
  world.host(reader).crash({ keepDisk: true });
  await world.complete(boot(reader));
  await pass(1_000);
  world.network.clog(leader, reader, 200);
  await world.complete(put(member(leader).store, "new"));
  const read = member(reader).store.range({ key });
  await pass(1);
  cores.get(reader)?.step(must(responses[0], "the first read got a response"));
  assert.deepEqual((await world.complete(read)).kvs.map(({ value }) => fromUtf8(value)), ["new"]);
});

Deno.test("a client follows a store that has replaced its own, although that counts its terms from the start", async () => {
  const { world, boot, pass, member } = await startTrio();
  const client = connectStore({ endpoints: members.map((each) => each.clientAddress) }, world.host("c").platform);
  for (const id of ["m1", "m0", "m2"]) await world.complete(client.membership.moveLeader(id));
  await pass(100);
  for (const id of ids) world.host(id).crash();
  await world.complete(Promise.all(ids.map((id) => boot(id, { clusterId: "restored", dataDirectory: "/restored" }))));
  await pass(3_000);
  assert.notEqual(member("m0").status().leaderId, "m2");
  assert.equal((await world.complete(put(client, "v"))).revision, 2);
});

Deno.test("a leader that is stopped learns the outcome of its last write from the next leader", async () => {
  const { world, pass, member, leader, followers: [next = "", other = ""] } = await startTrio();
  // Neither its own disk nor the other follower lets it commit the write itself, and the next leader is far away.
  Object.assign(world.host(leader).diskFaults, { syncSpikeRate: 1, syncSpikeMs: 200 });
  world.network.partitionOneWay([other], [leader]);
  world.network.setLink(next, other, { delayMs: 80 });
  const written = put(member(leader).store, "last");
  await pass(5);
  void member(leader).stop();
  assert.equal((await world.complete(written)).revision, 2);
});
