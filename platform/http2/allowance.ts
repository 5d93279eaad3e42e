import { ConnectionError, errorCode } from "./frames.ts";

/** A token bucket that limits frames which cost work but make no progress, such as stream resets. */
export class TokenBucket {
  readonly #burst: number;
  readonly #perSecond: number;
  readonly #now: () => number;
  #left: number;
  #at: number;

  constructor(burst: number, perSecond: number, now: () => number) {
    this.#burst = burst;
    this.#perSecond = perSecond;
    this.#now = now;
    this.#left = burst;
    this.#at = now();
  }

  /** Takes one token. @throws ConnectionError ENHANCE_YOUR_CALM if none is left */
  spend(): void {
    if (this.#left < 1) {
      const now = this.#now();
      this.#left = Math.min(this.#burst, this.#left + ((now - this.#at) / 1000) * this.#perSecond);
      this.#at = now;
    }
    if (this.#left < 1) throw new ConnectionError(errorCode.enhanceYourCalm, "Too many resets and empty frames");
    this.#left--;
  }
}
