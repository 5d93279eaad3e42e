import type { Clock, Millis, Timers } from "../mod.ts";
import { createSleep } from "../sleep.ts";

export interface ClockCondition {
  /** The step of the wall clock. The monotonic clock does not see it. */
  readonly offsetMs: Millis;
  /** The share by which both clocks and all timers run fast, or slow if it is negative. */
  readonly drift: number;
}

const correct: ClockCondition = { offsetMs: 0, drift: 0 };

/** Wraps a clock and its timers. Without a condition the wall clock is correct again, as after a step by NTP. */
export class ClockFaults {
  readonly clock: Clock;
  readonly timers: Timers;
  /** The clock and the timers without the fault. */
  readonly real: { readonly clock: Clock; readonly timers: Timers };
  #condition = correct;
  #changedAtMs = 0;
  /** The drift that the monotonic clock had gained when the condition last changed. It is kept, so that time never jumps. */
  #gainedMs = 0;
  /** The part of the gain that has been corrected in the wall clock. */
  #correctedMs = 0;

  constructor(real: ClockFaults["real"]) {
    this.real = { clock: real.clock, timers: real.timers };
    this.clock = {
      now: () => real.clock.now() + Math.round(this.#condition.offsetMs + this.#gainMs() - this.#correctedMs),
      monotonic: () => real.clock.monotonic() + this.#gainMs(),
    };
    const schedule: Timers["schedule"] = (delayMs, fn) =>
      real.timers.schedule(delayMs / (1 + this.#condition.drift), fn);
    this.timers = { schedule, sleep: createSleep(schedule) };
  }

  set(condition: ClockCondition | null): void {
    this.#gainedMs = this.#gainMs();
    this.#changedAtMs = this.real.clock.monotonic();
    this.#condition = condition ?? correct;
    if (condition === null) this.#correctedMs = this.#gainedMs;
  }

  #gainMs(): Millis {
    const { drift } = this.#condition;
    return drift === 0 ? this.#gainedMs : this.#gainedMs + (this.real.clock.monotonic() - this.#changedAtMs) * drift;
  }
}
