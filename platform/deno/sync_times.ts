/** A disk is slow when its syncs take longer than this on average. */
const slowMeanMs = 2;
/** The weight of the newest sample in the moving average. A single 32 ms sync marks a fast disk as slow. */
const weight = 1 / 16;
/** Samples are capped at this, so that the average recovers after about 60 fast syncs. */
const maxCountedMs = 1_000;

/**
 * Decides from average fsync latency whether syncs may block the event loop. A slow disk must not stall it repeatedly,
 * but occasional slow syncs also result from a busy CPU, where using another thread only adds work.
 */
export class FsyncLatencyTracker {
  #meanMs = 0;

  get isQuick(): boolean {
    return this.#meanMs < slowMeanMs;
  }

  add(tookMs: number): void {
    this.#meanMs += (Math.min(tookMs, maxCountedMs) - this.#meanMs) * weight;
  }
}
