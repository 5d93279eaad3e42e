import { type NodeInfo, type PodInfo, podsByImportance, type Resources } from "./node_info.ts";
import type { Profile } from "./profile.ts";
import { type Fits, isBefore, type Request, RequestTree } from "./request_tree.ts";
import { extendedRequest, type PodRequest } from "./requests.ts";
import type { Snapshot } from "./snapshot.ts";

/** Returns the most that one pod can get of a node's extended resource, if that can be less than what is free. */
export type LargestGrant = (node: NodeInfo, resource: string) => number | undefined;

/** A pod that fits on no node. Among pods of one priority, the lowest `order` comes first. */
export interface WaitingPod {
  readonly info: PodInfo;
  readonly profile: Profile;
  readonly order: number;
}

interface Entry extends Request {
  readonly pod: WaitingPod;
  readonly group: Group;
}

/** Waiting pods that differ, for a single node, only in their priorities, the amounts that they request, and host ports. */
interface Group {
  readonly key: string;
  /** The resources that the pods request. */
  readonly resources: readonly string[];
  readonly tree: RequestTree<Entry>;
  /** The nodes that have gained room, and on which a pod of the group may still fit. */
  readonly freedNodes: Set<NodeInfo>;
}

/**
 * Holds pods that can run only after some node has gained room, and finds the first that then fits. It may return a pod
 * that the filters reject after all, but it never passes over one that they would accept, or that could preempt others.
 */
export class WaitingForRoom {
  readonly #snapshot: Snapshot;
  readonly #largestGrant: LargestGrant | undefined;
  /** The pods that were added since a node last gained room. They are not indexed yet, so they are not found again. */
  readonly #recent = new Map<string, WaitingPod>();
  readonly #entries = new Map<string, Entry>();
  readonly #groups = new Map<string, Group>();
  readonly #groupsWithFreedNodes = new Set<Group>();

  constructor(snapshot: Snapshot, largestGrant?: LargestGrant) {
    this.#snapshot = snapshot;
    this.#largestGrant = largestGrant;
  }

  add(pod: WaitingPod): void {
    this.#recent.set(pod.info.uid, pod);
  }

  delete(uid: string): void {
    this.#recent.delete(uid);
    const entry = this.#entries.get(uid);
    if (entry === undefined) return;
    const { group } = entry;
    this.#entries.delete(uid);
    group.tree.delete(entry);
    if (group.tree.size > 0) return;
    this.#groups.delete(group.key);
    this.#groupsWithFreedNodes.delete(group);
  }

  /** Records that a node was added or changed, or that a pod has left it. */
  nodeFreed(node: NodeInfo): void {
    if (this.#recent.size > 0) {
      for (const pod of this.#recent.values()) this.#index(pod);
      this.#recent.clear();
    }
    for (const group of this.#groups.values()) {
      group.freedNodes.add(node);
      this.#groupsWithFreedNodes.add(group);
    }
  }

  /** Removes and returns the first pod that fits on a node which has gained room. */
  takeFirstFitting(): WaitingPod | undefined {
    let best: Entry | null = null;
    for (const group of this.#groupsWithFreedNodes) {
      const first = group.tree.first();
      for (const node of group.freedNodes) {
        if (first === null || !isBefore(first, best)) break;
        const found = group.tree.firstFitting(this.#fitsOn(node, group, first.pod.info));
        if (found === null || !passesSignatureFilters(found.pod.profile, found.pod.info, node, this.#snapshot)) {
          group.freedNodes.delete(node);
        } else if (isBefore(found, best)) best = found;
      }
      if (group.freedNodes.size === 0) this.#groupsWithFreedNodes.delete(group);
    }
    if (best !== null) this.delete(best.pod.info.uid);
    return best?.pod;
  }

  /** Returns the pods that were added before a node last gained room. */
  passedOver(): WaitingPod[] {
    return Array.from(this.#entries.values(), ({ pod }) => pod);
  }

  #index(pod: WaitingPod): void {
    const { info, profile, order } = pod;
    const resources = requestedResources(info.request);
    const key = `${profile.name} ${info.pod.spec?.preemptionPolicy === "Never"} ${resources} ${info.signature}`;
    const group = this.#groups.getOrInsertComputed(
      key,
      () => ({ key, resources, tree: new RequestTree(), freedNodes: new Set() }),
    );
    const amounts = resources.map((name) => amountOf(info.request, name));
    const entry = { pod, group, amounts, priority: info.priority, order };
    this.#entries.set(info.uid, entry);
    group.tree.add(entry);
  }

  /** Returns the test whether a pod of the group fits on the node, also by preemption. @param first the group's first pod */
  #fitsOn(node: NodeInfo, { resources }: Group, first: PodInfo): Fits {
    const { allocatable, used, pods } = node;
    const free = resources.map((name) => totalOf(allocatable, name) - totalOf(used, name));
    const granted = resources.map((name, i) => Math.min(free[i] ?? 0, this.#largestGrant?.(node, name) ?? Infinity));
    const levels = [{ above: -Infinity, slots: allocatable.pods - pods.size, room: granted }];
    // Each further level has the room that is left when one more pod is preempted, the least important first.
    const mayPreempt = this.#snapshot.hasBelow(preemptsBelow(first));
    let room = free;
    for (const { priority, request } of mayPreempt ? podsByImportance(node).toReversed() : []) {
      if (priority >= first.priority) break;
      room = room.map((amount, i) => amount + amountOf(request, resources[i] ?? ""));
      levels.push({ above: priority, slots: allocatable.pods - pods.size + levels.length, room });
    }
    return (amounts, priority) => {
      let at = levels.length - 1;
      while (priority <= (levels[at]?.above ?? -Infinity)) at--;
      const level = levels[at];
      if (level === undefined || level.slots <= 0) return false;
      for (let i = 0; i < amounts.length; i++) if ((amounts[i] ?? 0) > (level.room[i] ?? 0)) return false;
      return true;
    };
  }
}

/** Runs the filters that read only the pod's signature, whose verdict therefore holds for all pods with that signature. */
export function passesSignatureFilters(profile: Profile, pod: PodInfo, node: NodeInfo, snapshot: Snapshot): boolean {
  return profile.filters.every(({ compiles, prepare }) =>
    compiles !== "signature" || (prepare(pod, snapshot)?.(node).length ?? 0) === 0
  );
}

const nativeResources = new Map<string, "cpu" | "memory" | "ephemeral">([
  ["cpu", "cpu"],
  ["memory", "memory"],
  ["ephemeral-storage", "ephemeral"],
]);

export function requestedResources(request: PodRequest): string[] {
  return [...nativeResources.keys(), ...request.extended.map(([name]) => name)].filter((name) =>
    amountOf(request, name) > 0
  );
}

export function amountOf(request: PodRequest, resource: string): number {
  const field = nativeResources.get(resource);
  return field === undefined ? extendedRequest(request, resource) : request[field];
}

export function totalOf(resources: Resources, resource: string): number {
  const field = nativeResources.get(resource);
  return field === undefined ? resources.extended.get(resource) ?? 0 : resources[field];
}

/** Returns the priority below which the pod may preempt others. */
export function preemptsBelow({ pod, priority }: PodInfo): number {
  return pod.spec?.preemptionPolicy === "Never" ? -Infinity : priority;
}
