import type { Taint } from "./gen/types.ts";

/** Kubelets on a cloud provider register with this taint, so that no pod is scheduled before the zone is set. */
export const uninitializedTaint: Taint = {
  key: "node.cloudprovider.kubernetes.io/uninitialized",
  value: "true",
  effect: "NoSchedule",
};
