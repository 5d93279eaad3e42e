import type { Node, Pod } from "../../../api/gen/types.ts";
import type { Labels } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";

/** A sequence of scheduler_perf's operations on a cluster, with their parameters and templates filled in. */
export interface Workload {
  readonly name: string;
  /** The rate in pods per second below which Kubernetes's CI fails on its own machines. */
  readonly threshold?: number | undefined;
  readonly operations: readonly Operation[];
  /** Whether measured pods that never get a node are a result, as in a trace, and not a failure. */
  readonly mayLeavePods?: boolean;
  readonly hasGangs?: boolean;
}

/** Pods by index. Equal pods should be the same object, so that what is derived from one is reused. */
export interface PodList {
  readonly count: number;
  readonly podAt: (index: number) => Pod;
  readonly nameAt?: ((index: number) => string) | undefined;
  /** Milliseconds from the start of the operation. If absent, pods are created as fast as the API takes them. */
  readonly arrivalAt?: ((index: number) => number) | undefined;
  /** Milliseconds from a pod's binding to its end, which may be Infinity. */
  readonly lifetimeAt?: ((index: number) => number) | undefined;
}

export function copiesOf(pod: Pod, count: number): PodList {
  return { count, podAt: () => pod };
}

export type OperationOf<Code> = Operation & { readonly opcode: Code };

/** Returns the pods of all operations that create some. */
export function podListsOf({ operations }: Workload): PodList[] {
  return operations.flatMap((each) => each.opcode === "createPods" ? each.pods : []);
}

/** Returns about `count` pods of a workload, at even distances but for a shift that keeps a cycle from hiding some. */
export function samplePods(workload: Workload, count: number): Pod[] {
  const lists = podListsOf(workload);
  const stride = Math.max(1, lists.reduce((sum, each) => sum + each.count, 0) / count);
  return lists.flatMap(({ count, podAt }) =>
    Array.from(
      { length: Math.ceil(count / stride) },
      (_, i) => podAt(Math.min(count - 1, Math.floor((i + (stride > 1 ? i * 0.618_034 % 1 : 0)) * stride))),
    )
  );
}

/** Returns the labels that an operation adds to one of its nodes. */
export function nodeLabelsAt({ labels = {} }: OperationOf<"createNodes">, index: number): Labels {
  return Object.fromEntries(Object.entries(labels).map(([key, values]) => [key, values[index % values.length] ?? ""]));
}

export type Operation =
  /** Each label's values are assigned to the nodes round-robin. */
  | {
    readonly opcode: "createNodes";
    readonly count: number;
    readonly template: (index: number) => Node;
    readonly labels?: Readonly<Record<string, readonly string[]>>;
  }
  | {
    readonly opcode: "createNamespaces";
    readonly count: number;
    readonly prefix: string;
    readonly labels?: Labels | undefined;
  }
  | {
    readonly opcode: "createAny";
    readonly count: number;
    readonly namespace: string;
    readonly template: (index: number) => KubeObject;
  }
  | {
    readonly opcode: "createPods";
    readonly namespace: string;
    readonly pods: PodList;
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
