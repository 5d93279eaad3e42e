import { invariant, must } from "../../base/assert.ts";
import type { ContainerImage, Node } from "../../api/gen/types.ts";
import { adjust, TopologyCounts } from "./topology_counts.ts";
import { account, allocatableOf, type NodeInfo, nodeInfo, type PodInfo } from "./node_info.ts";
import { Headroom, type ReadHeadroom } from "./headroom.ts";
import { Nominations } from "./nominations.ts";
import { PodGroups } from "./pod_groups.ts";
import { emptyListers, type Listers } from "./listers.ts";

interface AssignedPod {
  readonly info: PodInfo;
  readonly nodeName: string;
  /** Decided here, not yet seen from the API server. */
  readonly assumed: boolean;
}

/**
 * The scheduler's view of the cluster: nodes and the pods on them, including assumed pods whose bind is on its way. It
 * is one object, changed in place; a cycle is synchronous, so nothing changes under it. Invariants: `nodes` is dense,
 * `nodes[i].index === i`; every pod counts on one node at most.
 */
export class Snapshot {
  readonly #nodes: NodeInfo[] = [];
  readonly #byName = new Map<string, NodeInfo>();
  readonly #pods = new Map<string, AssignedPod>();
  /** Pods on nodes that are not known (yet), by node name. */
  readonly #waiting = new Map<string, Set<string>>();
  /** How many pods on nodes have each priority; for "is there anything of lower priority at all?". */
  readonly #priorities = new Map<number, number>();
  readonly #images = new Map<string, number>();
  /** The indexes of changed nodes, kept separately for each consumer. */
  readonly #dirty = new Map<string, Set<number>>();
  #assumed = 0;
  #version = 0;
  #staticVersion = 0;
  #isSorted = true;

  readonly topologyCounts: TopologyCounts = new TopologyCounts(this.#nodes);
  readonly nominations: Nominations = new Nominations((name) => {
    const node = this.#byName.get(name);
    if (node !== undefined) this.#headroom.forget(node.index);
  });
  readonly #headroom = new Headroom(this.#nodes, this.nominations);
  readonly groups: PodGroups = new PodGroups();
  readonly listers: Listers;

  constructor(listers: Listers = emptyListers) {
    this.listers = listers;
  }

  /** How many nodes have an image, by each of its names. */
  get images(): ReadonlyMap<string, number> {
    return this.#images;
  }

  get nodes(): readonly NodeInfo[] {
    return this.#nodes;
  }

  /** Raised by every change. */
  get version(): number {
    return this.#version;
  }

  /** Raised when a node comes, goes, or changes in labels, taints or `unschedulable`. */
  get staticVersion(): number {
    return this.#staticVersion;
  }

  get podCount(): number {
    return this.#pods.size;
  }

  get assumedCount(): number {
    return this.#assumed;
  }

  node(name: string): NodeInfo | undefined {
    return this.#byName.get(name);
  }

  /** The node a pod counts on, seen or assumed. */
  placement(uid: string): { readonly nodeName: string; readonly assumed: boolean } | undefined {
    return this.#pods.get(uid);
  }

  pod(uid: string): PodInfo | undefined {
    return this.#pods.get(uid)?.info;
  }

  /** Whether some pod on some node has a lower priority. */
  hasBelow(priority: number): boolean {
    for (const [other, count] of this.#priorities) if (other < priority && count > 0) return true;
    return false;
  }

  /** Returns the resources that the nodes have left for the pod, beside the pods that are nominated to them. */
  headroomOf(pod: PodInfo): ReadHeadroom {
    return this.#headroom.of(pod, this.node(this.nominations.of(pod.uid)?.node ?? ""));
  }

  /** Indexes whose numbers changed since this consumer's last call; indexes beyond the nodes are gone. */
  takeDirty(consumer = ""): number[] {
    const dirty = [...this.#dirty.get(consumer) ?? this.#nodes.keys()];
    this.#dirty.set(consumer, new Set());
    return dirty;
  }

  setNode(node: Readonly<Node>): void {
    const name = node.metadata?.name ?? "";
    const known = this.#byName.get(name);
    if (known === undefined) return this.#addNode(node, name);
    if (staticsDiffer(known.node, node)) known.staticVersion = this.#nextStaticVersion();
    known.node = node;
    known.allocatable = allocatableOf(node);
    this.#setImages(known, node.status?.images);
    this.#touch(known);
  }

  #addNode(node: Readonly<Node>, name: string): void {
    const info = nodeInfo(node, this.#nodes.length, this.#nextStaticVersion());
    this.#nodes.push(info);
    this.#isSorted = false;
    this.#byName.set(name, info);
    for (const uid of this.#waiting.get(name) ?? []) {
      this.#account(info, must(this.#pods.get(uid), "a waiting pod is known").info, 1);
    }
    this.#waiting.delete(name);
    this.#setImages(info, node.status?.images);
    this.#touch(info);
  }

  removeNode(name: string): void {
    const gone = this.#byName.get(name);
    if (gone === undefined) return;
    this.#byName.delete(name);
    if (gone.pods.size > 0) this.#waiting.set(name, new Set(gone.pods.keys()));
    const last = must(this.#nodes.pop(), "a known node is in the list");
    this.#nextStaticVersion();
    for (const pod of gone.pods.values()) this.topologyCounts.record(gone, pod, -1);
    this.#setImages(gone, []);
    this.#touch(gone);
    if (last === gone) return;
    // The last node moves into the gap, so that columns stay dense.
    last.index = gone.index;
    last.staticVersion = this.#staticVersion;
    this.#nodes[gone.index] = last;
    this.#isSorted = false;
  }

  /** Puts the nodes in order of name, so that a lot falls the same way in whatever order they were learned of. */
  sort(): void {
    if (this.#isSorted) return;
    this.#isSorted = true;
    const staticVersion = this.#nextStaticVersion();
    this.#nodes.sort((a, b) => a.name < b.name ? -1 : 1).forEach((node, index) => {
      if (node.index === index) return;
      node.index = index;
      node.staticVersion = staticVersion;
      this.#touch(node);
    });
  }

  /** A pod that the API server says is on `nodeName`: replaces what was known or assumed of it. */
  setPod(info: PodInfo, nodeName: string): void {
    this.removePod(info.uid);
    this.#place(info, nodeName, false);
  }

  /** Counts `info` on the node it was decided for, until the API server tells, or {@linkcode forget}. */
  assume(info: PodInfo, nodeName: string): void {
    invariant(!this.#pods.has(info.uid), `Pod ${info.key} is assumed or bound already`);
    this.#place(info, nodeName, true);
  }

  /** Takes an assumption back. False when the pod is not assumed (any more). */
  forget(uid: string): boolean {
    if (this.#pods.get(uid)?.assumed !== true) return false;
    this.removePod(uid);
    return true;
  }

  removePod(uid: string): PodInfo | undefined {
    const placed = this.#pods.get(uid);
    if (placed === undefined) return undefined;
    this.#pods.delete(uid);
    if (placed.assumed) this.#assumed--;
    const { info, nodeName } = placed;
    adjust(this.#priorities, info.priority, -1);
    this.groups.recordPlacement(info.group, -1);
    const node = this.#byName.get(nodeName);
    if (node === undefined) {
      const waiting = this.#waiting.get(nodeName);
      waiting?.delete(uid);
      if (waiting?.size === 0) this.#waiting.delete(nodeName);
    } else {
      this.#account(node, info, -1);
      this.#touch(node);
    }
    return info;
  }

  #place(info: PodInfo, nodeName: string, assumed: boolean): void {
    this.#pods.set(info.uid, { info, nodeName, assumed });
    if (assumed) this.#assumed++;
    adjust(this.#priorities, info.priority, 1);
    this.groups.recordPlacement(info.group, 1);
    const node = this.#byName.get(nodeName);
    if (node !== undefined) {
      this.#account(node, info, 1);
      this.#touch(node);
      return;
    }
    const waiting = this.#waiting.get(nodeName);
    if (waiting === undefined) this.#waiting.set(nodeName, new Set([info.uid]));
    else waiting.add(info.uid);
  }

  /** Lets filters see a node with one pod more, or less. Whoever does so takes it back within the cycle. */
  suppose(node: NodeInfo, pod: PodInfo, sign: 1 | -1): void {
    this.#account(node, pod, sign);
  }

  #account(node: NodeInfo, pod: PodInfo, sign: 1 | -1): void {
    account(node, pod, sign);
    this.topologyCounts.record(node, pod, sign);
  }

  #nextStaticVersion(): number {
    this.topologyCounts.forget();
    return ++this.#staticVersion;
  }

  #setImages(node: NodeInfo, images: readonly ContainerImage[] = []): void {
    for (const name of node.images.keys()) adjust(this.#images, name, -1);
    node.images = new Map(images.flatMap(({ names = [], sizeBytes = 0 }) => names.map((name) => [name, sizeBytes])));
    for (const name of node.images.keys()) adjust(this.#images, name, 1);
  }

  #touch(node: NodeInfo): void {
    this.#version++;
    this.#headroom.forget(node.index);
    for (const dirty of this.#dirty.values()) dirty.add(node.index);
  }
}

/** Whether what NodeUnschedulable, TaintToleration and NodeAffinity read differs. Heartbeats change none of it. */
function staticsDiffer(a: Readonly<Node>, b: Readonly<Node>): boolean {
  return (a.spec?.unschedulable ?? false) !== (b.spec?.unschedulable ?? false) ||
    JSON.stringify(a.spec?.taints ?? []) !== JSON.stringify(b.spec?.taints ?? []) ||
    !sameLabels(a.metadata?.labels, b.metadata?.labels);
}

function sameLabels(a: Readonly<Record<string, string>> = {}, b: Readonly<Record<string, string>> = {}): boolean {
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => Object.hasOwn(b, key) && a[key] === b[key]);
}
