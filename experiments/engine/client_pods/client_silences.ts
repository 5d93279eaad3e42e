/** Finds the times in which a client pod had no service. It waits for each reply, so a hang shows only as silence. */
import type { RequestRow } from "../recording/rows.ts";

/** A client hangs if it is silent for this long, and for this many times its usual pause. */
const shortestHangMs = 2_000;
const hangFactor = 5;

export interface Silences {
  readonly rows: RequestRow[];
  /** How long the client had been hanging when the run ended, or 0. */
  readonly finalMs: number;
}

/**
 * Sets `blockedMs` of the operations that failed or hung, and adds a failed one if the client hung at the end without one.
 * @param rows in the order of the lines @param endMs when the run ended, or undefined if the client had exited by then
 */
export function withSilences(rows: readonly RequestRow[], endMs: number | undefined): Silences {
  const ends = rows.map(({ dueMs, latencyMs }) => dueMs + latencyMs);
  const pauses = ends.map((atMs, i) => atMs - (ends[i - 1] ?? atMs));
  const usualMs = Float64Array.from(pauses.slice(1)).sort()[Math.floor((pauses.length - 2) / 2)] ?? 0;
  const hangMs = Math.max(shortestHangMs, hangFactor * usualMs);
  const marked = rows.map((row, i): RequestRow => {
    const pauseMs = pauses[i] ?? 0;
    if (pauseMs > hangMs) return { ...row, blockedMs: pauseMs };
    // Other operations of a concurrent client have ended while this one was under way.
    return row.error === "" ? row : { ...row, blockedMs: Math.min(pauseMs, row.latencyMs) };
  });
  if (endMs === undefined) return { rows: marked, finalMs: 0 };
  const last = ends.findLastIndex((atMs) => atMs <= endMs);
  const finalMs = endMs - (ends[last] ?? endMs);
  if (finalMs <= hangMs) return { rows: marked, finalMs: 0 };
  const isReportedLater = (rows[last + 1]?.dueMs ?? Infinity) < endMs;
  const hung = { dueMs: endMs - finalMs, latencyMs: finalMs, pod: "", error: "no response", blockedMs: finalMs };
  return { rows: isReportedLater ? marked : marked.toSpliced(last + 1, 0, hung), finalMs };
}
