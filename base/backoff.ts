/** An exponential back-off: the delay starts at `initialMs` and doubles up to `maxMs`. */
export interface Backoff {
  readonly initialMs: number;
  readonly maxMs: number;
}

/** Returns the delay before retry number `retry`, counted from 0. */
export function backoffMs({ initialMs, maxMs }: Backoff, retry: number): number {
  // The exponent is capped because 0 * Infinity is NaN.
  return Math.min(maxMs, initialMs * 2 ** Math.min(retry, 1023));
}

/** Spreads a delay over 50% to 150%, so that clients do not retry together. @param random a number in [0, 1) */
export function withJitter(delayMs: number, random: number): number {
  return delayMs * (0.5 + random);
}

/** Returns the delay that follows `previousMs`, or the first delay. It is for callers that store the delay itself. */
export function nextDelayMs({ initialMs, maxMs }: Backoff, previousMs: number | undefined): number {
  return previousMs === undefined ? initialMs : Math.min(maxMs, 2 * previousMs);
}
