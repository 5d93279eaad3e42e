import assert from "node:assert/strict";
import { busyLoopLimitMs, hangLimitMs, heartbeatMs, type ThreadSample, Watchdog } from "./watchdog.ts";

function running(): Watchdog {
  const watchdog = new Watchdog();
  watchdog.processStarted(false);
  watchdog.heartbeat();
  return watchdog;
}

/** For how long a process is silent until it counts as stuck; null: not within an hour. */
function stuckAfterMs(watchdog: Watchdog, state: string, cpuShare: number, isPaused = false): number | null {
  for (let ms = heartbeatMs; ms <= 3_600_000; ms += heartbeatMs) {
    const sample: ThreadSample = { state, cpuMs: 1_000_000 + ms * cpuShare, isPaused };
    if (watchdog.check(() => sample).kind === "stuck") return ms;
  }
  return null;
}

function assertAbout(ms: number | null, expectedMs: number): void {
  assert.ok(ms !== null && ms >= expectedMs && ms <= expectedMs + 3 * heartbeatMs, `${ms} is not about ${expectedMs}`);
}

Deno.test("Watchdog measures a busy loop in CPU time, so a process with a tenth of a core gets ten times as long", () => {
  assertAbout(stuckAfterMs(running(), "R", 1), busyLoopLimitMs);
  assertAbout(stuckAfterMs(running(), "R", 0.1), 10 * busyLoopLimitMs);
  assert.equal(stuckAfterMs(running(), "R", 0), null);
});

Deno.test("Watchdog detects a process that is blocked or stopped, unless it is paused on purpose or debugged", () => {
  assertAbout(stuckAfterMs(running(), "S", 0), hangLimitMs);
  assertAbout(stuckAfterMs(running(), "T", 0), hangLimitMs);
  assert.equal(stuckAfterMs(running(), "T", 0, true), null);
  assert.equal(stuckAfterMs(running(), "t", 0), null);
});

Deno.test("Watchdog reports a process that waits for a disk, never kills it, and clears the report at a heartbeat", () => {
  const watchdog = running();
  assert.equal(stuckAfterMs(watchdog, "D", 0), null);
  assert.equal(watchdog.health.kind, "unresponsive");
  watchdog.heartbeat();
  assert.equal(watchdog.check(() => assert.fail("a process that is heard is not sampled")).kind, "responsive");
});

Deno.test("Watchdog allows a longer hang timeout during start-up, and doubles it after each restart", () => {
  const starting = new Watchdog();
  starting.processStarted(false);
  assertAbout(stuckAfterMs(starting, "R", 1), 8 * busyLoopLimitMs);
  const watchdog = running();
  for (const factor of [1, 2, 4, 8, 8]) {
    assertAbout(stuckAfterMs(watchdog, "R", 1), factor * busyLoopLimitMs);
    watchdog.processStarted(false);
    watchdog.heartbeat();
  }
});

Deno.test("Watchdog does not flag a process adopted from an earlier supervisor as hung until it has sent a heartbeat", () => {
  const watchdog = new Watchdog();
  watchdog.processStarted(true);
  assert.equal(stuckAfterMs(watchdog, "S", 0), null);
  watchdog.heartbeat();
  assertAbout(stuckAfterMs(watchdog, "S", 0), hangLimitMs);
});

Deno.test("Watchdog does not ping a process that sleeps in its event loop, and pings a hung one once", () => {
  const watchdog = running();
  let pings = 0;
  let isIdle = true;
  watchdog.usePings({ ping: () => pings++, isIdle: () => isIdle });
  assert.equal(stuckAfterMs(watchdog, "S", 0), null);
  assert.equal(pings, 1);
  isIdle = false;
  assert.equal(stuckAfterMs(watchdog, "S", 0), hangLimitMs);
  assert.equal(pings, 2);
});

Deno.test("Watchdog keeps a process that is never seen idle, as long as it answers pings", () => {
  const watchdog = running();
  watchdog.usePings({ ping: () => watchdog.heartbeat(), isIdle: () => false });
  assert.equal(stuckAfterMs(watchdog, "R", 1), null);
});
