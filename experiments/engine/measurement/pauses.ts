import { createClock, createTimers } from "../../../platform/deno/clock.ts";

const intervalMs = 200;

/** Returns a function for long computations, which lets signals and the progress line through a few times a second. */
export function pauses(onPause: (share?: number) => void = () => {}): (share?: number) => Promise<void> {
  const clock = createClock();
  const timers = createTimers();
  let pausedAtMs = clock.monotonic();
  return async (share) => {
    if (clock.monotonic() - pausedAtMs < intervalMs) return;
    onPause(share);
    await timers.sleep(0);
    pausedAtMs = clock.monotonic();
  };
}
