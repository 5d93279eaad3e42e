/** A disk is slow when its syncs take longer than this on average. */
const slowMeanMs = 2;
/** The weight of the newest sync in that average. One of 32 ms is enough to call a quick disk slow. */
const weight = 1 / 16;
/** A longer sync counts as this long, so that the average is back after some 60 quick ones. */
const maxCountedMs = 1_000;

/**
 * Whether a file's syncs may block the event loop. A disk that is busy or ill must not stop it again and again. But on a
 * busy processor single syncs take several milliseconds whatever the disk, and there another thread only adds to the work.
 */
export class SyncTimes {
  #meanMs = 0;

  get isQuick(): boolean {
    return this.#meanMs < slowMeanMs;
  }

  add(tookMs: number): void {
    this.#meanMs += (Math.min(tookMs, maxCountedMs) - this.#meanMs) * weight;
  }
}
