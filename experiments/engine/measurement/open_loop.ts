import type { Clock, Timer, Timers } from "../../../platform/mod.ts";

export interface Pace {
  readonly perSecond: number;
  /** The time between two batches. */
  readonly everyMs?: number;
}

const defaultTickMs = 5;

/**
 * Calls `send` at a fixed rate, whether or not earlier calls have finished. Call i is due at i / rate. `flush` makes the
 * calls that are due without waiting for the next batch.
 */
export function startOpenLoop(
  { perSecond, everyMs = defaultTickMs }: Pace,
  { send, afterTick }: { send(dueAt: number): void; afterTick?(): void },
  { clock, timers }: { readonly clock: Clock; readonly timers: Timers },
): { cancel(): void; flush(): void } {
  const startedAt = clock.monotonic();
  let sent = 0;
  let timer: Timer;
  function flush(): void {
    const dueCount = Math.floor((clock.monotonic() - startedAt) * perSecond / 1_000 + 1e-9);
    while (sent < dueCount) send(startedAt + ++sent * 1_000 / perSecond);
  }
  function tick(): void {
    // The next tick is scheduled first, so that a callback can cancel it.
    timer = timers.schedule(everyMs, tick);
    flush();
    afterTick?.();
  }
  tick();
  return { cancel: () => timer.cancel(), flush };
}

export interface Arrivals {
  readonly count: number;
  /** The milliseconds from the start at which a call is due. They never decrease. */
  readonly dueAt: (index: number) => number;
  readonly signal?: AbortSignal | undefined;
}

/** Starts each call at its own time, whether or not earlier ones have finished, and stops at the first failure. */
export async function runOpenLoop(
  { count, dueAt, signal }: Arrivals,
  call: (index: number, dueAtMs: number) => Promise<unknown>,
  { clock, timers }: { readonly clock: Clock; readonly timers: Timers },
): Promise<void> {
  const startedAtMs = clock.monotonic();
  const inFlight = new Set<Promise<unknown>>();
  const failure = new AbortController();
  const stop = AbortSignal.any([failure.signal, ...signal ? [signal] : []]);
  for (let i = 0; i < count; i++) {
    const dueAtMs = startedAtMs + dueAt(i);
    // A timer may fire early, and a call that began before it was due would look faster than it was.
    while (!stop.aborted && clock.monotonic() < dueAtMs) {
      await timers.sleep(dueAtMs - clock.monotonic(), stop).catch(() => {});
    }
    if (stop.aborted) break;
    const done = call(i, dueAtMs).catch((error) => failure.abort(error)).finally(() => inFlight.delete(done));
    inFlight.add(done);
  }
  await Promise.all(inFlight);
  stop.throwIfAborted();
}
