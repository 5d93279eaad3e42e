import { rejects } from "node:assert/strict";
import type { Timers } from "../mod.ts";
import { assertNoAsyncLeaks, createWorld } from "./mod.ts";

/** Holds a world in which `attempt` is made ten times a second, with a signal and a promise that outlast it. */
async function hold(attempt: (timers: Timers, signal: AbortSignal, never: Promise<void>) => unknown): Promise<void> {
  const world = createWorld({ seed: 1 });
  const { timers } = world.host("a").platform;
  const [{ signal }, never] = [new AbortController(), new Promise<void>(() => {})];
  const retry = () => void (attempt(timers, signal, never), timers.schedule(100, retry));
  retry();
  await assertNoAsyncLeaks(world, () => world.run(world.nowMs + 10_000));
}

Deno.test("assertNoAsyncLeaks() passes a retry loop that cleans up, and names the leaks of one that does not", async () => {
  await hold((timers, signal) => timers.sleep(5_000, signal));
  await rejects(hold((timers) => timers.schedule(3_600_000, () => {})), /^Error: timers grow [^;]+$/);
  await rejects(hold((_, signal) => signal.addEventListener("abort", () => {})), /^Error: listeners grow [^;]+$/);
  await rejects(hold((timers, _, never) => Promise.race([timers.sleep(1), never])), /^Error: waiters grow [^;]+$/);
});
