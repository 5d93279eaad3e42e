import { mapLimit, pollUntil } from "../platform/async/mod.ts";
import { createClock, createTimers } from "../platform/deno/clock.ts";

export const realTime = { clock: createClock(), timers: createTimers() };

/** Runs `call` for each index from 0 to count - 1, with at most `width` calls in flight. */
export async function inParallel(
  count: number,
  width: number,
  call: (index: number) => Promise<unknown>,
): Promise<void> {
  await mapLimit(Array.from({ length: count }), width, async (_, index) => void await call(index));
}

/** Calls `attempt` until it does not throw. */
export async function eventually<T>(what: string, attempt: () => Promise<T>, timeoutMs = 30_000): Promise<T> {
  let failure: unknown;
  const options = { timeoutMs, intervalMs: 5, description: () => `${what}: ${failure}` };
  const succeeded = () => attempt().then((value) => ({ value }), (error) => void (failure = error));
  return (await pollUntil(realTime, options, succeeded)).value;
}
