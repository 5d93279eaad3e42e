import assert from "node:assert/strict";
import { VirtualTime } from "../platform/testing.ts";
import { IdleEvictingCache } from "./idle_cache.ts";

function counted(cache: IdleEvictingCache): { ask: () => { made: number }; made: () => number } {
  let count = 0;
  return { ask: cache.lazily(() => ({ made: ++count })).get, made: () => count };
}

Deno.test("IdleEvictingCache computes a value once while it is in use, and again after twice the idle time without a read", async () => {
  const time = new VirtualTime();
  const cache = new IdleEvictingCache(time, { idleMs: 100, max: 8 });
  const { ask, made } = counted(cache);
  assert.equal(made(), 0);
  for (let i = 0; i < 10; i++) {
    assert.equal(ask().made, 1);
    await time.advance(90);
  }
  await time.advance(200);
  assert.equal(cache.size, 0);
  assert.equal(ask().made, 2);
  cache.stop();
  assert.equal(cache.size, 0);
});

Deno.test("IdleEvictingCache stays within its size limit by evicting entries that were not read recently", async () => {
  const time = new VirtualTime();
  const cache = new IdleEvictingCache(time, { idleMs: 100, max: 2 });
  const a = counted(cache);
  const b = counted(cache);
  const c = counted(cache);
  a.ask();
  b.ask();
  await time.advance(100);
  a.ask();
  c.ask();
  assert.equal(cache.size, 2);
  a.ask();
  assert.deepEqual([a.made(), b.made(), c.made()], [1, 1, 1]);
  b.ask();
  assert.deepEqual([a.made(), b.made(), c.made()], [1, 2, 1]);
  assert.equal(cache.size, 2);
  cache.stop();
});
