import type { Clock, Timers } from "../mod.ts";
import { createSleep } from "../sleep.ts";

/** The longest delay that setTimeout accepts. Longer delays use a chain of timers. */
const maxDelayMs = 0x7fffffff;

export function createClock(): Clock {
  return { now: () => Date.now(), monotonic: () => performance.now() };
}

/** Returns milliseconds since the epoch with their fraction. The processes of a machine agree on it unless its clock is set. */
export function preciseNow(): number {
  return performance.timeOrigin + performance.now();
}

export function createTimers(): Timers {
  function schedule(delayMs: number, fn: () => void): { cancel(): void } {
    let remainingMs = Math.max(0, delayMs);
    let id: ReturnType<typeof setTimeout> | undefined;
    function arm(): void {
      const step = Math.min(remainingMs, maxDelayMs);
      remainingMs -= step;
      id = setTimeout(remainingMs > 0 ? arm : fn, step);
    }
    arm();
    return { cancel: () => clearTimeout(id) };
  }
  return { schedule, sleep: createSleep(schedule) };
}
