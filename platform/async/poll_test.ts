import assert from "node:assert/strict";
import type { Platform } from "../mod.ts";
import { poll, PollTimeoutError, pollUntil } from "./mod.ts";

/** A clock that advances only by sleeping. */
function virtualTime(): Pick<Platform, "clock" | "timers"> {
  let nowMs = 0;
  return {
    clock: { now: () => nowMs, monotonic: () => nowMs },
    timers: { schedule: () => assert.fail("not used"), sleep: async (delayMs) => void (nowMs += delayMs) },
  };
}

const options = { timeoutMs: 100, intervalMs: 40 };

Deno.test("poll() returns the first result that is not false, null or undefined", async () => {
  const results = [false, null, undefined, 0, 1];
  assert.equal(await poll(virtualTime(), options, () => results.shift()), 0);
});

Deno.test("pollUntil() checks once more after the deadline, then names what it waited for", async () => {
  const time = virtualTime();
  const checks: number[] = [];
  await assert.rejects(
    pollUntil(time, { ...options, description: () => `check ${checks.length}` }, () => {
      checks.push(time.clock.monotonic());
    }),
    new PollTimeoutError("Timed out after 0.1 s waiting for check 4"),
  );
  assert.deepEqual(checks, [0, 40, 80, 120]);
});

Deno.test("poll() rejects with the abort reason of its signal, or with the error that the check throws", async () => {
  const signal = AbortSignal.abort(new Error("stopped"));
  await assert.rejects(poll(virtualTime(), { ...options, signal }, () => true), /stopped/);
  await assert.rejects(poll(virtualTime(), options, () => Promise.reject(new Error("broken"))), /broken/);
});
