/** Workers that a key gives up while it waits for another program, so that a program that hangs delays no other key. */
import { processKey, type WorkQueue } from "../client/workqueue.ts";
import type { Log } from "../platform/mod.ts";

/**
 * Like `runWorkers`, but a call of `leave` lets the worker take the next key, while `process` goes on. The queue hands
 * out each key only once at a time, so the number of keys bounds the work that is under way.
 */
export async function runSpareWorkers(
  queue: WorkQueue<string>,
  workers: number,
  process: (key: string, leave: () => void) => Promise<void>,
  log: Log,
): Promise<void> {
  const underWay = new Set<Promise<void>>();
  async function work(): Promise<void> {
    for (let key; (key = await queue.get()) !== undefined;) {
      const { promise: isFree, resolve: leave } = Promise.withResolvers<void>();
      const processed = processKey(queue, key, (own) => process(own, leave), log).finally(() => {
        underWay.delete(processed);
        leave();
      });
      underWay.add(processed);
      await isFree;
    }
  }
  await Promise.all(Array.from({ length: workers }, work));
  await Promise.all(underWay);
}
