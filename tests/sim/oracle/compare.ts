/** Compares the report of an abridged simulation with that of the full one. */
import { must } from "../../../base/assert.ts";
import type { ExperimentReport } from "../../../experiments/engine/analysis/report.ts";
import type { RunResult } from "../../../experiments/engine/analysis/run_result.ts";
import type { TimelineEvent } from "../../../experiments/engine/recording/rows.ts";

const flapMs = 10;

export interface Difference {
  /** The kind of event, such as `NotReady`, or `verdicts` or `durations`. */
  readonly kind: string;
  readonly text: string;
}

/** Verdicts must be equal. Each event must have its like in the other run, within one heartbeat. */
export function differencesOf(abridged: ExperimentReport, full: ExperimentReport): Difference[] {
  const differences = abridged.runs.flatMap((run) => {
    const other = must(full.runs.find((each) => each.run === run.run), "both reports have every run");
    return runDifferences(run, other).map(({ kind, text }) => ({ kind, text: `run ${run.run}: ${text}` }));
  });
  return [...unequal("verdicts", verdictsOf(abridged), verdictsOf(full)), ...differences];
}

/** Returns the verdicts, and for each run its problems and which traffic failed and recovered. */
export function verdictsOf({ verdict, expectations, runs }: ExperimentReport): unknown {
  const findings = runs.map(({ problems, caveats, traffic }) => ({
    problems,
    caveats: caveats.length,
    traffic: traffic.map(({ hasRecovered, failed }) => ({ hasRecovered, hasFailed: failed > 0 })),
  }));
  return [verdict, expectations.map((each) => each.verdict), findings];
}

function unequal(kind: string, abridged: unknown, full: unknown): Difference[] {
  const texts = [abridged, full].map((each) => JSON.stringify(each));
  return texts[0] === texts[1] ? [] : [{ kind, text: `the ${kind} are ${texts[0]}, but ${texts[1]} in full` }];
}

function runDifferences(abridged: RunResult, full: RunResult): Difference[] {
  const heartbeatMs = abridged.setup.timersMs.nodeHeartbeat;
  // The runs may end a heartbeat apart, and then only one has the last events.
  const endMs = Math.min(abridged.durationMs, full.durationMs) - heartbeatMs;
  function unmatched(run: RunResult, other: RunResult, name: string): Difference[] {
    const others = Map.groupBy(other.timeline, keyOf);
    return run.timeline.filter((event) =>
      event.atMs <= endMs && !isFlap(event, run) &&
      !others.get(keyOf(event))?.some(({ atMs }) => Math.abs(atMs - event.atMs) <= heartbeatMs)
    ).map((event) => ({ kind: event.event, text: `only the ${name} run has ${keyOf(event)} near ${event.atMs} ms` }));
  }
  return [
    ...unmatched(abridged, full, "abridged"),
    ...unmatched(full, abridged, "full"),
    ...Math.abs(abridged.durationMs - full.durationMs) > heartbeatMs
      ? unequal("durations", abridged.durationMs, full.durationMs)
      : [],
  ];
}

/** When a node returns, its pod may be marked unready once more, which its kubelet corrects before any proxy sees it. */
function isFlap({ event, object, atMs }: TimelineEvent, { timeline }: RunResult): boolean {
  return event === "unready" &&
    timeline.some((each) => each.event === "Ready" && each.object === object && Math.abs(each.atMs - atMs) <= flapMs);
}

/** A pod must have the same name, and go to the same node. */
function keyOf({ event, object, cause }: TimelineEvent): string {
  return `"${event}" of ${object}${event === "scheduled" ? ` ${cause}` : ""}`;
}
