import { deepStrictEqual as deepEqual, ok, strictEqual as equal } from "node:assert/strict";
import { utf8 } from "../base/bytes.ts";
import type { Platform, Timers } from "../platform/mod.ts";
import { createWorld, type World } from "../platform/sim/mod.ts";
import { type Member, startMember } from "./member.ts";
import { connectStore } from "./remote.ts";
import type { ReplicaTimers } from "./replica/types.ts";
import type { Store } from "./types.ts";
import { readWatermark } from "./wal/watermark.ts";

const ids = ["a", "b", "c"];
const members = ids.map((id) => ({ id, peerAddress: `unix:${id}.peer`, clientAddress: `unix:${id}.client` }));
const plain: ReplicaTimers = { tickMs: 25, heartbeatTicks: 1, electionTicks: 6 };
const fast: ReplicaTimers = { ...plain, batchesAppends: true, quiescence: { ticks: 10, maxRequests: 12 } };
const upstream: ReplicaTimers = { tickMs: 100, heartbeatTicks: 1, electionTicks: 10, ignoresClosedConnections: true };
const seeds = Number(Deno.env.get("TIMING_SEEDS") ?? 12);

function countingTimers(platform: Platform, count: () => void): Platform {
  const schedule: Timers["schedule"] = (delayMs, fn) =>
    platform.timers.schedule(delayMs, () => {
      count();
      fn();
    });
  return { ...platform, timers: { ...platform.timers, schedule } };
}

/** Three members that have been idle for a while, and a client. */
class Cluster {
  readonly world: World;
  readonly members = new Map<string, Member>();
  readonly saves = new Map<string, number>();
  readonly store: Store;

  private constructor(seed: number) {
    this.world = createWorld({ seed });
    const endpoints = members.map((member) => member.clientAddress);
    this.store = connectStore({ endpoints }, this.world.host("client").platform);
  }

  static async start(timers: ReplicaTimers, seed = 1): Promise<Cluster> {
    const cluster = new Cluster(seed);
    const { world, saves } = cluster;
    for (const id of ids) {
      const config = { clusterId: "c", id, members, dataDirectory: "/data", segmentBytes: 65_536, timers };
      const failpoint = (name: string) => void (name === "afterPersist" && saves.set(id, (saves.get(id) ?? 0) + 1));
      const { platform } = world.host(id);
      cluster.members.set(id, await world.complete(startMember(config, platform, { failpoint })));
    }
    await cluster.wait(1_500 + world.random.int(250));
    return cluster;
  }

  statuses(): ReturnType<Member["status"]>[] {
    return [...this.members.values()].map((member) => member.status());
  }

  get leader(): string {
    return this.statuses()[0]?.leaderId ?? "";
  }

  wait(delayMs: number): Promise<void> {
    return this.world.run(this.world.nowMs + delayMs);
  }

  /** Begins a put every `everyMs` until `isDone`. @returns when each began and was acknowledged, as far as they were */
  async write(everyMs: number, isDone: (acknowledged: number) => boolean): Promise<{ from: number; to: number }[]> {
    const { world, store } = this;
    const puts: { from: number; to: number }[] = [];
    const request = { compare: [], success: [{ kind: "put", key: utf8("k"), value: utf8("v") } as const], failure: [] };
    for (const limitMs = world.nowMs + 20_000; !isDone(puts.length); await this.wait(everyMs)) {
      ok(world.nowMs < limitMs, "writes are not acknowledged");
      const from = world.nowMs;
      store.txn(request).then(() => puts.push({ from, to: world.nowMs }), () => {});
    }
    return puts;
  }
}

Deno.test("an idle store that slows its Raft heartbeats (quiescence) does under a quarter of the work, and keeps its leader", async () => {
  const tasks: number[] = [];
  for (const timers of [plain, fast]) {
    const cluster = await Cluster.start(timers);
    const { executed } = cluster.world;
    const terms = cluster.statuses().map(({ term }) => term);
    await cluster.wait(10_000);
    tasks.push(cluster.world.executed - executed);
    deepEqual(cluster.statuses().map(({ term }) => term), terms);
  }
  ok(4 * (tasks[1] ?? Infinity) < (tasks[0] ?? 0), `tasks: ${tasks}`);
});

for (const fault of ["killed", "paused"] as const) {
  for (const [before, everyMs] of [["at rest", null], ["under moderate load", 10], ["under load", 4]] as const) {
    Deno.test(`a leader that is ${fault} ${before} is replaced as fast as without quiescence and batched appends`, async () => {
      const meansMs: number[] = [];
      for (const timers of [plain, fast]) {
        let sumMs = 0;
        for (let seed = 1; seed <= seeds; seed++) {
          const cluster = await Cluster.start(timers, seed);
          if (everyMs !== null) await cluster.write(everyMs, (count) => count > 30 + seed % 7);
          const host = cluster.world.host(cluster.leader);
          const struckMs = cluster.world.nowMs;
          if (fault === "killed") host.crash();
          else host.stall(60_000);
          const [first] = await cluster.write(4, (count) => count > 0);
          sumMs += (first?.to ?? Infinity) - struckMs;
        }
        meansMs.push(sumMs / seeds);
      }
      const [plainMs = 0, fastMs = Infinity] = meansMs;
      if (Deno.env.has("TIMING_SEEDS")) {
        console.log(`mean ${plainMs.toFixed(1)} ms without, ${fastMs.toFixed(1)} ms with`);
      }
      // The random part of the election timeout does not even out over few seeds.
      ok(fastMs < plainMs + (fault === "paused" ? plain.tickMs : 2), `means: ${meansMs}`);
    });
  }
}

Deno.test("members that an overdue request has woken are quiescent again within half a second", async () => {
  const cluster = await Cluster.start(fast);
  const { world } = cluster;
  const tasksIn = async (delayMs: number) => {
    const { executed } = world;
    await cluster.wait(delayMs);
    return world.executed - executed;
  };
  const idleTasks = await tasksIn(500);
  world.host(cluster.leader).stall(2 * fast.tickMs);
  await cluster.write(4 * fast.tickMs, (count) => count > 0);
  ok(await tasksIn(400) > 2 * idleTasks, "the request has woken nobody");
  const laterTasks = await tasksIn(500);
  ok(laterTasks < 2 * idleTasks, `${laterTasks} tasks, and ${idleTasks} before`);
});

Deno.test("a silent leader is replaced within a second even without client requests", async () => {
  const cluster = await Cluster.start(fast);
  const { leader } = cluster;
  cluster.world.host(leader).stall(60_000);
  await cluster.wait(1_000);
  ok(cluster.statuses().some(({ memberId, leaderId }) => memberId === leaderId && memberId !== leader));
});

Deno.test("an idle Raft leader that has slowed its heartbeats still steps down when cut off from its followers", async () => {
  const cluster = await Cluster.start(fast);
  const { leader } = cluster;
  cluster.world.network.partition([leader], ids.filter((id) => id !== leader));
  await cluster.wait(1_000);
  equal(cluster.members.get(leader)?.status().leaderId, "");
});

Deno.test("under load one Raft follower batches its disk writes, and still catches up within a few ticks", async () => {
  const cluster = await Cluster.start(fast);
  await cluster.write(4, (count) => count > 50);
  cluster.saves.clear();
  await cluster.write(4, (count) => count > 200);
  const [fewest = Infinity, next = 0] = [...cluster.saves.values()].toSorted((a, b) => a - b);
  ok(3 * fewest < next, `saves: ${[...cluster.saves]}`);
  await cluster.wait(3 * fast.tickMs);
  equal(new Set(cluster.statuses().map(({ revision }) => revision)).size, 1);
});

Deno.test("under moderate load that follower syncs less than every other tick, and lags by five ticks at most", async () => {
  const cluster = await Cluster.start(fast);
  const everyMs = 10;
  await cluster.write(everyMs, (count) => count > 50);
  cluster.saves.clear();
  let longestLag = 0;
  const puts = await cluster.write(everyMs, (count) => {
    const revisions = cluster.statuses().map(({ revision }) => revision);
    longestLag = Math.max(longestLag, Math.max(...revisions) - Math.min(...revisions));
    return count > 100;
  });
  const ticks = puts.length * everyMs / fast.tickMs;
  ok(2 * Math.min(...cluster.saves.values()) < ticks, `saves in ${ticks} ticks: ${[...cluster.saves]}`);
  ok(longestLag * everyMs <= 5 * fast.tickMs, `it lagged by ${longestLag} writes`);
});

Deno.test("a write whose prompt follower has stalled ends the other follower's batch at the next tick", async () => {
  for (let earlier = 50; earlier < 60; earlier++) {
    const cluster = await Cluster.start(fast);
    await cluster.write(10, (count) => count > earlier);
    const followers = [...cluster.saves].filter(([id]) => id !== cluster.leader);
    const [[prompt] = [""]] = followers.toSorted(([, a], [, b]) => b - a);
    cluster.world.host(prompt).stall(60_000);
    // No second write follows, which would end the batch too.
    const [put] = await cluster.write(10 * fast.tickMs, (count) => count > 0);
    ok(put !== undefined && put.to - put.from < fast.tickMs + 5, `after ${earlier} writes: ${JSON.stringify(put)}`);
  }
});

Deno.test("a follower that stalls delays no write by more than a tick", async () => {
  for (const place of [0, 1]) {
    for (const everyMs of [4, 15, 100]) {
      const cluster = await Cluster.start(fast);
      await cluster.write(everyMs, (count) => count > 20);
      cluster.world.host(ids.filter((id) => id !== cluster.leader)[place] ?? "").stall(60_000);
      const puts = await cluster.write(everyMs, (count) => count > 20);
      const longestMs = Math.max(...puts.map(({ from, to }) => to - from));
      ok(longestMs < fast.tickMs + 5, `${longestMs} ms with a put every ${everyMs} ms`);
    }
  }
});

Deno.test("idle Raft followers apply a new write within one tick, so that local reads see it", async () => {
  const cluster = await Cluster.start(fast);
  for (let i = 0; i < 4; i++) {
    await cluster.write(fast.tickMs, (count) => count > 0);
    equal(new Set(cluster.statuses().map(({ revision }) => revision)).size, 1);
    await cluster.wait(300);
  }
});

Deno.test("with etcd's timers, followers give up a silent leader after 10 to 14 ticks, also after a stall of their own", async () => {
  for (let seed = 1; seed <= seeds; seed++) {
    const cluster = await Cluster.start(upstream, seed);
    const { leader, world } = cluster;
    if (seed % 2 === 0) { for (const id of ids) if (id !== leader) world.host(id).stall(800); }
    await cluster.wait(2_000 + 25 * seed);
    const struckMs = world.nowMs;
    world.host(leader).stall(60_000);
    await world.runUntil(() => cluster.statuses().some(({ leaderId }) => leaderId !== leader), struckMs + 5_000);
    // The last heartbeat was up to a tick before the fault, and the first tick follows it by up to one.
    const tookMs = world.nowMs - struckMs;
    ok(tookMs >= 800 && tookMs <= 1_410, `seed ${seed}: ${tookMs} ms`);
  }
});

for (const [name, timers] of Object.entries({ fast, upstream })) {
  Deno.test(`with ${name} timers, an idle member without peers stops ticking once its watermark is written`, async () => {
    const world = createWorld({ seed: 1 });
    let wakeUps = 0;
    const platform = countingTimers(world.host("a").platform, () => wakeUps++);
    const watermark = { path: "/members/a", expectsLog: false };
    const config = { clusterId: "c", id: "a", members: members.slice(0, 1), dataDirectory: "/data", timers, watermark };
    const { store } = await world.complete(startMember({ ...config, segmentBytes: 65_536 }, platform));
    await world.run(world.nowMs + 2_000);
    for (let i = 0; i < 3; i++) {
      const before = await world.complete(readWatermark(platform.disk, watermark));
      const success = [{ kind: "put", key: utf8("k"), value: utf8("v") } as const];
      await world.complete(store.txn({ compare: [], success, failure: [] }));
      await world.run(world.nowMs + 320);
      ok(await world.complete(readWatermark(platform.disk, watermark)) > before);
      wakeUps = 0;
      await world.run(world.nowMs + 10_000);
      ok(wakeUps <= 12, `${wakeUps} timers, of which ten are for the heartbeats to clients`);
    }
  });
}
