import type { Timers } from "../../../platform/mod.ts";

/** Work that repeats beside a run's faults. Its errors are ignored, because the faults cause them. */
export class PeriodicWork implements AsyncDisposable {
  readonly #timers: Timers;
  readonly #end = new AbortController();
  readonly #loops: Promise<void>[] = [];

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  every(periodMs: number, work: () => unknown): void {
    this.#loops.push(this.#repeat(periodMs, async () => await work()));
  }

  async #repeat(periodMs: number, work: () => Promise<unknown>): Promise<void> {
    const { signal } = this.#end;
    while (!signal.aborted) {
      await this.#timers.sleep(periodMs, signal).catch(() => {});
      if (!signal.aborted) await work().catch(() => {});
    }
  }

  /** Ends the loops, and waits for the work that is under way. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#end.abort();
    await Promise.all(this.#loops);
  }
}
