import { findCondition } from "../../api/conditions.ts";
import type { Node, NodeCondition, Pod, Taint, Toleration } from "../../api/gen/types.ts";
import { isPodActive, isPodReady, tolerates } from "../../api/pods.ts";
import { nodes, pods } from "../../api/resources.ts";
import { formatTime } from "../../api/time.ts";
import { type Action, type Decision, eventsFor, makeDecision, minDelay, type PendingEvent } from "./action.ts";
import { markAndDeletePod } from "./disruption_target.ts";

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
  readonly pods: readonly Readonly<Pod>[];
  /** For how long the node monitor has seen no change of the node's Lease or status, on this process's clock. */
  readonly silentForMs: number;
  /** The time since each NoExecute taint was first seen, on this process's clock, keyed by {@linkcode taintText}. */
  readonly taintedForMs: ReadonlyMap<string, number>;
  /** No node is healthy, which suggests a control plane fault, so unhealthy nodes do not evict their pods. */
  readonly evictionHeld: boolean;
  /** Tainting the node must wait, because its zone is rate-limited or has too many unhealthy nodes. */
  readonly taintingHeld: boolean;
  /** The node monitor has yet to notice a change of the Ready condition, so the NoExecute taint stays as it is. */
  readonly isChangeUnnoticed?: boolean;
}

export interface NodeTimers {
  /** A node without a heartbeat for longer than this is not ready. */
  readonly graceMs: number;
  /** How long pods without a matching toleration stay on an unreachable or not-ready node. */
  readonly podEvictionMs: number;
}

export function isNodeReady(node: Readonly<Node>): boolean {
  return findCondition(node, "Ready")?.status === "True";
}

/** Returns whether a taint is the NoExecute taint of an unreachable or not-ready node. */
export function isEvictionTaint({ key, effect }: Readonly<Taint>): boolean {
  return effect === "NoExecute" && (key === unreachableTaint || key === notReadyTaint);
}

export function taintText(taint: Readonly<Taint>): string {
  return `${taint.key}=${taint.value ?? ""}:${taint.effect}`;
}

/** Plans conditions, taints, then pods, each once the informers see the previous write. `now` is for timestamps. */
export function reconcileNode(view: NodeView, timers: NodeTimers, now: number): Decision {
  const { node, silentForMs } = view;
  if (node.metadata?.deletionTimestamp !== undefined) return makeDecision([]);
  const isHeartbeatExpired = silentForMs >= timers.graceMs;
  const msUntilExpiry = isHeartbeatExpired ? undefined : timers.graceMs - silentForMs + 1;
  if (isHeartbeatExpired) {
    const conditions = unknownConditions(node, now);
    if (conditions !== null) {
      const object: Node = { ...node, status: { ...node.status, conditions } };
      const wasReady = findCondition(node, "Ready")?.status === "True";
      return makeDecision([
        { kind: "updateStatus", info: nodes, object },
        ...(wasReady ? [statusEvent(node)] : []),
      ]);
    }
  }
  const taints = desiredTaints(view, now);
  if (taints !== null) {
    const patch = { spec: { taints: taints.length === 0 ? null : taints } };
    return makeDecision([{ kind: "patch", info: nodes, object: node, patch }], msUntilExpiry);
  }
  const unready = findCondition(node, "Ready")?.status === "Unknown" ? markNotReady(view.pods, now) : [];
  const eviction = evict(view, timers, now);
  return makeDecision([...unready, ...eviction.actions], minDelay(msUntilExpiry, eviction.requeueAfterMs));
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
    desired.push(...before.filter((taint) => taint.key === notReadyTaint));
  }
  for (const [type, key] of Object.entries(pressureTaints)) {
    if (findCondition(node, type)?.status === "True") desired.push({ key, effect: "NoSchedule" });
  }
  if (node.spec?.unschedulable === true) desired.push({ key: unschedulableTaint, effect: "NoSchedule" });
  const managed = before.filter((taint) => managedKeys.has(taint.key));
  if (managed.length === desired.length && desired.every((taint) => find(managed, taint) !== undefined)) return null;
  return [
    ...before.filter((taint) => !managedKeys.has(taint.key)),
    ...desired.map((taint) => find(before, taint) ?? { ...taint, timeAdded: formatTime(now) }),
  ];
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
function markNotReady(all: readonly Readonly<Pod>[], now: number): Action[] {
  return all.filter(isPodReady).map((pod): Action => {
    const conditions = (pod.status?.conditions ?? []).map((each) =>
      each.type === "Ready" ? { ...each, status: "False", lastTransitionTime: formatTime(now) } : each
    );
    return {
      kind: "patch",
      info: pods,
      object: pod,
      patch: { status: { conditions } },
      subresource: "status",
      done: { info: pods, about: pod, type: "Warning", reason: "NodeNotReady", message: "Node is not ready" },
    };
  });
}

const taintEviction = {
  reason: "DeletionByTaintManager",
  message: "Taint manager: deleting due to NoExecute taint",
};

/** Deletes the pods whose toleration of the NoExecute taints has expired, and requeues for the next expiry. */
function evict({ node, pods: all, taintedForMs }: NodeView, timers: NodeTimers, now: number): Decision {
  const taints = (node.spec?.taints ?? []).filter((taint) => taint.effect === "NoExecute");
  if (taints.length === 0) return makeDecision([]);
  const actions: Action[] = [];
  let requeueAfterMs: number | undefined;
  for (const pod of all) {
    if (pod.metadata?.deletionTimestamp !== undefined) continue;
    const remainingMs = Math.min(
      ...taints.map((taint) =>
        toleratedMs(taint, pod.spec?.tolerations ?? [], timers) - (taintedForMs.get(taintText(taint)) ?? 0)
      ),
    );
    if (remainingMs > 0) {
      if (Number.isFinite(remainingMs)) requeueAfterMs = minDelay(requeueAfterMs, remainingMs);
      continue;
    }
    const cause = { ...taintEviction, observedGeneration: pod.metadata?.generation ?? 0 };
    actions.push(...markAndDeletePod(pod, cause, evictionEvent(pod, "Marking for deletion"), now));
  }
  return makeDecision(actions, requeueAfterMs);
}

/** Returns cancellation events for the pods that the `lifted` NoExecute taints would have evicted. */
export function evictionCancelledEvents(
  all: readonly Readonly<Pod>[],
  lifted: readonly Taint[],
  timers: NodeTimers,
): Action[] {
  return all.filter((pod) =>
    isPodActive(pod) && lifted.some((taint) => toleratedMs(taint, pod.spec?.tolerations ?? [], timers) < Infinity)
  ).map((pod) => ({ kind: "announce", event: evictionEvent(pod, "Cancelling deletion of") }));
}

function evictionEvent(pod: Readonly<Pod>, text: string): PendingEvent {
  const { namespace = "", name = "" } = pod.metadata ?? {};
  const event = eventsFor(pods, pod)("Normal", "TaintManagerEviction", `${text} Pod ${namespace}/${name}`);
  return { ...event, source: "taint-eviction-controller" };
}

/** Returns how long a pod tolerates the taint, or Infinity. As upstream, the first matching toleration counts. */
function toleratedMs(taint: Readonly<Taint>, tolerations: readonly Toleration[], timers: NodeTimers): number {
  const first = tolerations.find((toleration) => tolerates(toleration, taint));
  if (first === undefined) {
    return taint.key === unreachableTaint || taint.key === notReadyTaint ? timers.podEvictionMs : 0;
  }
  return first.tolerationSeconds === undefined ? Infinity : Math.max(0, first.tolerationSeconds) * 1000;
}
