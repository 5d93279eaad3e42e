import { findCondition } from "../../api/conditions.ts";
import type { Node, NodeCondition, Pod, Taint } from "../../api/gen/types.ts";
import { isPodReady } from "../../api/pods.ts";
import { nodes, pods } from "../../api/resources.ts";
import { formatTime } from "../../api/time.ts";
import { type Action, type Decision, eventsFor, independent, makeDecision, sequenceOf } from "./action.ts";

const unreachableTaint = "node.kubernetes.io/unreachable";
export const notReadyTaint = "node.kubernetes.io/not-ready";
export const outOfServiceTaint = "node.kubernetes.io/out-of-service";

/** The taints that this controller manages, by the node condition that triggers them. */
const pressureTaints: Readonly<Record<string, string>> = {
  MemoryPressure: "node.kubernetes.io/memory-pressure",
  DiskPressure: "node.kubernetes.io/disk-pressure",
  PIDPressure: "node.kubernetes.io/pid-pressure",
  NetworkUnavailable: "node.kubernetes.io/network-unavailable",
};
const unschedulableTaint = "node.kubernetes.io/unschedulable";
const managedKeys = new Set([unreachableTaint, notReadyTaint, unschedulableTaint, ...Object.values(pressureTaints)]);
/** The conditions that become Unknown when a node stops sending heartbeats. */
const heartbeatConditions = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"];

export interface NodeView {
  readonly node: Readonly<Node>;
  /** For how long the node monitor has seen no change of the node's Lease or status, on this process's clock. */
  readonly silentForMs: number;
  /** No node is healthy, which suggests a control plane fault, so unhealthy nodes do not evict their pods. */
  readonly evictionHeld: boolean;
  /** Tainting the node must wait, because its zone is rate-limited or has too many unhealthy nodes. */
  readonly taintingHeld: boolean;
  /** The node monitor has yet to notice a change of the Ready condition, so the NoExecute taint stays as it is. */
  readonly isChangeUnnoticed?: boolean;
  /** The node monitor has seen a Lease of the node. */
  readonly hasLease?: boolean;
}

export function isNodeReady(node: Readonly<Node>): boolean {
  return findCondition(node, "Ready")?.status === "True";
}

/** Returns whether a taint is the NoExecute taint of an unreachable or not-ready node. */
export function isEvictionTaint({ key, effect }: Readonly<Taint>): boolean {
  return effect === "NoExecute" && (key === unreachableTaint || key === notReadyTaint);
}

/**
 * Plans conditions and then taints, once the informer shows the conditions. A Node that is being deleted is watched like any
 * other, because a finalizer may hold it for long.
 * @param graceMs a node without a heartbeat for this long is not ready
 * @param now ms since the epoch, for timestamps
 */
export function reconcileNode(view: NodeView, graceMs: number, now: number): Decision {
  const { node, silentForMs } = view;
  const isHeartbeatExpired = silentForMs >= graceMs;
  const msUntilExpiry = isHeartbeatExpired ? undefined : graceMs - silentForMs + 1;
  if (isHeartbeatExpired) {
    const conditions = unknownConditions(node, now);
    if (conditions !== null) {
      const object: Node = { ...node, status: { ...node.status, conditions } };
      const wasReady = findCondition(node, "Ready")?.status === "True";
      return makeDecision([
        { kind: "updateStatus", info: nodes, object },
        ...(wasReady ? [statusEvent(node)] : []),
        ...(hasNeverReported(view) ? [noKubeletEvent(node)] : []),
      ]);
    }
  }
  const taints = desiredTaints(view, now);
  if (taints !== null) {
    const patch = { spec: { taints: taints.length === 0 ? null : taints } };
    return makeDecision([{ kind: "patch", info: nodes, object: node, patch }], msUntilExpiry);
  }
  return makeDecision([], msUntilExpiry);
}

/** Returns the node's conditions set to Unknown after missed heartbeats, or null if they already are. */
function unknownConditions(node: Readonly<Node>, now: number): NodeCondition[] | null {
  const before = node.status?.conditions ?? [];
  const missing = heartbeatConditions.filter((type) => findCondition(node, type) === undefined);
  const answered = before.filter((each) => heartbeatConditions.includes(each.type) && each.status !== "Unknown");
  if (missing.length === 0 && answered.length === 0) return null;
  const time = formatTime(now);
  return [
    ...before.map((each): NodeCondition =>
      answered.includes(each)
        ? {
          ...each,
          status: "Unknown",
          reason: "NodeStatusUnknown",
          message: "Kubelet stopped posting node status.",
          lastTransitionTime: time,
        }
        : each
    ),
    ...missing.map((type): NodeCondition => ({
      type,
      status: "Unknown",
      reason: "NodeStatusNeverUpdated",
      message: "Kubelet never posted node status.",
      lastHeartbeatTime: node.metadata?.creationTimestamp ?? time,
      lastTransitionTime: time,
    })),
  ];
}

function statusEvent(node: Readonly<Node>): Action {
  const message = `Node ${node.metadata?.name ?? ""} status is now: NodeNotReady`;
  return { kind: "announce", event: eventsFor(nodes, node)("Normal", "NodeNotReady", message) };
}

/** A Ready condition without a heartbeat since the Node's creation came with its manifest. */
function hasNeverReported({ node, hasLease }: NodeView): boolean {
  const { status, lastHeartbeatTime = "" } = findCondition(node, "Ready") ?? {};
  return !hasLease && status !== "Unknown" && lastHeartbeatTime < (node.metadata?.creationTimestamp ?? "");
}

/**
 * Upstream has no such Event. It is for users of kwok, who apply Nodes and expect them to be simulated. kwok can select
 * them by any label or annotation, or take all, so no mark tells them from other Nodes without a kubelet.
 */
function noKubeletEvent(node: Readonly<Node>): Action {
  const message = `Node ${node.metadata?.name ?? ""} has no kubelet, so it is not Ready, and pods that need it stay ` +
    "Pending. Unlike kwok, Sauropod does not simulate a Node that you apply. " +
    "Add a simulated node, and give it the labels that your pods select: sauropod node add --hollow";
  return { kind: "announce", event: eventsFor(nodes, node)("Warning", "NoKubelet", message) };
}

export function nodeRegistrationEvent(node: Readonly<Node>, reason: "RegisteredNode" | "RemovingNode"): Action {
  const { name = "" } = node.metadata ?? {};
  const text = reason === "RegisteredNode" ? `Registered Node ${name} in` : `Removing Node ${name} from`;
  return {
    kind: "announce",
    event: eventsFor(nodes, node)("Normal", reason, `Node ${name} event: ${text} Controller`),
  };
}

/** Returns the taints that the node's conditions require, or null if nothing changes. Other taints are kept. */
function desiredTaints({ node, evictionHeld, taintingHeld, isChangeUnnoticed }: NodeView, now: number): Taint[] | null {
  const before = node.spec?.taints ?? [];
  const desired: Taint[] = [];
  const ready = findCondition(node, "Ready")?.status;
  const taintKey = ready === "Unknown" ? unreachableTaint : ready === "False" ? notReadyTaint : undefined;
  if (isChangeUnnoticed && !evictionHeld && ready !== undefined) desired.push(...before.filter(isEvictionTaint));
  if (taintKey !== undefined) {
    desired.push({ key: taintKey, effect: "NoSchedule" });
    // A node that already has an eviction taint bypasses the rate limit when it goes from not ready to unreachable.
    const hasTurn = !taintingHeld || before.some(isEvictionTaint);
    if (hasTurn && !evictionHeld && !isChangeUnnoticed) desired.push({ key: taintKey, effect: "NoExecute" });
  } else if (ready === undefined) {
    // The node has not posted a status yet, so keep the not-ready taint that it registered with.
    desired.push(...before.filter((taint) => taint.key === notReadyTaint && isManaged(taint)));
  }
  for (const [type, key] of Object.entries(pressureTaints)) {
    if (findCondition(node, type)?.status === "True") desired.push({ key, effect: "NoSchedule" });
  }
  if (node.spec?.unschedulable === true) desired.push({ key: unschedulableTaint, effect: "NoSchedule" });
  const managed = before.filter(isManaged);
  if (managed.length === desired.length && desired.every((taint) => find(managed, taint) !== undefined)) return null;
  return [
    ...before.filter((taint) => !isManaged(taint)),
    ...desired.map((taint) => find(before, taint) ?? { ...taint, timeAdded: formatTime(now) }),
  ];
}

/** As upstream, a taint with one of this controller's keys but another effect belongs to the administrator. */
function isManaged(taint: Readonly<Taint>): boolean {
  return isEvictionTaint(taint) || (taint.effect === "NoSchedule" && managedKeys.has(taint.key));
}

export function addsNoExecuteTaint(node: Readonly<Node>, action: Action): boolean {
  if (action.kind !== "patch" || action.info !== nodes) return false;
  const { spec } = action.patch as { spec?: { taints?: readonly Taint[] | null } };
  return (spec?.taints ?? []).some(isEvictionTaint) && !(node.spec?.taints ?? []).some(isEvictionTaint);
}

function find(taints: readonly Taint[], wanted: Taint): Taint | undefined {
  return taints.find((taint) => taint.key === wanted.key && taint.effect === wanted.effect);
}

/** Marks the pods of an unreachable node as not ready, so that they stop receiving traffic. */
export function markPodsNotReady(node: Readonly<Node>, all: readonly Readonly<Pod>[], now: number): Action[] {
  if (findCondition(node, "Ready")?.status !== "Unknown") return [];
  return all.filter(isPodReady).flatMap((pod) => {
    const conditions = (pod.status?.conditions ?? []).map((each) =>
      each.type === "Ready" ? { ...each, status: "False", lastTransitionTime: formatTime(now) } : each
    );
    return independent(sequenceOf(pod), [{
      kind: "patch",
      info: pods,
      object: pod,
      patch: { status: { conditions } },
      subresource: "status",
      done: { info: pods, about: pod, type: "Warning", reason: "NodeNotReady", message: "Node is not ready" },
    }]);
  });
}
