import { type Percentiles, percentiles } from "../common/statistics.ts";
import {
  checkLinearizable,
  defaultStepsMax,
  type LinearizabilityResult,
  type RegisterOperation,
} from "../checkers/linearizability/check.ts";
import { drawHistory, reduceHistory } from "../checkers/linearizability/reduce.ts";
import type { Scenario } from "./scenarios.ts";
import * as limits from "../clients/limits.ts";
import type { LoadRecord } from "../clients/load.ts";
import type { FaultRecord, MemberLogEvent } from "./notes.ts";
import type { ProbeRecord } from "../clients/probes.ts";
import { isAckedWrite, timeToFirstAck } from "./strikes.ts";
import { checkWatches, type WatchedEvent, type WatchRecord, type WatchVerdict } from "../clients/watchers.ts";

/** One fault's timeline, in milliseconds since the fault. Null means the event did not occur during the experiment. */
export interface RunTimeline {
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
  /** The longest pause between two acknowledged writes that touches the fault's window. */
  readonly unavailableMs: number | null;
  /** When a pod created after the fault was first bound, or a ReplicaSet first had its pod. */
  readonly firstProbeMs: number | null;
}

export interface Recording {
  readonly subject: string;
  readonly scenario: Scenario;
  readonly seed: number;
  readonly rate: number;
  readonly timers: string;
  readonly faults: readonly FaultRecord[];
  readonly operations: readonly LoadRecord[];
  readonly shed: number;
  readonly watches: readonly WatchRecord[];
  readonly probes: readonly ProbeRecord[];
  /** The event history replayed after the run. If null, only the watchers' events are available. */
  readonly replayed: readonly Omit<WatchedEvent, "at">[] | null;
}

/** The JSON report. docs/chaos.md describes each field. */
export interface Report {
  readonly subject: string;
  readonly scenario: Scenario;
  readonly seed: number;
  readonly kills: number;
  readonly load: { readonly operationsPerSecond: number; readonly operations: number; readonly shed: number };
  readonly timers: string;
  readonly cores: number;
  /** The main figure: the time from the fault to the first acknowledged write, bind or reconcile. */
  readonly gapMs: Percentiles;
  readonly unavailableMs: Percentiles;
  readonly newLeaderMs: Percentiles;
  readonly watchesResumedMs: Percentiles;
  /** Latencies, measured from each operation's due time. */
  readonly latencyMs: Readonly<
    Record<"before" | "during" | "after", { writes: Percentiles; reads: Percentiles; probes: Percentiles }>
  >;
  readonly errors: Readonly<Record<string, number>>;
  readonly unknownOutcomes: number;
  readonly acknowledgedWrites: number;
  readonly lostAcknowledgedWrites: number;
  readonly watches: WatchVerdict & { readonly watchers: number };
  readonly linearizable: {
    readonly verdict: LinearizabilityResult["verdict"];
    readonly operations: number;
    readonly checkMs: number;
    /** A drawing of the shortest non-linearizable part of the history, or null if there is none. */
    readonly counterexample: string | null;
    /** The recorded operations of the counterexample. */
    readonly failing: readonly RegisterOperation[] | null;
  };
  /** `undecided` means that no violation was found, but the linearizability check was inconclusive. */
  readonly conclusion: "green" | "red" | "undecided";
  readonly green: boolean;
  readonly runs: readonly RunTimeline[];
}

/** Leaves out operations that were never sent, and reads without a response, which constrain nothing. */
export function checkableHistory(operations: readonly LoadRecord[]): RegisterOperation[] {
  return operations.filter((each) => !each.untried).map((each) => each.operation)
    .filter((each) => !(each.action.kind === "get" && each.outcome.kind === "unknown"));
}

/** @param stepsMax the number of steps after which the linearizability checker gives up */
export function analyse(recording: Recording, stepsMax = defaultStepsMax): Report {
  const { operations, faults, watches, probes } = recording;
  const history = checkableHistory(operations);
  const checkedAt = performance.now();
  const verdict = checkLinearizable(history, { stepsMax });
  const checkMs = performance.now() - checkedAt;
  const failing = verdict.verdict === "violated" ? reduceHistory(verdict.history) : null;
  const runs = faults.map((fault, i) => timeline(fault, faults[i + 1]?.at ?? Infinity, recording));
  const isProbed = recording.scenario === "scheduler-kill" || recording.scenario === "controller-kill";
  const gaps = runs.map((run) => isProbed ? run.firstProbeMs : run.firstAckMs);
  const acknowledged = operations.flatMap((each) =>
    isAckedWrite(each) && each.resourceVersion !== null ? [each.resourceVersion] : []
  );
  const lostAcknowledgedWrites = countLost(recording);
  const watched = checkWatches(watches, acknowledged);
  const errors: Record<string, number> = {};
  for (const { error } of operations) if (error !== null) errors[error] = (errors[error] ?? 0) + 1;
  const otherChecksPassed = lostAcknowledgedWrites === 0 && watched.gaps === 0 && watched.duplicates === 0 &&
    watched.disorders === 0 && gaps.every((gap) => gap !== null);
  const conclusion = !otherChecksPassed || verdict.verdict === "violated"
    ? "red"
    : verdict.verdict === "undecided"
    ? "undecided"
    : "green";
  return {
    subject: recording.subject,
    scenario: recording.scenario,
    seed: recording.seed,
    kills: faults.length,
    load: { operationsPerSecond: recording.rate, operations: operations.length, shed: recording.shed },
    timers: recording.timers,
    cores: navigator.hardwareConcurrency,
    gapMs: percentiles(gaps),
    unavailableMs: percentiles(runs.map((run) => run.unavailableMs)),
    newLeaderMs: percentiles(runs.map((run) => run.newLeaderMs)),
    watchesResumedMs: percentiles(runs.map((run) => run.watchesResumedMs)),
    latencyMs: latencies(faults, operations, probes),
    errors,
    unknownOutcomes: history.filter((each) => each.outcome.kind === "unknown").length,
    acknowledgedWrites: operations.filter(isAckedWrite).length,
    lostAcknowledgedWrites,
    watches: { ...watched, watchers: watches.length },
    linearizable: {
      verdict: verdict.verdict,
      operations: history.length,
      checkMs: Math.round(checkMs),
      counterexample: failing === null ? null : `${failing[0]?.key ?? ""}\n${drawHistory(failing)}`,
      failing,
    },
    conclusion,
    green: conclusion === "green",
    runs,
  };
}

/** Counts acknowledged writes whose version and value are missing from the replay or, without one, from all watches. */
function countLost({ operations, watches, replayed }: Recording): number {
  const name = (version: string, key: string, value: string) => `${version} ${key} ${value}`;
  const persistedWrites = new Set(
    (replayed ?? watches.flatMap((watch) => watch.events)).map((event) =>
      name(event.resourceVersion, event.key, event.type === "DELETED" ? "" : event.value)
    ),
  );
  return operations.filter(({ operation: { action, key, outcome }, resourceVersion }) => {
    if (outcome.kind !== "done" || resourceVersion === null || action.kind === "get") return false;
    return !persistedWrites.has(name(resourceVersion, key, action.kind === "delete" ? "" : action.value));
  }).length;
}

function least(values: readonly number[]): number | null {
  return values.length === 0 ? null : values.reduce((a, b) => Math.min(a, b));
}

function timeline(fault: FaultRecord, until: number, recording: Recording): RunTimeline {
  const { operations, watches, probes } = recording;
  const after = (time: number | null) => time === null ? null : time - fault.at;
  const inRun = operations.filter((each) => each.dueAt >= fault.at && each.dueAt < until);
  const acked = inRun.filter((each) => isAckedWrite(each) && each.operation.calledAt >= fault.at);
  const undisturbed = operations.filter((each) => each.dueAt >= fault.at - limits.settleMs && each.dueAt < fault.at);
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
  const pause = longestPause(operations, fault.at, Math.min(until, fault.at + limits.faultWindowMs));
  const leaderNoteIndex = fault.notes.findIndex((note) => note.what.startsWith("leads"));
  return {
    target: fault.target,
    newLeader: fault.newLeader?.name ?? null,
    lastAckMs: after(pause?.from ?? null),
    notes: leaderNoteIndex === -1 ? [] : fault.notes.slice(0, leaderNoteIndex + 1),
    firstTroubleMs: after(least(disruptedOperations.map((each) => each.dueAt))),
    newLeaderMs: after(leaderAt),
    firstAckMs: timeToFirstAck(fault.at, inRun),
    watchesResumedMs: resumed.some((at) => at === null) ? null : after(Math.max(...resumed.map((at) => at ?? 0))),
    unavailableMs: pause === null ? null : pause.to - pause.from,
    firstProbeMs: after(least(probed.flatMap((each) => each.doneAt ?? []))),
  };
}

/** Returns the longest interval between two write acknowledgements that overlaps the range `from` to `until`. */
function longestPause(
  operations: readonly LoadRecord[],
  from: number,
  until: number,
): { readonly from: number; readonly to: number } | null {
  const acks = operations.filter(isAckedWrite).map((each) => each.operation.returnedAt).sort((a, b) => a - b);
  let longest: { from: number; to: number } | null = null;
  for (let i = 1; i < acks.length; i++) {
    const before = acks[i - 1] ?? 0;
    const next = acks[i] ?? 0;
    if (next < from || before > until) continue;
    if (longest === null || next - before > longest.to - longest.from) longest = { from: before, to: next };
  }
  return longest;
}

function latencies(
  faults: readonly FaultRecord[],
  operations: readonly LoadRecord[],
  probes: readonly ProbeRecord[],
): Report["latencyMs"] {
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
