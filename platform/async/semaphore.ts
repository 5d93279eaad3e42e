import { Deque } from "../../base/deque.ts";

/** Runs a bounded number of tasks at once. The others wait in the order of the calls. */
export class Semaphore {
  readonly #waiting = new Deque<() => void>();
  #free: number;

  constructor(permits: number) {
    this.#free = permits;
  }

  /** Runs `task` while it holds a permit. If one is free, the task starts synchronously. */
  async run<T>(task: () => Promise<T>): Promise<T> {
    if (this.#free > 0) this.#free--;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await task();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#free++;
      else next();
    }
  }
}

/**
 * Maps `items` with at most `limit` calls in flight, and returns the results in the order of the items.
 * After a failure no further call starts, and the promise rejects once the calls in flight have finished.
 */
export async function mapLimit<T, R>(
  items: readonly T[],
  limit: number,
  map: (item: T, index: number) => Promise<R>,
): Promise<R[]> {
  const results: R[] = [];
  const entries = items.entries();
  let failed = false;
  async function worker(): Promise<void> {
    for (const [index, item] of entries) {
      if (failed) return;
      try {
        results[index] = await map(item, index);
      } catch (error) {
        failed = true;
        throw error;
      }
    }
  }
  const outcomes = await Promise.allSettled(Array.from({ length: Math.min(limit, items.length) }, worker));
  for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
  return results;
}

/** Runs `call` for each index from 0 to count - 1, with at most `width` calls in flight. */
export async function inParallel(
  count: number,
  width: number,
  call: (index: number) => Promise<unknown>,
): Promise<void> {
  await mapLimit(Array.from({ length: count }), width, async (_, index) => void await call(index));
}
