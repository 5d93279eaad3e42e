import { invariant, must } from "../../base/assert.ts";
import type { ContainerImage, Node } from "../../api/gen/types.ts";
import { adjustCount, TopologyCounts } from "./topology_counts.ts";
import { allocatableOf, type NodeInfo, nodeInfo, type PodInfo, updateNodeUsage } from "./node_info.ts";
import { HeadroomCache, type ReadHeadroom } from "./headroom.ts";
import { Nominations } from "./nominations.ts";
import { emptyListers, type Listers } from "./listers.ts";

interface AssignedPod {
  readonly info: PodInfo;
  readonly nodeName: string;
  /** Whether the pod was placed by this scheduler and the bind has not been observed yet. */
  readonly assumed: boolean;
}

const noMembers: ReadonlySet<string> = new Set();

/** The member pods of each PodGroup, by `namespace/name`. */
class PodGroups {
  readonly #members = new Map<string, Set<string>>();
  readonly #placed = new Map<string, number>();

  /** Returns the UIDs of a group's pods, whether scheduled or not. */
  members(group: string): ReadonlySet<string> {
    return this.#members.get(group) ?? noMembers;
  }

  /** Returns how many of a group's pods are bound or assumed. */
  placed(group: string): number {
    return this.#placed.get(group) ?? 0;
  }

  join(group: string, uid: string): void {
    this.#members.set(group, (this.#members.get(group) ?? new Set<string>()).add(uid));
  }

  leave(group: string, uid: string): void {
    const members = this.#members.get(group);
    if (members?.delete(uid) && members.size === 0) this.#members.delete(group);
  }

  recordPlacement(group: string | null, sign: 1 | -1): void {
    if (group !== null) adjustCount(this.#placed, group, sign);
  }
}

/**
 * The scheduler's cache of nodes and their pods, including assumed pods whose bind is in progress. It is mutated in
 * place, which is safe because a scheduling cycle is synchronous. Invariants: `nodes` has no gaps, `nodes[i].index ===
 * i`, and each pod is on at most one node.
 */
export class Snapshot {
  readonly #nodes: NodeInfo[] = [];
  readonly #byName = new Map<string, NodeInfo>();
  readonly #pods = new Map<string, AssignedPod>();
  /** The UIDs of pods whose node is not in the snapshot, by node name. */
  readonly #podsOnUnknownNodes = new Map<string, Set<string>>();
  /** The number of placed pods with each priority, for {@linkcode hasBelow}. */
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
  readonly #headroom = new HeadroomCache(this.#nodes, this.nominations);
  readonly groups: PodGroups = new PodGroups();
  readonly listers: Listers;

  constructor(listers: Listers = emptyListers) {
    this.listers = listers;
  }

  /** The number of nodes that have each image, by image name. */
  get images(): ReadonlyMap<string, number> {
    return this.#images;
  }

  get nodes(): readonly NodeInfo[] {
    return this.#nodes;
  }

  /** Incremented on every change. */
  get version(): number {
    return this.#version;
  }

  /** Incremented when a node is added or removed, or its labels, taints or `unschedulable` change. */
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

  /** Returns a reader for the resources that each node has left for the pod, after its nominated pods. */
  headroomOf(pod: PodInfo): ReadHeadroom {
    return this.#headroom.of(pod, this.node(this.nominations.of(pod.uid)?.node ?? ""));
  }

  /** Returns the indexes of nodes changed since this consumer's last call. Out-of-range indexes are removed nodes. */
  takeDirty(consumer = ""): number[] {
    const dirty = [...this.#dirty.get(consumer) ?? this.#nodes.keys()];
    this.#dirty.set(consumer, new Set());
    return dirty;
  }

  setNode(node: Readonly<Node>): void {
    const name = node.metadata?.name ?? "";
    const known = this.#byName.get(name);
    if (known === undefined) return this.#addNode(node, name);
    if (staticFieldsDiffer(known.node, node)) known.staticVersion = this.#nextStaticVersion();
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
    for (const uid of this.#podsOnUnknownNodes.get(name) ?? []) {
      this.#account(info, must(this.#pods.get(uid), "a waiting pod is known").info, 1);
    }
    this.#podsOnUnknownNodes.delete(name);
    this.#setImages(info, node.status?.images);
    this.#touch(info);
  }

  removeNode(name: string): void {
    const removed = this.#byName.get(name);
    if (removed === undefined) return;
    this.#byName.delete(name);
    if (removed.pods.size > 0) this.#podsOnUnknownNodes.set(name, new Set(removed.pods.keys()));
    const last = must(this.#nodes.pop(), "a known node is in the list");
    this.#nextStaticVersion();
    for (const pod of removed.pods.values()) this.topologyCounts.record(removed, pod, -1);
    this.#setImages(removed, []);
    this.#touch(removed);
    if (last === removed) return;
    // The last node moves into the gap, so that columns stay dense.
    last.index = removed.index;
    last.staticVersion = this.#staticVersion;
    this.#nodes[removed.index] = last;
    this.#isSorted = false;
  }

  /** Sorts the nodes by name, so that random tie-breaking does not depend on the order in which they were added. */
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

  /** Records a bound pod, replacing any earlier or assumed entry for it. */
  setPod(info: PodInfo, nodeName: string): void {
    this.removePod(info.uid);
    this.#place(info, nodeName, false);
  }

  /** Counts a pod on its chosen node until the bind is observed or {@linkcode forget} is called. */
  assume(info: PodInfo, nodeName: string): void {
    invariant(!this.#pods.has(info.uid), `Pod ${info.key} is assumed or bound already`);
    this.#place(info, nodeName, true);
  }

  /** Removes an assumed pod. Returns false if the pod is not currently assumed. */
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
    adjustCount(this.#priorities, info.priority, -1);
    this.groups.recordPlacement(info.group, -1);
    const node = this.#byName.get(nodeName);
    if (node === undefined) {
      const waiting = this.#podsOnUnknownNodes.get(nodeName);
      waiting?.delete(uid);
      if (waiting?.size === 0) this.#podsOnUnknownNodes.delete(nodeName);
    } else {
      this.#account(node, info, -1);
      this.#touch(node);
    }
    return info;
  }

  #place(info: PodInfo, nodeName: string, assumed: boolean): void {
    this.#pods.set(info.uid, { info, nodeName, assumed });
    if (assumed) this.#assumed++;
    adjustCount(this.#priorities, info.priority, 1);
    this.groups.recordPlacement(info.group, 1);
    const node = this.#byName.get(nodeName);
    if (node !== undefined) {
      this.#account(node, info, 1);
      this.#touch(node);
      return;
    }
    const waiting = this.#podsOnUnknownNodes.get(nodeName);
    if (waiting === undefined) this.#podsOnUnknownNodes.set(nodeName, new Set([info.uid]));
    else waiting.add(info.uid);
  }

  /** Temporarily adds (1) or removes (-1) a pod, for filters to see. The caller must undo this within the cycle. */
  suppose(node: NodeInfo, pod: PodInfo, sign: 1 | -1): void {
    this.#account(node, pod, sign);
  }

  #account(node: NodeInfo, pod: PodInfo, sign: 1 | -1): void {
    updateNodeUsage(node, pod, sign);
    this.topologyCounts.record(node, pod, sign);
  }

  #nextStaticVersion(): number {
    this.topologyCounts.forget();
    return ++this.#staticVersion;
  }

  #setImages(node: NodeInfo, images: readonly ContainerImage[] = []): void {
    for (const name of node.images.keys()) adjustCount(this.#images, name, -1);
    node.images = new Map(images.flatMap(({ names = [], sizeBytes = 0 }) => names.map((name) => [name, sizeBytes])));
    for (const name of node.images.keys()) adjustCount(this.#images, name, 1);
  }

  #touch(node: NodeInfo): void {
    this.#version++;
    this.#headroom.forget(node.index);
    for (const dirty of this.#dirty.values()) dirty.add(node.index);
  }
}

/** Returns whether a node's labels, taints or `unschedulable` differ. Heartbeats change none of these. */
function staticFieldsDiffer(a: Readonly<Node>, b: Readonly<Node>): boolean {
  return (a.spec?.unschedulable ?? false) !== (b.spec?.unschedulable ?? false) ||
    JSON.stringify(a.spec?.taints ?? []) !== JSON.stringify(b.spec?.taints ?? []) ||
    !sameLabels(a.metadata?.labels, b.metadata?.labels);
}

function sameLabels(a: Readonly<Record<string, string>> = {}, b: Readonly<Record<string, string>> = {}): boolean {
  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => Object.hasOwn(b, key) && a[key] === b[key]);
}
