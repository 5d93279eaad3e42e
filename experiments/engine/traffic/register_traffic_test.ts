import assert from "node:assert/strict";
import { VirtualTime } from "../../../client/testing.ts";
import { startOpenLoop } from "../measurement/open_loop.ts";
import { paceOf } from "./register_traffic.ts";

Deno.test("a live load at a low rate is sent within a few milliseconds of its due times, although timers fire late", async () => {
  const time = new VirtualTime();
  const timers = { ...time.timers, schedule: (ms: number, run: () => void) => time.timers.schedule(ms + 1, run) };
  const delaysMs: number[] = [];
  const send = (dueAt: number) => void delaysMs.push(time.clock.monotonic() - dueAt);
  const loop = startOpenLoop(paceOf(20, "live"), { send }, { clock: time.clock, timers });
  await time.advance(3_010);
  loop.cancel();
  assert.equal(delaysMs.length, 60);
  assert.ok(Math.max(...delaysMs) <= 6, `${Math.max(...delaysMs)} ms`);
});
