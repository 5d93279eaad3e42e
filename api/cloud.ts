import type { Taint } from "./gen/types.ts";

/** Kubelets of a cloud register with it, so that no pod is placed before the node has its zone. */
export const uninitializedTaint: Taint = {
  key: "node.cloudprovider.kubernetes.io/uninitialized",
  value: "true",
  effect: "NoSchedule",
};
