/** Finds unneeded nodes, following the rules and annotations in kubernetes/autoscaler's cluster-autoscaler/FAQ.md. */
import type { Node, Pod, PodDisruptionBudget } from "../../../api/gen/types.ts";
import { matchesLabelSelector } from "../../../api/labels.ts";
import { controllerOf, isMirrorPod, isPodActive } from "../../../api/pods.ts";
import { type ClusterSnapshot, utilizationOf } from "./layout.ts";
import { isExpendable } from "./scale_up.ts";

const prefix = "cluster-autoscaler.kubernetes.io";
/** A node whose pods request at least this fraction is kept (--scale-down-utilization-threshold). */
const utilizationThreshold = 0.5;

export type DisruptionBudgetLookup = (namespace: string) => readonly Readonly<PodDisruptionBudget>[];

export function endsWithNode(pod: Readonly<Pod>): boolean {
  return isMirrorPod(pod) || controllerOf(pod.metadata)?.kind === "DaemonSet";
}

function mustMove(pod: Readonly<Pod>): boolean {
  return isPodActive(pod) && !endsWithNode(pod) && !isExpendable(pod);
}

/** Returns the reason, if any, that a node cannot be removed regardless of spare capacity. */
export function scaleDownBlocker(node: Readonly<Node>, pods: readonly Readonly<Pod>[]): string | undefined {
  if (node.metadata?.annotations?.[`${prefix}/scale-down-disabled`] === "true") return "scale-down is disabled";
  for (const pod of pods.filter(mustMove)) {
    const blocker = evictionBlocker(pod);
    if (blocker !== undefined) return `${describePod(pod)} ${blocker}`;
  }
  return undefined;
}

function evictionBlocker({ metadata, spec }: Readonly<Pod>): string | undefined {
  const isSafe = metadata?.annotations?.[`${prefix}/safe-to-evict`];
  if (isSafe === "true") return undefined;
  if (isSafe === "false") return "is not safe to evict";
  if (controllerOf(metadata) === undefined) return "is not replicated";
  const evictableVolumes = metadata?.annotations?.[`${prefix}/safe-to-evict-local-volumes`]?.split(",") ?? [];
  const hasData = spec?.volumes?.some(({ name, hostPath, emptyDir }) =>
    !evictableVolumes.includes(name) &&
    (hostPath !== undefined || (emptyDir !== undefined && emptyDir.medium !== "Memory"))
  );
  return hasData ? "has local storage" : undefined;
}

/**
 * Simulates removing nodes, emptiest first. Pods are moved in `layout`, so that no capacity is counted twice.
 * @param spare the maximum number of nodes to remove
 * @returns the reason that each remaining node is needed, by name
 */
export function planScaleDown(
  nodes: readonly Readonly<Node>[],
  spare: number,
  budgetsOf: DisruptionBudgetLookup,
  layout: ClusterSnapshot,
): Map<string, string> {
  const needed = new Map<string, string>();
  const candidates = nodes.toReversed().map((node) => {
    const name = node.metadata?.name ?? "";
    const pods = layout.podsOn(name).filter(isPodActive);
    return {
      node,
      name,
      pods,
      share: utilizationOf(pods.filter((pod) => !isExpendable(pod)), node.status?.allocatable),
    };
  }).sort((a, b) => a.share - b.share || a.pods.length - b.pods.length);
  for (const { node, name, pods, share } of candidates) {
    let reason: string | undefined;
    if (share >= utilizationThreshold) reason = "its pods request half of it or more";
    else if (spare <= 0) reason = "the pool is at its minimum";
    else reason = scaleDownBlocker(node, pods) ?? blockingBudget(pods, budgetsOf) ?? simulateDrain(node, layout);
    if (reason === undefined) spare--;
    else needed.set(name, reason);
  }
  return needed;
}

function blockingBudget(pods: readonly Readonly<Pod>[], budgetsOf: DisruptionBudgetLookup): string | undefined {
  const blockedPod = pods.filter((pod) => !endsWithNode(pod)).find(({ metadata }) =>
    budgetsOf(metadata?.namespace ?? "").some(({ spec, status }) =>
      (status?.disruptionsAllowed ?? 0) < 1 && matchesLabelSelector(spec?.selector, metadata?.labels)
    )
  );
  return blockedPod && `${describePod(blockedPod)} is held by a disruption budget`;
}

/** Moves all of a node's pods to other nodes. If one does not fit, rolls back and returns the reason. */
function simulateDrain(node: Readonly<Node>, layout: ClusterSnapshot): string | undefined {
  const name = node.metadata?.name ?? "";
  const pods = layout.podsOn(name);
  const moved = new Map<Readonly<Pod>, string>();
  layout.remove(name);
  for (const pod of pods.filter(mustMove)) {
    const to = layout.settle(pod);
    if (to === undefined) {
      for (const [each, from] of moved) layout.take(each, from);
      layout.add(node, pods);
      return `${describePod(pod)} fits nowhere else`;
    }
    moved.set(pod, to);
  }
  return undefined;
}

function describePod({ metadata }: Readonly<Pod>): string {
  return `pod ${metadata?.namespace}/${metadata?.name}`;
}
