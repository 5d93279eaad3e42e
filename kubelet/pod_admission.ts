import type { Node, Pod } from "../api/gen/types.ts";
import { isCriticalPod } from "../api/pods.ts";
import { admit, type Rejection } from "./core/admission.ts";
import { pressureRejection } from "./core/eviction/messages.ts";
import type { Pressure } from "./core/eviction/thresholds.ts";
import { victimsFor } from "./core/preemption.ts";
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
  graceSeconds: 0,
};

/**
 * Admits a pod, returning null, or returns the rejection. A full node preempts lower-priority pods for a critical one.
 */
export function admitPod<T extends Readonly<Pod>>(
  pod: T,
  { node, pressures, others, evict }: AdmissionContext<T>,
): Rejection | null {
  const rejection = pressureRejection(pod, pressures) ?? admit(pod, others, node);
  if (rejection?.reason.startsWith("OutOf") !== true || !isCriticalPod(pod)) return rejection;
  const victims = victimsFor(pod, others, node);
  if (victims === null) return rejection;
  for (const victim of victims) evict(victim, preempted);
  return null;
}
