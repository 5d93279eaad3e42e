/** Times each fault's failover, as the clients of the API or the store saw it. */
import { type Percentiles, percentiles } from "../../report/statistics.ts";
import * as limits from "../clients/limits.ts";
import { isAckedWrite, type LoadRecord, timeToFirstAck } from "../clients/load.ts";
import type { ProbeRecord } from "../clients/probe_series.ts";
import { type FaultRecord, hasBecomeLeader, type History, type MemberLogEvent, type Span } from "../recording/rows.ts";
import { waitsOf } from "./gaps.ts";

/** One fault's timeline, in milliseconds since the fault. Null means the event did not occur during the experiment. */
export interface FaultTimeline {
  readonly target: string;
  readonly newLeader: string | null;
  /** When the last write before the outage was acknowledged. It is negative if that preceded the fault. */
  readonly lastAckMs: number | null;
  /** The events that the members logged until the first of them became leader. */
  readonly notes: readonly MemberLogEvent[];
  /** When the first failed or late operation was due. */
  readonly firstTroubleMs: number | null;
  readonly newLeaderMs: number | null;
  /** When a write sent after the fault was first acknowledged. */
  readonly firstAckMs: number | null;
  /** When every watcher had seen a write acknowledged after the fault. */
  readonly watchesResumedMs: number | null;
  /** The longest time near the fault in which writes were due, and none was acknowledged. */
  readonly unavailableMs: number | null;
  /** When a pod created after the fault was first bound, or a ReplicaSet first had its pod. */
  readonly firstProbeMs: number | null;
}

export interface Failover {
  /** The main figure: the time from the fault to the first acknowledged write, bind or reconcile. */
  readonly gapMs: Percentiles;
  readonly unavailableMs: Percentiles;
  readonly newLeaderMs: Percentiles;
  readonly watchesResumedMs: Percentiles;
  /** Latencies, measured from each operation's due time. */
  readonly latencyMs: Readonly<
    Record<"before" | "during" | "after", { writes: Percentiles; reads: Percentiles; probes: Percentiles }>
  >;
  /** Whether `gapMs` ends with a probe rather than with a write. */
  readonly isProbed: boolean;
  /** The targets of the faults after which the cluster settled, but no write or probe succeeded. */
  readonly unanswered: readonly string[];
  readonly faults: readonly FaultTimeline[];
}

export function failoverOf(history: History, records: readonly FaultRecord[]): Failover {
  const waits = writeWaitsOf(history.operations);
  const faults = records.map((fault, i) => timeline(fault, records[i + 1]?.at ?? Infinity, history, waits));
  const isProbed = history.probes !== null;
  const gaps = faults.map((each) => isProbed ? each.firstProbeMs : each.firstAckMs);
  return {
    gapMs: percentiles(gaps),
    unavailableMs: percentiles(faults.map((each) => each.unavailableMs)),
    newLeaderMs: percentiles(faults.map((each) => each.newLeaderMs)),
    watchesResumedMs: percentiles(faults.map((each) => each.watchesResumedMs)),
    latencyMs: latencies(records, history.operations, history.probes ?? []),
    isProbed,
    unanswered: records.filter(({ hasSettled }, i) => hasSettled && gaps[i] === null).map(({ target }) => target),
    faults,
  };
}

function least(values: readonly number[]): number | null {
  return values.length === 0 ? null : values.reduce((a, b) => Math.min(a, b));
}

function timeline(fault: FaultRecord, until: number, history: History, waits: readonly Span[]): FaultTimeline {
  const { operations, watches } = history;
  const probes = history.probes ?? [];
  const after = (time: number | null) => time === null ? null : time - fault.at;
  const inRun = operations.filter((each) => each.dueAt >= fault.at && each.dueAt < until);
  const acked = inRun.filter((each) => isAckedWrite(each) && each.operation.calledAt >= fault.at);
  const undisturbed = operations.filter((each) =>
    each.dueAt >= fault.at - limits.undisturbedMs && each.operation.returnedAt < fault.at
  );
  const baselineP99 = percentiles(undisturbed.map((each) => each.operation.returnedAt - each.dueAt)).p99 ?? 0;
  const lateMs = Math.max(limits.slowOperationMs, 3 * baselineP99);
  const disruptedOperations = inRun.filter((each) =>
    each.error !== null || each.operation.returnedAt - each.dueAt > lateMs
  );
  const freshVersions = new Set(acked.flatMap((each) => each.resourceVersion ?? []));
  const resumed = watches.map((watch) =>
    watch.events.find((event) => event.at >= fault.at && freshVersions.has(event.resourceVersion))?.at ?? null
  );
  const probed = probes.filter((each) => each.dueAt >= fault.at && each.dueAt < until);
  const leaderAt = fault.newLeader?.at ?? null;
  const pause = longestWait(waits, fault.at, Math.min(until, fault.at + limits.faultWindowMs));
  const leaderNoteIndex = fault.notes.findIndex(hasBecomeLeader);
  return {
    target: fault.target,
    newLeader: fault.newLeader?.name ?? null,
    lastAckMs: after(pause === null ? null : waits[waits.indexOf(pause) - 1]?.toMs ?? null),
    notes: leaderNoteIndex === -1 ? [] : fault.notes.slice(0, leaderNoteIndex + 1),
    firstTroubleMs: after(least(disruptedOperations.map((each) => each.dueAt))),
    newLeaderMs: after(leaderAt),
    firstAckMs: timeToFirstAck(fault.at, inRun),
    watchesResumedMs: resumed.some((at) => at === null) ? null : after(Math.max(...resumed.map((at) => at ?? 0))),
    unavailableMs: pause === null ? null : pause.toMs - pause.fromMs,
    firstProbeMs: after(least(probed.flatMap((each) => each.doneAt ?? []))),
  };
}

/** Returns the wait before each acknowledgement. A refused write has its response too, and so is no part of a wait. */
function writeWaitsOf(operations: readonly LoadRecord[]): Span[] {
  const writes = operations.filter(({ operation: { action, outcome } }) =>
    action.kind !== "get" && outcome.kind !== "refused"
  );
  const attempts = writes.map((each) => ({
    dueMs: each.dueAt,
    succeededAtMs: isAckedWrite(each) ? each.operation.returnedAt : null,
  }));
  return waitsOf(attempts, Infinity).slice(0, -1);
}

/** Returns the longest wait that overlaps the range `from` to `until`, or else the first after it. */
function longestWait(waits: readonly Span[], from: number, until: number): Span | null {
  const later = waits.filter(({ toMs }) => toMs >= from);
  return later.filter(({ fromMs }, i) => i === 0 || fromMs <= until)
    .reduce<Span | null>((a, b) => a === null || b.toMs - b.fromMs > a.toMs - a.fromMs ? b : a, null);
}

function latencies(
  faults: readonly FaultRecord[],
  operations: readonly LoadRecord[],
  probes: readonly ProbeRecord[],
): Failover["latencyMs"] {
  const first = faults[0]?.at ?? Infinity;
  const phaseOf = (dueAt: number) => {
    if (dueAt < first) return "before";
    return faults.some(({ at }) => dueAt >= at && dueAt < at + limits.faultWindowMs) ? "during" : "after";
  };
  const of = (phase: "before" | "during" | "after") => {
    const inPhase = operations.filter((each) => phaseOf(each.dueAt) === phase);
    const reads = inPhase.filter((each) => each.operation.action.kind === "get" && each.error === null);
    // Count only acknowledged writes, because users wait for a write to succeed, not to be rejected.
    const writes = inPhase.filter(isAckedWrite);
    const latency = (each: LoadRecord) => each.operation.returnedAt - each.dueAt;
    const done = probes.filter((each) => phaseOf(each.dueAt) === phase);
    return {
      writes: percentiles(writes.map(latency)),
      reads: percentiles(reads.map(latency)),
      probes: percentiles(done.map((each) => each.doneAt === null ? null : each.doneAt - each.dueAt)),
    };
  };
  return { before: of("before"), during: of("during"), after: of("after") };
}
