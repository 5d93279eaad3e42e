import { electionTimeoutCeiling, electionTimeoutGaps, silenceWindowTicks } from "./limits.ts";

/**
 * An adaptive election timeout. It is the configured minimum, or longer if the peer has recently come back after a
 * longer silence, so that an overloaded machine holds no needless elections. It counts ticks of this member's event
 * loop, so a stall of this member is not held against the peer.
 */
export class ElectionTimer {
  readonly #floor: number;
  #silentTicks = 0;
  /** Ticks since the peer's last message, regardless of restarts. */
  #unheardTicks = 0;
  /** The longest silences that ended in this window and in the one before. */
  #longest = 0;
  #longestBefore = 0;
  #windowTicks = 0;

  /** @param floor ticks */
  constructor(floor: number) {
    this.#floor = floor;
  }

  /** Ticks since the peer's last message, or since {@linkcode restart}. */
  get silentTicks(): number {
    return this.#silentTicks;
  }

  get limitTicks(): number {
    const learned = electionTimeoutGaps * Math.max(this.#longest, this.#longestBefore);
    return Math.min(Math.max(this.#floor, learned), electionTimeoutCeiling * this.#floor);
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

  /** Time passes for what was learned, and for nothing else. */
  age(ticks: number): void {
    this.#windowTicks += ticks;
    if (this.#windowTicks < silenceWindowTicks) return;
    this.#windowTicks = 0;
    this.#longestBefore = this.#longest;
    this.#longest = 0;
  }

  /** Somebody else has waited for the peer for so many ticks. */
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

  /** Starts the wait again. If the peer is heard after all, its whole silence raises the timeout. */
  restart(): void {
    this.#silentTicks = 0;
  }

  /** Starts timing another peer. */
  begin(): void {
    this.#silentTicks = 0;
    this.#unheardTicks = 0;
  }
}
