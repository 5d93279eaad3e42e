import assert from "node:assert/strict";
import { untilQuiet } from "./cpu_time.ts";

Deno.test("untilQuiet() waits for half a quiet second, for 10 s at most, and only once where CPU time is unknown", async () => {
  for (const [busyMs, expectedMs] of [[0, 500], [1_500, 2_000], [Infinity, 10_000], [NaN, 500]] as const) {
    let nowMs = 0;
    await untilQuiet(() => Math.min(nowMs, busyMs) / 1_000, async (ms) => void (nowMs += ms));
    assert.equal(nowMs, expectedMs);
  }
});
