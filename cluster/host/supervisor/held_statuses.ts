import type { Timers } from "../../../platform/mod.ts";

/** The longest that a status request is held, and so the delay with which a waiter notices restarts and deadlines. */
export const statusLongPollMs = 250;

/** The long-polling `status` requests, which wait for the number of ready components to change. */
export class StatusLongPolls {
  readonly #checks = new Set<() => void>();
  readonly #countReady: () => number;
  readonly #timers: Pick<Timers, "schedule">;

  constructor(countReady: () => number, timers: Pick<Timers, "schedule">) {
    this.#countReady = countReady;
    this.#timers = timers;
  }

  /** Calls `respond` once, when the ready count differs from `whileReady` or after {@linkcode statusLongPollMs}. */
  hold(whileReady: number, respond: () => void): void {
    const release = () => {
      timer.cancel();
      this.#checks.delete(check);
      respond();
    };
    const check = () => {
      if (this.#countReady() !== whileReady) release();
    };
    const timer = this.#timers.schedule(statusLongPollMs, release);
    this.#checks.add(check);
    check();
  }

  /** Call this after every component report. */
  checkAll(): void {
    for (const check of this.#checks) check();
  }
}
