import { type Backoff, nextDelayMs } from "../../base/backoff.ts";

/** The back-off state of one key, as in client-go's flowcontrol.Backoff. */
export interface CrashBackoff {
  delayMs: number;
  lastUpdateMs: number;
}

/** Returns whether the back-off resets, which it does after twice the maximum delay without a failure. */
function expired(entry: CrashBackoff, eventMs: number, limits: Backoff): boolean {
  return eventMs - entry.lastUpdateMs > 2 * limits.maxMs;
}

/** Returns the earliest retry time for a failure at `eventMs`, or `eventMs` itself if there is no back-off. */
export function retryAt(entry: CrashBackoff | undefined, eventMs: number, limits: Backoff): number {
  if (entry === undefined || expired(entry, eventMs, limits)) return eventMs;
  return eventMs + entry.delayMs;
}

/** Returns the entry for the next retry. The delay doubles (10 s, 20 s, 40 s) up to the maximum. */
export function nextBackoff(
  entry: CrashBackoff | undefined,
  eventMs: number,
  nowMs: number,
  limits: Backoff,
): CrashBackoff {
  const fresh = entry === undefined || expired(entry, eventMs, limits);
  return { delayMs: nextDelayMs(limits, fresh ? undefined : entry.delayMs), lastUpdateMs: nowMs };
}

/** Formats a duration as Go does: `10s`, `1m20s`, `5m0s`, `1.5s`, `200ms`. */
export function formatGoDuration(ms: number): string {
  if (ms === 0) return "0s";
  if (ms < 1000) return `${Math.round(ms * 1000) / 1000}ms`;
  const hours = Math.floor(ms / 3_600_000);
  const minutes = Math.floor(ms / 60_000) % 60;
  const seconds = `${Math.round(ms % 60_000) / 1000}s`;
  if (hours > 0) return `${hours}h${minutes}m${seconds}`;
  return minutes > 0 ? `${minutes}m${seconds}` : seconds;
}
