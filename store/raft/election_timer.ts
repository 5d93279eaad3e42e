import { maxElectionTimeoutFactor, silenceTimeoutFactor, silenceWindowTicks } from "./limits.ts";

/**
 * An adaptive election timeout. It grows beyond the configured minimum after the peer recovers from a long silence, so
 * that an overloaded machine holds no needless elections. It counts this member's ticks, so a local stall does not time
 * out the peer.
 */
export class ElectionTimer {
  readonly #floor: number;
  #silentTicks = 0;
  /** Ticks since the peer's last message. Unlike `#silentTicks`, `restart` does not reset it. */
  #unheardTicks = 0;
  /** The longest completed silence in the current window, and in the previous one. */
  #longest = 0;
  #longestBefore = 0;
  #windowTicks = 0;

  /** @param floor the minimum timeout, in ticks */
  constructor(floor: number) {
    this.#floor = floor;
  }

  /** Ticks since the peer's last message, or since {@linkcode restart}. */
  get silentTicks(): number {
    return this.#silentTicks;
  }

  get limitTicks(): number {
    const learned = silenceTimeoutFactor * Math.max(this.#longest, this.#longestBefore);
    return Math.min(Math.max(this.#floor, learned), maxElectionTimeoutFactor * this.#floor);
  }

  /** Whether the peer has been silent for longer than the minimum timeout. */
  get missing(): boolean {
    return this.#silentTicks >= this.#floor;
  }

  get exhausted(): boolean {
    return this.#silentTicks >= this.limitTicks;
  }

  tick(): void {
    this.#silentTicks++;
    this.#unheardTicks++;
    this.age(1);
  }

  /** Ages the record of past silences, without counting the ticks as silence. */
  age(ticks: number): void {
    this.#windowTicks += ticks;
    if (this.#windowTicks < silenceWindowTicks) return;
    this.#windowTicks = 0;
    this.#longestBefore = this.#longest;
    this.#longest = 0;
  }

  /** Raises the current silence to `ticks`, the time that a client has already waited for the peer. */
  overdue(ticks: number): void {
    this.#silentTicks = Math.max(this.#silentTicks, ticks);
    this.#unheardTicks = Math.max(this.#unheardTicks, ticks);
  }

  /** Raises the timeout as if a silence of that many ticks had ended. */
  expect(ticks: number): void {
    if (ticks > this.#longest) this.#longest = ticks;
  }

  heard(): void {
    this.expect(this.#unheardTicks);
    this.#silentTicks = 0;
    this.#unheardTicks = 0;
  }

  /** Restarts the timeout. If the peer does respond later, its whole silence still counts toward the adaptation. */
  restart(): void {
    this.#silentTicks = 0;
  }

  begin(): void {
    this.#silentTicks = 0;
    this.#unheardTicks = 0;
  }
}
