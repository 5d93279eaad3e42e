import type { Node, Pod, TopologySpreadConstraint } from "../../api/gen/types.ts";
import type { Selector } from "../../api/labels.ts";
import type { KubeObject } from "../../api/meta.ts";
import { parseInteger, parseMilli } from "../../api/quantity.ts";
import { type HostPort, hostPortsOf } from "./host_ports.ts";
import { compileAffinity, type CompiledAffinity } from "../../api/node_selector.ts";
import { claimKeysOf } from "../../api/volume_binding.ts";
import { isScalarResource, type PodRequest, requestOf } from "./requests.ts";
import { type AffinityTerm, selectorWithOwnLabels, termsOf } from "./terms.ts";
import type { VolumeNeeds } from "./volume_needs.ts";

/** A spread constraint with its compiled selector. An undefined selector matches nothing. */
export type Spread = Readonly<TopologySpreadConstraint> & { readonly selector: Selector | undefined };

/** A pod with precomputed scheduling data. */
export interface PodInfo {
  readonly uid: string;
  /** `namespace/name`. */
  readonly key: string;
  readonly namespace: string;
  readonly name: string;
  readonly pod: Readonly<Pod>;
  readonly priority: number;
  readonly request: PodRequest;
  readonly ports: readonly HostPort[];
  readonly affinity: CompiledAffinity;
  /** `namespace/name` of the claims that it needs. */
  readonly claims: readonly string[];
  /** The node requirements of the pod's claims; null if there are none or they have not been looked up yet. */
  readonly volumes: VolumeNeeds | null;
  /** `namespace/name` of its PodGroup. */
  readonly group: string | null;
  /** The extenders' results for this attempt. */
  readonly advice: ExtenderResult | null;
  /** A cache key: pods with equal signatures get the same results from `signature` plugins on an unchanged node. */
  readonly signature: string;
  readonly terms: readonly AffinityTerm[];
  readonly spread: readonly Spread[];
  readonly isTerminating: boolean;
  /** The start time in Unix milliseconds, or MAX_SAFE_INTEGER if the pod has not started. */
  readonly startedAt: number;
  /** A key that is equal for pods with the same namespace, labels, affinity terms and terminating state. */
  readonly likeness: string;
}

/** The extenders' rejections and scores, by node name. */
export interface ExtenderResult {
  readonly refused: ReadonlyMap<string, string>;
  /** The weighted score of each node that passed the extenders' filters. */
  readonly scores: ReadonlyMap<string, number>;
  /** For an unschedulable pod: the node and victims that the extenders approved for preemption. */
  readonly preemption?: { readonly node: string; readonly victims: readonly PodInfo[] };
}

export function podGroupOf({ metadata, spec }: Readonly<Pod>): string | null {
  const name = spec?.schedulingGroup?.podGroupName;
  return name === undefined ? null : `${metadata?.namespace}/${name}`;
}

/** @throws QuantityError, SelectorError */
export function podInfo(pod: Readonly<Pod>): PodInfo {
  const { uid = "", namespace = "", name = "", labels, deletionTimestamp } = pod.metadata ?? {};
  const terms = termsOf(pod);
  const isTerminating = deletionTimestamp !== undefined;
  const spec = pod.spec;
  return {
    uid,
    key: `${namespace}/${name}`,
    namespace,
    name,
    pod,
    priority: spec?.priority ?? 0,
    request: requestOf(pod),
    ports: hostPortsOf(pod),
    affinity: compileAffinity(pod),
    claims: claimKeysOf(pod),
    volumes: null,
    group: podGroupOf(pod),
    advice: null,
    signature: JSON.stringify([
      spec?.nodeName ?? "",
      spec?.tolerations ?? [],
      spec?.nodeSelector ?? {},
      spec?.affinity?.nodeAffinity ?? {},
    ]),
    terms,
    spread:
      spec?.topologySpreadConstraints?.map((each) => ({ ...each, selector: selectorWithOwnLabels(each, labels) })) ??
        [],
    isTerminating,
    startedAt: pod.status?.startTime === undefined ? Number.MAX_SAFE_INTEGER : Date.parse(pod.status.startTime),
    likeness: JSON.stringify([namespace, labels, isTerminating, terms.map(({ id }) => id)]),
  };
}

/** Returns a label's value. It checks own properties only, since a label may be named `constructor`. */
export function labelOf({ metadata }: Readonly<KubeObject>, key: string): string | undefined {
  return metadata?.labels !== undefined && Object.hasOwn(metadata.labels, key) ? metadata.labels[key] : undefined;
}

/** Resource amounts: CPU in millicores, memory and storage in bytes, and extended resources as integers. */
export interface Resources {
  cpu: number;
  memory: number;
  ephemeral: number;
  extended: Map<string, number>;
}

/** A node with its pods and their resource totals. Only the snapshot modifies it. */
export interface NodeInfo {
  readonly name: string;
  node: Readonly<Node>;
  /** The node's index in {@linkcode Snapshot.nodes}. It changes when another node comes or goes. */
  index: number;
  allocatable: Resources & { pods: number };
  /** Image sizes in bytes, under each of an image's names. */
  images: ReadonlyMap<string, number>;
  readonly used: Resources;
  readonly nonZero: { cpu: number; memory: number };
  readonly pods: Map<string, PodInfo>;
  /** The snapshot's `staticVersion` when this node's labels, taints or `unschedulable` last changed. */
  staticVersion: number;
  /** Incremented whenever a pod is added or removed, including in simulations. */
  podsVersion: number;
  /** The cached result of {@linkcode podsByImportance}. */
  sortedPods: readonly PodInfo[] | null;
}

export function allocatableOf(node: Readonly<Node>): Resources & { pods: number } {
  const result = { cpu: 0, memory: 0, ephemeral: 0, pods: 0, extended: new Map<string, number>() };
  for (const [name, text] of Object.entries(node.status?.allocatable ?? {})) {
    if (name === "cpu") result.cpu = parseMilli(text);
    else if (name === "memory") result.memory = parseInteger(text);
    else if (name === "ephemeral-storage") result.ephemeral = parseInteger(text);
    else if (name === "pods") result.pods = parseInteger(text);
    else if (isScalarResource(name)) result.extended.set(name, parseInteger(text));
  }
  return result;
}

export function nodeInfo(node: Readonly<Node>, index: number, staticVersion: number): NodeInfo {
  return {
    name: node.metadata?.name ?? "",
    node,
    index,
    allocatable: allocatableOf(node),
    images: new Map(),
    used: { cpu: 0, memory: 0, ephemeral: 0, extended: new Map() },
    nonZero: { cpu: 0, memory: 0 },
    pods: new Map(),
    staticVersion,
    podsVersion: 0,
    sortedPods: null,
  };
}

/** Adds (`sign` 1) or removes (-1) a pod and its requests. */
export function updateNodeUsage(node: NodeInfo, pod: PodInfo, sign: 1 | -1): void {
  const { request } = pod;
  node.used.cpu += sign * request.cpu;
  node.used.memory += sign * request.memory;
  node.used.ephemeral += sign * request.ephemeral;
  for (const [name, amount] of request.extended) {
    node.used.extended.set(name, (node.used.extended.get(name) ?? 0) + sign * amount);
  }
  node.nonZero.cpu += sign * request.placedCpu;
  node.nonZero.memory += sign * request.placedMemory;
  node.podsVersion++;
  node.sortedPods = null;
  if (sign === 1) node.pods.set(pod.uid, pod);
  else node.pods.delete(pod.uid);
}

/** Returns a node's pods, most important first. It is cached, since each preemption examines hundreds of nodes. */
export function podsByImportance(node: NodeInfo): readonly PodInfo[] {
  return node.sortedPods ??= [...node.pods.values()].sort((a, b) =>
    b.priority - a.priority || a.startedAt - b.startedAt || (a.key < b.key ? -1 : 1)
  );
}
