/** Runs end when they have recovered, so they differ in length. Shares of failed requests need one window for all. */
import type { RunResult, TrafficResult } from "./run_result.ts";

/** Returns the length of the shortest run, or as much more as holds the last failure of every run. */
export function windowOf(runs: readonly RunResult[]): number {
  const measured = runs.filter(({ traffic }) => traffic.some(({ requests }) => requests > 0));
  if (measured.length === 0) return 0;
  const lastFailures = measured.flatMap(({ traffic }) => traffic.map(({ outages }) => outages.at(-1)?.endMs ?? 0));
  return Math.max(Math.min(...measured.map(({ durationMs }) => durationMs)), ...lastFailures);
}

/**
 * Returns the share of the window's requests that failed. Requests are due at a constant rate. A run that ended before the
 * window did is taken to go on as it ended: without failures if it had recovered, and else with its own share.
 */
export function failedShareOf(
  { rate, failed, requests, hasRecovered, client }: TrafficResult,
  { durationMs }: Pick<RunResult, "durationMs">,
  { runs, windowMs }: { readonly runs: readonly RunResult[]; readonly windowMs: number },
): number {
  const isWhole = runs.every((each) => each.durationMs === windowMs);
  // A client pod keeps no constant rate, so nothing can be said of the time after its run.
  if (isWhole || client !== undefined || !hasRecovered && durationMs < windowMs) return failed / requests;
  // A run's count is off by the few requests of its last instant, which must not show as a difference between two runs.
  // Only some operations on the store count as requests, so there the count decides.
  const perMs = Math.abs(requests * 1_000 / rate - durationMs) <= 100 + 2_000 / rate
    ? rate / 1_000
    : requests / durationMs;
  return Math.min(1, failed / (perMs * windowMs));
}
