import assert from "node:assert/strict";
import { admin, start } from "../../apiserver/testing.ts";
import type { Transport } from "../../client/mod.ts";
import { measureMemoryPerCrd } from "./definitions.ts";
import { cachedObjectOverhead } from "./memory.ts";
import { idleWatchBytes } from "./watch_memory.ts";
import { type ApiTarget, createPods, listPods, measureWatchFanout } from "./steps.ts";

Deno.test("the apiserver benchmark's create, list and watch fan-out steps do real work and report non-zero figures", async () => {
  await using server = await start();
  const account = { apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "default" } };
  assert.equal((await server.post("/api/v1/namespaces/default/serviceaccounts", account)).code, 201);
  const transport: Transport = (path, { method, headers, body }) =>
    server.raw(method, path, { as: admin, headers, ...(body === undefined ? {} : { body }) });
  const target: ApiTarget = { transports: [transport], cpu: () => Promise.resolve({ all: 0, first: 0 }) };
  const created = await createPods(target, { count: 20, clients: 4, prefix: "pod" });
  assert.equal(created.samplesMs.length, 20);
  const { body } = await server.get("/api/v1/namespaces/default/pods");
  assert.equal(body.items.length, 20);
  for (const item of body.items) {
    const { length } = JSON.stringify(item);
    assert.ok(length > 1_800 && length < 2_600, `a pod has ${length} bytes`);
  }
  const listed = await listPods(target, 2);
  assert.equal(listed.samplesMs.length, 2);
  assert.ok((listed.figures["megabytes"] ?? 0) > 20 * 1_800 / 1e6);
  let opened = 0;
  const fanned = await measureWatchFanout(target, {
    watchers: 10,
    events: 6,
    clients: 3,
    opened: async () => void opened++,
  });
  assert.equal(opened, 1);
  assert.ok((fanned.figures["perSecond"] ?? 0) > 0);
  assert.ok((fanned.figures["eventsPerChunk"] ?? 0) >= 1);
});

Deno.test("idleWatchBytes() measures between 500 bytes and 16 KiB of memory per idle watch", async () => {
  const bytes = await idleWatchBytes(300);
  assert.ok(bytes > 500 && bytes < 16 * 1_024, `${bytes}`);
});

Deno.test("cachedObjectOverhead() measures a watch cache's memory at one to four times the objects' encoded size", async () => {
  const { factor, bytesPerObject } = await cachedObjectOverhead(500);
  assert.ok(factor > 1 && factor < 4, `${factor}`);
  assert.ok(bytesPerObject > 1_400);
});

Deno.test("an unused CRD takes less apiserver memory than seven times the size of its definition", async () => {
  const { text, defined, used, idle } = await measureMemoryPerCrd(10, 1);
  assert.ok(text > 20_000 && text < 500_000, `${text}`);
  assert.ok(defined < 5 * text && idle < 7 * text, `${defined} or ${idle} for ${text}`);
  assert.ok(used > idle, `${used} > ${idle}`);
});
