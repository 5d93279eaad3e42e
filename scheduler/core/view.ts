import { SelectorError } from "../../api/labels.ts";
import { isPodTerminal, podCondition, withStatusResources } from "../../api/pods.ts";
import { QuantityError } from "../../api/quantity.ts";
import type { Node, Pod } from "../../api/gen/types.ts";
import { podGroupOf, type PodInfo, podInfo } from "./node_info.ts";
import type { Nomination } from "./nominations.ts";
import type { SchedulingQueue } from "./queue.ts";
import { Snapshot } from "./snapshot.ts";
import type { Listers } from "./listers.ts";

export interface ViewCallbacks {
  /** Called when an object is skipped for an invalid quantity or selector, which API validation should prevent. */
  unreadable(kind: "Node" | "Pod", name: string, message: string): void;
  /** Called when a node may have gained room, because it was added or changed, or a pod was removed from it. */
  nodeFreed?(name: string): void;
}

/** Applies node and pod events to the snapshot and the queue. It is level-triggered, and `now` is monotonic. */
export class ClusterView {
  readonly snapshot: Snapshot;
  readonly #queue: SchedulingQueue;
  readonly #hasProfile: (schedulerName: string) => boolean;
  readonly #callbacks: ViewCallbacks;

  constructor(
    queue: SchedulingQueue,
    hasProfile: (schedulerName: string) => boolean,
    notes: ViewCallbacks,
    listers?: Listers,
  ) {
    this.snapshot = new Snapshot(listers);
    this.#queue = queue;
    this.#hasProfile = hasProfile;
    this.#callbacks = notes;
  }

  setNode(old: Readonly<Node> | undefined, node: Readonly<Node>, now: number): void {
    const name = node.metadata?.name ?? "";
    try {
      this.snapshot.setNode(node);
    } catch (error) {
      if (!(error instanceof QuantityError)) throw error;
      this.#callbacks.unreadable("Node", name, error.message);
      this.snapshot.removeNode(name);
      return;
    }
    this.#callbacks.nodeFreed?.(name);
    if (old === undefined) this.#queue.wakeFor({ kind: "NodeAdd", node }, now);
    else if (nodeChanged(old, node)) {
      // As in Kubernetes, which taints a cordoned node, a taint lets its nominated pods preempt elsewhere at once. New labels
      // or sizes do not.
      if (!same(old.spec, node.spec)) {
        for (const { uid } of this.snapshot.nominations.on(name)) this.#queue.activate(uid);
      }
      this.#queue.wakeFor({ kind: "NodeUpdate", old, node }, now);
    }
  }

  removeNode(name: string, now: number): void {
    this.snapshot.removeNode(name);
    this.#queue.wakeFor({ kind: "NodeDelete" }, now);
  }

  namespaceChanged(now: number): void {
    this.snapshot.topologyCounts.forget();
    this.#queue.wakeFor({ kind: "NamespaceUpdate" }, now);
  }

  /** Nominates a pod to a node. Lower-priority pods lose their nominations to that node and are retried. */
  nominate(nomination: Nomination, now: number): void {
    const { pod, node } = nomination;
    const { nominations } = this.snapshot;
    this.release(pod.uid, now, node);
    for (const { uid, priority } of nominations.on(node)) {
      if (priority >= pod.priority) continue;
      this.release(uid, now);
      this.#queue.activate(uid);
    }
    nominations.set(nomination);
  }

  /** Clears a nomination, and wakes other pods unless this one is bound there. @param nodeName the pod's new node */
  release(uid: string, now: number, nodeName = ""): void {
    const removedNomination = this.snapshot.nominations.delete(uid);
    if (removedNomination !== undefined && removedNomination.node !== nodeName) {
      this.#queue.wakeFor({ kind: "AssignedPodDelete", pod: removedNomination.pod }, now);
    }
  }

  /**
   * Drops this scheduler's decisions that the pods, which must be current, do not show: binds that a restore has undone,
   * and nominations that another leader has changed or whose victims were never evicted.
   */
  forgetEarlierTerms(pods: readonly Readonly<Pod>[], now: number): void {
    for (const pod of pods) {
      const uid = pod.metadata?.uid ?? "";
      if (pod.spec?.nodeName || this.#queue.get(uid)?.place === "inFlight") continue;
      // The term may have ended before the pod's failure was reported, and only another attempt reports it.
      if (podCondition(pod, "PodScheduled") === undefined) this.#queue.activate(uid);
      const nomination = this.snapshot.nominations.of(uid);
      const isNominationTrue = (nomination?.node ?? "") === (pod.status?.nominatedNodeName ?? "") &&
        !nomination?.victims.length;
      if (isNominationTrue && this.snapshot.placement(uid) === undefined) continue;
      this.removePod(pod, now);
      this.setPod(undefined, pod, now);
    }
  }

  setPod(old: Readonly<Pod> | undefined, pod: Readonly<Pod>, now: number): void {
    const wasUnbound = Boolean(old?.spec?.nodeName) && !pod.spec?.nodeName;
    if (old !== undefined && (old.metadata?.uid !== pod.metadata?.uid || wasUnbound)) {
      // The pod was deleted and recreated under the same name between two events, or a restore has undone its bind.
      this.removePod(old, now);
      return this.setPod(undefined, pod, now);
    }
    if (isPodTerminal(pod)) return this.removePod(pod, now);
    if (old === undefined) this.#join(pod, now);
    const nodeName = pod.spec?.nodeName ?? "";
    if (nodeName === "") this.#setWaiting(old, pod, now);
    else this.#setAssigned(old, pod, nodeName, now);
  }

  /** Rechecks a PodGroup's gated pods, when the group appears or has enough members. */
  groupChanged(group: string, now: number): void {
    for (const uid of this.snapshot.groups.members(group)) this.#queue.reconsider(uid, now);
  }

  #join(pod: Readonly<Pod>, now: number): void {
    const group = podGroupOf(pod);
    if (group === null) return;
    const { groups, listers } = this.snapshot;
    groups.join(group, pod.metadata?.uid ?? "");
    if (groups.members(group).size === listers.quorumOf(group)) this.groupChanged(group, now);
  }

  removePod(pod: Readonly<Pod>, now: number): void {
    const uid = pod.metadata?.uid ?? "";
    this.snapshot.groups.leave(podGroupOf(pod) ?? "", uid);
    this.#queue.delete(uid);
    this.release(uid, now);
    const placed = this.snapshot.placement(uid);
    const removed = this.snapshot.removePod(uid);
    if (placed === undefined || removed === undefined) return;
    this.#callbacks.nodeFreed?.(placed.nodeName);
    this.#queue.wakeFor({ kind: "AssignedPodDelete", pod: removed }, now);
  }

  /** Undoes an assumption after a failed bind, and wakes the pods that could use its resources. */
  forget(info: PodInfo, now: number): void {
    this.snapshot.forget(info.uid);
    this.#queue.wakeFor({ kind: "AssignedPodDelete", pod: info }, now);
  }

  #setWaiting(old: Readonly<Pod> | undefined, pod: Readonly<Pod>, now: number): void {
    const uid = pod.metadata?.uid ?? "";
    // Skip pods that are terminating or belong to another scheduler.
    if (pod.metadata?.deletionTimestamp !== undefined || !this.#hasProfile(pod.spec?.schedulerName ?? "")) {
      this.#queue.delete(uid);
      return this.release(uid, now);
    }
    // Ignore a stale version of a pod that this scheduler has already bound.
    if (this.snapshot.placement(uid) !== undefined && this.#queue.get(uid) === undefined) return;
    const info = this.#read(pod);
    if (info === null) return;
    this.#queue.set(info, now);
    // A standby adopts the nomination in the pod's status. The leader's own state may be newer, and takes precedence.
    const node = pod.status?.nominatedNodeName ?? "";
    const { nominations } = this.snapshot;
    const isDecidedHere = this.snapshot.placement(uid) !== undefined || (nominations.of(uid)?.victims.length ?? 0) > 0;
    if (node === (old?.status?.nominatedNodeName ?? "") || isDecidedHere) return;
    this.release(uid, now, node);
    if (node !== "") nominations.set({ pod: info, node, victims: [] });
  }

  #setAssigned(old: Readonly<Pod> | undefined, pod: Readonly<Pod>, nodeName: string, now: number): void {
    const uid = pod.metadata?.uid ?? "";
    this.#queue.delete(uid);
    this.release(uid, now, nodeName);
    const placed = this.snapshot.placement(uid);
    // Skip status-only updates, which are most changes to running pods.
    if (placed?.assumed === false && placed.nodeName === nodeName && old !== undefined && looksTheSame(old, pod)) {
      return;
    }
    const before = this.snapshot.pod(uid);
    const info = this.#read(pod);
    if (info === null) return;
    this.snapshot.setPod(info, nodeName);
    if (placed?.assumed !== false) this.#queue.wakeFor({ kind: "AssignedPodAdd", pod: info }, now);
    if (before === undefined) return;
    if (placed?.nodeName !== nodeName) this.#queue.wakeFor({ kind: "AssignedPodDelete", pod: before }, now);
    else if (before.likeness !== info.likeness || !same(before.request, info.request)) {
      this.#queue.wakeFor({ kind: "AssignedPodUpdate", old: before, pod: info }, now);
    }
  }

  #read(pod: Readonly<Pod>): PodInfo | null {
    try {
      return podInfo(pod);
    } catch (error) {
      if (!(error instanceof QuantityError || error instanceof SelectorError)) throw error;
      this.#callbacks.unreadable("Pod", `${pod.metadata?.namespace}/${pod.metadata?.name}`, error.message);
      return null;
    }
  }
}

/** Returns whether a node field that filters read has changed. Heartbeats and addresses are ignored. */
function nodeChanged(old: Readonly<Node>, node: Readonly<Node>): boolean {
  return !same(old.spec, node.spec) || !same(old.metadata?.labels, node.metadata?.labels) ||
    !same(old.status?.allocatable, node.status?.allocatable);
}

function looksTheSame(old: Readonly<Pod>, pod: Readonly<Pod>): boolean {
  return old.status?.startTime === pod.status?.startTime &&
    old.metadata?.deletionTimestamp === pod.metadata?.deletionTimestamp &&
    same(old.metadata?.labels, pod.metadata?.labels) && sameSpec(old, pod) &&
    withStatusResources(old) === old && withStatusResources(pod) === pod;
}

function sameSpec(old: Readonly<Pod>, pod: Readonly<Pod>): boolean {
  return old.metadata?.generation !== undefined && old.metadata.generation === pod.metadata?.generation ||
    same(old.spec, pod.spec);
}

function same(a: unknown, b: unknown): boolean {
  return JSON.stringify(a ?? null) === JSON.stringify(b ?? null);
}
