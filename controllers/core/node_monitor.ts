/**
 * The timing of upstream's node monitor (pkg/controller/nodelifecycle), which looks at all nodes once a period. Its
 * passes are computed here instead of being run, so that a healthy cluster needs no timer for each of them.
 */
export class MonitorPasses {
  readonly #startedAt: number;
  readonly #periodMs: number;

  /** @param startedAt the monotonic time of the first pass */
  constructor(startedAt: number, periodMs: number) {
    this.#startedAt = startedAt;
    this.#periodMs = periodMs;
  }

  /** Returns the number of the last pass up to `now`. */
  latest(now: number): number {
    return Math.floor((now - this.#startedAt) / this.#periodMs);
  }

  /** Returns the number of the pass that notices what happened at `time`. */
  noticing(time: number): number {
    return Math.max(0, Math.ceil((time - this.#startedAt) / this.#periodMs));
  }

  /** Returns how long the latest pass has known of what happened at `time`. */
  knownForMs(time: number, now: number): number {
    return Math.max(0, this.latest(now) - this.noticing(time)) * this.#periodMs;
  }

  /** Returns the delay until a pass will have known for `durationMs` of what happened at `time`. */
  msUntilKnownFor(time: number, durationMs: number, now: number): number {
    return this.#msUntil(this.noticing(time) + Math.ceil(durationMs / this.#periodMs), now);
  }

  msUntilNext(now: number): number {
    return this.#msUntil(this.latest(now) + 1, now);
  }

  /** The result is positive exactly as long as `latest` is below `pass`, even where fractions are rounded. */
  #msUntil(pass: number, now: number): number {
    return this.latest(now) >= pass ? 0 : Math.max(1, this.#startedAt + pass * this.#periodMs - now);
  }
}

/** The lost nodes of one zone that wait for their NoExecute taint, in order, like upstream's RateLimitedTimedQueue. */
export class TaintQueue {
  readonly #waiting = new Set<string>();
  #intervalMs: number;
  #nextAt = -Infinity;

  /** @param intervalMs the time between two taints, or Infinity for none at all */
  constructor(intervalMs: number) {
    this.#intervalMs = intervalMs;
  }

  /** The node whose turn comes next. */
  get first(): string | undefined {
    return this.#waiting.values().next().value;
  }

  /** Changes the rate. As upstream, a queue that had to wait at that moment then waits for a whole new interval. */
  setInterval(intervalMs: number, now: number): void {
    if (intervalMs === this.#intervalMs) return;
    if (this.#intervalMs === Infinity || this.#nextAt > now) this.#nextAt = now + intervalMs;
    this.#intervalMs = intervalMs;
  }

  /** Adds the node unless it waits already. @returns the time until its turn, or Infinity if that is not yet known */
  wait(node: string, now: number): number {
    this.#waiting.add(node);
    return this.first !== node || this.#intervalMs === Infinity ? Infinity : Math.max(0, this.#nextAt - now);
  }

  remove(node: string): void {
    this.#waiting.delete(node);
  }

  tainted(now: number): void {
    this.#nextAt = now + this.#intervalMs;
  }
}
