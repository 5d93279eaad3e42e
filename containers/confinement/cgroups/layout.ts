import type { CgroupResources } from "./types.ts";

export type QosClass = "Guaranteed" | "Burstable" | "BestEffort";

/** Identifies a cgroup. Without `node` it is the cluster's cgroup, and without `pod` the node's. */
export interface CgroupOwner {
  readonly cluster: string;
  readonly node?: string;
  readonly pod?: { readonly uid: string; readonly qosClass: QosClass };
  readonly container?: string;
}

/** In the kubelet's layout, Guaranteed pods are directly below the node, others below `burstable` or `besteffort`. */
export function podCgroup({ cluster, node, pod, container }: CgroupOwner): string {
  const parts = ["sauropod", cluster];
  if (node !== undefined) parts.push(node);
  if (pod !== undefined) {
    if (pod.qosClass !== "Guaranteed") parts.push(pod.qosClass.toLowerCase());
    parts.push(`pod${pod.uid}`);
  }
  if (container !== undefined) parts.push(container);
  return parts.join("/");
}

/** Returns the cgroup of a QoS class, or null for Guaranteed, which has none. */
export function qosCgroup({ cluster, node }: { cluster: string; node: string }, qosClass: QosClass): string | null {
  return qosClass === "Guaranteed" ? null : `${podCgroup({ cluster, node })}/${qosClass.toLowerCase()}`;
}

/** The CPU weight of `burstable` is the sum of its pods' requests, and `besteffort` gets the minimum. */
export function qosResources(
  pods: readonly { readonly qosClass: QosClass; readonly resources: CgroupResources }[],
): { readonly burstable: CgroupResources; readonly besteffort: CgroupResources } {
  let cpuRequestMillis = 0;
  for (const { qosClass, resources } of pods) {
    if (qosClass === "Burstable") cpuRequestMillis += resources.cpuRequestMillis ?? 0;
  }
  return { burstable: { cpuRequestMillis }, besteffort: { cpuRequestMillis: 0 } };
}
