/** Counts what simulated components wait with, so that a run can fail when that grows while a fault lasts. */
import { getEventListeners } from "node:events";
import type { World } from "./world.ts";

type Counted = Pick<World, "pendingTimers">;

/** How each thing is counted, and the growth over one interval that is taken for chance: requests come and go. */
const counters = [
  { name: "timers", tolerated: 10, count: (world: Counted) => world.pendingTimers },
  {
    name: "listeners",
    tolerated: 10,
    count: async () =>
      (await liveInstances<AbortSignal>("AbortSignal")).flatMap((signal) => getEventListeners(signal, "abort")).length,
  },
  // Each call that waits, each entry of a queue and each race that is not over keeps a promise.
  { name: "waiters", tolerated: 40, count: async () => (await liveInstances("Promise")).length },
];
const intervalsMax = 4;

/** Every object of a global class that survives a garbage collection, in this whole isolate. */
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
 * Lets a fault last for up to four intervals after a first one, in which queues and back-offs reach their limits. No other
 * world may run in this isolate meanwhile.
 * @param advance runs the world for one interval
 * @throws Error if pending timers, abort listeners or waiting promises grew in each of them
 */
export async function assertNothingGrows(world: Counted, advance: () => Promise<void>): Promise<void> {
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
