/** Attributes each slow pod of a live run to a pause of one process. */
import type { Pause, PauseKind } from "../../../platform/pauses.ts";
import { quantile } from "../../report/statistics.ts";
import * as limits from "../limits.ts";
import type { PodLog } from "../pod_log.ts";
import type { SlowCause, SlowPod, SlowPodCount } from "../report/types.ts";

/** Background threads mark for about this long before a full collection, and sweep for this long after it. */
const markingMs = 500;
const sweepingMs = 100;

const causeOfKind: Readonly<Record<PauseKind, SlowCause>> = {
  minorGc: "collecting",
  majorGc: "collecting",
  engineThreads: "compiling",
  snapshot: "snapshotting",
  compaction: "compacting",
  disk: "waiting for the disk",
  core: "waiting for a core",
  running: "working",
  extender: "waiting for an extender",
};

/** A member serves requests during these, so they are the cause of its own pauses rather than pauses themselves. */
const backgroundWork: readonly SlowCause[] = ["snapshotting", "compacting"];

/** Any other pause makes processes wait for a core or for a response, so these count only if there is none. */
const waits: readonly SlowCause[] = ["waiting for a core", "waiting for an extender"];
/** A long task and an extender's time are the user's own, so all of them counts, however usual they are. */
const neverRoutine: readonly SlowCause[] = ["working", "waiting for an extender"];

type Span = readonly [fromMs: number, toMs: number];

/** Returns a function that gives how much of an interval the spans cover, in logarithmic time. */
function coverageOf(spans: readonly Span[]): (fromMs: number, toMs: number) => number {
  const starts: number[] = [];
  const ends: number[] = [];
  const coveredBefore: number[] = [];
  let coveredMs = 0;
  for (const [fromMs, toMs] of spans.toSorted((a, b) => a[0] - b[0])) {
    const startMs = Math.max(fromMs, ends.at(-1) ?? -Infinity);
    if (toMs <= startMs) continue;
    starts.push(startMs);
    ends.push(toMs);
    coveredBefore.push(coveredMs);
    coveredMs += toMs - startMs;
  }
  function coveredUntil(atMs: number): number {
    let low = 0;
    let high = ends.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((ends[middle] ?? 0) <= atMs) low = middle + 1;
      else high = middle;
    }
    return (coveredBefore[low] ?? coveredMs) + Math.max(0, atMs - (starts[low] ?? Infinity));
  }
  return (fromMs, toMs) => coveredUntil(toMs) - coveredUntil(fromMs);
}

function spanOf([, endedAtMs, tookMs]: Pause): Span {
  return [endedAtMs - tookMs, endedAtMs];
}

function suspectsOf(process: string, pauses: readonly Pause[]) {
  const fullCollections = pauses.filter(([kind]) => kind === "majorGc").map(spanOf);
  const nearCollection = coverageOf(fullCollections.map(([fromMs, toMs]) => [fromMs - markingMs, toMs + sweepingMs]));
  const causeOf = (pause: Pause): SlowCause =>
    pause[0] === "engineThreads" && nearCollection(...spanOf(pause)) > 0 ? "collecting" : causeOfKind[pause[0]];
  const coreWait = coverageOf(pauses.filter(([kind]) => kind === "core").map(spanOf));
  return Array.from(Map.groupBy(pauses, causeOf), ([cause, own]) => {
    const covered = coverageOf(own.map(spanOf));
    // A sync's time includes the wait for a core after the disk has answered.
    const lessCoreWait: typeof covered = (fromMs, toMs) => covered(fromMs, toMs) - coreWait(fromMs, toMs);
    return { cause, process, covered: cause === "waiting for the disk" ? lessCoreWait : covered };
  });
}

/** @param ranked the candidates, with the one that covers most first */
function chooseCause(ranked: readonly SlowPod[], backlog: SlowPod | undefined): SlowPod {
  const background = ranked.filter(({ cause }) => backgroundWork.includes(cause));
  const pause = ranked.find((each) => !waits.includes(each.cause) && !background.includes(each));
  if (pause !== undefined) return background.find(({ process }) => process === pause.process) ?? pause;
  if (backlog?.process) return backlog;
  return background[0] ?? ranked[0] ?? { cause: "no pause", process: null };
}

/**
 * Returns the cause of each measured pod that was bound, and took over three times the median, by its row.
 * @param originMs the time since the epoch from which the log counts
 */
export function attributeSlowPods(
  log: Pick<PodLog, "arrivedMs" | "boundMs" | "isMeasured">,
  originMs: number,
  pausesByProcess: ReadonlyMap<string, readonly Pause[]>,
): Map<number, SlowPod> {
  const pods = log.isMeasured.flatMap((isMeasured, row) => {
    const fromMs = originMs + (log.arrivedMs[row] ?? NaN);
    const toMs = originMs + (log.boundMs[row] ?? NaN);
    return isMeasured && !Number.isNaN(toMs) ? [{ row, fromMs, toMs, tookMs: toMs - fromMs }] : [];
  });
  const medianMs = quantile(Float64Array.from(pods, ({ tookMs }) => tookMs).sort(), 50);
  const suspects = [...pausesByProcess].flatMap(([process, pauses]) => suspectsOf(process, pauses));
  const runFromMs = pods.reduce((first, { fromMs }) => Math.min(first, fromMs), Infinity);
  const runToMs = pods.reduce((last, { toMs }) => Math.max(last, toMs), -Infinity);
  const usualShares = suspects.map(({ cause, covered }) =>
    neverRoutine.includes(cause) ? 0 : covered(runFromMs, runToMs) / (runToMs - runFromMs)
  );
  const slowPods = new Map<number, SlowPod>();
  let previous: { readonly toMs: number; readonly tookMs: number; readonly blamed: SlowPod } | undefined;
  for (const { row, fromMs, toMs, tookMs } of pods.filter(({ tookMs }) => tookMs > limits.slowFactor * medianMs)) {
    // Routine syncs and collections cover part of any long wait, so only what exceeds their usual share counts.
    const ranked = suspects
      .map(({ covered, ...blamed }, i) => ({ blamed, ms: covered(fromMs, toMs) - (usualShares[i] ?? 0) * tookMs }))
      .filter(({ ms }) => ms >= limits.explainedShare * (tookMs - medianMs)).sort((a, b) => b.ms - a.ms)
      .map(({ blamed }) => blamed);
    // A pod that arrives while the backlog of a pause is shrinking was delayed by that pause too.
    const backlog = previous && fromMs < previous.toMs && tookMs < previous.tookMs ? [previous.blamed] : [];
    const blamed = chooseCause(ranked, backlog[0]);
    slowPods.set(row, blamed);
    previous = { toMs, tookMs, blamed };
  }
  return slowPods;
}

/** Counts the pods of each cause and process, with the most frequent first. */
export function countSlowPods(slowPods: Iterable<SlowPod & { readonly pods?: number }>): SlowPodCount[] {
  const counts = new Map<string, SlowPodCount>();
  for (const { cause, process, pods = 1 } of slowPods) {
    const key = `${cause} ${process}`;
    counts.set(key, { cause, process, pods: pods + (counts.get(key)?.pods ?? 0) });
  }
  return [...counts.values()].sort((a, b) => b.pods - a.pods);
}
