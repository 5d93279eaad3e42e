/** Groups the failed requests of one traffic into outages, by the rule that docs/experiments.md states. */
import type { RequestRow, StepRow } from "../recording/rows.ts";

export interface Outage {
  /** When its first and its last failed request were due. */
  readonly startMs: number;
  readonly endMs: number;
  readonly durationMs: number;
  /** The requests from the first failed one to the last, and those of them that failed. */
  readonly requests: number;
  readonly failed: number;
  /** The text and line of the last step before it, other than `sleep` and `wait`, or null if there was none. */
  readonly step: string | null;
  readonly line: number | null;
}

/** Failures that are closer than this always belong to one outage. */
const shortestBreakMs = 1_000;
/**
 * While only some pods fail, requests also succeed several times in a row by chance. A break must therefore be this many
 * times the median distance between the failures next to it, though never more than `longestBreak` requests.
 */
const breakFactor = 20;
const neighbours = 10;
const longestBreak = 200;
/** A request that was due this shortly before a step may have been sent after it. */
const sendingMs = 100;

const waiting: readonly StepRow["kind"][] = ["sleep", "wait", "settle", "nemesis"];
const mending: readonly StepRow["kind"][] = ["heal", "resume", "uncordon"];

/** Returns the steps that change something in the cluster. */
export function actingSteps<T extends Pick<StepRow, "kind">>(steps: readonly T[]): T[] {
  return steps.filter(({ kind }) => !waiting.includes(kind));
}

/** @param requests in the order in which they were due @returns each outage with its first and last failed request */
export function outagesOf(
  requests: readonly RequestRow[],
  steps: readonly StepRow[],
): { outage: Outage; first: RequestRow; last: RequestRow }[] {
  const failures = requests.flatMap((row, index) => row.error === "" ? [] : [{ row, index }]);
  const distances = failures.slice(1).map(({ index }, i) => index - (failures[i]?.index ?? 0));
  const acting = actingSteps(steps);
  const disruptions = acting.filter(({ kind }) => !mending.includes(kind));

  function isBreak(i: number, from: RequestRow, to: RequestRow): boolean {
    const successes = (distances[i] ?? 1) - 1;
    if (successes === 0 || to.dueMs - from.dueMs <= shortestBreakMs) return false;
    if (disruptions.some(({ atMs }) => atMs > from.dueMs + sendingMs && atMs <= to.dueMs + sendingMs)) return true;
    const before = median(distances.slice(Math.max(0, i - neighbours), i));
    const after = median(distances.slice(i + 1, i + 1 + neighbours));
    return successes >= Math.min(longestBreak, breakFactor * Math.max(before, after));
  }

  const groups: { first: typeof failures[number]; last: typeof failures[number]; failed: number }[] = [];
  for (const [i, failure] of failures.entries()) {
    const open = groups.at(-1);
    if (open === undefined || isBreak(i - 1, open.last.row, failure.row)) {
      groups.push({ first: failure, last: failure, failed: 1 });
    } else {
      open.last = failure;
      open.failed++;
    }
  }
  return groups.map(({ first, last, failed }) => {
    const { dueMs, latencyMs } = first.row;
    // The first step may have broken a request that was already in flight.
    const step = acting.findLast(({ atMs }) => atMs <= dueMs + sendingMs) ??
      acting.find(({ atMs }) => atMs <= dueMs + latencyMs);
    const outage = {
      startMs: Math.round(dueMs),
      endMs: Math.round(last.row.dueMs),
      durationMs: Math.round(last.row.dueMs - dueMs),
      requests: last.index - first.index + 1,
      failed,
      step: step?.text ?? null,
      line: step?.line ?? null,
    };
    return { outage, first: first.row, last: last.row };
  });
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? 1;
}
