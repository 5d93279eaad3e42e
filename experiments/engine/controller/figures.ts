/** Reduces what the replicas of the user's controller did to the figures, lanes and events of a run. */
import type { ClusterTimers } from "../../../cluster/model/mod.ts";
import { type ElectionEvidence, ofLeaseElection } from "../analysis/causes.ts";
import { type FaultSpan, lanesOf, type RoleChange } from "../analysis/lanes.ts";
import { activePeriods, overlapsOf } from "../analysis/two_writers.ts";
import type { ControllerFigures, OutageEnding, ProcessLane, Span, TimelineEvent } from "../recording/rows.ts";
import { activeMs } from "./limits.ts";
import type { Replica } from "./replica.ts";

/** A change of the holder of one of the controller's Leases. */
export interface LeaseHandover extends Omit<ElectionEvidence, "holder"> {
  readonly atMs: number;
}

/** The times are those of the monotonic clock. */
export interface ControllerActivity {
  readonly replicas: readonly Pick<Replica, "name" | "changes" | "writtenAtMs">[];
  readonly handovers: readonly LeaseHandover[];
}

export interface ControllerRecording {
  readonly figures: ControllerFigures;
  readonly lanes: readonly ProcessLane[];
  readonly endings: readonly OutageEnding[];
  readonly events: readonly TimelineEvent[];
}

export function controllerRecordingOf(
  { replicas, handovers }: ControllerActivity,
  { run, faults, timers }: {
    readonly run: Span;
    readonly faults: readonly FaultSpan[];
    readonly timers: ClusterTimers;
  },
): ControllerRecording {
  const isInRun = (atMs: number) => run.fromMs <= atMs && atMs <= run.toMs;
  const inRun = (atMs: number) => Math.round(atMs - run.fromMs);
  const writes = new Map(
    replicas.map(({ name, writtenAtMs }) => [name, Float64Array.from(writtenAtMs.filter(isInRun)).sort()]),
  );
  const changes = replicas.flatMap(({ name, changes }) => changes.map((change) => ({ name, ...change })));
  const own = changes.filter(({ atMs }) => isInRun(atMs)).sort((a, b) => a.atMs - b.atMs);
  const exits = own.flatMap(({ name: replica, atMs, exit }) => exit ? [{ replica, atMs: inRun(atMs), ...exit }] : []);
  const starts = own.filter(({ exit }) => exit === undefined);
  const twoWriters = overlapsOf(writes).map(({ startMs, endMs, durationMs, servers }) => ({
    startMs: inRun(startMs),
    endMs: inRun(endMs),
    durationMs,
    replicas: servers,
  }));
  const roles: RoleChange[] = [
    ...changes.map(({ name, atMs, exit }) => ({ name, atMs, role: exit ? "down" : "idle" })),
    ...[...writes].flatMap(([name, times]) =>
      activePeriods(times).flatMap(({ startMs, endMs }) => [
        { name, atMs: startMs, role: "writing" },
        { name, atMs: endMs, role: "idle" },
      ])
    ),
  ];
  return {
    figures: { replicas: replicas.length, restarts: starts.length, exits, twoWriters },
    lanes: lanesOf({ names: replicas.map(({ name }) => name), run, faults, changes: roles, overrides: [] }),
    endings: takeoversOf(writes, starts).flatMap(({ name, atMs, sinceMs }) => {
      const handover = handovers.findLast((each) => sinceMs < each.atMs && each.atMs <= atMs + activeMs);
      // A deposed leader that joins a working one ends no outage.
      if (handover === undefined && atMs - sinceMs < activeMs) return [];
      const reason = handover === undefined
        ? `${name} began to write`
        : `the Lease went to ${ofLeaseElection(timers, { ...handover, holder: name })}`;
      return [{ atMs: inRun(atMs), probe: "controller" as const, reason }];
    }),
    events: [
      ...exits.map(({ replica, atMs, code, isByFault }): TimelineEvent => (
        { atMs, event: "affected", object: replica, cause: `exited with ${code}${isByFault ? "" : " by itself"}` }
      )),
      ...starts.map(({ name, atMs }): TimelineEvent => (
        { atMs: inRun(atMs), event: "restarted", object: name, cause: "as in a Deployment" }
      )),
      ...twoWriters.flatMap(({ startMs, endMs, replicas }): TimelineEvent[] => [
        { atMs: startMs, event: "two writers", object: replicas.join(", "), cause: "the API accepts writes of each" },
        ...endMs < inRun(run.toMs) - activeMs
          ? [{ atMs: endMs, event: "one writer", object: replicas.join(", "), cause: "" } as const]
          : [],
      ]),
    ],
  };
}

/** Returns the first write of each process that took the work over, and the time of the last write before it. */
function takeoversOf(
  writes: ReadonlyMap<string, Float64Array>,
  starts: readonly { readonly name: string; readonly atMs: number }[],
): { name: string; atMs: number; sinceMs: number }[] {
  const all = [...writes].flatMap(([name, times]) => Array.from(times, (atMs) => ({ name, atMs })))
    .sort((a, b) => a.atMs - b.atMs);
  const lastWrites = new Map<string, number>();
  return all.flatMap(({ name, atMs }, i) => {
    const ownLastMs = lastWrites.get(name) ?? -Infinity;
    lastWrites.set(name, atMs);
    const before = all[i - 1];
    if (before === undefined) return [];
    const isNew = before.name === name
      ? starts.some((start) => start.name === name && ownLastMs < start.atMs && start.atMs <= atMs)
      : atMs - ownLastMs > activeMs;
    return isNew ? [{ name, atMs, sinceMs: before.atMs }] : [];
  });
}
