import { raceTimeout } from "../../platform/async/mod.ts";
import type { Timers } from "../../platform/mod.ts";
import { limits } from "../limits.ts";

/**
 * Queues the writers of one object after they have conflicted; `n` concurrent writers would otherwise need `n * n`
 * attempts. It is not a mutex: a writer that has waited long enough goes ahead, because the one before it may be
 * waiting for a webhook that writes the same object.
 */
export class Turns {
  readonly #timers: Timers;
  /** When the last one in each queue is done. */
  readonly #last = new Map<string, Promise<void>>();

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** Resolves when it is the caller's turn. @returns ends it */
  async take(key: string): Promise<() => void> {
    const before = this.#last.get(key);
    const { promise: done, resolve } = Promise.withResolvers<void>();
    this.#last.set(key, done);
    if (before !== undefined) await raceTimeout(this.#timers, limits.turnWaitMs, before, () => {});
    return () => {
      if (this.#last.get(key) === done) this.#last.delete(key);
      resolve();
    };
  }
}
