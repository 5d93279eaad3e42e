import { findCondition } from "../../api/conditions.ts";
import type { Node, Pod } from "../../api/gen/types.ts";
import { isPodTerminal } from "../../api/pods.ts";
import { pods } from "../../api/resources.ts";
import { type Action, compareByCreation, type Decision, independent, makeDecision, sequenceOf } from "./action.ts";
import { conditionsWithDisruption } from "./disruption_target.ts";
import { outOfServiceTaint } from "./node_lifecycle.ts";

export interface PodGcView {
  readonly nodes: readonly Readonly<Node>[];
  readonly pods: readonly Readonly<Pod>[];
  /** The nodes that a delayed live lookup has confirmed to be deleted. */
  readonly absentNodes: ReadonlySet<string>;
  /** The number of terminated pods to keep. */
  readonly threshold: number;
}

/**
 * Deletes pods that no kubelet will remove: those on deleted nodes, terminating ones that are unscheduled or on
 * out-of-service nodes, and the terminated ones above the threshold, evicted and old ones first.
 * @param now ms since the epoch
 */
export function garbageCollectPods(view: PodGcView, now: number): Decision {
  const actions: Action[] = [];
  const outOfService = new Set(view.nodes.filter(isOutOfService).map((node) => node.metadata?.name ?? ""));
  const finished: Readonly<Pod>[] = [];
  for (const pod of [...view.pods].sort(compareByCreation)) {
    const node = pod.spec?.nodeName ?? "";
    const terminating = pod.metadata?.deletionTimestamp !== undefined;
    if (view.absentNodes.has(node)) actions.push(...remove(pod, "PodGC: node no longer exists", now));
    else if (terminating && (node === "" || outOfService.has(node))) actions.push(...remove(pod, null, now));
    else if (isPodTerminal(pod) && !terminating) finished.push(pod);
  }
  finished.sort((a, b) => Number(b.status?.reason === "Evicted") - Number(a.status?.reason === "Evicted"));
  for (const pod of finished.slice(0, Math.max(0, finished.length - view.threshold))) {
    actions.push(...remove(pod, null, now));
  }
  return makeDecision(actions);
}

/** Returns whether only finalizers keep the pod, so that deleting it again would change nothing. */
export function isCollected(pod: Readonly<Pod>): boolean {
  return isPodTerminal(pod) && pod.metadata?.deletionGracePeriodSeconds === 0 &&
    Boolean(pod.metadata.finalizers?.length);
}

export function isOutOfService(node: Readonly<Node>): boolean {
  const hasOutOfServiceTaint = node.spec?.taints?.some((taint) => taint.key === outOfServiceTaint) ?? false;
  const ready = findCondition(node, "Ready");
  return hasOutOfServiceTaint && ready?.status !== "True";
}

/** Force-deletes a pod, since no kubelet will stop it. @param why the DisruptionTarget message for an unfinished pod */
function remove(pod: Readonly<Pod>, why: string | null, now: number): Action[] {
  const deletion: Action = { kind: "delete", info: pods, objects: [pod], gracePeriodSeconds: 0 };
  if (isPodTerminal(pod)) return independent(sequenceOf(pod), [deletion]);
  const observedGeneration = pod.metadata?.generation ?? 0;
  const conditions = why === null
    ? null
    : conditionsWithDisruption(pod, { reason: "DeletionByPodGC", message: why, observedGeneration }, now);
  const status = { phase: "Failed", observedGeneration, ...conditions && { conditions } };
  const failure: Action = { kind: "patch", info: pods, object: pod, patch: { status }, subresource: "status" };
  return independent(sequenceOf(pod), [failure, deletion]);
}
