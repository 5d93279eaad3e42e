import assert from "node:assert/strict";
import { fromUtf8, prefixEnd, utf8 } from "../../base/bytes.ts";
import { settle } from "../../platform/http2/testing.ts";
import { type Store, StoreError, type WatchRequest, type WatchSink } from "../types.ts";
import { etcdIdOf } from "./ids.ts";
import { etcdLimits } from "./limits.ts";
import type { Message, MessageInput } from "./messages.ts";
import { errorTextOf, type GatewayFixture, withGateway } from "./testing.ts";

const kv = (name: string) => `/etcdserverpb.KV/${name}`;
const watchPath = "/etcdserverpb.Watch/Watch";
const watchTypes = ["WatchRequest", "WatchResponse"] as const;
const txn = (bench: GatewayFixture, request: MessageInput<"TxnRequest">) =>
  bench.call(kv("Txn"), ["TxnRequest", "TxnResponse"], request);
const range = (bench: GatewayFixture, request: MessageInput<"RangeRequest">) =>
  bench.call(kv("Range"), ["RangeRequest", "RangeResponse"], request);
const put = (bench: GatewayFixture, key: string, value = "v", more: MessageInput<"PutRequest"> = {}) =>
  bench.call(kv("Put"), ["PutRequest", "PutResponse"], { key: utf8(key), value: utf8(value), ...more });
const all = { key: utf8("/registry/"), range_end: prefixEnd(utf8("/registry/")) };
const keys = (response: Message<"RangeResponse">) => response.kvs.map((each) => fromUtf8(each.key));

/** These are the requests that a kube-apiserver sends, which use seven methods. */
const optimisticPut = (key: string, modRevision: number, value: string): MessageInput<"TxnRequest"> => ({
  compare: [{ key: utf8(key), target: 2, result: 0, mod_revision: modRevision }],
  success: [{ request_put: { key: utf8(key), value: utf8(value) } }],
  ...(modRevision === 0 ? {} : { failure: [{ request_range: { key: utf8(key) } }] }),
});

Deno.test("the etcd gateway serves kube-apiserver's create, update and delete transactions, and returns the current value on conflict", async () => {
  await withGateway(async (bench) => {
    const created = await txn(bench, optimisticPut("/registry/a", 0, "one"));
    assert.deepEqual([created.succeeded, created.header?.revision], [true, 2]);
    assert.equal((await txn(bench, optimisticPut("/registry/a", 0, "two"))).succeeded, false);
    assert.equal((await txn(bench, optimisticPut("/registry/a", 2, "two"))).succeeded, true);
    const stale = await txn(bench, optimisticPut("/registry/a", 2, "three"));
    const there = stale.responses[0]?.response_range?.kvs[0];
    assert.deepEqual([stale.succeeded, fromUtf8(there?.value ?? utf8("")), there?.mod_revision], [false, "two", 3]);
    assert.deepEqual([there?.create_revision, there?.version, stale.header?.revision], [2, 2, 3]);
    const gone = await txn(bench, {
      compare: [{ key: utf8("/registry/a"), target: 2, result: 0, mod_revision: 3 }],
      success: [{ request_delete_range: { key: utf8("/registry/a") } }],
      failure: [{ request_range: { key: utf8("/registry/a") } }],
    });
    assert.deepEqual([gone.succeeded, gone.responses[0]?.response_delete_range?.deleted], [true, 1]);
  });
});

Deno.test("the etcd gateway serves kube-apiserver's range reads with the total count, the more flag and ordered keys", async () => {
  await withGateway(async (bench) => {
    for (const name of ["c", "a", "b"]) await put(bench, `/registry/${name}`);
    const page = await range(bench, { ...all, limit: 2 });
    assert.deepEqual([keys(page), page.count, page.more], [["/registry/a", "/registry/b"], 3, true]);
    const counted = await range(bench, { ...all, count_only: true });
    assert.deepEqual([counted.kvs.length, counted.count, counted.more], [0, 3, false]);
    const named = await range(bench, { ...all, keys_only: true });
    assert.ok(named.kvs.length === 3 && named.kvs.every((each) => each.value.length === 0 && each.mod_revision > 1));
    assert.deepEqual(keys(await range(bench, { ...all, revision: 2 })), ["/registry/c"]);
    const header = page.header;
    assert.deepEqual([header?.cluster_id, header?.member_id], [etcdIdOf("cluster"), etcdIdOf("local")]);
  });
});

Deno.test("the etcd gateway sorts and filters like etcd: ascending by default, and filters do not change count", async () => {
  await withGateway(async (bench) => {
    for (const name of ["c", "a", "b"]) await put(bench, `/registry/${name}`, name);
    const by = async (request: MessageInput<"RangeRequest">) => keys(await range(bench, { ...all, ...request })).join();
    assert.equal(await by({ sort_target: 3 }), "/registry/c,/registry/a,/registry/b");
    assert.equal(await by({ sort_target: 3, sort_order: 2 }), "/registry/b,/registry/a,/registry/c");
    assert.equal(await by({ sort_order: 2, limit: 1 }), "/registry/c");
    const filtered = await range(bench, { ...all, min_mod_revision: 3 });
    assert.deepEqual([keys(filtered), filtered.count], [["/registry/a", "/registry/b"], 3]);
    assert.equal(await errorTextOf(range(bench, { ...all, sort_order: 9 })), "3 etcdserver: invalid sort option");
  });
});

Deno.test("the etcd gateway returns etcd's error messages and codes", async () => {
  await withGateway(async (bench) => {
    await put(bench, "/registry/a");
    await put(bench, "/registry/a");
    const compact = (revision: number) =>
      bench.call(kv("Compact"), ["CompactionRequest", "CompactionResponse"], { revision });
    const lease = (name: string) => `/etcdserverpb.Lease/${name}`;
    const grant = (request: MessageInput<"LeaseGrantRequest">) =>
      bench.call(lease("LeaseGrant"), ["LeaseGrantRequest", "LeaseGrantResponse"], request);
    await compact(3);
    await grant({ TTL: 10, ID: 7n });
    assert.equal((await grant({ TTL: 1 })).TTL, 2, "as etcd, whose elections would outlast it");
    const op = { request_put: { key: utf8("x") } };
    const cases: [Promise<unknown>, string][] = [
      [range(bench, {}), "3 etcdserver: key is not provided"],
      [range(bench, { key: utf8("a"), revision: 2 }), "11 etcdserver: mvcc: required revision has been compacted"],
      [range(bench, { key: utf8("a"), revision: 9 }), "11 etcdserver: mvcc: required revision is a future revision"],
      [compact(3), "11 etcdserver: mvcc: required revision has been compacted"],
      [compact(99), "11 etcdserver: mvcc: required revision is a future revision"],
      [put(bench, "", "v"), "3 etcdserver: key is not provided"],
      [put(bench, "a", "v", { ignore_value: true }), "3 etcdserver: value is provided"],
      [put(bench, "a", "", { ignore_value: true }), "3 etcdserver: key not found"],
      [put(bench, "a", "v", { ignore_lease: true, lease: 1n }), "3 etcdserver: lease is provided"],
      [put(bench, "a", "v", { lease: 99n }), "5 etcdserver: requested lease not found"],
      [put(bench, "a", "x".repeat(1_600_000)), "3 etcdserver: request is too large"],
      [txn(bench, { success: [op, op] }), "3 etcdserver: duplicate key given in txn request"],
      [txn(bench, { success: Array(129).fill(op) }), "3 etcdserver: too many operations in txn request"],
      [txn(bench, { success: [{}] }), "3 etcdserver: key not found"],
      [txn(bench, { compare: [{}] }), "3 etcdserver: key is not provided"],
      [grant({ TTL: 10, ID: 7n }), "9 etcdserver: lease already exists"],
      [grant({ TTL: 9_000_000_001 }), "11 etcdserver: too large lease TTL"],
      [
        bench.call(lease("LeaseRevoke"), ["LeaseRevokeRequest", "LeaseRevokeResponse"], { ID: 99n }),
        "5 etcdserver: requested lease not found",
      ],
      [bench.grpc.unary("/etcdserverpb.Auth/AuthEnable", utf8(""), 100), "12 unknown service etcdserverpb.Auth"],
      [bench.grpc.unary(kv("RangeStream"), utf8(""), 100), "12 unknown method RangeStream for service etcdserverpb.KV"],
    ];
    for (const [call, expected] of cases) assert.equal(await errorTextOf(call), expected);
  });
});

Deno.test("etcd Watch sends created first, then each revision's events together with their previous values, until cancelled", async () => {
  await withGateway(async (bench) => {
    const call = await bench.open(watchPath, watchTypes);
    await call.send({ create_request: { ...all, start_revision: 2, prev_kv: true } });
    await put(bench, "/registry/a", "old");
    await txn(bench, {
      success: [
        { request_put: { key: utf8("/registry/a"), value: utf8("new") } },
        { request_put: { key: utf8("/registry/b") } },
        { request_put: { key: utf8("/other") } },
      ],
    });
    await bench.call(kv("DeleteRange"), ["DeleteRangeRequest", "DeleteRangeResponse"], all);
    await settle();
    const [created, first, second, third] = call.answers;
    assert.deepEqual([created?.created, created?.watch_id, created?.events.length], [true, 0, 0]);
    assert.deepEqual([first?.events.length, first?.events[0]?.prev_kv], [1, undefined]);
    assert.deepEqual([second?.events.length, fromUtf8(second?.events[0]?.prev_kv?.value ?? utf8(""))], [2, "old"]);
    assert.deepEqual(third?.events.map((event) => [event.type, event.kv?.mod_revision, event.kv?.create_revision]), [[
      1,
      4,
      0,
    ], [1, 4, 0]]);
    assert.equal(fromUtf8(third?.events[0]?.prev_kv?.value ?? utf8("")), "new");
    await call.send({ cancel_request: { watch_id: 0 } });
    assert.deepEqual([call.answers.at(-1)?.canceled, call.answers.at(-1)?.cancel_reason], [true, ""]);
    const before = call.answers.length;
    await put(bench, "/registry/a");
    await settle();
    assert.equal(call.answers.length, before);
    call.raw.cancel();
  });
});

Deno.test("etcd Watch goes on after its client has closed the sending side", async () => {
  await withGateway(async (bench) => {
    const call = await bench.open(watchPath, watchTypes);
    await call.send({ create_request: all });
    call.raw.end();
    await put(bench, "/registry/a");
    await settle();
    assert.deepEqual(call.answers.map(({ events }) => events.length), [0, 1]);
    call.raw.cancel();
  });
});

Deno.test("etcd Watch never notifies of a revision below an event that it has sent", async () => {
  const held: (() => void)[] = [];
  const withSlowSecondWatch = (store: Store): Store =>
    new Proxy(store, {
      get(target, name) {
        if (name !== "watch") return Reflect.get(target, name, target).bind?.(target) ?? Reflect.get(target, name);
        return (request: WatchRequest, sink: WatchSink) => {
          const watch = target.watch(request, sink);
          return request.rangeEnd ? watch : { ...watch, requestProgress: () => held.push(watch.requestProgress) };
        };
      },
    });
  await withGateway(async (bench) => {
    const call = await bench.open(watchPath, watchTypes);
    await call.send({ create_request: all });
    await call.send({ create_request: { key: utf8("slow") } });
    await call.send({ progress_request: {} });
    await put(bench, "/registry/a");
    for (const answer of held) await Promise.resolve(answer()).then(() => settle());
    assert.deepEqual(call.answers.slice(2).map(({ watch_id, header }) => [watch_id, header?.revision]), [[0, 2], [
      -1,
      2,
    ]]);
    call.raw.cancel();
  }, withSlowSecondWatch);
});

Deno.test("etcd Watch from a compacted revision is created, then cancelled with the compact revision and etcd's reason", async () => {
  await withGateway(async (bench) => {
    for (let i = 0; i < 5; i++) await put(bench, "/registry/a");
    await bench.store.compact(5);
    const call = await bench.open(watchPath, watchTypes);
    await call.send({ create_request: { ...all, start_revision: 2 } });
    const [created, cancelled] = call.answers;
    assert.equal(created?.created, true);
    assert.deepEqual([cancelled?.canceled, cancelled?.compact_revision, cancelled?.watch_id], [true, 5, 0]);
    assert.equal(cancelled?.cancel_reason, "etcdserver: mvcc: required revision has been compacted");
    await call.send({ create_request: { ...all, start_revision: -1 } });
    assert.deepEqual([call.answers.at(-1)?.watch_id, call.answers.at(-1)?.created, call.answers.at(-1)?.canceled], [
      -1,
      true,
      true,
    ]);
    call.raw.cancel();
  });
});

Deno.test("etcd Watch answers a progress request once per stream, with watch id -1, after all earlier events", async () => {
  await withGateway(async (bench) => {
    const call = await bench.open(watchPath, watchTypes);
    await call.send({ create_request: { ...all, start_revision: 1 } });
    await call.send({ create_request: { key: utf8("/none") } });
    await put(bench, "/registry/a");
    await call.send({ progress_request: {} });
    await call.send({ progress_request: {} });
    const progress = call.answers.filter((answer) => answer.watch_id === -1);
    assert.deepEqual(progress.map((answer) => [answer.header?.revision, answer.events.length]), [[2, 0], [2, 0]]);
    const events = call.answers.findIndex((answer) => answer.events.length > 0);
    assert.ok(events >= 0 && events < call.answers.findIndex((answer) => answer.watch_id === -1));
    call.raw.cancel();
  });
});

Deno.test("etcd Watch uses the client's ids or counts from 0, rejects a duplicate id, and applies event filters", async () => {
  await withGateway(async (bench) => {
    const call = await bench.open(watchPath, watchTypes);
    await call.send({ create_request: { ...all, watch_id: 7, filters: [0] } });
    await call.send({ create_request: { ...all, watch_id: 7 } });
    await call.send({ create_request: { ...all, filters: [1] } });
    assert.deepEqual(call.answers.map((answer) => [answer.watch_id, answer.canceled]), [[7, false], [-1, true], [
      0,
      false,
    ]]);
    assert.equal(call.answers[1]?.cancel_reason, "mvcc: duplicate watch ID provided on the WatchStream");
    await put(bench, "/registry/a");
    await bench.call(kv("DeleteRange"), ["DeleteRangeRequest", "DeleteRangeResponse"], all);
    await settle();
    assert.deepEqual(call.answers.slice(3).map((answer) => [answer.watch_id, answer.events[0]?.type]), [[0, 0], [
      7,
      1,
    ]]);
    call.raw.cancel();
  });
});

Deno.test("etcd Watch with `fragment` splits a large response, and leaves the flag off the last part", async () => {
  await withGateway(async (bench) => {
    const both = (letter: string) => {
      const value = utf8(letter.repeat(700_000));
      return txn(bench, {
        success: ["a", "b"].map((key) => ({ request_put: { key: utf8(`/registry/${key}`), value } })),
      });
    };
    await both("x");
    await both("y");
    const call = await bench.open(watchPath, watchTypes);
    // With what was there before, one revision has 2.8 MB.
    await call.send({ create_request: { ...all, start_revision: 3, prev_kv: true, fragment: true } });
    for (let i = 0; i < 100 && call.answers.length < 3; i++) await settle();
    const parts = call.answers.slice(1);
    assert.deepEqual(parts.map((part) => [part.events.length, part.fragment]), [[1, true], [1, false]]);
    call.raw.cancel();
  });
});

Deno.test("etcd Watch resumes without a gap when the store closes it", async () => {
  const lose: (() => void)[] = [];
  const starts: (number | undefined)[] = [];
  await withGateway(async (bench) => {
    const patient = await bench.open(watchPath, watchTypes);
    const strict = await bench.open(watchPath, watchTypes, [["hasleader", "true"]]);
    await patient.send({ create_request: all });
    await strict.send({ create_request: all });
    await put(bench, "/registry/a");
    await settle();
    for (const each of lose.splice(0)) each();
    await put(bench, "/registry/b");
    await bench.world.run(etcdLimits.watchRetryMs + 1);
    await settle();
    for (const { answers } of [patient, strict]) {
      const seen = answers.flatMap((answer) => answer.events.map((event) => fromUtf8(event.kv?.key ?? utf8(""))));
      assert.deepEqual(seen, ["/registry/a", "/registry/b"]);
      assert.equal(answers.filter((answer) => answer.created).length, 1);
    }
    assert.deepEqual(starts, [0, 0, 3, 3]);
    for (const { raw } of [patient, strict]) raw.cancel();
  }, (store) => recording(store, lose, starts));
});

Deno.test("an etcd Watch that the store closes before its first event still delivers the next write", async () => {
  const lose: (() => void)[] = [];
  await withGateway(async (bench) => {
    const watch = await bench.open(watchPath, watchTypes);
    await watch.send({ create_request: all });
    await settle();
    for (const each of lose.splice(0)) each();
    await put(bench, "/registry/a");
    await bench.world.run(bench.world.nowMs + etcdLimits.watchRetryMs + 1);
    await settle();
    const events = watch.answers.flatMap((answer) => answer.events);
    assert.deepEqual(events.map(({ kv }) => fromUtf8(kv?.key ?? utf8(""))), ["/registry/a"]);
    watch.raw.cancel();
  }, (store) => recording(store, lose, []));
});

/** The store, from where it was watched, and how to end each watch. */
function recording<T extends Store>(
  store: T,
  lose: (() => void)[],
  starts: (number | undefined)[],
): T {
  return new Proxy(store, {
    get(target, name) {
      const value: unknown = Reflect.get(target, name, target);
      if (typeof value !== "function") return value;
      if (name !== "watch") return value.bind(target);
      return (request: WatchRequest, sink: WatchSink) => {
        starts.push(request.startRevision);
        const watch = target.watch(request, sink);
        lose.push(() => {
          watch.cancel();
          sink.onClose(new StoreError("Unavailable", "gone"));
        });
        return watch;
      };
    },
  });
}

Deno.test("etcd leases are granted, renewed, inspected and revoked; a missing one has TTL 0 on KeepAlive and -1 on TimeToLive", async () => {
  await withGateway(async (bench) => {
    const path = (name: string) => `/etcdserverpb.Lease/${name}`;
    const { ID, TTL } = await bench.call(path("LeaseGrant"), ["LeaseGrantRequest", "LeaseGrantResponse"], { TTL: 30 });
    assert.equal(TTL, 30);
    await put(bench, "/registry/e", "v", { lease: ID });
    const look = (id: bigint) =>
      bench.call(path("LeaseTimeToLive"), ["LeaseTimeToLiveRequest", "LeaseTimeToLiveResponse"], {
        ID: id,
        keys: true,
      });
    assert.deepEqual((await look(ID)).keys.map(fromUtf8), ["/registry/e"]);
    const call = await bench.open(path("LeaseKeepAlive"), ["LeaseKeepAliveRequest", "LeaseKeepAliveResponse"]);
    await call.send({ ID });
    await call.send({ ID: 99n });
    assert.deepEqual(call.answers.map((answer) => [answer.ID, answer.TTL]), [[ID, 30], [99n, 0]]);
    const listed = await bench.call(path("LeaseLeases"), ["LeaseLeasesRequest", "LeaseLeasesResponse"], {});
    assert.deepEqual(listed.leases, [{ ID }]);
    await bench.call(path("LeaseRevoke"), ["LeaseRevokeRequest", "LeaseRevokeResponse"], { ID });
    assert.equal((await range(bench, all)).count, 0);
    const gone = await look(ID);
    assert.deepEqual([gone.ID, gone.TTL, gone.grantedTTL], [ID, -1, 0]);
    call.raw.end();
    assert.equal(await call.ended, null);
  });
});

Deno.test("etcd Lock makes a second client wait for the first, and a cancelled waiter leaves no key", async () => {
  await withGateway(async (bench) => {
    const lock = () => bench.call("/v3lockpb.Lock/Lock", ["LockRequest", "LockResponse"], { name: utf8("l") });
    const first = await lock();
    const waiting = lock();
    await settle();
    const queue = { key: utf8("l/"), range_end: prefixEnd(utf8("l/")) };
    assert.equal((await range(bench, queue)).count, 2);
    await bench.call("/v3lockpb.Lock/Unlock", ["UnlockRequest", "UnlockResponse"], { key: first.key });
    const second = await waiting;
    assert.notDeepEqual(second.key, first.key);
    const late = errorTextOf(lock());
    await settle();
    await bench.world.run(1_001); // the client's deadline
    assert.equal((await late).startsWith("4 "), true);
    await settle();
    assert.equal((await range(bench, queue)).count, 1);
  });
});

Deno.test("etcd Election supports proclaim, resign and takeover, and an observer sees every value in order", async () => {
  await withGateway(async (bench) => {
    const path = (name: string) => `/v3electionpb.Election/${name}`;
    const campaign = (value: string) =>
      bench.call(path("Campaign"), ["CampaignRequest", "CampaignResponse"], { name: utf8("e"), value: utf8(value) });
    const leader = () => bench.call(path("Leader"), ["LeaderRequest", "LeaderResponse"], { name: utf8("e") });
    assert.equal(await errorTextOf(leader()), "2 election: no leader");
    const observer = await bench.open(path("Observe"), ["LeaderRequest", "LeaderResponse"]);
    await observer.send({ name: utf8("e") });
    const first = await campaign("one");
    const second = campaign("two");
    await settle();
    const proclaim = (of: Message<"LeaderKey">, value: string) =>
      bench.call(path("Proclaim"), ["ProclaimRequest", "ProclaimResponse"], { leader: of, value: utf8(value) });
    const firstKey = first.leader ?? assert.fail("a leader has a key");
    await proclaim(firstKey, "uno");
    assert.equal(fromUtf8((await leader()).kv?.value ?? utf8("")), "uno");
    await bench.call(path("Resign"), ["ResignRequest", "ResignResponse"], { leader: firstKey });
    await second;
    await settle();
    assert.equal(await errorTextOf(proclaim(firstKey, "late")), "2 election: not leader");
    assert.deepEqual(observer.answers.map((answer) => fromUtf8(answer.kv?.value ?? utf8(""))), ["one", "uno", "two"]);
    observer.raw.cancel();
  });
});

Deno.test("etcd Status reports a version whose progress requests kube-apiserver trusts; HashKV reports -1 before any compaction", async () => {
  await withGateway(async (bench) => {
    const path = (name: string) => `/etcdserverpb.Maintenance/${name}`;
    await put(bench, "/registry/a");
    const status = await bench.call(path("Status"), ["StatusRequest", "StatusResponse"], {});
    const [major = 0, minor = 0, patch = 0] = status.version.split(".").map(Number);
    assert.ok(major === 3 && (minor > 5 || (minor === 5 && patch >= 13)), status.version);
    assert.deepEqual([status.leader, status.header?.revision, status.errors], [etcdIdOf("local"), 2, []]);
    assert.ok(status.dbSize > 0 && status.dbSizeQuota > status.dbSize);
    const hash = await bench.call(path("HashKV"), ["HashKVRequest", "HashKVResponse"], {});
    assert.deepEqual([hash.hash_revision, hash.compact_revision, hash.hash > 0], [2, -1, true]);
    const alarms = await bench.call(path("Alarm"), ["AlarmRequest", "AlarmResponse"], {});
    assert.deepEqual(alarms.alarms, []);
    // Raised, then taken back, for a number that is no member's.
    for (const action of [1, 2]) {
      const changed = await bench.call(path("Alarm"), ["AlarmRequest", "AlarmResponse"], { action, alarm: 1 });
      assert.deepEqual(changed.alarms.map((each) => [each.memberID, each.alarm]), [[0n, 1]]);
    }
    const members = await bench.call(
      "/etcdserverpb.Cluster/MemberList",
      ["MemberListRequest", "MemberListResponse"],
      {},
    );
    assert.deepEqual(members.members.map((each) => [each.ID, each.name, each.clientURLs]), [[
      etcdIdOf("local"),
      "local",
      ["https://here:2379"],
    ]]);
  });
});

Deno.test("the etcd gateway polls its member only while it has calls, and its first response has the current term", async () => {
  await withGateway(async (bench) => {
    const { world, store } = bench;
    const { term } = await store.status();
    let polls = 0;
    const status = store.status.bind(store);
    store.status = () => (polls++, world.host("here").platform.timers.sleep(5).then(status));
    async function pollsWhenSettled(): Promise<number> {
      await world.run(world.nowMs + 3 * etcdLimits.gatewayIdleMs);
      const before = polls;
      await world.run(world.nowMs + 10_000);
      return polls - before;
    }
    assert.equal(await pollsWhenSettled(), 0);
    const response = put(bench, "a");
    await settle();
    assert.equal(Number((await world.complete(response)).header?.raft_term), term);
    assert.equal(await pollsWhenSettled(), 0);
    const watch = await bench.open(watchPath, watchTypes);
    await watch.send({ create_request: { key: utf8("a") } });
    assert.equal(await pollsWhenSettled(), 10);
    await put(bench, "a");
    await settle();
    assert.deepEqual(watch.answers.map(({ header, events }) => [Number(header?.raft_term), events.length]), [
      [term, 0],
      [term, 1],
    ]);
    watch.raw.cancel();
    await settle();
    assert.equal(await pollsWhenSettled(), 0);
  });
});
