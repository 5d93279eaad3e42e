import type { Clock, Platform, Timer, Timers } from "../mod.ts";
import { createSleep } from "../sleep.ts";

interface Pending {
  /** The time at which it fires, on the suspendable clock. */
  readonly atMs: number;
  readonly run: () => void;
  timer: Timer | undefined;
}

/** A process's clock and timers, which can stand still without the process being able to notice. */
export class SuspendableTime implements Pick<Platform, "clock" | "timers"> {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly #host: Pick<Platform, "clock" | "timers">;
  readonly #pending = new Set<Pending>();
  #skippedMs = 0;
  /** The host's monotonic time at the suspension, or null while time passes. */
  #suspendedAtMs: number | null = null;

  constructor(host: Pick<Platform, "clock" | "timers">) {
    this.#host = host;
    const monotonic = () => (this.#suspendedAtMs ?? host.clock.monotonic()) - this.#skippedMs;
    const epochMs = host.clock.now() - host.clock.monotonic();
    this.clock = { monotonic, now: () => Math.floor(epochMs + monotonic()) };
    const schedule = (delayMs: number, run: () => void): Timer => {
      const pending: Pending = { atMs: monotonic() + delayMs, run, timer: undefined };
      this.#pending.add(pending);
      if (this.#suspendedAtMs === null) this.#arm(pending, delayMs);
      return {
        cancel: () => {
          pending.timer?.cancel();
          this.#pending.delete(pending);
        },
      };
    };
    this.timers = { schedule, sleep: createSleep(schedule) };
  }

  suspend(): void {
    this.#suspendedAtMs ??= this.#host.clock.monotonic();
    for (const { timer } of this.#pending) timer?.cancel();
  }

  resume(): void {
    if (this.#suspendedAtMs === null) return;
    this.#skippedMs += this.#host.clock.monotonic() - this.#suspendedAtMs;
    this.#suspendedAtMs = null;
    for (const pending of this.#pending) this.#arm(pending, pending.atMs - this.clock.monotonic());
  }

  #arm(pending: Pending, delayMs: number): void {
    pending.timer = this.#host.timers.schedule(delayMs, () => {
      this.#pending.delete(pending);
      pending.run();
    });
  }
}
