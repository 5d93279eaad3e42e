import { idleConnectionMs, requestHeadMs } from "../limits.ts";
import type { Clock, Timer, Timers } from "../mod.ts";

export interface TimeDeps {
  readonly clock: Pick<Clock, "monotonic">;
  readonly timers: Pick<Timers, "schedule">;
}

/**
 * Enforces an HTTP/1.1 connection's header and idle timeouts, which match kube-apiserver's ReadHeaderTimeout and
 * IdleTimeout. The header timeout runs from a request's first byte, or from the connect for the first request. No
 * timeout applies while a handler runs, because a watch can last for hours.
 *
 * Each connection has one timer, which is rearmed when it fires and not per request. Its delay never exceeds the header
 * timeout, so no deadline is missed.
 */
export class ConnectionTimeouts {
  readonly #time: TimeDeps;
  readonly #onTimeout: () => void;
  #timer: Timer;
  #inHead = true;
  #since: number;
  #activeHandlers = 0;
  #answered = 0;
  #onAnswered = (): void => {};

  /** @param onTimeout called at most once when the client times out, and never after `release` */
  constructor(time: TimeDeps, onTimeout: () => void) {
    this.#time = time;
    this.#onTimeout = onTimeout;
    this.#since = time.clock.monotonic();
    this.#timer = time.timers.schedule(requestHeadMs, () => this.#check());
  }

  /** Called when bytes arrive from the client. */
  received(): void {
    if (this.#inHead || this.#activeHandlers > 0) return;
    this.#inHead = true;
    this.#since = this.#time.clock.monotonic();
  }

  /** Called when response bytes are sent, so that a slow reader does not count as idle. */
  sent(): void {
    if (!this.#inHead && this.#activeHandlers === 0) this.#since = this.#time.clock.monotonic();
  }

  begun(): void {
    this.#activeHandlers++;
    this.#inHead = false;
  }

  ended(): void {
    this.#activeHandlers--;
    this.#since = this.#time.clock.monotonic();
    this.#answered++;
    this.#onAnswered();
  }

  /** Calls `then` once the connection's first `count` requests have been answered. */
  afterAnswers(count: number, then: () => void): void {
    this.#onAnswered = () => void (this.#answered === count && then());
    this.#onAnswered();
  }

  /** Stops the timeouts, when the connection closes or is upgraded. */
  release(): void {
    this.#timer.cancel();
  }

  #check(): void {
    const now = this.#time.clock.monotonic();
    const remainingMs = this.#activeHandlers > 0
      ? requestHeadMs
      : this.#since + (this.#inHead ? requestHeadMs : idleConnectionMs) - now;
    if (remainingMs <= 0) return this.#onTimeout();
    this.#timer = this.#time.timers.schedule(Math.min(remainingMs, requestHeadMs), () => this.#check());
  }
}
