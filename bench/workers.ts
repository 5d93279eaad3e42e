import { pollUntil } from "../platform/async/mod.ts";
import { createClock, createTimers } from "../platform/deno/clock.ts";

export { inParallel } from "../platform/async/mod.ts";

export const realTime = { clock: createClock(), timers: createTimers() };

/** Calls `attempt` until it does not throw. */
export async function eventually<T>(what: string, attempt: () => Promise<T>, timeoutMs = 30_000): Promise<T> {
  let failure: unknown;
  const options = { timeoutMs, intervalMs: 5, description: () => `${what}: ${failure}` };
  const succeeded = () => attempt().then((value) => ({ value }), (error) => void (failure = error));
  return (await pollUntil(realTime, options, succeeded)).value;
}
