/** Chooses, copies and generates the nodes of a benchmark, and tells their zones and pools. */
import type { Node, Taint } from "../../api/gen/types.ts";
import { zoneOfLabels } from "../../cluster/model/mod.ts";
import { allocatableOf, labelOf } from "../../scheduler/core/node_info.ts";
import { type Amounts, hostLabel, nodeWith, zoneLabel } from "./shapes.ts";

export interface TakenNode {
  readonly node: Node;
  /** The name of the file's node that this one is, or is a copy of. */
  readonly model: string;
}

/** This is scheduler_perf's default. */
export const defaultShape: Amounts = { cpu: 4_000, memory: 32 * 2 ** 30, gpuMilli: 0 };

export const defaultNodeCount = 100;

/** Matches the labels by which EKS, Karpenter, GKE, AKS, kOps, Cluster API and people themselves name a pool. */
const poolLabel = /(^|\/)((gke-)?(node|agent|worker|machine)?[-_]?pool|node[-_]?group|instancegroup)(-name)?$/i;
const instanceTypeLabel = "node.kubernetes.io/instance-type";
const rolePrefix = "node-role.kubernetes.io/";

export function zoneOf(node: Readonly<Node>): string {
  return zoneOfLabels(node.metadata?.labels);
}

export function isControlPlane(node: Readonly<Node>): boolean {
  const marks = [`${rolePrefix}control-plane`, `${rolePrefix}master`];
  return marks.some((mark) => labelOf(node, mark) !== undefined || node.spec?.taints?.some(({ key }) => key === mark));
}

/** Returns the taints that say what a node is for, without those that Kubernetes and autoscalers set for its state. */
export function lastingTaintsOf(node: Readonly<Node>): Taint[] {
  const passing = /^node\.(cloudprovider\.)?kubernetes\.io\/|ClusterAutoscaler$|^karpenter\.sh\/disrupt/;
  return node.spec?.taints?.filter(({ key }) => !passing.test(key)) ?? [];
}

/** Returns the pool that a label names, or else a name from the node's roles, its type or size, and its taints. */
export function poolOf(node: Readonly<Node>): string {
  const labels = Object.entries(node.metadata?.labels ?? {}).sort(([a], [b]) => a < b ? -1 : 1);
  const names = labels.filter(([key, value]) => value !== "" && poolLabel.test(key));
  // A provider's label has a prefix, and wins over one that a user has set.
  const named = names.find(([key]) => key.includes("/")) ?? names[0];
  if (named !== undefined) return named[1];
  const roles = labels.flatMap(([key]) => key.startsWith(rolePrefix) ? key.slice(rolePrefix.length) : []);
  const taints = lastingTaintsOf(node).map(({ key, value }) => value || key.replace(/^.*\//, ""));
  return [...new Set([...roles, ...taints, labelOf(node, instanceTypeLabel) ?? sizeOf(node)])].join("-");
}

/** Machines of one type differ by some kilobytes of memory, so the size is rounded. */
export function sizeOf(node: Readonly<Node>): string {
  const { cpu, memory } = allocatableOf(node);
  return `${Math.ceil(cpu / 1_000)}cpu-${Math.round(memory / 2 ** 30)}gi`;
}

export function generatedNodes(count: number, shape: Partial<Amounts> = {}, zones?: number): Node[] {
  return Array.from({ length: count }, (_, i) => {
    const zone = zones === undefined ? {} : { [zoneLabel]: `zone-${String.fromCharCode(97 + i % zones)}` };
    return nodeWith(numberedName("node", i + 1), { ...defaultShape, ...shape }, zone);
  });
}

/** The name is also a label's value, which has at most 63 characters. */
export function numberedName(prefix: string, number: number): string {
  return `${prefix.slice(0, 57).replace(/[.-]+$/, "")}-${String(number).padStart(5, "0")}`;
}

export function copyOfNode(node: Readonly<Node>, name: string): Node {
  return { ...node, metadata: { ...node.metadata, name, labels: { ...node.metadata?.labels, [hostLabel]: name } } };
}

/** Returns `count` of a file's nodes or copies of them, in the mix of zones and pools that the file has. */
export function takeNodes(listed: readonly Node[], count: number): TakenNode[] {
  const last = evenSample(listed, count % listed.length);
  const rounds = Array.from({ length: Math.floor(count / listed.length) }, () => listed);
  return [...rounds, last].flat().map((node, i) => {
    const model = node.metadata?.name ?? "";
    return { node: i < listed.length ? node : copyOfNode(node, numberedName(model, i + 1)), model };
  });
}

/** Shares `count` among the zones, and takes each zone's nodes at even distances in the order of their pools. */
function evenSample(nodes: readonly Node[], count: number): Node[] {
  const zones = [...Map.groupBy(nodes, zoneOf).values()].map((members) => ({ members, share: 0 }));
  for (let i = 0; i < count; i++) {
    // This is Adams's method of apportionment, which gives every zone a node before any gets a second.
    zones.reduce((a, b) => b.share * a.members.length < a.share * b.members.length ? b : a).share++;
  }
  const chosen = new Set(zones.flatMap(({ members, share }, zone) => {
    const byPool = [...Map.groupBy(members, poolOf).values()].flat();
    // Each zone begins at another offset, so that a small pool is not passed over in all of them.
    const offset = zone / zones.length;
    return Array.from({ length: share }, (_, i) => byPool[Math.floor((i + offset) * byPool.length / share)]);
  }));
  return nodes.filter((node) => chosen.has(node));
}
