/** Detects leaks of timers, listeners and promises in simulated components during a lasting fault. */
import { getEventListeners } from "node:events";
import type { World } from "./world.ts";

type Counted = Pick<World, "pendingTimers">;

/** The resources to count. `tolerated` is the growth per interval that is treated as noise. */
const counters = [
  { name: "timers", tolerated: 10, count: (world: Counted) => world.pendingTimers },
  {
    name: "listeners",
    tolerated: 10,
    count: async () =>
      (await liveInstances<AbortSignal>("AbortSignal")).flatMap((signal) => getEventListeners(signal, "abort")).length,
  },
  // Every pending call, queue entry and unfinished race holds a promise.
  { name: "waiters", tolerated: 40, count: async () => (await liveInstances("Promise")).length },
];
const intervalsMax = 4;

/** Returns all instances of a global class in this isolate that survive a garbage collection. */
async function liveInstances<T>(className: string): Promise<T[]> {
  const session = new (await import("node:inspector/promises")).Session();
  session.connect();
  try {
    const { result } = await session.post("Runtime.evaluate", { expression: `${className}.prototype` });
    const { objects } = await session.post("Runtime.queryObjects", { prototypeObjectId: result.objectId ?? "" });
    const functionDeclaration = "function () { globalThis.liveInstances = this; }";
    await session.post("Runtime.callFunctionOn", { objectId: objects.objectId ?? "", functionDeclaration });
    return Reflect.get(globalThis, "liveInstances").splice(0);
  } finally {
    Reflect.deleteProperty(globalThis, "liveInstances");
    session.disconnect();
  }
}

/**
 * Checks that a lasting fault leaks nothing. It runs one warm-up interval, in which queues and back-offs reach their
 * limits, and up to four measured ones. No other world may run in this isolate meanwhile.
 * @param advance runs the world for one interval
 * @throws Error if pending timers, abort listeners or promises grew in every measured interval
 */
export async function assertNoAsyncLeaks(world: Counted, advance: () => Promise<void>): Promise<void> {
  let growing = counters.map((counter) => ({ ...counter, counts: [] as number[] }));
  for (let interval = 0; interval <= intervalsMax && growing.length > 0; interval++) {
    await advance();
    for (const { count, counts } of growing) counts.push(await count(world));
    growing = growing.filter(({ counts, tolerated }) =>
      (counts.at(-1) ?? 0) - (counts.at(-2) ?? -Infinity) > tolerated
    );
  }
  const found = growing.map(({ name, counts }) => `${name} grow while the fault lasts: ${counts.join(", ")}`);
  if (found.length > 0) throw new Error(found.join("; "));
}
