import type { Timers } from "../mod.ts";

/** Disposal cancels the timer, so declare it with `using`. @param reason defaults to an AbortError */
export function abortAfter(
  timers: Pick<Timers, "schedule">,
  delayMs: number,
  reason?: () => unknown,
): Disposable & { readonly signal: AbortSignal } {
  const controller = new AbortController();
  const timer = timers.schedule(delayMs, () => controller.abort(reason?.()));
  return { signal: controller.signal, [Symbol.dispose]: () => timer.cancel() };
}

/** Waits for `promise`, or after `delayMs` returns or throws what `onTimeout` does. The work itself is not stopped. */
export async function raceTimeout<T, F>(
  timers: Pick<Timers, "schedule">,
  delayMs: number,
  promise: Promise<T>,
  onTimeout: () => F,
): Promise<T | F> {
  const timeout = Promise.withResolvers<F>();
  const timer = timers.schedule(delayMs, () => {
    try {
      timeout.resolve(onTimeout());
    } catch (error) {
      timeout.reject(error);
    }
  });
  try {
    return await Promise.race([promise, timeout.promise]);
  } finally {
    timer.cancel();
  }
}
