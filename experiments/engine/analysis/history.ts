/** Judges what the clients of the API or the store saw: linearizability, lost writes, and the events of watches. */
import {
  checkLinearizable,
  defaultStepsMax,
  type LinearizabilityResult,
  type RegisterOperation,
} from "../checkers/linearizability/check.ts";
import { drawHistory, reduceHistory } from "../checkers/linearizability/reduce.ts";
import { maxWriteStallMs, type WindowChecks } from "../checkers/window_checks.ts";
import { isAckedWrite, isCheckable } from "../clients/load.ts";
import { checkWatches, type WatchVerdict } from "../clients/watchers.ts";
import type { History } from "../recording/rows.ts";

export interface HistoryVerdict {
  /** `undecided` means that no violation was found, but the linearizability check was inconclusive. */
  readonly conclusion: "green" | "red" | "undecided";
  /** All operations, reads included, and those that were not sent because too many were in flight. */
  readonly operations: number;
  readonly shed: number;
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
}

/** @param stepsMax the number of steps after which the linearizability checker gives up */
export function checkHistory(recorded: History, stepsMax = defaultStepsMax): HistoryVerdict {
  const { operations, watches, shed } = recorded;
  const history = operations.filter(isCheckable).map(({ operation }) => operation);
  const checkedAt = performance.now();
  const verdict = checkLinearizable(history, { stepsMax });
  const checkMs = performance.now() - checkedAt;
  const failing = verdict.verdict === "violated" ? reduceHistory(verdict.history) : null;
  const acknowledged = operations.flatMap((each) =>
    isAckedWrite(each) && each.resourceVersion !== null ? [each.resourceVersion] : []
  );
  const lostAcknowledgedWrites = countLost(recorded);
  const watched = checkWatches(watches, acknowledged);
  const errors: Record<string, number> = {};
  for (const { error } of operations) if (error !== null) errors[error] = (errors[error] ?? 0) + 1;
  const otherChecksPassed = lostAcknowledgedWrites === 0 && watched.gaps === 0 && watched.duplicates === 0 &&
    watched.disorders === 0;
  const conclusion = !otherChecksPassed || verdict.verdict === "violated"
    ? "red"
    : verdict.verdict === "undecided"
    ? "undecided"
    : "green";
  return {
    conclusion,
    operations: operations.length,
    shed,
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
  };
}

/** Counts acknowledged writes whose version and value are missing from the replay or, without one, from all watches. */
function countLost({ operations, watches, replayed }: History): number {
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

/** Returns a sentence for each check that the history has not passed. */
export function historyProblems(
  { conclusion, lostAcknowledgedWrites, watches, linearizable }: HistoryVerdict,
): string[] {
  if (conclusion === "green") return [];
  return [
    `linearizability is ${linearizable.verdict}; ${lostAcknowledgedWrites} acknowledged writes are lost; watches ` +
    `missed ${watches.gaps} events, repeated ${watches.duplicates} and reordered ${watches.disorders}`,
  ];
}

/** Returns a sentence for each check in windows that the traffic has not passed. */
export function windowProblems(
  { linearizable, lostAcknowledgedWrites, watches, longestPauseMs }: WindowChecks,
): string[] {
  const violated = Object.entries(watches.violations).filter(([, count]) => count > 0);
  return [
    ...linearizable.verdict === "linearizable" ? [] : [`linearizability is ${linearizable.verdict}`],
    ...lostAcknowledgedWrites === 0 ? [] : [`${lostAcknowledgedWrites} acknowledged writes are lost`],
    ...violated.map(([check, count]) => `watches broke the guarantee ${check} ${count} times`),
    ...longestPauseMs > maxWriteStallMs
      ? [`no write was acknowledged for ${Math.round(longestPauseMs / 1_000)} s`]
      : [],
  ];
}
