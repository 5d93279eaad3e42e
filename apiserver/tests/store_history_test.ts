/** Requests that depend on the store's history, or that meet a watch cache which lags behind the store. */
import assert from "node:assert/strict";
import { prefixEnd, utf8 } from "../../base/bytes.ts";
import { createLocalStore, type Operation, type Store, type WatchSink } from "../../store/mod.ts";
import { limits } from "../limits.ts";
import { settle, start, testRandom, type TestServer, VirtualTime } from "../testing.ts";

const collection = "/api/v1/namespaces/default/configmaps";
const prefix = "/registry/configmaps/default/";

function put(name: string, value = ""): Operation {
  const metadata = { name, namespace: "default", uid: name };
  const object = { kind: "ConfigMap", apiVersion: "v1", metadata, data: { value } };
  return { kind: "put", key: utf8(prefix + name), value: utf8(JSON.stringify(object)) };
}

async function write(store: Store, ...success: Operation[]): Promise<number> {
  return (await store.txn({ compare: [], success, failure: [] })).revision;
}

/** Resumes as a client does, until it has `count` events. Returns their resourceVersions. */
async function follow(api: TestServer, from: number, count: number): Promise<number[]> {
  const versions: number[] = [];
  while (versions.length < count) {
    const before = versions.length;
    const watch = await api.watch(`${collection}?watch=1&resourceVersion=${versions.at(-1) ?? from}`);
    for (let event; versions.length < count && (event = await watch.next()) !== null;) {
      versions.push(Number(event.object.metadata.resourceVersion));
    }
    await watch.cancel();
    assert.ok(versions.length > before, "a resumed watch advances");
  }
  return versions;
}

/** Starts an apiserver whose watch cache gets no events between `hold` and `release`. */
async function startLagging() {
  const time = new VirtualTime();
  const store = createLocalStore({ clock: time, timers: time, random: testRandom(1) });
  const watch = store.watch.bind(store);
  let held: (() => void)[] | null = null;
  store.watch = (request, sink) => {
    store.watch = watch;
    const onEvents: WatchSink["onEvents"] = (...args) =>
      held === null ? sink.onEvents(...args) : void held.push(() => sink.onEvents(...args));
    return watch(request, { ...sink, onEvents });
  };
  const api = await start({ time, store });
  return { api, hold: () => void (held = []), release: () => held?.splice(0).forEach((deliver) => deliver()) };
}

Deno.test("a range delete of more objects than any buffer holds empties the list, and reaches a resumed watch", async () => {
  await using api = await start();
  const count = limits.watcherPendingEvents + 100;
  let revision = 0;
  for (let first = 0; first < count; first += 100) {
    const numbers = Array.from({ length: Math.min(100, count - first) }, (_, i) => first + i);
    revision = await write(api.store, ...numbers.map((number) => put(`o${number}`)));
  }
  await write(api.store, { kind: "delete", key: utf8(prefix), rangeEnd: prefixEnd(utf8(prefix)) });
  assert.equal((await api.get(collection)).body.items.length, 0);
  assert.deepEqual(new Set(await follow(api, revision, count)), new Set([revision + 1]));
});

Deno.test("a watch from an old revision advances through more history than a client may leave unread", async () => {
  await using api = await start();
  const from = await write(api.store, put("big"));
  const count = Math.ceil((limits.ringBytes + 2 * limits.watcherPendingBytes) / 1_000_000);
  const written: number[] = [];
  for (let i = 0; i < count; i++) written.push(await write(api.store, put("big", String(i).padEnd(1_000_000))));
  assert.deepEqual(await follow(api, from, count), written);
});

Deno.test("a watch gets 410 for an event at the compact revision, whose previous value is gone", async () => {
  for (const operation of [{ kind: "delete", key: utf8(`${prefix}a`) } as const, put("a", "changed")]) {
    await using first = await start();
    const from = await write(first.store, put("a"));
    await first.store.compact(await write(first.store, operation));
    await using api = await start({ store: first.store, time: first.time, config: { name: "test-1" }, seed: 2 });
    const watch = await api.watch(`${collection}?watch=1&resourceVersion=${from}`);
    await write(api.store, put("later"));
    assert.equal((await watch.next()).object.code, 410);
  }
});

Deno.test("a watch that the store's history has taken past the cache gets no event twice", async () => {
  const { api, hold, release } = await startLagging();
  await using _ = api;
  const from = await write(api.store, put("a"));
  for (let i = 0; i < 2; i++) await write(api.store, ...Array.from({ length: 100 }, (_, n) => put(`o${n}`, `${i}`)));
  // The ring buffer forgets old changes, so that the watch begins in the store.
  await api.time.advance(60_000 * (limits.ringPeriods + 2));
  hold();
  await write(api.store, put("ahead"));
  const watch = await api.watch(`${collection}?watch=1&resourceVersion=${from}&fieldSelector=metadata.name=ahead`);
  await write(api.store, put("ahead", "changed"));
  release();
  assert.deepEqual(await watch.names(2), ["ADDED ahead", "MODIFIED ahead"]);
  await watch.cancel();
});

Deno.test("a patch that changes nothing in a stale cache is applied to the stored object", async () => {
  const { api, hold } = await startLagging();
  await using _ = api;
  await api.post(collection, { metadata: { name: "a" }, data: { value: "first" } });
  await settle();
  hold();
  await api.patch(`${collection}/a`, { data: { value: "second" } });
  assert.equal((await api.patch(`${collection}/a`, { data: { value: "first" } })).code, 200);
  assert.equal((await api.get(`${collection}/a`)).body.data.value, "first");
});
