import type { NodeInfo, PodInfo, Resources } from "./node_info.ts";
import type { Profile } from "./profile.ts";
import { type Request, RequestTree } from "./request_tree.ts";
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

/** Waiting pods that the filters of a single node tell apart only by the amounts that they request, and by host ports. */
interface Group {
  readonly key: string;
  readonly sample: WaitingPod;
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
    let best: WaitingPod | undefined;
    for (const group of this.#groupsWithFreedNodes) {
      const first = group.tree.first()?.pod;
      for (const node of group.freedNodes) {
        if (first === undefined || !isBefore(first, best)) break;
        const room = this.#roomOn(node, group);
        const found = room && group.tree.firstWithin(room)?.pod;
        if (!found || !this.#isAdmitted(found, node)) group.freedNodes.delete(node);
        else if (isBefore(found, best)) best = found;
      }
      if (group.freedNodes.size === 0) this.#groupsWithFreedNodes.delete(group);
    }
    if (best !== undefined) this.delete(best.info.uid);
    return best;
  }

  /** Returns the pods that were added before a node last gained room. */
  passedOver(): WaitingPod[] {
    return Array.from(this.#entries.values(), ({ pod }) => pod);
  }

  #index(pod: WaitingPod): void {
    const { info, profile, order } = pod;
    const resources = [...nativeResources.keys(), ...info.request.extended.map(([name]) => name)]
      .filter((name) => amountOf(info.request, name) > 0);
    const key = `${profile.name} ${info.priority} ${preemptsBelow(info)} ${resources} ${info.signature}`;
    const group = this.#groups.getOrInsertComputed(
      key,
      () => ({ key, sample: pod, resources, tree: new RequestTree(), freedNodes: new Set() }),
    );
    const entry = { pod, group, order, amounts: resources.map((name) => amountOf(info.request, name)) };
    this.#entries.set(info.uid, entry);
    group.tree.add(entry);
  }

  /** Returns how much of each resource a pod of the group could get, also by preemption. It is null without a pod slot. */
  #roomOn(node: NodeInfo, { sample, resources }: Group): number[] | null {
    const priority = preemptsBelow(sample.info);
    const victims = this.#snapshot.hasBelow(priority)
      ? [...node.pods.values()].filter((other) => other.priority < priority)
      : [];
    if (node.pods.size - victims.length >= node.allocatable.pods) return null;
    return resources.map((name) => {
      let room = totalOf(node.allocatable, name) - totalOf(node.used, name);
      for (const { request } of victims) room += amountOf(request, name);
      return victims.length > 0 ? room : Math.min(room, this.#largestGrant?.(node, name) ?? room);
    });
  }

  /** Runs the filters that read only the pod's signature, whose verdict is therefore that for its whole group. */
  #isAdmitted({ info, profile }: WaitingPod, node: NodeInfo): boolean {
    return profile.filters.every(({ compiles, prepare }) =>
      compiles !== "signature" || (prepare(info, this.#snapshot)?.(node).length ?? 0) === 0
    );
  }
}

const nativeResources = new Map<string, "cpu" | "memory" | "ephemeral">([
  ["cpu", "cpu"],
  ["memory", "memory"],
  ["ephemeral-storage", "ephemeral"],
]);

function amountOf(request: PodRequest, resource: string): number {
  const field = nativeResources.get(resource);
  return field === undefined ? extendedRequest(request, resource) : request[field];
}

function totalOf(resources: Resources, resource: string): number {
  const field = nativeResources.get(resource);
  return field === undefined ? resources.extended.get(resource) ?? 0 : resources[field];
}

/** Returns the priority below which the pod may preempt others. */
export function preemptsBelow({ pod, priority }: PodInfo): number {
  return pod.spec?.preemptionPolicy === "Never" ? -Infinity : priority;
}

function isBefore(pod: WaitingPod, other: WaitingPod | undefined): boolean {
  if (other === undefined) return true;
  return pod.info.priority === other.info.priority ? pod.order < other.order : pod.info.priority > other.info.priority;
}
