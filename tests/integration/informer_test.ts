/** An informer resumes and catches up against the real apiserver. */
import assert from "node:assert/strict";
import type { KubeObject } from "../../api/meta.ts";
import { configMaps } from "../../api/resources.ts";
import { start, testRandom, type TestServer } from "../../apiserver/testing.ts";
import { limits } from "../../apiserver/limits.ts";
import { prefixEnd, utf8 } from "../../base/bytes.ts";
import { createInformer, createRestClient, type InformerOptions, type Transport } from "../../client/mod.ts";
import { silentLog } from "../../client/testing.ts";

const prefix = "/registry/configmaps/default/";
const megabyte = 1_000_000;

/** Starts an informer of ConfigMaps. Its watches reach the apiserver once `isReachable` has resolved. */
async function startInformer(api: TestServer, options: InformerOptions<KubeObject>, isReachable?: Promise<void>) {
  const paths: string[] = [];
  const transport: Transport = async (path, { method, headers }) => {
    paths.push(path);
    if (path.includes("watch=")) await isReachable;
    return await api.raw(method, path, { headers });
  };
  const client = createRestClient(transport, { encoding: "json", userAgent: "test" });
  const deps = { clock: api.time, timers: api.time, random: testRandom(1), log: silentLog };
  const informer = createInformer(client, configMaps, { namespace: "default", ...options }, deps);
  informer.start();
  await informer.synced;
  return { informer, paths, [Symbol.dispose]: () => informer.stop() };
}

async function put({ store }: TestServer, key: string, name: string, bytes = 0): Promise<void> {
  const metadata = { name, namespace: "default", uid: name };
  const object = { kind: "ConfigMap", apiVersion: "v1", metadata, data: { value: "x".repeat(bytes) } };
  const value = utf8(JSON.stringify(object));
  await store.txn({ compare: [], success: [{ kind: "put", key: utf8(key), value }], failure: [] });
}

Deno.test("an informer gets past a revision that is so large that the apiserver ends the watch after it", async () => {
  await using api = await start();
  const write = (name: string) => put(api, prefix + name, name, megabyte);
  for (let i = 0; i * megabyte <= limits.watcherPendingBytes; i++) await write(`old${i}`);
  const isReachable = Promise.withResolvers<void>();
  using started = await startInformer(api, {}, isReachable.promise);
  const key = utf8(prefix);
  await api.store.txn({ compare: [], success: [{ kind: "delete", key, rangeEnd: prefixEnd(key) }], failure: [] });
  // These writes push the deletions out of the ring buffer, so that the watch reads the store's history.
  for (let i = 0; i * megabyte <= limits.ringBytes; i++) await write("new");
  isReachable.resolve();
  const names = () => started.informer.list().map(({ metadata }) => metadata?.name).join();
  for (let i = 0; i < 20 && names() !== "new"; i++) await api.time.advance(100);
  assert.equal(names(), "new", started.paths.join("\n"));
});

Deno.test("caughtUp() of an informer whose watch is only quiet does not list everything again", async () => {
  await using api = await start();
  using started = await startInformer(api, { gatherMs: 0 });
  await api.time.advance(100);
  await put(api, "/elsewhere", "other");
  const caughtUp = started.informer.caughtUp();
  for (let i = 0; i < 10; i++) await api.time.advance(100);
  await caughtUp;
  assert.equal(started.paths.filter((path) => !/watch=|limit=/.test(path)).length, 1, started.paths.join("\n"));
});
