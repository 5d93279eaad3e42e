import assert from "node:assert/strict";
import { StoreError } from "../../store/mod.ts";
import { limits } from "../limits.ts";
import { settle, start, type TestServer } from "../testing.ts";

/** Counts the store's reads, and makes them fail as they do without a leader while `isCut` is set. */
function interceptReads({ store }: TestServer): { isCut: boolean; reads: number } {
  const state = { isCut: false, reads: 0 };
  const range = store.range.bind(store);
  store.range = (request) => {
    state.reads++;
    return state.isCut ? Promise.reject(new StoreError("NoLeader", "no leader")) : range(request);
  };
  return state;
}

/** Makes reads fail, once the writes of the server's start no longer prove a quorum. */
async function cutOff(server: TestServer): Promise<{ isCut: boolean }> {
  await server.time.advance(limits.quorumCheckIntervalMs);
  const store = interceptReads(server);
  store.isCut = true;
  return store;
}

Deno.test("an apiserver without a quorum fails its health checks after 2 s, and passes them when the store is back", async () => {
  await using server = await start();
  const store = await cutOff(server);
  const first = server.get("/readyz");
  await settle();
  for (const path of ["/livez?exclude=etcd", "/readyz/ping"]) assert.equal((await server.get(path)).code, 200, path);
  await server.time.advance(limits.quorumCheckTimeoutMs);
  assert.match((await first).body, /\[-\]etcd failed: reason withheld\n\[-\]etcd-readiness failed/);
  await server.time.advance(3 * limits.storeRetryForMs);
  for (const path of ["/readyz", "/healthz", "/livez", "/readyz/etcd"]) {
    assert.equal((await server.get(path)).code, 500, path);
  }
  assert.equal((await server.get("/api/v1/componentstatuses/etcd-0")).body.conditions[0].status, "False");
  store.isCut = false;
  await server.time.advance(2 * limits.storeRetry.maxMs);
  assert.equal((await server.get("/readyz")).code, 200);
});

Deno.test("an election of the store that is over within 2 s does not fail /readyz", async () => {
  await using server = await start();
  const store = await cutOff(server);
  const during = server.get("/readyz");
  await settle();
  await server.time.advance(1_500);
  store.isCut = false;
  await server.time.advance(limits.storeRetry.maxMs);
  assert.equal((await during).code, 200);
});

Deno.test("health checks read from the store at most once a second, never write, and cost nothing unless asked", async () => {
  await using server = await start();
  await server.time.advance(30_000);
  const store = interceptReads(server);
  const { revision } = await server.store.status();
  await server.time.advance(5_000);
  assert.equal(store.reads, 0);
  for (let i = 0; i < 30; i++) {
    assert.equal((await server.get("/readyz")).code, 200);
    await server.time.advance(100);
  }
  assert.equal(store.reads, 3);
  assert.equal((await server.store.status()).revision, revision);
});

Deno.test("an apiserver ends its watches after 5 s without a quorum, and keeps those that are opened afterwards", async () => {
  await using server = await start();
  const path = "/api/v1/namespaces/default/configmaps?watch=1&resourceVersion=0";
  const watch = await server.watch(path);
  const store = await cutOff(server);
  void server.get("/readyz");
  await settle();
  await server.time.advance(limits.watchesWithoutQuorumMs);
  assert.equal(await watch.next(), null);
  const resumed = await server.watch(path);
  await server.time.advance(20_000);
  store.isCut = false;
  await server.post("/api/v1/namespaces/default/configmaps", { metadata: { name: "later" } });
  assert.equal((await resumed.next())?.object.metadata.name, "later");
});

Deno.test("a write spares the health checks their read for a second, and no longer", async () => {
  await using server = await start();
  await server.time.advance(30_000);
  const store = interceptReads(server);
  for (let i = 0; i < 5; i++) {
    await server.post("/api/v1/namespaces/default/configmaps", { metadata: { name: `c${i}` } });
    await server.time.advance(limits.quorumCheckIntervalMs - 1);
    store.reads = 0;
    assert.equal((await server.get("/readyz")).code, 200);
    assert.equal(store.reads, 0);
  }
  store.isCut = true;
  await server.time.advance(1);
  const probe = server.get("/readyz");
  await settle();
  await server.time.advance(limits.quorumCheckTimeoutMs);
  assert.equal((await probe).code, 500);
});
