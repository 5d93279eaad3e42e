/** Groups the failed requests of one traffic into outages, by the rule that docs/experiment-checks.md states. */
import { percentile } from "../../report/statistics.ts";
import type { RequestRow, Span, StepRow } from "../recording/rows.ts";

export interface Outage {
  /** When its first and its last failed request were due. A client pod's outage lasts until its last operation ended. */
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

/** The request with which an outage begins or ends, and the exact time of that. */
export interface OutageEdge extends RequestRow {
  readonly atMs: number;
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
/** Fewer distances than this between a probe's failures show no pattern, and must not join a few blips into one outage. */
const fewestOfProbe = 5;
/** A request that was due this shortly before a step may have been sent after it. */
const sendingMs = 100;

const waiting: readonly StepRow["kind"][] = ["sleep", "wait", "settle", "nemesis"];
const mending: readonly StepRow["kind"][] = ["heal", "resume", "uncordon"];

/** Returns the steps that change something in the cluster. */
export function actingSteps<T extends Pick<StepRow, "kind">>(steps: readonly T[]): T[] {
  return steps.filter(({ kind }) => !waiting.includes(kind));
}

/** Returns the time that a failed or hung request stands for. Only a client pod sends nothing else while it waits. */
function spanOf({ dueMs, latencyMs, blockedMs, lastsMs = 0 }: RequestRow): Span {
  if (blockedMs === undefined) return { fromMs: dueMs, toMs: dueMs + lastsMs };
  return { fromMs: dueMs + latencyMs - blockedMs, toMs: dueMs + latencyMs };
}

/** @param requests in the order in which they were due @returns each outage with its first and last failed request */
export function outagesOf(
  requests: readonly RequestRow[],
  steps: readonly StepRow[],
): { outage: Outage; first: OutageEdge; last: OutageEdge }[] {
  const failures = requests.flatMap((row, index) =>
    row.error === "" && row.blockedMs === undefined ? [] : [{ row, index }]
  );
  const distances = failures.slice(1).map(({ index }, i) => index - (failures[i]?.index ?? 0));
  const acting = actingSteps(steps);
  // A fault that lasts is a likelier cause than a command, which usually only looks.
  const causes = acting.filter(({ isCheckInFault }) => !isCheckInFault);
  const disruptions = causes.filter(({ kind }) => !mending.includes(kind));

  function isBreak(i: number, from: RequestRow, to: RequestRow): boolean {
    const successes = (distances[i] ?? 1) - 1;
    const lastMs = spanOf(from).toMs;
    const nextMs = spanOf(to).fromMs;
    if (successes === 0 || nextMs - lastMs <= shortestBreakMs) return false;
    if (disruptions.some(({ atMs }) => atMs > lastMs + sendingMs && atMs <= nextMs + sendingMs)) return true;
    const usual = (some: readonly number[]) =>
      from.lastsMs !== undefined && some.length < fewestOfProbe ? 1 : median(some);
    const before = usual(distances.slice(Math.max(0, i - neighbours), i));
    const after = usual(distances.slice(i + 1, i + 1 + neighbours));
    return successes >= Math.min(longestBreak, breakFactor * Math.max(before, after));
  }

  type Failure = typeof failures[number];
  const groups: { first: Failure; last: Failure; failed: number; fromMs: number; toMs: number }[] = [];
  for (const [i, failure] of failures.entries()) {
    const open = groups.at(-1);
    const failed = failure.row.error === "" ? 0 : 1;
    const { fromMs, toMs } = spanOf(failure.row);
    if (open === undefined || isBreak(i - 1, open.last.row, failure.row)) {
      groups.push({ first: failure, last: failure, failed, fromMs, toMs });
    } else {
      open.last = failure;
      open.failed += failed;
      open.fromMs = Math.min(open.fromMs, fromMs);
      open.toMs = Math.max(open.toMs, toMs);
    }
  }
  return groups.map(({ first, last, failed, fromMs, toMs }) => {
    const { dueMs, latencyMs } = first.row;
    // The first step may have broken a request that was already in flight.
    const step = causes.findLast(({ atMs }) => atMs <= fromMs + sendingMs) ??
      causes.find(({ atMs }) => atMs <= dueMs + latencyMs);
    const outage = {
      startMs: Math.round(fromMs),
      endMs: Math.round(toMs),
      durationMs: Math.round(toMs - fromMs),
      requests: last.index - first.index + 1,
      failed,
      step: step?.text ?? null,
      line: step?.line ?? null,
    };
    return { outage, first: { ...first.row, atMs: fromMs }, last: { ...last.row, atMs: toMs } };
  });
}

function median(values: readonly number[]): number {
  return percentile(values, 50) ?? 1;
}
