/** The clients of one endpoint see what those of etcd 3.6 see while members fail. */
import assert from "node:assert/strict";
import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { sha256 } from "../../platform/deno/mod.ts";
import { settle } from "../../platform/http2/testing.ts";
import type { Timers } from "../../platform/mod.ts";
import { createWorld } from "../../platform/sim/mod.ts";
import { type Member, startMember } from "../member.ts";
import { connectStore } from "../remote.ts";
import { pack, unpack } from "../wire.ts";
import { StoreError } from "../types.ts";
import { createGateway } from "./gateway.ts";
import { etcdLimits } from "./limits.ts";
import { type AdmitClient, listenWhileUp } from "./listen_while_up.ts";
import type { MessageInput } from "./messages.ts";
import { clientOf, errorTextOf } from "./testing.ts";

const ids = ["a", "b", "c"];
const addressOf = (id: string) => `tcp:${id}:2`;
const needsLeader: [string, string][] = [["hasleader", "true"]];
const lockTypes = ["LockRequest", "LockResponse"] as const;

/** Starts three members, and a gateway for a follower. The gateway's own links never fail. */
async function start() {
  const world = createWorld({ seed: 1 });
  const members = new Map<string, Member>();
  async function startOne(id: string): Promise<void> {
    const host = world.host(id);
    const config = {
      clusterId: "test",
      id,
      members: ids.map((each) => ({ id: each, peerAddress: `tcp:${each}:1`, clientAddress: addressOf(each) })),
      dataDirectory: "/data",
      segmentBytes: 65_536,
      timers: { tickMs: 50, heartbeatTicks: 1, electionTicks: 5 },
    };
    members.set(id, await world.complete(startMember(config, host.running ? host.platform : host.restart())));
  }
  for (const id of ids) await startOne(id);
  const wait = (delayMs: number) => world.run(world.nowMs + delayMs).then(() => settle());
  await wait(2_000);
  const leader = members.get("a")?.status().leaderId || assert.fail("no leader");
  const [own = "", other = ""] = ids.filter((id) => id !== leader);
  const { platform } = world.host("gateway");
  const store = connectStore({ endpoints: ids.map(addressOf) }, platform);
  const ownStore = connectStore({ endpoints: [addressOf(own)], only: true }, platform);
  const gateway = createGateway(
    { clusterId: "test", memberId: own, clientUrl: () => null, scratchDirectory: "/" },
    { store, own: ownStore },
    { ...platform, sha256 },
  );
  await wait(100);
  const client = clientOf(gateway.handler, platform.timers, 60_000);
  async function complete<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    promise.catch(() => {}).then(() => isSettled = true);
    while (!isSettled) await wait(5);
    return await promise;
  }
  const put = (key: string) =>
    complete(client.call("/etcdserverpb.KV/Put", ["PutRequest", "PutResponse"], { key: utf8(key) }));
  const get = (request: MessageInput<"RangeRequest">, metadata: [string, string][] = []) =>
    complete(client.call("/etcdserverpb.KV/Range", ["RangeRequest", "RangeResponse"], request, metadata));
  async function watch(key: string, metadata: [string, string][] = []) {
    const call = await client.open("/etcdserverpb.Watch/Watch", ["WatchRequest", "WatchResponse"], metadata);
    await call.send({ create_request: { key: utf8(key) } });
    await wait(20);
    return {
      ...call,
      seen: () =>
        call.answers.slice(1).flatMap(({ events, cancel_reason }) =>
          cancel_reason || events.map(({ kv }) => fromUtf8(kv?.key ?? utf8("")))
        ),
    };
  }
  async function compactAll(): Promise<void> {
    await put("other");
    await complete(store.compact((await put("other")).header?.revision ?? 0));
  }
  async function probe(path: string): Promise<string> {
    const response = await complete(gateway.answer(new Request(`http://here${path}`)));
    return `${response.status} ${await response.text()}`;
  }
  return {
    world,
    platform,
    store,
    ownStore,
    gateway,
    client,
    leader,
    own,
    other,
    startOne,
    wait,
    complete,
    put,
    get,
    watch,
    compactAll,
    probe,
  };
}

for (const fault of ["the leader's death", "a loss of quorum"]) {
  Deno.test(`a quiet etcd Watch and a waiting Lock survive a compaction and ${fault}`, async () => {
    const { world, client, leader, other, startOne, wait, complete, put, watch, compactAll } = await start();
    const quiet = await watch("quiet");
    const lock = () => client.call("/v3lockpb.Lock/Lock", lockTypes, { name: utf8("l") });
    const { key } = await complete(lock());
    const waiter = lock();
    await wait(100);
    await compactAll();
    await wait(100);
    const dead = fault === "a loss of quorum" ? [leader, other] : [leader];
    for (const id of dead) world.host(id).crash({ keepDisk: true });
    await wait(6_000);
    for (const id of dead) await startOne(id);
    await put("quiet");
    await complete(client.call("/v3lockpb.Lock/Unlock", ["UnlockRequest", "UnlockResponse"], { key }));
    assert.notDeepEqual((await complete(waiter)).key, key);
    assert.deepEqual(quiet.seen(), ["quiet"]);
  });
}

Deno.test("the gateway of a member that is cut off is unhealthy, although it reaches the others", async () => {
  const { world, client, leader, own, other, wait, complete, put, get, watch, probe } = await start();
  await put("a");
  assert.equal(await probe("/health"), '200 {"health":"true","reason":""}');
  assert.equal(await probe("/readyz"), "200 ok\n");
  const strict = await watch("a", needsLeader);
  const renewals = await client.open("/etcdserverpb.Lease/LeaseKeepAlive", [
    "LeaseKeepAliveRequest",
    "LeaseKeepAliveResponse",
  ], needsLeader);
  world.network.partition([own], [leader, other]);
  await wait(10_000);
  const startMs = world.nowMs;
  assert.equal(await errorTextOf(get({ key: utf8("a") }, needsLeader)), "14 etcdserver: no leader");
  assert.equal((await get({ key: utf8("a"), serializable: true })).count, 1);
  const status = await complete(
    client.call("/etcdserverpb.Maintenance/Status", ["StatusRequest", "StatusResponse"], {}),
  );
  assert.deepEqual([status.leader, status.errors], [0n, ["etcdserver: no leader"]]);
  assert.equal(await probe("/health"), '503 {"health":"false","reason":"RAFT NO LEADER"}\n');
  assert.equal(await probe("/health?serializable=true"), '200 {"health":"true","reason":""}');
  assert.equal(await probe("/livez?verbose"), "200 [+]serializable_read ok\nok\n");
  assert.equal(await probe("/readyz?exclude=linearizable_read"), "200 ok\n");
  assert.ok(world.nowMs - startMs < 1_000, "none of these waits for a leader");
  for (const { ended } of [strict, renewals]) assert.equal((await complete(ended))?.message, "etcdserver: no leader");
  assert.equal(await errorTextOf(put("a")), "14 etcdserver: no leader");
  assert.match(
    await probe("/readyz"),
    /^503 .*\[-\]linearizable_read failed: etcdserver: no leader\n\[\+\]non_learner ok/s,
  );
  world.network.heal();
  await put("a");
});

Deno.test("the gateway's health checks report alarms, and other paths and methods get etcd's refusals", async () => {
  const { store, gateway, own, complete, probe } = await start();
  await complete(store.alarm({ action: "activate", memberId: own, kind: "NoSpace" }));
  assert.equal(await probe("/health"), '503 {"health":"false","reason":"ALARM NOSPACE"}\n');
  assert.match(await probe("/health?exclude=NOSPACE"), /^200/);
  assert.equal(await probe("/readyz/data_corruption"), "200 ok\n");
  assert.equal(await probe("/version"), '200 {"etcdserver":"3.6.8","etcdcluster":"3.6.0","storage":"3.6.0"}');
  for (const path of ["/", "/livez/non_learner", "/readyz/"]) {
    assert.equal(await probe(path), "404 404 page not found\n");
  }
  assert.equal((await gateway.answer(new Request("http://here/health", { method: "POST" }))).status, 405);
});

Deno.test("a client finds its own write at an endpoint whose member lags, and a new watch does not repeat it", async () => {
  const { world, leader, own, wait, put, get, watch } = await start();
  world.network.clog(leader, own, 100);
  await put("a");
  const later = await watch("a");
  assert.equal((await get({ key: utf8("a"), serializable: true })).count, 1);
  await wait(500);
  assert.deepEqual(later.seen(), []);
});

Deno.test("an endpoint slows a client down, instead of refusing 3,000 grants or 3,000 renewals at once", async () => {
  const { gateway, platform, client, complete, wait } = await start();
  const leases = Array.from({ length: 3_000 }, (_, i) => BigInt(i + 1));
  // One connection carries too few streams for them all.
  const clients = [client, clientOf(gateway.handler, platform.timers, 60_000)];
  const grant = (ID: bigint) =>
    (clients[Number(ID % 2n)] ?? client).call("/etcdserverpb.Lease/LeaseGrant", [
      "LeaseGrantRequest",
      "LeaseGrantResponse",
    ], { ID, TTL: 60 });
  await complete(Promise.all(leases.map(grant)));
  const call = await client.open("/etcdserverpb.Lease/LeaseKeepAlive", [
    "LeaseKeepAliveRequest",
    "LeaseKeepAliveResponse",
  ]);
  for (const ID of leases) void call.send({ ID });
  call.raw.end();
  await wait(0);
  assert.equal(await complete(call.ended), null);
  assert.deepEqual(call.answers.map(({ ID, TTL }) => TTL === 60 && ID), leases);
});

Deno.test("etcd Watch answers requests in their order, and refuses an empty range", async () => {
  const { client, wait } = await start();
  const call = await client.open("/etcdserverpb.Watch/Watch", ["WatchRequest", "WatchResponse"]);
  void call.send({ create_request: { key: utf8("a") } });
  void call.send({ create_request: { key: utf8("b"), range_end: utf8("a") } });
  void call.send({ cancel_request: { watch_id: 0 } });
  await wait(10);
  await wait(100);
  assert.deepEqual(
    call.answers.map(({ watch_id, created, canceled, cancel_reason }) => [watch_id, created, canceled, cancel_reason]),
    [
      [0, true, false, ""],
      [-1, true, true, "mvcc: watcher range is empty"],
      [0, false, true, ""],
    ],
  );
});

Deno.test("a gateway that stops ends its streams, and leaves a waiter's key for the call that repeats it", async () => {
  const { gateway, client, wait, complete, get, watch } = await start();
  const open = await watch("a");
  await complete(client.call("/v3lockpb.Lock/Lock", lockTypes, { name: utf8("l") }));
  const waiter = await client.open("/v3lockpb.Lock/Lock", lockTypes);
  await waiter.send({ name: utf8("l") });
  waiter.raw.end();
  await wait(10);
  await wait(100);
  gateway.drain();
  waiter.raw.cancel();
  assert.equal((await complete(open.ended))?.message, "etcdserver: server stopped");
  await wait(100);
  assert.equal((await get({ key: utf8("l/"), range_end: utf8("l0") })).count, 2);
});

Deno.test("listenWhileUp() listens only while the member responds, and tries again if it cannot listen", async () => {
  const { world, platform, own, startOne, wait, complete } = await start();
  let listeners = 0;
  let failures = 0;
  async function listen(admit: AdmitClient) {
    if (failures-- > 0) throw new Error("the address is in use");
    listeners++;
    void admit(new Promise(() => {}));
    return { close: async () => void listeners-- };
  }
  const after = (delayMs: number) => wait(delayMs).then(() => listeners);
  world.host(own).crash({ keepDisk: true });
  const listener = await complete(listenWhileUp(addressOf(own), listen, platform));
  assert.equal(await after(1_000), 0);
  await startOne(own);
  assert.equal(await after(1_000), 1);
  world.host(own).stall(8_000);
  assert.equal(await after(6_000), 0);
  assert.equal(await after(4_000), 1);
  world.host(own).crash({ keepDisk: true });
  assert.equal(await after(100), 0);
  failures = 1;
  await startOne(own);
  assert.equal(await after(1_000 + etcdLimits.listenRetryMs), 1);
  await complete(listener.close());
  assert.equal(await after(1_000), 0);
});

/**
 * Starts `listenWhileUp()` on a host of its own, and counts the timers and messages that wake that host.
 * @param rewrite changes each message from the member
 */
async function startListening(rewrite = (frame: Uint8Array) => frame) {
  const cluster = await start();
  const { platform } = cluster.world.host("listener");
  const state = { wakeUps: 0, isListening: false, admit: (() => assert.fail("it has never listened")) as AdmitClient };
  const { frames } = platform.network;
  const dial: typeof frames.dial = async (...args) => {
    const connection = await frames.dial(...args);
    return new Proxy(connection, {
      get(target, name) {
        const value: unknown = Reflect.get(target, name);
        return typeof value === "function" ? value.bind(target) : value;
      },
      set(target, name, value) {
        const counted = (frame: Uint8Array) => (state.wakeUps++, value(rewrite(frame)));
        return Reflect.set(target, name, name === "onFrame" ? counted : value);
      },
    });
  };
  const schedule: Timers["schedule"] = (delayMs, fn) =>
    platform.timers.schedule(delayMs, () => (state.wakeUps++, fn()));
  async function listen(admit: AdmitClient) {
    state.admit = admit;
    state.isListening = true;
    return { close: async () => void (state.isListening = false) };
  }
  const deps = { ...platform, timers: { ...platform.timers, schedule }, network: { frames: { ...frames, dial } } };
  await cluster.complete(listenWhileUp(addressOf(cluster.own), listen, deps));
  return { ...cluster, state };
}

Deno.test("a gateway without clients is never woken, and still stops listening as soon as its member dies", async () => {
  const { world, own, startOne, wait, complete, state } = await startListening();
  async function wakeUpsInTenSeconds(): Promise<number> {
    await wait(1_000);
    state.wakeUps = 0;
    await wait(10_000);
    return state.wakeUps;
  }
  assert.equal(await wakeUpsInTenSeconds(), 0);
  const connections = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  for (const { promise } of connections) await complete(state.admit(promise));
  for (const { resolve } of connections) {
    assert.ok(await wakeUpsInTenSeconds() >= 10, "a gateway with a client gets no heartbeats");
    resolve();
    await settle();
  }
  assert.equal(await wakeUpsInTenSeconds(), 0);
  assert.ok(state.isListening);
  world.host(own).crash({ keepDisk: true });
  await wait(100);
  assert.ok(!state.isListening);
  await startOne(own);
  assert.equal(await wakeUpsInTenSeconds(), 0);
  assert.ok(state.isListening);
});

Deno.test("a gateway does not mute a member of a release that cannot be muted", async () => {
  const { wait, state } = await startListening((frame) => pack(unpack(frame).slice(0, 7)));
  await wait(10_000);
  assert.ok(state.wakeUps >= 10 && state.isListening);
});

Deno.test("the first client of a gateway whose member hangs is not admitted, and the next ones are refused", async () => {
  const { world, own, wait, complete, state } = await startListening();
  await wait(1_000);
  world.host(own).stall(20_000);
  await wait(10_000);
  const startMs = world.nowMs;
  await assert.rejects(complete(state.admit(new Promise(() => {}))), /silent too long/);
  assert.ok(world.nowMs - startMs < 4_500);
  assert.ok(!state.isListening);
  await wait(8_000);
  assert.ok(state.isListening);
  await complete(state.admit(new Promise(() => {})));
});

Deno.test("a busy etcd Watch answers progress requests again after one that its cut-off member could not answer", async () => {
  const { world, leader, own, other, wait, put, watch } = await start();
  const busy = await watch("a");
  world.network.partition([own], [leader, other]);
  await put("a");
  await busy.send({ progress_request: {} });
  await wait(20_000);
  world.network.heal();
  for (let i = 0; i < 12; i++) {
    await put("a");
    await busy.send({ progress_request: {} });
    await wait(1_000);
  }
  assert.equal(busy.seen().length, 13);
  assert.ok(busy.answers.some(({ watch_id }) => watch_id === -1), "no progress request was answered");
});

Deno.test("etcd MemberList needs a quorum only if it is linearizable, and otherwise still shows the last change", async () => {
  const { world, store, client, leader, own, other, wait, complete } = await start();
  async function names(linearizable: boolean): Promise<string> {
    const types = ["MemberListRequest", "MemberListResponse"] as const;
    const { members } = await complete(client.call("/etcdserverpb.Cluster/MemberList", types, { linearizable }));
    return members.map(({ name }) => name).join();
  }
  world.network.clog(leader, own, 100);
  await complete(store.membership.add({ id: "d", peerAddress: "tcp:d:1", clientAddress: "tcp:d:2", isLearner: true }));
  assert.equal(await names(false), "a,b,c,d");
  for (const id of [leader, other]) world.host(id).crash({ keepDisk: true });
  assert.equal(await names(false), "a,b,c,d");
  await wait(3_000);
  assert.equal(await names(false), "a,b,c,d");
  assert.equal(await errorTextOf(names(true)), "14 etcdserver: no leader");
});

Deno.test("etcd MemberAdd reports its success although the second voter takes the quorum away", async () => {
  const { store, client, leader, own, other, complete } = await start();
  for (const id of [other, leader]) await complete(store.membership.remove(id));
  const types = ["MemberAddRequest", "MemberAddResponse"] as const;
  const { members } = await complete(
    client.call("/etcdserverpb.Cluster/MemberAdd", types, { peerURLs: ["https://d:1"] }),
  );
  assert.deepEqual(members.flatMap(({ peerURLs }) => peerURLs), [`https://${own}:1`, "https://d:1"]);
});

Deno.test("a waiting etcd Lock pauses before it opens a refused watch again, and so lets timers run", async () => {
  const { ownStore, client, wait, complete } = await start();
  const lock = () => client.call("/v3lockpb.Lock/Lock", lockTypes, { name: utf8("l") });
  const { key } = await complete(lock());
  const watch = ownStore.watch.bind(ownStore);
  let refusals = 0;
  // A client that is closed or overloaded refuses like this, without waiting for anything.
  ownStore.watch = (request, sink) => {
    if (refusals >= 10) return watch(request, sink);
    refusals++;
    queueMicrotask(() => sink.onClose(new StoreError("Unavailable", "Cannot watch")));
    return { cancel() {}, requestProgress() {} };
  };
  const waiter = lock();
  while (refusals === 0) await wait(5);
  assert.equal(refusals, 1);
  await complete(client.call("/v3lockpb.Lock/Unlock", ["UnlockRequest", "UnlockResponse"], { key }));
  await complete(waiter);
});

Deno.test("an etcd Lock whose last read fails does not stay locked for a caller that got an error", async () => {
  const { store, client, complete, get } = await start();
  const range = store.range.bind(store);
  store.range = (request) =>
    request.rangeEnd === undefined ? Promise.reject(new StoreError("NoLeader", "An election")) : range(request);
  const locked = complete(client.call("/v3lockpb.Lock/Lock", lockTypes, { name: utf8("l") }));
  assert.equal(await errorTextOf(locked), "14 etcdserver: no leader");
  assert.equal((await get({ key: utf8("l/"), range_end: utf8("l0") })).count, 0);
});
