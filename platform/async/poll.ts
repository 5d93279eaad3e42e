import type { Platform } from "../mod.ts";

export interface PollOptions {
  readonly timeoutMs: number;
  readonly intervalMs: number;
  /** Ends the wait early: the call rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
}

/** A check returns one of these values while its condition does not hold. Any other, such as 0 or "", ends the wait. */
type Pending = false | null | undefined;

export class PollTimeoutError extends Error {
  override readonly name = "PollTimeoutError";
}

/**
 * Calls `check` until it returns a result, or returns undefined after the timeout. The first check runs at once and the
 * last one at or after the deadline. An exception of `check` ends the wait. A check that hangs is not interrupted.
 */
export async function poll<T>(
  { clock, timers }: Pick<Platform, "clock" | "timers">,
  { timeoutMs, intervalMs, signal }: PollOptions,
  check: () => T | Pending | Promise<T | Pending>,
): Promise<T | undefined> {
  const deadline = clock.monotonic() + timeoutMs;
  for (;;) {
    signal?.throwIfAborted();
    const isLast = clock.monotonic() >= deadline;
    const result = await check();
    if (result !== false && result !== null && result !== undefined) return result;
    if (isLast) return undefined;
    await timers.sleep(intervalMs, signal);
  }
}

/**
 * Like {@linkcode poll}, but a timeout is an error. `description` completes "Timed out waiting for ...". If it is a
 * function, it is called at the timeout, so that it can report the last state seen.
 * @throws PollTimeoutError
 */
export async function pollUntil<T>(
  platform: Pick<Platform, "clock" | "timers">,
  options: PollOptions & { readonly description: string | (() => string) },
  check: () => T | Pending | Promise<T | Pending>,
): Promise<T> {
  const result = await poll(platform, options, check);
  if (result !== undefined) return result;
  const { description, timeoutMs } = options;
  const awaited = typeof description === "string" ? description : description();
  throw new PollTimeoutError(`Timed out after ${timeoutMs / 1000} s waiting for ${awaited}`);
}
