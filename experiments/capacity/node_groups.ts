/** Sorts a cluster's nodes into groups of interchangeable ones, each of which can be shrunk, or grown by copies. */
import type { DaemonSet, Node, PersistentVolume, PersistentVolumeClaim, Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { claimKeysOf } from "../../api/volume_binding.ts";
import { must } from "../../base/assert.ts";
import { keyOf } from "../../client/cache.ts";
import { eligibilityOf, nodeConstraintsOf, targetNode } from "../../controllers/core/daemon_pods.ts";
import { labelOf } from "../../scheduler/core/node_info.ts";
import { remainderOf, requestsOf, resourcesOf, sumOf } from "../model/amounts.ts";
import type { ResourceAmounts } from "../model/answer_types.ts";
import { belongsToNode, type ClusterPod } from "../model/contents.ts";
import { pinnedTo } from "../objects/node_pods.ts";
import { copyOfNode, isControlPlane, lastingTaintsOf, numberedName, poolOf, sizeOf, zoneOf } from "../objects/nodes.ts";
import { ofKind } from "../objects/objects.ts";
import { type Amounts, gpuMilliResource, gpuResource, hostLabel } from "../objects/shapes.ts";

export interface GroupNode {
  readonly node: Readonly<Node>;
  /** The name of the node that this one is a copy of. */
  readonly model: string | undefined;
  /** The pods of DaemonSets, the static pods, and the pods that cannot be placed anew. */
  readonly residents: readonly ClusterPod[];
  /** The resources that the residents leave. */
  readonly room: ResourceAmounts;
}

export class NodeGroup {
  readonly pool: string;
  readonly zone: string;
  /** The number of nodes in the input. */
  readonly present: number;
  /** The number of its first nodes that must stay. */
  readonly minimum: number;
  readonly isControlPlane: boolean;
  /** Whether its nodes take pods that have no tolerations. */
  readonly isOpen: boolean;
  /** A key that is equal for groups which keep out the same pods. */
  readonly taints: string;
  readonly #members: GroupNode[];
  readonly #nameOfCopy: () => string;

  constructor(members: readonly GroupNode[], minimum: number, pool: string, nameOfCopy: () => string) {
    const { node } = must(members[0], "a group has a node");
    this.pool = pool;
    this.zone = zoneOf(node);
    this.present = members.length;
    this.isControlPlane = isControlPlane(node);
    this.minimum = this.isControlPlane ? members.length : minimum;
    const taints = lastingTaintsOf(node).filter(({ effect }) => effect !== "PreferNoSchedule");
    this.isOpen = taints.length === 0;
    this.taints = taints.map(({ key, value = "" }) => `${key}=${value}`).sort().join();
    this.#members = [...members];
    this.#nameOfCopy = nameOfCopy;
  }

  /** Returns the first `count` nodes, of which those beyond the input's are copies. */
  take(count: number): GroupNode[] {
    while (this.#members.length < count) this.#members.push(this.#copy());
    return this.#members.slice(0, count);
  }

  #copy(): GroupNode {
    const original = must(this.#members[this.present - 1], "a group has a node");
    const name = this.#nameOfCopy();
    const node = copyOfNode(original.node, name);
    // The casts are safe, because the kind is checked.
    const runsThere = ({ owner: { kind, object } }: ClusterPod) =>
      kind !== "DaemonSet" || object === undefined ||
      eligibilityOf(node, nodeConstraintsOf(object as DaemonSet)) === "run";
    const residents = original.residents.filter((each) => belongsToNode(each) && runsThere(each)).map((
      { pod, owner },
    ) => ({
      pod: pinnedTo(name, { ...pod, metadata: { ...pod.metadata, name: `${owner.name}-${name}` } }),
      owner,
      from: null,
      isNew: true,
    }));
    return memberOf(node, residents, keyOf(original.node));
  }
}

function memberOf(node: Readonly<Node>, residents: readonly ClusterPod[], model?: string): GroupNode {
  const room = remainderOf(resourcesOf(node), sumOf(residents.map(({ pod }) => requestsOf(pod))));
  return { node, model, residents, room };
}

export interface GroupInput {
  readonly nodes: readonly Node[];
  /** The pods that are not placed anew. */
  readonly residents: readonly ClusterPod[];
  readonly movable: readonly ClusterPod[];
  readonly objects: readonly KubeObject[];
  /** The resources that replace those of each worker. */
  readonly shape: Partial<Amounts> | undefined;
}

export function nodeGroupsOf({ nodes, residents, movable, objects, shape }: GroupInput): NodeGroup[] {
  const byNode = Map.groupBy(residents, ({ pod }) => targetNode(pod));
  const { keys, values } = selectedLabelsOf(movable.map(({ pod }) => pod), objects);
  const names = new Set(nodes.map(keyOf));
  const identityOf = (node: Node) => {
    const labels = [...keys].map((key) => key === hostLabel ? null : labelOf(node, key) ?? null);
    const extended = Object.entries(resourcesOf(node)).filter(([name, amount]) => name.includes("/") && amount > 0);
    return JSON.stringify([
      poolOf(node),
      zoneOf(node),
      sizeOf(node),
      isControlPlane(node),
      lastingTaintsOf(node),
      labels,
      extended,
    ]);
  };
  return [...Map.groupBy(nodes, identityOf).values()].map((own) => {
    const isFixed = (node: Node) => byNode.get(keyOf(node))?.some((each) => !belongsToNode(each)) ?? false;
    // A node that a pod or a local volume names must be among the last to go.
    const rank = (node: Node) =>
      isFixed(node) ? 0 : values.has(keyOf(node)) || values.has(labelOf(node, hostLabel)) ? 1 : 2;
    const members = own.toSorted((a, b) => rank(a) - rank(b)).map((node) =>
      memberOf(renewed(node, isControlPlane(node) ? undefined : shape), byNode.get(keyOf(node)) ?? [])
    );
    const pool = poolOf(own[0] ?? {});
    let number = 0;
    const nameOfCopy = () => {
      let name: string;
      do name = numberedName(`new-${pool}`, ++number); while (names.has(name));
      names.add(name);
      return name;
    };
    return new NodeGroup(members, own.filter(isFixed).length, pool, nameOfCopy);
  });
}

/** Returns the node as a new one of its kind would be: neither cordoned nor unready, and in the given shape. */
function renewed(node: Node, { cpu, memory, gpuMilli, others }: Partial<Amounts> = {}): Node {
  const allocatable = {
    ...node.status?.allocatable,
    ...cpu !== undefined && { cpu: `${cpu}m` },
    ...memory !== undefined && { memory: `${memory}` },
    ...gpuMilli !== undefined && { [gpuResource]: `${gpuMilli / 1_000}`, [gpuMilliResource]: `${gpuMilli}` },
    ...others,
  };
  const spec = { ...node.spec, unschedulable: false, taints: lastingTaintsOf(node) };
  return { ...node, spec, status: { ...node.status, allocatable } };
}

/** Returns the keys and the values of the node labels that the pods and their volumes require. */
function selectedLabelsOf(
  pods: readonly Readonly<Pod>[],
  objects: readonly KubeObject[],
): { readonly keys: ReadonlySet<string>; readonly values: ReadonlySet<string | undefined> } {
  const claims = new Map(
    ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim").map((each) => [keyOf(each), each]),
  );
  const volumes = new Map(ofKind<PersistentVolume>(objects, "PersistentVolume").map((each) => [keyOf(each), each]));
  const requirements = pods.flatMap((pod) => {
    const selectors = [
      pod.spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution,
      ...claimKeysOf(pod).map((key) =>
        volumes.get(claims.get(key)?.spec?.volumeName ?? "")?.spec?.nodeAffinity?.required
      ),
    ];
    return [
      ...Object.entries(pod.spec?.nodeSelector ?? {}).map(([key, value]) => ({ key, values: [value] })),
      ...selectors.flatMap((each) => each?.nodeSelectorTerms ?? [])
        .flatMap(({ matchExpressions = [], matchFields = [] }) => [...matchExpressions, ...matchFields]),
    ];
  });
  return {
    keys: new Set(requirements.map(({ key }) => key)),
    values: new Set(requirements.flatMap(({ values = [] }) => values)),
  };
}
