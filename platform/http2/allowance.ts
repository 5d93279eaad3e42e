import { ConnectionError, errorCode } from "./frames.ts";

/** A token bucket that limits frames which cost work but make no progress, such as stream resets. */
export class TokenBucket {
  readonly #burst: number;
  readonly #perSecond: number;
  readonly #now: () => number;
  #tokens: number;
  #refilledAt: number;

  constructor(burst: number, perSecond: number, now: () => number) {
    this.#burst = burst;
    this.#perSecond = perSecond;
    this.#now = now;
    this.#tokens = burst;
    this.#refilledAt = now();
  }

  /** Takes one token. @throws ConnectionError ENHANCE_YOUR_CALM if none is left */
  spend(): void {
    if (this.#tokens < 1) {
      const now = this.#now();
      this.#tokens = Math.min(this.#burst, this.#tokens + ((now - this.#refilledAt) / 1000) * this.#perSecond);
      this.#refilledAt = now;
    }
    if (this.#tokens < 1) throw new ConnectionError(errorCode.enhanceYourCalm, "Too many resets and empty frames");
    this.#tokens--;
  }
}
