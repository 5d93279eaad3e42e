/** Runs tasks one at a time, in the order of the calls. It is not re-entrant. */
export class Mutex {
  #tail: Promise<void> = Promise.resolve();

  /** Runs `task` after all earlier tasks, and never synchronously. A failure rejects this call only. */
  run<T>(task: () => T | PromiseLike<T>): Promise<T> {
    const result = this.#tail.then(task);
    this.#tail = result.then(ignore, ignore);
    return result;
  }

  /** Resolves when all tasks queued so far have finished. It never rejects. */
  idle(): Promise<void> {
    return this.#tail;
  }
}

/** One {@linkcode Mutex} per key. A key takes memory only while it has tasks. */
export class KeyedMutex<K = string> {
  readonly #tails = new Map<K, Promise<void>>();

  get size(): number {
    return this.#tails.size;
  }

  run<T>(key: K, task: () => T | PromiseLike<T>): Promise<T> {
    const result = (this.#tails.get(key) ?? Promise.resolve()).then(task);
    const tail = result.catch(ignore).then(() => {
      if (this.#tails.get(key) === tail) this.#tails.delete(key);
    });
    this.#tails.set(key, tail);
    return result;
  }
}

function ignore(): void {}
