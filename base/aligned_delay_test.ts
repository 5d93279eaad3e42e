import assert from "node:assert/strict";
import fc from "fast-check";
import { alignedDelayMs } from "./aligned_delay.ts";

Deno.test("alignedDelayMs() makes timers that are set at different times fire at the same period boundary", () => {
  for (const nowMs of [7_000, 7_001, 7_500, 7_949]) assert.equal(nowMs + alignedDelayMs(nowMs, 1_000), 8_000);
});

Deno.test("alignedDelayMs() waits a full period when a periodic timer fired just before its boundary", () => {
  assert.equal(alignedDelayMs(7_999, 1_000), 1_000);
});

Deno.test("an aligned delay is never longer than its period, and never close to zero", () => {
  const times = fc.integer({ min: -(2 ** 45), max: 2 ** 45 });
  fc.assert(
    fc.property(times, fc.integer({ min: 1, max: 60_000 }), (nowMs, periodMs) => {
      const delayMs = alignedDelayMs(nowMs, periodMs);
      assert(delayMs <= periodMs && delayMs > periodMs / 20, `${delayMs}`);
    }),
    { seed: 1 },
  );
});
