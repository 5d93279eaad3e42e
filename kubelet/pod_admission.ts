import type { Node, Pod } from "../api/gen/types.ts";
import { compareStrings } from "../api/go_text.ts";
import { isCriticalPod } from "../api/pods.ts";
import { admit, admitWithoutResources, type Rejection } from "./core/admission.ts";
import { pressureRejection } from "./core/eviction/messages.ts";
import type { Pressure } from "./core/eviction/thresholds.ts";
import { preemptionFailure, victimsFor } from "./core/preemption.ts";
import type { PodFailure } from "./core/types.ts";

export interface AdmissionContext<T extends Readonly<Pod>> {
  readonly node: Readonly<Node>;
  readonly pressures: readonly Pressure[];
  /** The other pods, which run or have been admitted. */
  readonly others: readonly T[];
  readonly evict: (pod: T, failure: PodFailure) => void;
}

const preempted: PodFailure = {
  reason: "Preempting",
  message: "Preempted in order to admit critical pod",
  disruption: "Pod was preempted by Kubelet to accommodate a critical pod.",
  maySucceed: true,
};

/**
 * Admits a pod, returning null, or returns the rejection. A full node preempts other pods for a critical one that passes
 * every other check.
 */
export function admitPod<T extends Readonly<Pod>>(
  pod: T,
  { node, pressures, others, evict }: AdmissionContext<T>,
): Rejection | null {
  if (!isCriticalPod(pod)) return pressureRejection(pod, pressures) ?? admit(pod, others, node);
  const rejection = admitWithoutResources(pod, others, node);
  if (rejection !== null) return rejection;
  const victims = victimsFor(pod, others, node);
  if (victims === null) return preemptionFailure(pod, others, node);
  for (const victim of victims) evict(victim, preempted);
  return null;
}

/** Returns whether no kubelet has started the pod yet. */
export function isNewPod({ status }: Readonly<Pod>): boolean {
  return (status?.phase ?? "Pending") === "Pending" && status?.podIP === undefined;
}

/** Orders the pods that a starting kubelet admits: the oldest first, as upstream, and within a second those that run. */
export function compareForAdmission(a: Readonly<Pod>, b: Readonly<Pod>): number {
  return compareStrings(a.metadata?.creationTimestamp ?? "", b.metadata?.creationTimestamp ?? "") ||
    Number(isNewPod(a)) - Number(isNewPod(b));
}

/** Returns whether the Node by itself rejects a new pod, as it may if its labels, taints or resources are out of date. */
export function isRejectedByNode(pod: Readonly<Pod>, node: Readonly<Node>): boolean {
  if (!isNewPod(pod) || pod.metadata?.deletionTimestamp !== undefined) return false;
  try {
    return admit(pod, [], node) !== null;
  } catch {
    // A pod that cannot be read is rejected whatever the Node says.
    return false;
  }
}
