import assert from "node:assert/strict";
import { abortAfter, raceTimeout } from "./mod.ts";

/** Timers that fire when the test says so. */
function manualTimers() {
  const pending = new Set<() => void>();
  return {
    pending,
    fire: () => pending.forEach((fn) => fn()),
    schedule(_delayMs: number, fn: () => void) {
      pending.add(fn);
      return { cancel: () => void pending.delete(fn) };
    },
  };
}

Deno.test("abortAfter() aborts with its reason, and cancels its timer at the end of the scope", () => {
  const timers = manualTimers();
  {
    using deadline = abortAfter(timers, 10, () => "late");
    assert.equal(deadline.signal.aborted, false);
    timers.fire();
    assert.equal(deadline.signal.reason, "late");
  }
  assert.equal(timers.pending.size, 0);
});

Deno.test("raceTimeout() returns the result, the fallback or the fallback's exception, and leaves no timer", async () => {
  const timers = manualTimers();
  const never = new Promise<never>(() => {});
  assert.equal(await raceTimeout(timers, 10, Promise.resolve(1), () => 2), 1);
  const fallback = raceTimeout(timers, 10, never, () => 2);
  const failure = raceTimeout(timers, 10, never, () => assert.fail("late"));
  timers.fire();
  await assert.rejects(failure, /late/);
  assert.equal(await fallback, 2);
  assert.equal(timers.pending.size, 0);
});
