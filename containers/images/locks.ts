import { backoffMs } from "../../base/backoff.ts";
import type { Disk, DiskLock, Timers } from "../../platform/mod.ts";

const pollBackoff = { initialMs: 5, maxMs: 250 };

/** Named file locks shared by all processes that use a directory. They are released when a process exits. */
export class Locks {
  readonly #disk: Disk;
  readonly #timers: Timers;
  readonly #directory: string;

  /** @param directory an existing directory for the lock files */
  constructor(disk: Disk, timers: Timers, directory: string) {
    this.#disk = disk;
    this.#timers = timers;
    this.#directory = directory;
  }

  async exclusive<T>(name: string, body: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    return await this.#withLock(name, false, body, signal);
  }

  async shared<T>(name: string, body: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    return await this.#withLock(name, true, body, signal);
  }

  /** Runs `body` only if the lock is free, and returns null otherwise. */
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

  async #withLock<T>(name: string, shared: boolean, body: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    const lock = await this.take(name, { shared, signal });
    try {
      return await body();
    } finally {
      lock.release();
    }
  }

  /** Acquires a lock by polling, because a blocking wait would occupy a thread and could not be cancelled. */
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
