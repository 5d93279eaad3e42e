import { raceTimeout } from "../../platform/async/mod.ts";
import type { Timers } from "../../platform/mod.ts";
import { limits } from "../limits.ts";

/**
 * Queues the writers of an object after a conflict, so that n writers do not need n² attempts. Unlike a mutex, waiting
 * times out, because the holder may be blocked on a webhook that writes the same object.
 */
export class WriterQueue {
  readonly #timers: Timers;
  /** Maps each key to the completion promise of its last queued writer. */
  readonly #tails = new Map<string, Promise<void>>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Waits for the caller's turn, and returns a function that ends it. */
  async take(key: string): Promise<() => void> {
    const before = this.#tails.get(key);
    const { promise: done, resolve } = Promise.withResolvers<void>();
    this.#tails.set(key, done);
    if (before !== undefined) await raceTimeout(this.#timers, limits.turnWaitMs, before, () => {});
    return () => {
      if (this.#tails.get(key) === done) this.#tails.delete(key);
      resolve();
    };
  }
}
