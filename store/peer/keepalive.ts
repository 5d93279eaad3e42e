import { keepaliveMs, keepaliveTimeoutMs } from "./limits.ts";

/** The keepalive timers of one connection end. They count ticks, so a local stall does not time out the peer. */
export class Keepalive {
  #silentMs = 0;
  #sinceSentMs = 0;

  get expired(): boolean {
    return this.#silentMs >= keepaliveTimeoutMs;
  }

  heard(): void {
    this.#silentMs = 0;
  }

  /** @return whether a keepalive frame is due */
  tick(tickMs: number): boolean {
    this.#silentMs += tickMs;
    this.#sinceSentMs += tickMs;
    if (this.#sinceSentMs < keepaliveMs) return false;
    this.#sinceSentMs = 0;
    return true;
  }
}
