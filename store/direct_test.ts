import assert from "node:assert/strict";
import { utf8 } from "../base/bytes.ts";
import { createMetrics } from "../platform/metrics.ts";
import { settle, testRandom, VirtualTime } from "../platform/testing.ts";
import { callMetrics } from "./call_metrics.ts";
import { DirectAccess } from "./direct.ts";
import { StoreFront } from "./front.ts";
import { storeLimits } from "./limits.ts";
import { createLocalStore } from "./local.ts";

const key = utf8("a");

function openStore() {
  const time = new VirtualTime();
  const front = createLocalStore({ clock: time, timers: time, random: testRandom(1) });
  assert.ok(front instanceof StoreFront);
  const access = new DirectAccess({ front, metrics: callMetrics(createMetrics()), nextTurn: () => time.sleep(1) });
  const put = (bytes: number) =>
    front.txn({ compare: [], success: [{ kind: "put", key, value: new Uint8Array(bytes) }], failure: [] });
  return { time, access, put };
}

Deno.test("an in-process store watch receives a long history in batches over several event loop turns", async () => {
  const { time, access, put } = openStore();
  const bytes = storeLimits.connectionCongestedBytes / 8;
  for (let i = 0; i < 30; i++) await put(bytes);
  let count = 0;
  access.watch({ key, startRevision: 1 }, { onEvents: (events) => count += events.length, onClose() {} });
  await settle();
  assert.ok(count > 0 && count < 16, `${count} events in one turn`);
  await time.advance(1_000);
  assert.equal(count, 30);
});

Deno.test("an exception in an in-process store watcher ends its watch, and does not fail the write", async () => {
  const { access, put } = openStore();
  const codes: unknown[] = [];
  access.watch({ key }, { onEvents: () => assert.fail("bug"), onClose: (error) => codes.push(error?.code) });
  await settle();
  for (let i = 0; i < 2; i++) assert.ok((await put(1)).succeeded);
  assert.deepEqual(codes, ["Unavailable"]);
});
