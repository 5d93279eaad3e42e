import type { Platform, Timer } from "../../../platform/mod.ts";
import { timeoutSweepMs } from "../limits.ts";

export interface Expirable {
  /** The deadline on the watchdog's own clock. */
  readonly deadline: number;
  expire(): void;
}

/** Checks all deadlines with one periodic timer, since they change on every request and rarely expire. */
export class Watchdog {
  /** The monotonic time of the next sweep, so that deadlines computed from it never expire early. */
  now = 0;
  readonly watched = new Set<Expirable>();
  #timer: Timer | undefined;

  constructor({ clock, timers }: Pick<Platform, "clock" | "timers">) {
    const sweep = () => {
      // Compare with the scheduled time, not the actual time, so that data received during a long pause is read first.
      for (const each of this.watched) if (each.deadline <= this.now) each.expire();
      this.now = clock.monotonic() + timeoutSweepMs;
      this.#timer = timers.schedule(timeoutSweepMs, sweep);
    };
    sweep();
  }

  stop(): void {
    this.#timer?.cancel();
  }
}
