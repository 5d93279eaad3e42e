/** Prints what assertNoAsyncLeaks() says about a retry loop that cleans up, and about three that leak. */
import type { Timers } from "../../mod.ts";
import { assertNoAsyncLeaks, createWorld } from "../mod.ts";

/** Holds a world in which `attempt` is made ten times a second, with a signal and a promise that outlast it. */
async function hold(attempt: (timers: Timers, signal: AbortSignal, never: Promise<void>) => unknown): Promise<void> {
  const world = createWorld({ seed: 1 });
  const { timers } = world.host("a").platform;
  const { signal } = new AbortController();
  const never = new Promise<void>(() => {});
  const retry = () => void (attempt(timers, signal, never), timers.schedule(100, retry));
  retry();
  await assertNoAsyncLeaks(world, () => world.run(world.nowMs + 10_000));
}

const attempts: Parameters<typeof hold>[0][] = [
  (timers, signal) => timers.sleep(5_000, signal),
  (timers) => timers.schedule(3_600_000, () => {}),
  (_, signal) => signal.addEventListener("abort", () => {}),
  (timers, _, never) => Promise.race([timers.sleep(1), never]),
];
for (const attempt of attempts) console.log(await hold(attempt).then(() => "passed", String));
