/** Builds the Pods and Nodes of generated workloads and traces from their resources. */
import type { Node, Pod, PodSpec, Toleration } from "../../api/gen/types.ts";
import type { Labels } from "../../api/labels.ts";
import { platformLabels } from "../../api/node_selector.ts";
import { controllerOf, staysWithNode } from "../../api/pods.ts";
import { type PodRequest, requestOf } from "../../scheduler/core/requests.ts";

/** Counts whole GPUs. A pod with a share of one does not request it. */
export const gpuResource = "nvidia.com/gpu";
/** Counts thousandths of a GPU, for whole ones and for shares. */
export const gpuMilliResource = "sauropod.dev/gpu-milli";
export const gpuModelLabel = "nvidia.com/gpu.product";
export const hostLabel = "kubernetes.io/hostname";
export const zoneLabel = "topology.kubernetes.io/zone";

export interface Amounts {
  /** In millicores. */
  readonly cpu: number;
  /** In bytes. */
  readonly memory: number;
  readonly gpuMilli: number;
  /** Quantities of other resources, by name. */
  readonly others?: Readonly<Record<string, string>> | undefined;
}

export interface PodConstraints {
  /** The GPU models that the pod accepts. */
  readonly models?: readonly string[] | undefined;
  readonly priority?: number | undefined;
  readonly group?: string | undefined;
  readonly node?: string | undefined;
  readonly tolerations?: readonly Toleration[] | undefined;
}

function quantitiesOf({ cpu, memory, gpuMilli, others }: Amounts): Record<string, string> {
  return {
    ...cpu > 0 && { cpu: `${cpu}m` },
    ...memory > 0 && { memory: `${memory}` },
    ...gpuMilli >= 1_000 && { [gpuResource]: `${gpuMilli / 1_000}` },
    ...gpuMilli > 0 && { [gpuMilliResource]: `${gpuMilli}` },
    ...others,
  };
}

export function podWith(amounts: Amounts, { models, priority, group, node, tolerations }: PodConstraints = {}): Pod {
  // Extended resources need limits that equal the requests.
  const requests = quantitiesOf(amounts);
  const matchExpressions = [{ key: gpuModelLabel, operator: "In", values: [...models ?? []] }];
  const spec: PodSpec = {
    containers: [{ name: "pause", image: "sauropod.dev/pause:1", resources: { requests, limits: requests } }],
    // No kubelet would end a graceful deletion.
    terminationGracePeriodSeconds: 0,
    ...priority && { priority },
    ...group && { schedulingGroup: { podGroupName: group } },
    ...node && { nodeSelector: { [hostLabel]: node } },
    ...tolerations?.length && { tolerations: [...tolerations] },
    ...models?.length && {
      affinity: {
        nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] } },
      },
    },
  };
  return { apiVersion: "v1", kind: "Pod", spec };
}

export function nodeWith(name: string, amounts: Amounts, labels: Labels = {}): Node {
  const capacity = { pods: "110", ...quantitiesOf(amounts) };
  return {
    ...defaultNode,
    metadata: { name, labels: { ...platformLabels(), [hostLabel]: name, ...labels } },
    status: { ...defaultNode.status, capacity, allocatable: capacity },
  };
}

/** The resources that reports and GPU policies count. */
export interface Demand extends Amounts {
  readonly models: readonly string[] | null;
  /** Whether the pod comes with its node, as a DaemonSet's does. */
  readonly isOverhead?: boolean;
}

/** Returns the thousandths of a GPU among extended resources, which may name only whole GPUs. */
export function gpuMilliIn(extended: PodRequest["extended"] | ReadonlyMap<string, number>): number {
  let most = 0;
  for (const [name, amount] of extended) {
    if (name === gpuMilliResource) most = Math.max(most, amount);
    else if (name === gpuResource) most = Math.max(most, 1_000 * amount);
  }
  return most;
}

function isOverhead(pod: Readonly<Pod>): boolean {
  return staysWithNode(pod) || controllerOf(pod.metadata)?.kind === "Node";
}

const demands = new WeakMap<object, Demand>();

export function demandOf(pod: Readonly<Pod>): Demand {
  return demands.getOrInsertComputed(pod.spec ?? pod, () => {
    const { cpu, memory, extended } = requestOf(pod);
    const required = pod.spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
    const models = required?.nodeSelectorTerms[0]?.matchExpressions
      ?.find(({ key, operator }) => key === gpuModelLabel && operator === "In")?.values;
    return { cpu, memory, gpuMilli: gpuMilliIn(extended), models: models ?? null, isOverhead: isOverhead(pod) };
  });
}

/** The free GPUs of a node. */
export interface FreeGpus {
  /** The number of devices that no pod uses. */
  readonly whole: number;
  /** The free thousandths of each device that pods share. */
  readonly shares: readonly number[];
}

export function totalOf({ whole, shares }: FreeGpus): number {
  let sum = 1_000 * whole;
  for (const share of shares) sum += share;
  return sum;
}

/** Returns the free thousandths on devices that could serve a request, or 0 if the node has too few such devices. */
export function usableGpuMilli({ whole, shares }: FreeGpus, gpuMilli: number): number {
  if (gpuMilli >= 1_000) return 1_000 * whole >= gpuMilli ? 1_000 * whole : 0;
  let sum = 1_000 * whole;
  for (const share of shares) if (share >= gpuMilli) sum += share;
  return sum;
}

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
