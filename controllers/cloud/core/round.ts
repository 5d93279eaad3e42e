/** One round of the cluster autoscaler. Node state is stored in taints, so that it survives a restart. */
import { uninitializedTaint } from "../../../api/cloud.ts";
import type { DaemonSet, Node, Pod, Taint } from "../../../api/gen/types.ts";
import { isPodActive, isPodTerminal } from "../../../api/pods.ts";
import { nodes as nodesInfo } from "../../../api/resources.ts";
import { type ClockJumpCorrection, noClockJumpCorrection, parseTime } from "../../../api/time.ts";
import { type Action, eventsFor } from "../../core/action.ts";
import { isNodeReady, notReadyTaint } from "../../core/node_lifecycle.ts";
import { findTaint } from "./instance.ts";
import { ClusterSnapshot, type SchedulingSimulator } from "./layout.ts";
import { type DisruptionBudgetLookup, endsWithNode, planScaleDown, scaleDownBlocker } from "./scale_down.ts";
import { needsScaleUp, planScaleUp, type PoolView, type ScaleUpPlan } from "./scale_up.ts";

/** The value of each taint is the time it was set, in seconds since the epoch. */
export const unneededTaint: Taint = { key: "DeletionCandidateOfClusterAutoscaler", effect: "PreferNoSchedule" };
export const toBeDeletedTaint: Taint = { key: "ToBeDeletedByClusterAutoscaler", effect: "NoSchedule" };

export interface ScalingTimers {
  /** Changes are batched for this long (--scan-interval). */
  readonly scanMs: number;
  /** A node is removed once it has been unneeded for this long, and no node was added in that time. */
  readonly unneededMs: number;
  /** The timeout for a machine to become a ready node, and for a node to drain. */
  readonly patienceMs: number;
}

export interface AutoscalerInput {
  readonly rebase?: ClockJumpCorrection;
  readonly pool: PoolView;
  readonly nodes: readonly Readonly<Node>[];
  readonly pods: readonly Readonly<Pod>[];
  readonly daemonSets: readonly Readonly<DaemonSet>[];
  readonly budgetsOf: DisruptionBudgetLookup;
  /** Returns how long a machine has been without a Node. */
  missedForMs(name: string): number;
}

export interface AutoscalerPlan {
  readonly growth: ScaleUpPlan;
  readonly actions: Action[];
  readonly evicted: Readonly<Pod>[];
  readonly removed: string[];
  readonly states: Record<string, string>;
  /** True if no timer is pending. */
  isAtRest: boolean;
}

/** A machine's node, with the pods that must be evicted before it is removed. */
interface PoolNode {
  readonly name: string;
  readonly node: Readonly<Node>;
  readonly guests: readonly Readonly<Pod>[];
}

interface RoundTime {
  readonly now: number;
  readonly rebase: ClockJumpCorrection;
}

/** @param now ms since the epoch */
export function planAutoscaling(
  view: AutoscalerInput,
  fit: SchedulingSimulator,
  timers: ScalingTimers,
  now: number,
): AutoscalerPlan {
  const time = { now, rebase: view.rebase ?? noClockJumpCorrection };
  const { pool } = view;
  const nodes = new Map(view.nodes.map((node) => [node.metadata?.name ?? "", node]));
  const pods = Map.groupBy(
    view.pods.filter((pod) => !isPodTerminal(pod)),
    ({ spec, status }) => spec?.nodeName || status?.nominatedNodeName,
  );
  const layout = new ClusterSnapshot(fit, view.daemonSets);
  const members: PoolNode[] = [];
  const removed: string[] = [];
  const states: AutoscalerPlan["states"] = {};
  for (const instance of pool.instances) {
    const { name } = instance;
    const node = nodes.get(name);
    const waitedMs = node === undefined ? view.missedForMs(name) : ageOf(node, time);
    if (waitedMs < timers.patienceMs && (node === undefined || !isInitialized(node))) {
      // Count a starting machine as capacity, or its pods would trigger another scale-up in every round.
      layout.expect(instance, pool.template, pods.get(name));
      nodes.delete(name);
      states[name] = "starting";
    } else if (node === undefined) removed.push(name);
    else members.push({ name, node, guests: (pods.get(name) ?? []).filter((pod) => !endsWithNode(pod)) });
  }
  for (const [name, node] of nodes) layout.add(node, pods.get(name) ?? []);
  const growth = planScaleUp(pool, view.pods.filter(needsScaleUp), layout);
  const isAtRest = growth.added.length === 0 && members.length === pool.instances.length;
  const round: AutoscalerPlan = { growth, actions: [], evicted: [], removed, states, isAtRest };
  const removableCount = members.length - pool.min;
  const leaving = members.filter(({ node }) => findTaint(node, toBeDeletedTaint.key) !== undefined);
  for (const { name, node } of members) states[name] = isNodeReady(node) ? "ready" : "not ready";
  for (const [i, member] of leaving.entries()) drainAndRemove(round, member, i < removableCount, timers, time);
  if (!round.isAtRest) return round;
  const ready = members.filter(({ node }) => isNodeReady(node));
  const needed = planScaleDown(ready.map(({ node }) => node), ready.length - pool.min, view.budgetsOf, layout);
  markUnneeded(round, ready, needed, timers, time);
  return round;
}

/** Drains a node that is marked for deletion and then removes its machine, or cancels the scale-down. */
function drainAndRemove(
  round: AutoscalerPlan,
  member: PoolNode,
  isSpare: boolean,
  timers: ScalingTimers,
  time: RoundTime,
): void {
  const { name, node, guests } = member;
  const isOverdue = guests.length > 0 && taintedForMs(node, toBeDeletedTaint, time) >= timers.patienceMs;
  const blocker = !isSpare ? "the pool is at its minimum" : isOverdue ? "pods remain" : scaleDownBlocker(node, guests);
  round.isAtRest = false;
  round.states[name] = "leaving";
  if (blocker !== undefined) {
    const event = eventsFor(nodesInfo, node)("Warning", "ScaleDownFailed", `failed to drain the node: ${blocker}`);
    round.actions.push(setAutoscalerTaint(node, null, time.now), { kind: "announce", event });
  } else if (guests.length === 0) round.removed.push(name);
  else round.evicted.push(...guests.filter((pod) => isPodActive(pod) && pod.spec?.nodeName === name));
}

/** Taints unneeded nodes. After `unneededMs`, marks all empty ones for deletion or, if none is empty, a single one. */
function markUnneeded(
  round: AutoscalerPlan,
  members: readonly PoolNode[],
  needed: ReadonlyMap<string, string>,
  { unneededMs }: ScalingTimers,
  time: RoundTime,
): void {
  const due: PoolNode[] = [];
  for (const member of members) {
    const { name, node } = member;
    const isUnneeded = !needed.has(name);
    round.states[name] = isUnneeded ? "unneeded" : `needed: ${needed.get(name)}`;
    if (isUnneeded) round.isAtRest = false;
    if (isUnneeded !== (findTaint(node, unneededTaint.key) !== undefined)) {
      round.actions.push(setAutoscalerTaint(node, isUnneeded ? unneededTaint : null, time.now));
    } else if (isUnneeded && taintedForMs(node, unneededTaint, time) >= unneededMs) due.push(member);
  }
  if (members.some(({ node }) => ageOf(node, time) < unneededMs)) return;
  const empty = due.filter(({ guests }) => guests.length === 0);
  for (const { node } of empty.length > 0 ? empty : due.slice(-1)) {
    const event = eventsFor(nodesInfo, node)("Normal", "ScaleDown", "marked the node as toBeDeleted/unschedulable");
    round.actions.push(setAutoscalerTaint(node, toBeDeletedTaint, time.now), { kind: "announce", event });
  }
}

function setAutoscalerTaint(node: Readonly<Node>, taint: Taint | null, now: number): Action {
  const taints = (node.spec?.taints ?? []).filter(({ key }) =>
    key !== unneededTaint.key && key !== toBeDeletedTaint.key
  );
  if (taint !== null) taints.push({ ...taint, value: String(Math.ceil(now / 1_000)) });
  return { kind: "patch", info: nodesInfo, object: node, patch: { spec: { taints } } };
}

function taintedForMs(node: Readonly<Node>, { key }: Taint, { now, rebase }: RoundTime): number {
  return now - rebase(1_000 * (Number(findTaint(node, key)?.value) || 0));
}

function ageOf({ metadata }: Readonly<Node>, { now, rebase }: RoundTime): number {
  return now - rebase(parseTime(metadata?.creationTimestamp ?? "") ?? 0);
}

function isInitialized(node: Readonly<Node>): boolean {
  return isNodeReady(node) &&
    [uninitializedTaint.key, notReadyTaint].every((key) => findTaint(node, key) === undefined);
}
