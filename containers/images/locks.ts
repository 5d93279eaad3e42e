import { backoffMs } from "../../base/backoff.ts";
import type { Disk, DiskLock, Timers } from "../../platform/mod.ts";

const pollBackoff = { initialMs: 5, maxMs: 250 };

/** Locks by name between all processes that use one directory. A process that ends, however that is, lets go of its own. */
export class Locks {
  readonly #disk: Disk;
  readonly #timers: Timers;
  readonly #directory: string;

  /** @param directory is there */
  constructor(disk: Disk, timers: Timers, directory: string) {
    this.#disk = disk;
    this.#timers = timers;
    this.#directory = directory;
  }

  async exclusive<T>(name: string, body: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    return await this.#holding(name, false, body, signal);
  }

  async shared<T>(name: string, body: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    return await this.#holding(name, true, body, signal);
  }

  /** Null when somebody else has it: `body` has not run. */
  async ifFree<T>(name: string, body: () => Promise<T>): Promise<T | null> {
    const lock = await this.#disk.tryLock(this.#pathOf(name), { shared: false });
    if (lock === null) return null;
    try {
      return await body();
    } finally {
      lock.release();
    }
  }

  #pathOf(name: string): string {
    return `${this.#directory}/${name}`;
  }

  async #holding<T>(name: string, shared: boolean, body: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    const lock = await this.take(name, { shared, signal });
    try {
      return await body();
    } finally {
      lock.release();
    }
  }

  /** Asks again and again: a wait in the kernel would hold a thread, and could not be called off. */
  async take(
    name: string,
    { shared, signal }: { readonly shared: boolean; readonly signal?: AbortSignal | undefined },
  ): Promise<DiskLock> {
    for (let retry = 0;; retry++) {
      signal?.throwIfAborted();
      const lock = await this.#disk.tryLock(this.#pathOf(name), { shared });
      if (lock !== null) return lock;
      await this.#timers.sleep(backoffMs(pollBackoff, retry), signal);
    }
  }
}
