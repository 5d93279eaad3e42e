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
  assert.match(monitor.caveats(originMs, await pause(4_000))[0]?.text ?? "", /stalled for 4\.0 s/);
  const endMs = await pause(600);
  await pause(9_000);
  assert.match(monitor.caveats(originMs, endMs)[0]?.text ?? "", /stalled 2 times, for up to 4\.0 s/);
});

Deno.test("a timer that is 30 ms late is a stall, and one of 500 ms is reported if over 30 ms of it are in the run", () => {
  const cases: [lateMs: number, originMs: number, isStall: boolean, caveats: number][] = [
    [29, 0, false, 0],
    [30, 0, true, 0],
    [499, 0, true, 0],
    [500, 489, true, 1],
    [500, 490, true, 0],
  ];
  for (const [lateMs, originMs, isStall, caveats] of cases) {
    const timers = new VirtualTime();
    const clock = new VirtualTime();
    using monitor = new StallMonitor({ clock, timers });
    clock.skip(20 + lateMs);
    timers.skip(20);
    assert.deepEqual(monitor.stalls, isStall ? [{ fromMs: 20, toMs: 20 + lateMs }] : []);
    assert.deepEqual(monitor.caveats(originMs, 1_000).length, caveats);
  }
});
