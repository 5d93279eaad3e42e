/** A timer may fire this much before the wall clock has reached the time that it was set for. */
const earlyShare = 0.05;

/**
 * The delay of a periodic timer that fires at multiples of `periodMs` on the wall clock. An idle machine's processes then wake
 * together, and share a write to the store and warm CPU caches. It is never longer than the period, whatever the clock does.
 * Not for what many machines or thousands of objects do: that needs jitter instead.
 */
export function alignedDelayMs(nowMs: number, periodMs: number): number {
  const leftMs = periodMs - nowMs % periodMs;
  return leftMs > periodMs * earlyShare ? Math.min(leftMs, periodMs) : periodMs;
}

/** Like {@linkcode alignedDelayMs}, a quarter of a period earlier, so that writes do not compete with the other timers for a CPU. */
export function renewalDelayMs(nowMs: number, periodMs: number): number {
  return alignedDelayMs(nowMs + periodMs / 4, periodMs);
}
