import type { Node, Pod } from "../../api/gen/types.ts";
import type { Labels } from "../../api/labels.ts";
import type { KubeObject } from "../../api/meta.ts";

/** A sequence of scheduler_perf's operations on a cluster, with their parameters and templates filled in. */
export interface Workload {
  readonly name: string;
  /** The rate in pods per second below which Kubernetes's CI fails on its own machines. */
  readonly threshold?: number | undefined;
  readonly operations: readonly Operation[];
}

export type Operation =
  /** Each label's values are assigned to the nodes round-robin. */
  | {
    readonly opcode: "createNodes";
    readonly count: number;
    readonly template: Node;
    readonly labels?: Readonly<Record<string, readonly string[]>>;
  }
  | {
    readonly opcode: "createNamespaces";
    readonly count: number;
    readonly prefix: string;
    readonly labels?: Labels | undefined;
  }
  | {
    readonly opcode: "createPods";
    readonly count: number;
    readonly namespace: string;
    readonly template: Pod;
    readonly collectMetrics?: boolean;
    readonly skipWaitToCompletion?: boolean;
  }
  /**
   * Runs in the background until the workload ends. `create` creates `number` of each template (0 means unlimited);
   * `recreate` alternately deletes and creates them.
   */
  | {
    readonly opcode: "churn";
    readonly mode: "create" | "recreate";
    readonly number: number;
    readonly namespace: string;
    readonly intervalMs: number;
    readonly templates: readonly KubeObject[];
  }
  /** Waits until all pods in these namespaces are bound. An empty list means all namespaces. */
  | { readonly opcode: "barrier"; readonly namespaces: readonly string[] }
  | { readonly opcode: "sleep"; readonly ms: number }
  | {
    readonly opcode: "deletePods";
    readonly namespace: string;
    readonly labels: Labels;
    readonly perSecond: number;
    readonly skipWaitToCompletion: boolean;
  }
  | { readonly opcode: "startCollectingMetrics"; readonly namespaces: readonly string[] }
  | { readonly opcode: "stopCollectingMetrics" };

const nodeCapacity = { cpu: "4", memory: "32Gi", pods: "110" };

/** scheduler_perf's default node, with a Ready condition. */
export const defaultNode: Node = {
  apiVersion: "v1",
  kind: "Node",
  status: {
    capacity: nodeCapacity,
    allocatable: nodeCapacity,
    conditions: [{ type: "Ready", status: "True", reason: "KubeletReady", message: "posted by the benchmark" }],
    phase: "Running",
  },
};

/** Returns a pod that, with the default of 100m CPU, matches scheduler_perf's default pod. */
export function benchmarkPod(cpu = "100m"): Pod & Required<Pick<Pod, "spec">> {
  const amounts = { cpu, memory: "500Mi" };
  const resources = { limits: amounts, requests: amounts };
  const container = { name: "pause", image: "sauropod.dev/pause:1", ports: [{ containerPort: 80 }], resources };
  return { apiVersion: "v1", kind: "Pod", spec: { containers: [container] } };
}
