import type { Clock, Timer, Timers } from "../../platform/mod.ts";

export interface Pace {
  readonly perSecond: number;
  /** The time between two batches. */
  readonly everyMs?: number;
}

const defaultTickMs = 5;

/** Calls `send` at a fixed rate, whether or not earlier calls have finished. Call i is due at i / rate. */
export function startOpenLoop(
  { perSecond, everyMs = defaultTickMs }: Pace,
  { send, afterTick }: { send(dueAt: number): void; afterTick?(): void },
  { clock, timers }: { readonly clock: Clock; readonly timers: Timers },
): { cancel(): void } {
  const startedAt = clock.monotonic();
  let sent = 0;
  let timer: Timer;
  function tick(): void {
    // The next tick is scheduled first, so that a callback can cancel it.
    timer = timers.schedule(everyMs, tick);
    const dueCount = Math.floor((clock.monotonic() - startedAt) * perSecond / 1_000 + 1e-9);
    while (sent < dueCount) send(startedAt + ++sent * 1_000 / perSecond);
    afterTick?.();
  }
  tick();
  return { cancel: () => timer.cancel() };
}
