import assert from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import { pods } from "../../../api/resources.ts";
import { createFakeApi, settle, silentLog, testRandom, VirtualTime } from "../../../client/testing.ts";
import type { RestClient } from "../../../client/types.ts";
import { TargetObjectCache } from "./fault_targets.ts";

function setUp() {
  const time = new VirtualTime();
  const api = createFakeApi({ clock: time.clock });
  const state = { hasProcesses: true, hasQuorum: true };
  const client: RestClient = {
    ...api.client,
    list: (info, options) => state.hasQuorum ? api.client.list(info, options) : Promise.reject(new Error("no quorum")),
  };
  const cache = new TargetObjectCache(() => {}, {
    clock: time.clock,
    timers: time.timers,
    random: testRandom(1),
    log: silentLog,
    client,
    hasProcesses: async () => state.hasProcesses,
  });
  return {
    time,
    api,
    state,
    cache,
    create: (name: string, status: NonNullable<Pod["status"]>) =>
      api.client.create<Pod>(pods, { metadata: { name, namespace: "default" }, status }),
    addresses: async () =>
      (await cache.pods("default", {})).map(({ metadata, status }) => `${metadata?.name} ${status?.podIP}`),
  };
}

Deno.test("a pod that is deleted by force stays a target of faults until its processes have ended", async () => {
  const { time, api, state, cache, create, addresses } = setUp();
  using _cache = cache;
  await create("db-0", { phase: "Running", podIP: "10.64.1.7" });
  assert.deepEqual(await addresses(), ["db-0 10.64.1.7"]);
  await api.client.delete(pods, "db-0", "default");
  await time.advance(5_000);
  assert.deepEqual(await addresses(), ["db-0 10.64.1.7"]);
  state.hasProcesses = false;
  await time.advance(1_500);
  assert.deepEqual(await addresses(), []);
});

Deno.test("the address that a kubelet announces wins over the API, also over another pod's stale status", async () => {
  const { cache, create, addresses } = setUp();
  using _cache = cache;
  await create("old", { phase: "Running", podIP: "10.64.1.7" });
  const starting = await create("new", { phase: "Pending" });
  await addresses();
  cache.announce({ ...starting, status: { phase: "Pending", podIP: "10.64.1.7" } });
  assert.deepEqual(await addresses(), ["new 10.64.1.7", "old undefined"]);
});

Deno.test("a cache that cannot show that it has caught up with the API refuses lookups until it can", async () => {
  const { time, state, cache, addresses } = setUp();
  using _cache = cache;
  await addresses();
  state.hasQuorum = false;
  cache.catchUp();
  const refused = assert.rejects(addresses(), /the API does not respond/);
  await time.advance(2_500);
  await refused;
  state.hasQuorum = true;
  await time.advance(500);
  await settle();
  assert.deepEqual(await addresses(), []);
});
