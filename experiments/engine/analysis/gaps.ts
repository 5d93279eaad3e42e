/** Finds the times in which a client waited without a success. */
import type { Span } from "../recording/rows.ts";

export interface Attempt {
  readonly dueMs: number;
  /** When it succeeded, or null if it did not. */
  readonly succeededAtMs: number | null;
}

/**
 * Returns the wait before each success, and that after the last one. A wait begins when the first request after the
 * previous success is due, so the time in which a slow generator asks for nothing is no part of it.
 */
export function waitsOf(attempts: readonly Attempt[], endMs: number): Span[] {
  const dues = Float64Array.from(attempts, ({ dueMs }) => dueMs).sort();
  const successes = attempts.flatMap(({ dueMs, succeededAtMs }) =>
    succeededAtMs === null ? [] : [{ dueMs, atMs: succeededAtMs }]
  ).sort((a, b) => a.atMs - b.atMs);
  let previous = { dueMs: -Infinity, atMs: -Infinity };
  let next = 0;
  return [...successes, { dueMs: endMs, atMs: endMs }].map((success) => {
    // A request without latency is due at the very time of its success, and does not begin the next wait.
    while ((dues[next] ?? Infinity) < previous.atMs || dues[next] === previous.dueMs) next++;
    const fromMs = Math.max(previous.atMs, Math.min(success.dueMs, dues[next] ?? Infinity));
    previous = success;
    return { fromMs, toMs: Math.max(fromMs, success.atMs) };
  });
}
