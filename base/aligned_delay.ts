/** The fraction of a period by which a timer may fire early, relative to the wall clock. */
const earlyFraction = 0.05;

/**
 * Returns the delay until the next multiple of `periodMs` on the wall clock, never more than one period. Aligned timers
 * wake an idle machine's processes together, so they share a store write and warm CPU caches. For work that many
 * machines or thousands of objects repeat, use jitter instead.
 */
export function alignedDelayMs(nowMs: number, periodMs: number): number {
  const remainingMs = periodMs - nowMs % periodMs;
  return remainingMs > periodMs * earlyFraction ? Math.min(remainingMs, periodMs) : periodMs;
}

/**
 * Like {@linkcode alignedDelayMs}, but a quarter period earlier, so renewals do not compete with aligned timers for
 * CPU.
 */
export function renewalDelayMs(nowMs: number, periodMs: number): number {
  return alignedDelayMs(nowMs + periodMs / 4, periodMs);
}
