import type { Node, Pod } from "../../api/gen/types.ts";

export function bareNode(index: number): Node {
  const capacity = { cpu: "4", memory: "32Gi", pods: "110" };
  return { metadata: { name: `node-${index}` }, status: { capacity, conditions: [{ type: "Ready", status: "True" }] } };
}

/** @param node the index of the {@linkcode bareNode} to bind the pod to; if omitted, the pod is unbound */
export function smallPod(index: number, node?: number): Pod {
  const resources = { requests: { cpu: "100m", memory: "500Mi" } };
  return {
    metadata: { name: `pod-${index}`, namespace: "default", labels: { app: `app-${Math.floor(index / 10)}` } },
    spec: {
      ...node === undefined ? {} : { nodeName: `node-${node}` },
      containers: [{ name: "pause", image: "sauropod.dev/pause:1", resources }],
    },
  };
}
