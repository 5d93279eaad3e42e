import { concatBytes } from "../../base/bytes.ts";
import type { Platform, Timer } from "../../platform/mod.ts";
import { limits } from "../limits.ts";

type Time = Pick<Platform, "clock" | "timers">;

/**
 * Says when watchers write. The first change after a quiet time goes out in its own turn; what follows within a period
 * waits for the end of that time and leaves together. A write costs the same whatever it holds (TLS record, chunk,
 * system call, and the same again at the reader), so a busy server spends it on several changes at once, and an idle one
 * adds nothing to any latency. The more watchers wrote the last time, the longer the next period: writing takes a
 * bounded part of the time. Periods that follow one another without a quiet one double, up to `busyMs`.
 */
export class FlushPacer {
  readonly #time: Time;
  readonly #periodMs: number;
  readonly #busyMs: number;
  readonly #creditMs: number;
  /** Periods since the last quiet one. */
  #streak = 0;
  /** The end of the running period. A timer is set only when somebody waits for it: each is a wake-up. */
  #freeAt = -Infinity;
  #waiting = new Set<() => void>();
  #scheduled = false;
  #timer: Timer | null = null;
  #stopped = false;
  /** The frames that the last watcher with several of them wrote. They are dropped at the end of each round. */
  #lastParts: readonly Uint8Array<ArrayBuffer>[] = [];
  #lastJoined = new Uint8Array(0);

  /**
   * @param periodMs 0: everything leaves in its own turn
   * @param creditMs so much of a quiet time counts towards the next periods: a few changes in a row do not wait
   */
  constructor(time: Time, periodMs: number, { busyMs = periodMs, creditMs = 0 } = {}) {
    this.#time = time;
    this.#periodMs = periodMs;
    this.#busyMs = busyMs;
    this.#creditMs = creditMs;
  }

  /** Runs `flush` once: in this turn's microtasks, or at the end of the running period. */
  request(flush: () => void): void {
    this.#waiting.add(flush);
    if (this.#timer !== null || this.#scheduled) return;
    const waitMs = this.#stopped ? 0 : this.#freeAt - this.#time.clock.monotonic();
    if (waitMs > 0) {
      this.#timer = this.#time.timers.schedule(waitMs, () => {
        this.#timer = null;
        this.#begin(Math.min(this.#streak + 1, streakMax), 0);
      });
      return;
    }
    this.#scheduled = true;
    queueMicrotask(() => {
      this.#scheduled = false;
      this.#begin(0, this.#creditMs);
    });
  }

  /** One chunk. Watchers that write one after the other mostly write the same frames, and then share the chunk too. */
  joined(parts: readonly Uint8Array<ArrayBuffer>[]): Uint8Array<ArrayBuffer> {
    const [first] = parts;
    if (parts.length === 1 && first !== undefined) return first;
    const last = this.#lastParts;
    if (parts.length === last.length && parts.every((part, i) => part === last[i])) return this.#lastJoined;
    this.#lastParts = parts;
    return this.#lastJoined = concatBytes(parts);
  }

  /** Flushes all waiting changes now, and makes later ones leave at once. */
  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
    this.#timer = null;
    this.#run();
  }

  /** Begins a period, before those who wait write: a flush may ask for the next one. */
  #begin(streak: number, creditMs: number): void {
    this.#streak = streak;
    if (this.#periodMs > 0) {
      const loadedMs = Math.min(this.#waiting.size * limits.watchFlushMsAWrite, limits.watchFlushMsLoaded);
      const busyMs = Math.min(this.#periodMs * 2 ** streak, this.#busyMs);
      this.#freeAt = Math.max(this.#freeAt, this.#time.clock.monotonic() - creditMs) + Math.max(busyMs, loadedMs);
    }
    this.#run();
  }

  #run(): void {
    const waiting = this.#waiting;
    this.#waiting = new Set();
    for (const flush of waiting) flush();
    this.#lastParts = [];
    this.#lastJoined = new Uint8Array(0);
  }
}

/** 2 to the power of it exceeds every ratio of two periods. */
const streakMax = 16;

/** A pacer for each patience: watchers that can wait longer write more seldom, and none of them holds another up. */
export class WatchPacers {
  readonly #patient: readonly { readonly periodMs: number; readonly pacer: FlushPacer }[];
  readonly #prompt: FlushPacer;
  readonly #unsaid: FlushPacer;

  /** @param promptMs the shortest period; 0: everything leaves in its own turn, whatever patience there is */
  constructor(time: Time, promptMs: number) {
    const creditMs = promptMs * limits.watchFlushesSaved;
    this.#prompt = new FlushPacer(time, promptMs, { creditMs });
    this.#unsaid = promptMs === 0
      ? this.#prompt
      : new FlushPacer(time, promptMs, { busyMs: limits.watchFlushMsBusy, creditMs });
    this.#patient = promptMs === 0
      ? []
      : limits.watchGatherMs.map((periodMs) => ({ periodMs, pacer: new FlushPacer(time, periodMs) }));
  }

  /** The slowest that does not make a watcher wait longer than it said. @param gatherMs null: it said nothing */
  of(gatherMs: number | null): FlushPacer {
    if (gatherMs === null) return this.#unsaid;
    const fitting = this.#patient.filter(({ periodMs }) => periodMs <= gatherMs);
    return fitting.at(-1)?.pacer ?? this.#prompt;
  }

  stop(): void {
    this.#prompt.stop();
    this.#unsaid.stop();
    for (const { pacer } of this.#patient) pacer.stop();
  }
}

/**
 * Reads a watch's `Prefer: gather=MS` (RFC 7240; a server that does not know it ignores it). It returns the
 * milliseconds for which changes may be held to leave together, or null if the header is absent or invalid.
 */
export function preferredGatherMs(prefer: string | null): number | null {
  const digits = prefer === null ? undefined : /(?:^|[,;\s])gather=(\d{1,6})(?=$|[,;\s])/i.exec(prefer)?.[1];
  return digits === undefined ? null : Number(digits);
}
