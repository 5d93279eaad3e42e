import type { Timers } from "../../../platform/mod.ts";

/** Restarts and deadlines are noticed this late by whoever waits for components to become ready. */
export const holdStatusMs = 250;

/** The `status` requests that wait for another number of ready components. */
export class HeldStatuses {
  readonly #checks = new Set<() => void>();
  readonly #countReady: () => number;
  readonly #timers: Pick<Timers, "schedule">;

  constructor(countReady: () => number, timers: Pick<Timers, "schedule">) {
    this.#countReady = countReady;
    this.#timers = timers;
  }

  /** Calls `respond` once: when the number is not `whileReady`, or after {@linkcode holdStatusMs}. */
  hold(whileReady: number, respond: () => void): void {
    const release = () => {
      timer.cancel();
      this.#checks.delete(check);
      respond();
    };
    const check = () => {
      if (this.#countReady() !== whileReady) release();
    };
    const timer = this.#timers.schedule(holdStatusMs, release);
    this.#checks.add(check);
    check();
  }

  /** To be called when a component has reported. */
  checkAll(): void {
    for (const check of this.#checks) check();
  }
}
