import assert from "node:assert/strict";
import { wasNotSent } from "./errors.ts";
import { RateLimiter } from "./rate_limiter.ts";
import { VirtualTime } from "./testing.ts";

/** Returns the times at which `count` simultaneous callers are admitted, in the order of their calls. */
async function admissionTimes(limiter: RateLimiter, time: VirtualTime, count: number): Promise<number[]> {
  const startedAt = time.monotonic();
  const times = Array.from({ length: count }, () => limiter.wait().then(() => time.monotonic() - startedAt));
  await time.advance(60_000);
  return await Promise.all(times);
}

Deno.test("RateLimiter admits a burst at once and the rest at its rate, and saves no more than a burst", async () => {
  const time = new VirtualTime();
  const limiter = new RateLimiter({ qps: 4, burst: 2 }, time);
  assert.deepEqual(await admissionTimes(limiter, time, 5), [0, 0, 250, 500, 750]);
  assert.deepEqual(await admissionTimes(limiter, time, 4), [0, 0, 250, 500]);
  assert.equal(time.pending, 0);
});

Deno.test("RateLimiter keeps a rate whose interval is no whole number of milliseconds", async () => {
  const time = new VirtualTime();
  const times = await admissionTimes(new RateLimiter({ qps: 300, burst: 1 }, time), time, 301);
  assert.ok(Math.abs((times.at(-1) ?? 0) - 1_000) <= 1, String(times.at(-1)));
});

Deno.test("RateLimiter.rejectWaiting() fails the waiting requests as not sent, and later ones pass", async () => {
  const time = new VirtualTime();
  const limiter = new RateLimiter({ qps: 1, burst: 1 }, time);
  await limiter.wait();
  const waiting = limiter.wait();
  limiter.rejectWaiting();
  await assert.rejects(waiting, wasNotSent);
  assert.equal(time.pending, 0);
  assert.deepEqual(await admissionTimes(limiter, time, 1), [1_000]);
});
