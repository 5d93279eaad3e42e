import type { CSINode, Node, PersistentVolume, PersistentVolumeClaim, Pod } from "../../../api/gen/types.ts";
import type { Labels } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { podGroups, type ResourceInfo, resources } from "../../../api/resources.ts";
import { servedResource } from "../../../api/versions/apis.ts";
import { type Features, featuresOf, type VersionSettings } from "../../../api/versions/mod.ts";
import type { ProfileSettings } from "../../../scheduler/mod.ts";

/** A sequence of scheduler_perf's operations on a cluster, with their parameters and templates filled in. */
export interface BenchWorkload {
  readonly name: string;
  /** The rate in pods per second below which Kubernetes's CI fails on its own machines. */
  readonly threshold?: number | undefined;
  readonly operations: readonly WorkloadOperation[];
  /** Whether measured pods that never get a node are a result, as in a trace, and not a failure. */
  readonly mayLeavePods?: boolean;
  /** The factor by which `--speed` has shortened its times. */
  readonly speed?: number | undefined;
  /** The pods that `--rate` offers a second. */
  readonly rate?: number | undefined;
  readonly hasGangs?: boolean;
  /** The namespaces, owners and Services that exist from the start. No controller acts on them. */
  readonly context?: readonly KubeObject[];
  /** The `Name` of its data items, if that is not `name`. */
  readonly resultName?: string;
  /** The gates that differ from the defaults, as `Name` or `Name=false`. */
  readonly featureGates?: readonly string[];
  /** The built-in scheduler's profiles, unless a policy or a configuration is given. */
  readonly profiles?: readonly ProfileSettings[] | undefined;
}

/** The facts that a trace has about a pod, beside its requests and its times. */
export interface TraceRow {
  /** The name of the job, which all pods of a gang share. */
  readonly job: string;
  /** It is empty if the trace names no user. */
  readonly user: string;
  /** The duration that the user asked for, such as Slurm's time limit. */
  readonly estimateMs: number | undefined;
  /** The time that the job waited in the cluster on which the trace was recorded. */
  readonly recordedWaitMs: number | undefined;
  /** Returns the cells of the row, by the titles of their columns. Only plug-ins need them, so they are built on demand. */
  columns(): Readonly<Record<string, string>>;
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
  /** Whether a pod belongs to the same job as the one before it, because one row of a trace was divided into both. */
  readonly continuesJobAt?: ((index: number) => boolean) | undefined;
  /** The fewest pods with which a pod's gang starts, for its PodGroup. Without it, or with 0, the gang needs all. */
  readonly minPodsAt?: ((index: number) => number | undefined) | undefined;
  readonly rowAt?: ((index: number) => TraceRow) | undefined;
}

/** Returns the name of a pod's job: that of its row in a trace, of its gang, or else its own. */
export function jobNameOf(
  { name, pod }: { readonly name: string; readonly pod: Readonly<Pod> },
  row: TraceRow | undefined,
): string {
  return row?.job ?? pod.spec?.schedulingGroup?.podGroupName ?? name;
}

/** Returns the duration that the user asked for, or else the real one. */
export function estimateMsOf({ lifetimeAt }: PodList, index: number, row: TraceRow | undefined): number {
  return row?.estimateMs ?? lifetimeAt?.(index) ?? Infinity;
}

export function copiesOf(pod: Pod, count: number): PodList {
  return { count, podAt: () => pod };
}

export type OperationOf<Code> = WorkloadOperation & { readonly opcode: Code };

export function namespaceFor(step: OperationOf<"createPods">, pod: Readonly<Pod>): string {
  return step.keepsNamespaces && pod.metadata?.namespace || step.namespace;
}

/** Returns the pods of all operations that create some. */
export function podListsOf({ operations }: BenchWorkload): PodList[] {
  return operations.flatMap((each) => each.opcode === "createPods" ? each.pods : []);
}

export function nodesOfWorkload({ operations }: BenchWorkload): Node[] {
  return operations.flatMap((each) =>
    each.opcode === "createNodes" ? Array.from({ length: each.count }, (_, i) => each.template(i)) : []
  );
}

/** Returns about `count` pods of a workload, at even distances but for a shift that keeps a cycle from hiding some. */
export function samplePods(workload: BenchWorkload, count: number): Pod[] {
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

export function canServePodGroups(version: VersionSettings): boolean {
  return Boolean(
    servedResource(featuresOf({ ...version, featureGates: ["GenericWorkload", "GangScheduling"] }), podGroups),
  );
}

/** Returns the gates that a workload's cluster needs. */
export function featureGatesFor({ featureGates = [], hasGangs }: BenchWorkload, features: Features): string[] {
  const gangGate = features.has("genericWorkloadSchedulesGangs") ? "GenericWorkload" : "GangScheduling";
  return [...hasGangs ? [gangGate] : [], ...featureGates];
}

/** Returns the resource of a kind that a workload can create. */
export function resourceOfKind(kind: string | undefined): ResourceInfo | undefined {
  return kind === podGroups.kind ? podGroups : resources.find((each) => each.kind === kind);
}

/** Chooses pods by their namespace, where an empty list means any, and by the labels that they were created with. */
export interface PodFilter {
  readonly namespaces: readonly string[];
  readonly labels?: Labels | undefined;
}

export function selects({ namespaces, labels = {} }: PodFilter, namespace: string, { metadata }: Pod): boolean {
  return (namespaces.length === 0 || namespaces.includes(namespace)) &&
    Object.entries(labels).every(([key, value]) => metadata?.labels?.[key] === value);
}

export type WorkloadOperation =
  /** Each label's values are assigned to the nodes round-robin. */
  | {
    readonly opcode: "createNodes";
    readonly count: number;
    readonly template: (index: number) => Node;
    readonly labels?: Readonly<Record<string, readonly string[]>>;
    /** Each node gets a copy, with its own name and `nodeID`. */
    readonly csiNode?: CSINode | undefined;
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
  /** Changes objects that the workload created, by name. A rate of 0 means all at once. */
  | {
    readonly opcode: "updateAny";
    readonly count: number;
    readonly namespace: string;
    readonly template: (index: number) => KubeObject;
    readonly perSecond: number;
    readonly subresource: string | undefined;
  }
  /** Creates the claims `pvc-0`, `pvc-1` and so on, and a volume for each. */
  | {
    readonly opcode: "createVolumes";
    readonly count: number;
    readonly namespace: string;
    readonly volume: (index: number) => PersistentVolume;
    readonly claim: (index: number) => PersistentVolumeClaim;
    readonly isBound: boolean;
  }
  /** Publishes this many devices on each node whose name matches. */
  | {
    readonly opcode: "createResourceDriver";
    readonly driver: string;
    readonly nodes: RegExp;
    readonly devices: number;
  }
  | { readonly opcode: "allocResourceClaims"; readonly namespace: string }
  | {
    readonly opcode: "createPods";
    readonly namespace: string;
    readonly pods: PodList;
    /** Whether a pod that has a namespace stays in it. */
    readonly keepsNamespaces?: boolean;
    readonly collectMetrics?: boolean;
    readonly skipWaitToCompletion?: boolean;
    /** For this long, each pod is deleted when it is bound, and another takes its place. */
    readonly steadyMs?: number | undefined;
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
  /** Waits until the pods are bound, or only until each has been tried or is gated. */
  | PodFilter & { readonly opcode: "barrier"; readonly untilAttempted?: boolean }
  | { readonly opcode: "sleep"; readonly ms: number }
  | {
    readonly opcode: "deletePods";
    readonly namespace: string;
    readonly labels: Labels;
    readonly perSecond: number;
    readonly skipWaitToCompletion: boolean;
  }
  | PodFilter & { readonly opcode: "startCollectingMetrics"; readonly name?: string | undefined }
  | { readonly opcode: "stopCollectingMetrics" };

/** Returns a pod that, with the default of 100m CPU, matches scheduler_perf's default pod. */
export function benchmarkPod(cpu = "100m"): Pod & Required<Pick<Pod, "spec">> {
  const amounts = { cpu, memory: "500Mi" };
  const resources = { limits: amounts, requests: amounts };
  const container = { name: "pause", image: "sauropod.dev/pause:1", ports: [{ containerPort: 80 }], resources };
  return { apiVersion: "v1", kind: "Pod", spec: { containers: [container] } };
}
