import type { DaemonSet, Pod } from "../../api/gen/types.ts";
import { scaledValue } from "../../api/int_or_string.ts";
import { isPodAvailable } from "../../api/pods.ts";
import { isUpdated, type NodeEligibility, type TemplateRevision } from "./daemon_pods.ts";

export interface DaemonState extends TemplateRevision {
  readonly daemonSet: Readonly<DaemonSet>;
  /** The eligibility of every node, by name. */
  readonly verdicts: ReadonlyMap<string, NodeEligibility>;
  /** The DaemonSet's pods by target node, with the preferred pod first. No list is empty. */
  readonly podsByNode: ReadonlyMap<string, readonly Readonly<Pod>[]>;
  /** The current time in ms since the epoch. */
  readonly now: number;
}

export interface DaemonPodChanges {
  readonly createOn: string[];
  readonly remove: Readonly<Pod>[];
}

export interface RollingUpdateLimits {
  readonly surge: number;
  readonly unavailable: number;
}

/** Resolves maxSurge and maxUnavailable, rounded up and not both 0. @param desired the number of eligible nodes */
function limitsOf(daemonSet: Readonly<DaemonSet>, desired: number): RollingUpdateLimits {
  const { type, rollingUpdate } = daemonSet.spec?.updateStrategy ?? {};
  if (type !== "RollingUpdate") return { surge: 0, unavailable: 0 };
  const surge = scaledValue(rollingUpdate?.maxSurge ?? 0, desired, "up") ?? 0;
  const unavailable = scaledValue(rollingUpdate?.maxUnavailable ?? 1, desired, "up") ?? 0;
  return { surge, unavailable: desired > 0 && surge === 0 && unavailable === 0 ? 1 : unavailable };
}

export function allowsSurge(daemonSet: Readonly<DaemonSet>): boolean {
  return limitsOf(daemonSet, 1).surge > 0;
}

/** Plans one step of a rolling update. Call it only when no other pods need to be created or deleted. */
export function rollingUpdateChanges(state: DaemonState): DaemonPodChanges {
  // Fast path: usually all pods are up to date.
  if ([...state.podsByNode.values()].every((pods) => pods.every((pod) => isUpdated(pod, state)))) {
    return { createOn: [], remove: [] };
  }
  const desired = [...state.verdicts.values()].filter((each) => each === "run").length;
  const limits = limitsOf(state.daemonSet, desired);
  return limits.surge === 0 ? replace(state, limits.unavailable) : surge(state, limits.surge, desired);
}

type Pair = { readonly now: Readonly<Pod> | undefined; readonly old: Readonly<Pod> | undefined };

/** Returns the current and old pod of each node that has or needs one, sorted by name. Null means duplicates. */
function pairs(state: DaemonState): [string, Pair | null][] {
  const { verdicts, podsByNode } = state;
  const missing = [...verdicts].filter(([name, verdict]) => verdict === "run" && !podsByNode.has(name));
  return [
    ...[...podsByNode].map(([name, pods]): [string, Pair | null] => {
      const nonTerminating = pods.filter((pod) => pod.metadata?.deletionTimestamp === undefined);
      const [current, ...moreCurrent] = nonTerminating.filter((pod) => isUpdated(pod, state));
      const [old, ...moreOld] = nonTerminating.filter((pod) => !isUpdated(pod, state));
      return [name, moreCurrent.length + moreOld.length > 0 ? null : { now: current, old }];
    }),
    ...missing.map(([name]): [string, Pair] => [name, { now: undefined, old: undefined }]),
  ].sort(([a], [b]) => a < b ? -1 : 1);
}

/**
 * Deletes old pods so that they are replaced. Unavailable ones are deleted at once, and available ones only while fewer
 * than `maxUnavailable` nodes lack an available pod.
 */
function replace(state: DaemonState, maxUnavailable: number): DaemonPodChanges {
  let unavailable = 0;
  const unavailableOld: Readonly<Pod>[] = [];
  const candidates: Readonly<Pod>[] = [];
  for (const [, pair] of pairs(state)) {
    if (pair === null || (pair.now === undefined) === (pair.old === undefined)) unavailable++;
    else if (pair.now !== undefined) unavailable += isAvailable(state, pair.now) ? 0 : 1;
    else if (pair.old !== undefined) (isAvailable(state, pair.old) ? candidates : unavailableOld).push(pair.old);
  }
  // Unavailable pods from a superseded rollout must count against the budget.
  // @see kubernetes#123232
  unavailable += unavailableOld.length;
  const budget = Math.max(0, maxUnavailable - unavailable);
  return { createOn: [], remove: [...unavailableOld, ...candidates.slice(0, budget)] };
}

/**
 * Creates new pods next to old ones on at most `maxSurge` nodes, and deletes each old pod once the new one is
 * available. A node whose old pod is unavailable is exempt from the limit. An available old pod on a node that is no
 * longer eligible is kept until the desired number of pods is available without it.
 */
function surge(state: DaemonState, maxSurge: number, desired: number): DaemonPodChanges {
  let surging = 0;
  let available = 0;
  const remove: Readonly<Pod>[] = [];
  const misplaced: Readonly<Pod>[] = [];
  const nodesWithUnavailablePod: string[] = [];
  const candidates: string[] = [];
  for (const [name, pair] of pairs(state)) {
    if (pair === null) {
      surging++;
      continue;
    }
    const { now, old } = pair;
    const oldAvailable = old !== undefined && isAvailable(state, old);
    const newAvailable = now !== undefined && isAvailable(state, now);
    if (old === undefined ? newAvailable : oldAvailable) available++;
    if (old === undefined) continue;
    if (now === undefined) {
      if (state.verdicts.get(name) !== "run") (oldAvailable ? misplaced : remove).push(old);
      else (oldAvailable ? candidates : nodesWithUnavailablePod).push(name);
    } else if (newAvailable) remove.push(old);
    else surging++;
  }
  const spare = Math.max(0, available - desired);
  const budget = Math.max(0, maxSurge - surging);
  return {
    createOn: [...nodesWithUnavailablePod, ...candidates.slice(0, budget)],
    remove: [...remove, ...misplaced.slice(0, spare)],
  };
}

function isAvailable({ daemonSet, now }: DaemonState, pod: Readonly<Pod>): boolean {
  return isPodAvailable(pod, daemonSet.spec?.minReadySeconds ?? 0, now);
}
