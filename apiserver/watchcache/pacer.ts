import { concatBytes } from "../../base/bytes.ts";
import type { Platform, Timer } from "../../platform/mod.ts";
import { limits } from "../limits.ts";

type Time = Pick<Platform, "clock" | "timers">;

/**
 * Schedules watcher flushes. The first event after an idle period is sent immediately; later ones are batched until the
 * period ends, because each write has a fixed cost (TLS record, system call). The period grows with the number of
 * watchers flushed, and doubles under continuous load up to `busyMs`.
 */
export class FlushPacer {
  readonly #time: Time;
  readonly #periodMs: number;
  readonly #busyMs: number;
  readonly #creditMs: number;
  #busyPeriods = 0;
  /** The end of the current period. To avoid wake-ups, a timer is set only when a flush is pending. */
  #periodEndsAt = -Infinity;
  #pendingFlushes = new Set<() => void>();
  #scheduled = false;
  #timer: Timer | null = null;
  #stopped = false;
  /** The most recently concatenated frames and their result. Cleared after each round. */
  #lastParts: readonly Uint8Array<ArrayBuffer>[] = [];
  #lastJoined = new Uint8Array(0);

  /**
   * @param periodMs the base period; 0 disables batching
   * @param creditMs how much idle time is credited to later periods, so that a short burst is not delayed
   */
  constructor(time: Time, periodMs: number, { busyMs = periodMs, creditMs = 0 } = {}) {
    this.#time = time;
    this.#periodMs = periodMs;
    this.#busyMs = busyMs;
    this.#creditMs = creditMs;
  }

  /** Schedules `flush` in a microtask, or at the end of the current period if one is running. */
  request(flush: () => void): void {
    this.#pendingFlushes.add(flush);
    if (this.#timer !== null || this.#scheduled) return;
    const waitMs = this.#stopped ? 0 : this.#periodEndsAt - this.#time.clock.monotonic();
    if (waitMs > 0) {
      this.#timer = this.#time.timers.schedule(waitMs, () => {
        this.#timer = null;
        this.#begin(Math.min(this.#busyPeriods + 1, busyPeriodsMax), 0);
      });
      return;
    }
    this.#scheduled = true;
    queueMicrotask(() => {
      this.#scheduled = false;
      this.#begin(0, this.#creditMs);
    });
  }

  /** Concatenates frames. The last result is reused, since consecutive watchers often send the same frames. */
  joined(parts: readonly Uint8Array<ArrayBuffer>[]): Uint8Array<ArrayBuffer> {
    const [first] = parts;
    if (parts.length === 1 && first !== undefined) return first;
    const last = this.#lastParts;
    if (parts.length === last.length && parts.every((part, i) => part === last[i])) return this.#lastJoined;
    this.#lastParts = parts;
    return this.#lastJoined = concatBytes(parts);
  }

  /** Flushes all pending events and disables batching. */
  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
    this.#timer = null;
    this.#run();
  }

  /** Starts a new period and then runs the flushes, in that order because a flush may request another. */
  #begin(streak: number, creditMs: number): void {
    this.#busyPeriods = streak;
    if (this.#periodMs > 0) {
      const loadedMs = Math.min(this.#pendingFlushes.size * limits.watchFlushMsAWrite, limits.watchFlushMsLoaded);
      const busyMs = Math.min(this.#periodMs * 2 ** streak, this.#busyMs);
      this.#periodEndsAt = Math.max(this.#periodEndsAt, this.#time.clock.monotonic() - creditMs) +
        Math.max(busyMs, loadedMs);
    }
    this.#run();
  }

  #run(): void {
    const flushes = this.#pendingFlushes;
    this.#pendingFlushes = new Set();
    for (const flush of flushes) flush();
    this.#lastParts = [];
    this.#lastJoined = new Uint8Array(0);
  }
}

/** Caps the doubling exponent. 2 ** 16 exceeds any ratio of `busyMs` to `periodMs`. */
const busyPeriodsMax = 16;

/** Holds one pacer per batching delay, so that watchers that tolerate delay do not slow down the others. */
export class WatchPacers {
  readonly #delayedPacers: readonly { readonly periodMs: number; readonly pacer: FlushPacer }[];
  readonly #lowLatencyPacer: FlushPacer;
  readonly #defaultPacer: FlushPacer;

  /** @param promptMs the shortest period; 0 disables batching for all watchers */
  constructor(time: Time, promptMs: number) {
    const creditMs = promptMs * limits.watchFlushesSaved;
    this.#lowLatencyPacer = new FlushPacer(time, promptMs, { creditMs });
    this.#defaultPacer = promptMs === 0
      ? this.#lowLatencyPacer
      : new FlushPacer(time, promptMs, { busyMs: limits.watchFlushMsBusy, creditMs });
    this.#delayedPacers = promptMs === 0
      ? []
      : limits.watchGatherMs.map((periodMs) => ({ periodMs, pacer: new FlushPacer(time, periodMs) }));
  }

  /** Returns the pacer with the longest period within `gatherMs`, or the default pacer for null. */
  of(gatherMs: number | null): FlushPacer {
    if (gatherMs === null) return this.#defaultPacer;
    const eligiblePacers = this.#delayedPacers.filter(({ periodMs }) => periodMs <= gatherMs);
    return eligiblePacers.at(-1)?.pacer ?? this.#lowLatencyPacer;
  }

  stop(): void {
    this.#lowLatencyPacer.stop();
    this.#defaultPacer.stop();
    for (const { pacer } of this.#delayedPacers) pacer.stop();
  }
}

/** Parses the batching delay from `Prefer: gather=MS` (RFC 7240). Returns null if it is absent or invalid. */
export function preferredBatchDelayMs(prefer: string | null): number | null {
  const digits = prefer === null ? undefined : /(?:^|[,;\s])gather=(\d{1,6})(?=$|[,;\s])/i.exec(prefer)?.[1];
  return digits === undefined ? null : Number(digits);
}
