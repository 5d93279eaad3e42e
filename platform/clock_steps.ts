/** Detects steps of the wall clock against the monotonic one, which stops during a suspend: a resume steps forward. */
import { alignedDelayMs } from "../base/aligned_delay.ts";
import type { Clock, Millis, Timer, Timers } from "./time.ts";

/** A smaller difference is jitter, or the rounding of API timestamps to seconds. */
const stepMsMin = 2_000;
const checkMs = 5_000;
const periodsMax = 64;
const cacheSizeMax = 10_000;

/** An interval of monotonic time without a wall clock step. Adjacent periods overlap by the time between two checks. */
interface Period {
  readonly fromMs: Millis;
  toMs: Millis;
  /** The wall clock minus the monotonic one. */
  readonly offsetMs: Millis;
}

export interface ClockStep {
  /** Negative when the clock was set back. */
  readonly byMs: Millis;
  /** How long ago the step was noticed. */
  readonly agoMs: Millis;
}

export class ClockSteps {
  readonly #clock: Clock;
  readonly #past: Period[] = [];
  #current: Period;
  #totalMs = 0;
  #last: { readonly byMs: Millis; readonly atMs: Millis } | null = null;
  /** Keeps each rebased timestamp's monotonic time, since the wall clock may pass that timestamp again. */
  readonly #cache = new Map<string, Millis>();
  readonly #listeners = new Set<() => void>();

  constructor(clock: Clock) {
    this.#clock = clock;
    const toMs = clock.monotonic();
    this.#current = { fromMs: -Infinity, toMs, offsetMs: clock.now() - toMs };
  }

  totalMs(): Millis {
    this.#check();
    return this.#totalMs;
  }

  /** The latest step, or null if there was none. */
  last(): ClockStep | null {
    this.#check();
    return this.#last && { byMs: this.#last.byMs, agoMs: this.#clock.monotonic() - this.#last.atMs };
  }

  /**
   * Converts a stored timestamp to the current wall clock, so that `now - result` is the real elapsed time. An
   * ambiguous timestamp gets the smaller age, because expired deadlines cause deletions. One that matches no known
   * clock period ages from the first call.
   * @param owner identifies the object that holds the timestamp
   */
  rebase(owner: string, timeMs: Millis): Millis {
    this.#check();
    const { fromMs, toMs: nowMs, offsetMs } = this.#current;
    const plainMs = timeMs - offsetMs;
    const isPlain = plainMs >= fromMs - stepMsMin && plainMs <= nowMs + stepMsMin;
    if (isPlain && this.#cache.size === 0 && this.#past.length === 0) return timeMs;
    const key = `${timeMs} ${owner}`;
    const readings = this.#past.flatMap((period) => {
      const atMs = timeMs - period.offsetMs;
      return atMs >= period.fromMs - stepMsMin && atMs <= period.toMs ? [atMs] : [];
    });
    if (isPlain) readings.push(plainMs);
    const atMs = this.#cache.get(key) ?? (readings.length === 0 ? nowMs : Math.max(...readings));
    if (atMs === plainMs) return timeMs;
    this.#cache.delete(key);
    this.#cache.set(key, atMs);
    // A Map keeps the order of insertion, so the first key is the least recently used.
    if (this.#cache.size > cacheSizeMax) this.#cache.delete(this.#cache.keys().next().value ?? "");
    return Math.round(atMs + offsetMs);
  }

  subscribe(listener: () => void, signal: AbortSignal): void {
    if (signal.aborted) return;
    this.#listeners.add(listener);
    signal.addEventListener("abort", () => this.#listeners.delete(listener), { once: true });
  }

  /** Checks for steps every few seconds, so that they are detected even if no other method is called. */
  watch(timers: Pick<Timers, "schedule">): Timer {
    let timer: Timer;
    const schedule = () => {
      timer = timers.schedule(alignedDelayMs(this.#clock.now(), checkMs), () => {
        schedule();
        this.#check();
      });
    };
    schedule();
    return { cancel: () => timer.cancel() };
  }

  #check(): void {
    const beforeMs = this.#clock.monotonic();
    const offsetMs = this.#clock.now() - beforeMs;
    const { toMs: checkedMs, offsetMs: formerMs } = this.#current;
    const byMs = offsetMs - formerMs;
    const isStep = Math.abs(byMs) >= stepMsMin;
    // Retry if the process was paused between reading the two clocks, which would look like a step.
    if (isStep && this.#clock.monotonic() - beforeMs > stepMsMin / 2) return this.#check();
    this.#current.toMs = beforeMs;
    if (!isStep) return;
    this.#past.push(this.#current);
    if (this.#past.length > periodsMax) this.#past.shift();
    this.#current = { fromMs: checkedMs, toMs: beforeMs, offsetMs };
    this.#totalMs += Math.round(byMs);
    this.#last = { byMs: Math.round(byMs), atMs: beforeMs };
    for (const listener of this.#listeners) listener();
  }
}
