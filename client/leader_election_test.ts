import assert from "node:assert/strict";
import { createMetrics } from "../platform/metrics.ts";
import { leases } from "../api/resources.ts";
import { conflict } from "../api/status.ts";
import { type LeaderElection, type LeaseObject, releaseLease, runLeaderElection } from "./leader_election.ts";
import { createFakeApi, settle, silentLog, testRandom, VirtualTime } from "./testing.ts";

const timing = { leaseDurationMs: 2000, renewDeadlineMs: 1500, retryPeriodMs: 250 };

function setUp({ waitsForExpiry = false } = {}) {
  const time = new VirtualTime();
  const api = createFakeApi({ clock: time.clock });
  const log: string[] = [];
  const cut = new Set<string>();
  const metrics = new Map<string, ReturnType<typeof createMetrics>>();
  function candidate(identity: string, seed: number): LeaderElection {
    const client = { ...api.client };
    // A candidate that is cut off gets no answer to writes and reads; its watch stays silent as well as open.
    const guard = <A extends unknown[], R>(fn: (...args: A) => Promise<R>) => (...args: A) =>
      cut.has(identity) ? Promise.reject(new Error("no route")) : fn(...args);
    client.update = guard(api.client.update) as typeof client.update;
    client.get = guard(api.client.get) as typeof client.get;
    const own = createMetrics();
    metrics.set(identity, own);
    return runLeaderElection({
      namespace: "kube-system",
      name: "test",
      identity,
      ...timing,
      waitsForExpiry,
      onStartedLeading: (leadership) => {
        log.push(`${Math.round(time.clock.monotonic())} ${identity} leads`);
        leadership.addEventListener("abort", () => log.push(`${Math.round(time.clock.monotonic())} ${identity} stops`));
      },
    }, {
      client,
      clock: time.clock,
      timers: time.timers,
      random: testRandom(seed),
      log: silentLog,
      metrics: own,
    });
  }
  const holder = () => api.objects<LeaseObject>(leases)[0]?.spec?.holderIdentity;
  async function stop(...elections: LeaderElection[]) {
    const stopped = Promise.all(elections.map((each) => each.stop()));
    await time.advance(5000);
    await stopped;
  }
  const status = (identity: string) =>
    /^leader_election_master_status\{name="test"\} (\d)$/m.exec(metrics.get(identity)?.text() ?? "")?.[1];
  return { time, api, log, cut, candidate, holder, stop, status };
}

Deno.test("runLeaderElection() elects exactly one of three candidates, which keeps renewing", async () => {
  const { time, candidate, log, holder, stop } = setUp();
  const all = [candidate("a", 1), candidate("b", 2), candidate("c", 3)];
  await time.advance(20_000);
  assert.equal(log.length, 1);
  assert.equal(all.filter((each) => each.isLeader).length, 1);
  assert.equal(holder(), all.find((each) => each.isLeader)?.leader);
  await stop(...all);
});

Deno.test("runLeaderElection() reports leadership in leader_election_master_status", async () => {
  const { time, candidate, stop, status } = setUp();
  const a = candidate("a", 1);
  assert.equal(status("a"), "0");
  await time.advance(5_000);
  const b = candidate("b", 2);
  await time.advance(1_000);
  assert.deepEqual([status("a"), status("b")], ["1", "0"]);
  await stop(a);
  assert.deepEqual([status("a"), status("b")], ["0", "1"]);
  await stop(b);
});

Deno.test("runLeaderElection() stays leader when three of four renewals fail, and retries soon after each", async () => {
  const { time, api, candidate, log, stop } = setUp();
  const leader = candidate("a", 1);
  await time.advance(100);
  const standby = candidate("b", 2);
  let tries = 0;
  api.intercept = (verb) => verb === "update" && ++tries % 4 !== 0 ? new Error("overloaded") : null;
  await time.advance(20_000);
  assert.deepEqual(log, ["0 a leads"]);
  // One period, three quarters of one, and the renewal that succeeds.
  assert.ok(tries > 20_000 / timing.retryPeriodMs, `${tries} tries`);
  api.intercept = () => null;
  await stop(leader, standby);
});

Deno.test("runLeaderElection() releases on stop, and another takes over at once rather than after the lease", async () => {
  const { time, candidate, holder, stop } = setUp();
  const a = candidate("a", 1);
  await time.advance(100);
  const b = candidate("b", 2);
  await time.advance(1000);
  assert.equal(a.isLeader, true);
  const stopped = a.stop();
  await time.advance(10);
  await stopped;
  await settle();
  assert.equal(b.isLeader, true);
  assert.equal(holder(), "b");
  await stop(b);
  assert.equal(holder(), "");
});

Deno.test("runLeaderElection(): a leader that cannot reach the API steps down before another candidate becomes leader", async () => {
  const { time, candidate, log, cut, stop } = setUp();
  const a = candidate("a", 1);
  await time.advance(100);
  const b = candidate("b", 2);
  await time.advance(1000);
  cut.add("a");
  await time.advance(4000);
  assert.equal(b.isLeader, true);
  assert.deepEqual(log.map((line) => line.slice(line.indexOf(" ") + 1)), ["a leads", "a stops", "b leads"]);
  const [, stopsAt = 0, leadsAt = 0] = log.map((line) => Number(line.split(" ")[0]));
  assert.ok(stopsAt <= leadsAt && leadsAt - 1100 <= 2000 + 50, log.join("; "));
  await stop(a, b);
});

Deno.test("runLeaderElection() uses its own clock, so a Lease with a renewTime in the far future still expires", async () => {
  const { time, api, candidate, log, stop } = setUp();
  await api.client.create<LeaseObject>(leases, {
    metadata: { name: "test", namespace: "kube-system" },
    spec: { holderIdentity: "ghost", leaseDurationSeconds: 2, renewTime: "2099-01-01T00:00:00.000000Z" },
  });
  const a = candidate("a", 1);
  await time.advance(1900);
  assert.deepEqual(log, []);
  await time.advance(200);
  assert.equal(a.isLeader, true);
  assert.equal(api.objects<LeaseObject>(leases)[0]?.spec?.leaseTransitions, 1);
  await stop(a);
});

Deno.test("releaseLease() frees the Lease of a dead holder, and nobody else's", async () => {
  const { time, api, candidate, stop } = setUp();
  await api.client.create<LeaseObject>(leases, {
    metadata: { name: "test", namespace: "kube-system" },
    spec: { holderIdentity: "dead", leaseDurationSeconds: 15 },
  });
  const a = candidate("a", 1);
  await time.advance(100);
  const lock = { namespace: "kube-system", name: "test" };
  assert.equal(await releaseLease(api.client, { ...lock, holder: "other" }, time.clock), false);
  assert.equal(a.isLeader, false);
  assert.equal(await releaseLease(api.client, { ...lock, holder: "dead" }, time.clock), true);
  await time.advance(50);
  assert.equal(a.isLeader, true);
  await stop(a);
});

Deno.test("a restarted leader can be configured to wait for its previous process's Lease to expire before it leads", async () => {
  const { time, api, candidate, stop } = setUp({ waitsForExpiry: true });
  const spec = { holderIdentity: "a", leaseDurationSeconds: 2 };
  await api.client.create<LeaseObject>(leases, { metadata: { name: "test", namespace: "kube-system" }, spec });
  const restarted = candidate("a", 1);
  await time.advance(timing.leaseDurationMs - 1);
  assert.equal(restarted.isLeader, false);
  await time.advance(2.2 * timing.retryPeriodMs + 1);
  assert.equal(restarted.isLeader, true);
  await stop(restarted);
});

Deno.test("a leader that waits for expiries also waits for that of the Lease that it has failed to renew", async () => {
  const { time, candidate, cut, stop } = setUp({ waitsForExpiry: true });
  const leader = candidate("a", 1);
  await time.advance(1_000);
  cut.add("a");
  await time.advance(2 * timing.leaseDurationMs);
  cut.clear();
  await time.advance(timing.leaseDurationMs - 1);
  assert.equal(leader.isLeader, false);
  await time.advance(4.4 * timing.retryPeriodMs + 1);
  assert.equal(leader.isLeader, true);
  await stop(leader);
});

Deno.test("a leader whose Lease a restore has set back ends its term, and somebody leads again", async () => {
  const { time, api, candidate, log, stop } = setUp();
  const { get, update } = api.client;
  /** The version that a restore has brought back. The next write replaces it. */
  let restored: LeaseObject | null = null;
  Object.assign(api.client, {
    get: async () => restored ?? await get(leases, "test", "kube-system"),
    async update(_: unknown, lease: LeaseObject) {
      if (restored === null) return await update(leases, lease);
      if (lease.metadata?.resourceVersion !== restored.metadata?.resourceVersion) throw conflict(leases, "test");
      restored = null;
      return await update(leases, { ...api.objects<LeaseObject>(leases)[0], spec: lease.spec });
    },
  });
  const a = candidate("a", 1);
  await time.advance(1_000);
  const [saved = null] = api.objects<LeaseObject>(leases);
  await time.advance(1_000);
  restored = saved;
  await time.advance(3 * timing.leaseDurationMs);
  assert.deepEqual(log.map((line) => line.slice(line.indexOf(" ") + 1)), ["a leads", "a stops", "a leads"]);
  await stop(a);
});

Deno.test("a candidate does not lead on a response that arrives after its Lease has expired", async () => {
  const { time, api, candidate, log, stop } = setUp();
  const { create } = api.client;
  api.client.create = async (info, object) => {
    const created = await create(info, object);
    await time.timers.sleep(2 * timing.leaseDurationMs);
    return created;
  };
  const late = candidate("late", 1);
  await time.advance(100);
  const b = candidate("b", 2);
  await time.advance(3 * timing.leaseDurationMs);
  assert.deepEqual(log.map((line) => line.slice(line.indexOf(" ") + 1)), ["b leads"]);
  await stop(late, b);
});

for (const waitsForExpiry of [false, true]) {
  Deno.test(`a ${waitsForExpiry ? "polling" : "watching"} leader whose Lease is gone begins a new term`, async () => {
    const { time, api, candidate, log, stop } = setUp({ waitsForExpiry });
    const a = candidate("a", 1);
    await time.advance(1_000);
    // A restore of a backup from before the first election looks the same.
    await api.client.delete(leases, "test", "kube-system");
    await time.advance(3 * timing.leaseDurationMs);
    assert.deepEqual(log.map((line) => line.slice(line.indexOf(" ") + 1)), ["a leads", "a stops", "a leads"]);
    await stop(a);
  });
}

for (const waitsForExpiry of [false, true]) {
  Deno.test(`each term of one ${waitsForExpiry ? "polling" : "watching"} candidate shows in its Lease, and no renewal does`, async () => {
    const { time, api, candidate, cut, stop } = setUp({ waitsForExpiry });
    const spec = { holderIdentity: "a", leaseDurationSeconds: 2, acquireTime: "earlier", leaseTransitions: 4 };
    await api.client.create<LeaseObject>(leases, { metadata: { name: "test", namespace: "kube-system" }, spec });
    const term = () => api.objects<LeaseObject>(leases)[0]?.spec ?? {};
    const restarted = candidate("a", 1);
    await time.advance(5 * timing.leaseDurationMs);
    const first = term();
    assert.equal(first.leaseTransitions, 5);
    assert.notEqual(first.acquireTime, spec.acquireTime);
    cut.add("a");
    await time.advance(timing.leaseDurationMs);
    assert.equal(restarted.isLeader, false);
    cut.clear();
    await time.advance(5 * timing.leaseDurationMs);
    assert.equal(term().leaseTransitions, 6);
    assert.notEqual(term().acquireTime, first.acquireTime);
    await stop(restarted);
  });
}
