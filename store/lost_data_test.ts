import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../base/bytes.ts";
import type { Disk } from "../platform/mod.ts";
import { createWorld } from "../platform/sim/mod.ts";
import { connectStore, inspectMember, type Member, readStateFromLog, seedMember, startMember } from "./mod.ts";

const ids = ["m0", "m1", "m2"];
const members = ids.map((id) => ({ id, peerAddress: `tcp:${id}:1`, clientAddress: `tcp:${id}:2` }));
const timers = { tickMs: 25, heartbeatTicks: 2, electionTicks: 16 };
const directory = "/data";

async function copy(disk: Disk, from: string, to: string): Promise<void> {
  await disk.remove(to, { recursive: true });
  await disk.mkdir(to);
  await disk.syncDirectory("/");
  for (const name of await disk.list(from)) {
    await disk.writeFileAtomic(`${to}/${name}`, await disk.readFile(`${from}/${name}`));
  }
}

/** Three running members with watermarks. */
async function startTrio() {
  const world = createWorld({ seed: 1 });
  const running = new Map<string, Member>();
  const disk = (id: string) => world.host(id).platform.disk;
  const store = connectStore({ endpoints: members.map((it) => it.clientAddress) }, world.host("client").platform);
  async function start(id: string, { clusterId = "c", expectsLog = false } = {}): Promise<void> {
    const watermark = { path: `/members/${clusterId}`, expectsLog };
    const config = { clusterId, id, members, dataDirectory: directory, timers, watermark, snapshotEntries: 8 };
    running.set(id, await world.complete(startMember({ ...config, segmentBytes: 4096 }, world.host(id).platform)));
  }
  function kill(id: string): void {
    world.host(id).crash();
    world.host(id).restart();
  }
  async function put(key: string): Promise<number> {
    const success = [{ kind: "put", key: utf8(key), value: utf8(key) }] as const;
    return (await world.complete(store.txn({ compare: [], success, failure: [] }))).revision;
  }
  const wait = (ms: number) => world.run(world.nowMs + ms);
  for (const id of ids) await start(id);
  await wait(2_000);
  await put("first");
  const follower = ids.find((id) => running.get(id)?.status().leaderId !== id) ?? assert.fail();
  return { world, running, store, disk, start, kill, put, wait, follower };
}

Deno.test("members that have lost their data refuse to start, so two of them cannot bootstrap an empty cluster", async () => {
  const { world, disk, start, kill } = await startTrio();
  for (const id of ids) kill(id);
  for (const id of ["m1", "m2"]) {
    await world.complete(disk(id).remove(directory, { recursive: true }));
    for (let i = 0; i < 2; i++) await assert.rejects(start(id), /it is missing, although this member has run before/);
  }
  await world.complete(disk("m1").remove("/members", { recursive: true }));
  await assert.rejects(start("m1", { expectsLog: true }), /it is missing/);
  await world.complete(disk("m0").remove("/members", { recursive: true }));
  await start("m0", { expectsLog: true });
});

Deno.test("a store member refuses to start from an older copy of its Raft log, and starts again with the current one", async () => {
  const { world, disk, start, kill, put, wait } = await startTrio();
  await wait(100);
  await world.complete(copy(disk("m1"), directory, "/old"));
  await put("second");
  await wait(600);
  kill("m1");
  await world.complete(copy(disk("m1"), directory, "/new"));
  await world.complete(copy(disk("m1"), "/old", directory));
  await assert.rejects(start("m1"), /it was rolled back/);
  await world.complete(copy(disk("m1"), "/new", directory));
  await start("m1");
});

Deno.test("the leader detects a member whose whole disk was restored from an old copy, and that member refuses to restart", async () => {
  const { world, running, disk, start, kill, put, wait, follower } = await startTrio();
  await wait(600);
  for (const path of [directory, "/members"]) await world.complete(copy(disk(follower), path, `${path}.old`));
  await put("second");
  await wait(100);
  kill(follower);
  for (const path of [directory, "/members"]) await world.complete(copy(disk(follower), `${path}.old`, path));
  await start(follower);
  assert.match((await world.complete(running.get(follower)?.failed ?? assert.fail())).message, /the log was lost/);
  kill(follower);
  await assert.rejects(start(follower), /lacks entries that this member had acknowledged/);
});

Deno.test("a store rebuilt from one surviving member has every acknowledged write, and rejects the old members' data", async () => {
  const { world, store, disk, start, kill, put, wait, running, follower } = await startTrio();
  for (const id of ids) if (id !== follower && running.get(id)?.status().leaderId !== id) kill(id);
  const keys = ["first", ...Array.from({ length: 20 }, (_, i) => `key-${i + 10}`)];
  let revision = 0;
  for (const key of keys.slice(1)) revision = await put(key);
  for (const id of ids) kill(id); // before the follower has heard of the last commit
  const location = { disk: disk(follower), directory, identity: { clusterId: "c", memberId: follower } };
  const health = await world.complete(inspectMember(location, { path: "/members/c", expectsLog: true }));
  assert.equal(health.problem, null);
  const state = await world.complete(readStateFromLog(location));
  for (const id of ids) {
    await assert.rejects(start(id, { clusterId: "new" }), /belongs to member m\d of cluster c/);
    await world.complete(disk(id).rename(directory, "/aside"));
    const member = { clusterId: "new", id, memberIds: ids, dataDirectory: directory };
    await world.complete(seedMember(member, state, disk(id)));
    await start(id, { clusterId: "new", expectsLog: true });
  }
  await wait(5_000);
  const all = await world.complete(store.range({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) }));
  assert.deepEqual(all.kvs.map((kv) => fromUtf8(kv.value)), keys);
  assert.ok(all.revision > revision + 1_000_000);
});
