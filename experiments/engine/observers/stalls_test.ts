import assert from "node:assert/strict";
import { VirtualTime } from "../../../client/testing.ts";
import { StallMonitor } from "./stalls.ts";

Deno.test("StallMonitor reports the stalls within a run, and neither a short delay nor a stall outside it", async () => {
  const time = new VirtualTime();
  let pausedMs = 0;
  const clock = { ...time.clock, monotonic: () => time.clock.monotonic() + pausedMs };
  using monitor = new StallMonitor({ clock, timers: time.timers });
  async function pause(ms: number): Promise<number> {
    pausedMs += ms;
    await time.advance(1_000);
    return clock.monotonic();
  }
  const originMs = await pause(9_000);
  assert.deepEqual(monitor.caveats(originMs, await pause(100)), []);
  assert.match(monitor.caveats(originMs, await pause(4_000)).join(), /stalled for 4\.0 s/);
  const endMs = await pause(600);
  await pause(9_000);
  assert.match(monitor.caveats(originMs, endMs).join(), /stalled 2 times, for up to 4\.0 s/);
});
