import assert from "node:assert/strict";
import { utf8 } from "../base/bytes.ts";
import { createWorld } from "../platform/sim/mod.ts";
import { storeLimits } from "./limits.ts";
import { type Member, type MemberConfig, startMember } from "./member.ts";
import { Quota } from "./quota.ts";
import type { Operation, Revision } from "./types.ts";

const quotaBytes = 40_000;

async function startStore(options: Partial<MemberConfig> = {}) {
  const world = createWorld({ seed: 4 });
  const members = ["m1", "m2", "m3"].map((id) => ({ id, peerAddress: `tcp:${id}:1`, clientAddress: `tcp:${id}:2` }));
  const timers = { tickMs: 25, heartbeatTicks: 2, electionTicks: 16 };
  const hosts = new Map(members.map(({ id }) => [id, world.host(id).platform]));
  const running = new Map<string, Member>();
  const leader = () => running.values().find((each) => each.status().leaderId === each.status().memberId);
  async function store() {
    assert.ok(await world.runUntil(() => leader() !== undefined, world.nowMs + 20_000));
    return (leader() as Member).store;
  }
  async function start(more: Partial<MemberConfig>): Promise<void> {
    for (const [id, platform] of hosts) {
      const config = {
        clusterId: "c",
        id,
        members,
        dataDirectory: "/data",
        timers,
        quotaBytes,
        segmentBytes: 64 * 1024,
      };
      running.set(id, await world.complete(startMember({ ...config, ...more }, platform)));
    }
  }
  async function stop(ids = [...running.keys()]): Promise<void> {
    for (const id of ids) {
      await world.complete((running.get(id) as Member).stop());
      running.delete(id);
    }
  }
  const run = async (operation: Operation) =>
    await world.complete((await store()).txn({ compare: [], success: [operation], failure: [] }));
  const put = (key: string) => run({ kind: "put", key: utf8(key), value: new Uint8Array(3_000) });
  await start(options);
  return {
    start,
    stop,
    put,
    status: () => (leader() as Member).status(),
    remove: (key: string) => run({ kind: "delete", key: utf8(key) }),
    wait: (ms: number) => world.run(world.nowMs + ms),
    alarms: async () => (await world.complete((await store()).alarm({ action: "list" }))).map(({ kind }) => kind),
    disarm: async () => {
      const { memberId } = await world.complete((await store()).status());
      await world.complete((await store()).alarm({ action: "disarm", memberId, kind: "NoSpace" }));
    },
    hashes: () => new Set(running.values().map((each) => each.stateHash())),
    fill: (keyOf: (i: number) => string) =>
      assert.rejects(async () => {
        for (let i = 0; i < 20; i++) await put(keyOf(i));
      }, { code: "NoSpace" }),
  };
}

Deno.test("the store compacts history before it reaches the quota, in both compaction modes, and members' hashes agree", async () => {
  for (const options of [{}, { compaction: { mode: "periodic", keepMs: 3_600_000 } }] as const) {
    const it = await startStore(options);
    for (let i = 0; i < 60; i++) {
      await it.put("k");
      assert.ok(it.status().databaseBytes <= quotaBytes);
    }
    await it.wait(1_000);
    assert.ok(it.status().revision - it.status().compactRevision >= 2, "recent history stays");
    assert.equal(it.hashes().size, 1);
    await it.stop();
  }
});

Deno.test("a store over its quota keeps the NoSpace alarm across a restart, and accepts writes again after a deletion", async () => {
  const it = await startStore();
  await it.fill((i) => `k${i}`);
  await it.stop();
  await it.start({});
  await it.wait(20_000);
  assert.deepEqual(await it.alarms(), ["NoSpace"]);
  await it.remove("k0");
  await it.wait(5_000);
  await it.put("k0");
  await it.stop();
});

Deno.test("the NoSpace alarm clears after a deletion, even if the member that raised it is down", async () => {
  const it = await startStore();
  await it.fill((i) => `k${i}`);
  await it.wait(1_000);
  await it.stop([it.status().memberId]);
  await it.wait(5_000);
  await it.remove("k0");
  await it.wait(5_000);
  assert.deepEqual(await it.alarms(), []);
  await it.stop();
});

Deno.test("a store whose quota is filled by uncompacted history accepts writes after a restart with compaction enabled", async () => {
  const it = await startStore({ compaction: { mode: "off" } });
  await it.fill(() => "k");
  await it.stop();
  await it.start({});
  await it.wait(5_000);
  await it.put("k");
  await it.stop();
});

Deno.test("with auto-compaction off, a store over its quota stays in NoSpace until a key is deleted, then recovers", async () => {
  const it = await startStore({ compaction: { mode: "off" } });
  await it.put("other");
  await it.fill(() => "k");
  await it.wait(30_000);
  assert.deepEqual([await it.alarms(), it.status().compactRevision], [["NoSpace"], 0]);
  await it.remove("other");
  await it.wait(15_000);
  await it.put("k");
  await it.stop();
});

Deno.test("the quota requests a compaction only on the leader, once, and beyond the compacted revision", async () => {
  const world = createWorld({ seed: 1 });
  const { timers } = world.host("m").platform;
  let target = 0;
  const requested: number[] = [];
  const mvcc = {
    bytes: quotaBytes,
    historyBytes: quotaBytes,
    liveBytes: 0,
    compactRevision: 5 as Revision,
    revisionKeeping: () => target as Revision,
  };
  const quota = new Quota({ quotaBytes, compacts: true, mvcc, timers, compact: (at) => void requested.push(at) });
  for (const leading of [false, true]) {
    quota.setLeading(leading);
    for (target of [5, 6, 6, 7]) {
      quota.written();
      await world.complete(new Promise<void>((resolve) => timers.schedule(100, resolve)));
    }
    assert.deepEqual(requested, leading ? [6, 7] : []);
  }
});

Deno.test("a put that exceeds the quota is refused only after the alarm is on, as in etcd", async () => {
  const it = await startStore();
  await it.fill((i) => `k${i}`);
  const { commitIndex } = it.status();
  assert.deepEqual(await it.alarms(), ["NoSpace"]);
  assert.equal(it.status().commitIndex, commitIndex, "the alarm was committed before the refusal");
});

Deno.test("an alarm that is raised again during a check for space still clears after a deletion", async () => {
  for (let earlyMs = 0; earlyMs < 20; earlyMs++) {
    const it = await startStore();
    await it.fill((i) => `k${i}`);
    await it.disarm();
    await it.wait(storeLimits.spaceCheckMs - earlyMs);
    await assert.rejects(it.put("more"), { code: "NoSpace" });
    for (const key of ["k0", "k1"]) await it.remove(key);
    await it.wait(2 * storeLimits.spaceCheckMs);
    assert.deepEqual(await it.alarms(), [], `${earlyMs} ms`);
  }
});
