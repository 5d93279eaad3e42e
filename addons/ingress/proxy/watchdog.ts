import type { Platform, Timer } from "../../../platform/mod.ts";
import { sweepMs } from "../limits.ts";

export interface Watched {
  /** The deadline on the watchdog's own clock. */
  readonly deadline: number;
  expire(): void;
}

/** One timer for all deadlines: they move with every request, and are hardly ever reached. */
export class Watchdog {
  /** Monotonic, and up to a sweep ahead: no deadline that is counted from it comes early. */
  now = 0;
  readonly watched = new Set<Watched>();
  #timer: Timer | undefined;

  constructor({ clock, timers }: Pick<Platform, "clock" | "timers">) {
    const sweep = () => {
      // Deadlines are compared with the time that was due, so that after a long pause the bytes that arrived meanwhile
      // are read first.
      for (const each of this.watched) if (each.deadline <= this.now) each.expire();
      this.now = clock.monotonic() + sweepMs;
      this.#timer = timers.schedule(sweepMs, sweep);
    };
    sweep();
  }

  stop(): void {
    this.#timer?.cancel();
  }
}
