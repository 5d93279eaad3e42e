import { must } from "../../base/assert.ts";
import { Deque } from "../../base/deque.ts";
import { gangPluginName, missingGangPodCount, placeGang } from "./gang.ts";
import type { Listers } from "./listers.ts";
import type { NodeInfo, PodInfo } from "./node_info.ts";
import { type Placement, placePod, undoPlacement } from "./placement.ts";
import type { Evaluator, Profile } from "./profile.ts";
import { type QueuedPod, SchedulingQueue } from "./queue.ts";
import { ClusterView } from "./view.ts";
import { type LargestGrant, preemptsBelow, WaitingForRoom } from "./waiting_for_room.ts";
import { type WaitingGang, WaitingGangs } from "./waiting_gangs.ts";

export interface InstantObserver {
  /**
   * @param failure why the pod got no node, or null if `bound` follows
   * @param feasible the number of nodes that could take it, if it came from the queue
   */
  attempted(pod: PodInfo, failure: string | null, feasible?: number): void;
  bound(pod: PodInfo, node: string): void;
  /** The pod has already left its node. */
  preempted(pod: PodInfo, by: PodInfo): void;
}

export interface InstantOptions {
  readonly listers: Listers;
  /** Whether pods that share their `spec` object are interchangeable, in labels and namespace too. A user's plug-in may tell them apart by name. */
  readonly trustsShapes: boolean;
  /** The plug-ins whose verdict on a node depends only on that node, so that room elsewhere cannot change it. */
  readonly localPlugins: ReadonlySet<string>;
  readonly largestGrant?: LargestGrant;
  /** Whether victims end only when every waiting pod was tried, as they do where a grace period outlasts many cycles. */
  readonly defersVictims?: boolean;
}

/** An attempt takes no time, so a back-off would never delay a pod, and a periodic retry would find nothing new. */
const noDelays = { initialBackoffMs: 0, maxBackoffMs: 0, maxUnschedulableMs: Infinity, unschedulableFlushMs: Infinity };

interface Line {
  /** The UID of the pod that waits in the queue for all of them. */
  head: string;
  readonly rest: Deque<{ readonly info: PodInfo; readonly turn: number }>;
}

/**
 * The scheduler's queue, plug-ins, preemption and gangs without an API: a decision is a binding, and a victim ends at
 * once. The queue's clock counts arrivals, so waiting pods are retried by priority and then in the order of arrival.
 *
 * Two things keep a long queue from costing its square. Only the first of the equal pods that wait is in the queue.
 * A pod that only lacks room stays in flight, and is put back when it is the first that fits on a node that gained room.
 * The same holds for a gang, with the room of all nodes.
 */
export class InstantScheduler {
  readonly view: ClusterView;
  readonly #queue: SchedulingQueue;
  readonly #evaluators: ReadonlyMap<string, Evaluator>;
  readonly #observer: InstantObserver;
  readonly #options: InstantOptions;
  readonly #lines = new Map<object | undefined, Line>();
  /** The pods behind the head of a line that have not been removed. */
  readonly #parked = new Set<string>();
  readonly #waitingForRoom: WaitingForRoom;
  readonly #waitingGangs: WaitingGangs;
  /** Whether a plug-in has ranked a pod by something other than its priority. */
  #hasCustomOrder = false;
  /** The preemptions whose victims have not ended yet. */
  readonly #deferred: { readonly pod: PodInfo; readonly victims: readonly PodInfo[] }[] = [];
  #turn = 0;

  constructor(evaluators: readonly Evaluator[], observer: InstantObserver, options: InstantOptions) {
    this.#evaluators = new Map(evaluators.map((each) => [each.profile.name, each]));
    this.#observer = observer;
    this.#options = options;
    this.#queue = new SchedulingQueue(noDelays, {
      gate: (pod) => this.#evaluatorOf(pod).profile.gate(pod, this.view.snapshot),
      rank: (info) => {
        const rank = this.#evaluatorOf(info.pod).profile.rank(info);
        if (rank !== info.priority) this.#hasCustomOrder = true;
        return rank;
      },
      helps: (plugins, info, event) => this.#evaluatorOf(info.pod).profile.helps(plugins, info, event),
    }, 0);
    const unreadable = (_kind: string, name: string, message: string) => {
      throw new RangeError(`${name}: ${message}`);
    };
    const nodeFreed = (name: string) => {
      const node = this.view.snapshot.node(name);
      if (node !== undefined) this.#waitingForRoom.nodeFreed(node);
      this.#waitingGangs.nodeFreed();
    };
    const hasProfile = (name: string) => this.#evaluators.has(name);
    this.view = new ClusterView(this.#queue, hasProfile, { unreadable, nodeFreed }, options.listers);
    this.#waitingForRoom = new WaitingForRoom(this.view.snapshot, options.largestGrant);
    this.#waitingGangs = new WaitingGangs(this.view.snapshot);
  }

  /** The time to pass to the methods of `view`. */
  get now(): number {
    return this.#turn;
  }

  /** @returns why the pod will not be tried for now, or null */
  add(info: PodInfo): string | null {
    const { schedulerName = "", nodeName } = info.pod.spec ?? {};
    this.#putBackGang(this.#waitingGangs.take(info.group));
    if (nodeName) {
      this.view.setPod(undefined, info.pod, ++this.#turn);
      this.#observer.bound(info, nodeName);
      return null;
    }
    if (!this.#evaluators.has(schedulerName)) return `no scheduler is named ${schedulerName}`;
    if (info.group === null) this.#queue.set(info, ++this.#turn);
    else this.view.setPod(undefined, info.pod, ++this.#turn);
    return this.#queue.get(info.uid)?.gate ?? null;
  }

  profileOf({ pod }: PodInfo): Profile | undefined {
    return this.#evaluators.get(pod.spec?.schedulerName ?? "")?.profile;
  }

  /** Announces pods that will be passed to `bindTogether`. @returns why one of them must not be tried, or null */
  gateTogether(pods: readonly PodInfo[]): string | null {
    const { snapshot } = this.view;
    for (const { group, uid } of pods) if (group !== null) snapshot.groups.join(group, uid);
    for (const { pod } of pods) {
      const gate = this.#evaluatorOf(pod).profile.gate(pod, snapshot);
      if (gate !== null) return gate;
    }
    return null;
  }

  /**
   * Binds all of the pods now, or none. They bypass the queue, and preempt nothing.
   * @param onAssumed is called for each pod that gets a node, before the next one is tried
   */
  bindTogether(pods: readonly PodInfo[], nowMs: number, onAssumed: (pod: PodInfo, node: NodeInfo) => void): boolean {
    const { snapshot } = this.view;
    const placed: { readonly placement: Placement; readonly node: string }[] = [];
    for (const pod of pods) {
      const placement = placePod(snapshot, pod, this.#evaluatorOf(pod.pod), 0, 0);
      const { decision } = placement;
      if (!decision.ok) {
        for (const { placement } of placed) undoPlacement(snapshot, placement);
        for (const each of pods) this.#observer.attempted(each, decision.message);
        return false;
      }
      placed.push({ placement, node: decision.node });
      onAssumed(pod, must(snapshot.node(decision.node), "it was chosen"));
    }
    for (const { placement, node } of placed) {
      const started = { ...placement.pod, startedAt: nowMs };
      placement.release(true);
      snapshot.setPod(started, node);
      this.#observer.attempted(started, null);
      this.#observer.bound(started, node);
    }
    return true;
  }

  /** Removes a pod that runs or waits. */
  remove(info: PodInfo): void {
    this.#putBackGang(this.#waitingGangs.take(info.group));
    this.#waitingForRoom.delete(info.uid);
    this.view.removePod(info.pod, this.#turn);
    this.#parked.delete(info.uid);
    this.#advanceLine(info);
  }

  /** Tries pods until none is left that a change may have helped. @returns false if `maxCycles` ended it first */
  run(nowMs: number, maxCycles: number): boolean {
    const { snapshot } = this.view;
    for (let cycle = 0; cycle < maxCycles; cycle++) {
      this.#wakeFitting();
      const queued = this.#queue.pop(this.#turn);
      if (queued === undefined && this.#deferred.length === 0) return true;
      if (queued === undefined) {
        for (const { pod, victims } of this.#deferred.splice(0)) this.#endVictims(pod, victims);
        continue;
      }
      const { info } = queued;
      const evaluator = this.#evaluatorOf(info.pod);
      const place = (pod: PodInfo) => placePod(snapshot, pod, evaluator, 0, 0);
      const needed = missingGangPodCount(snapshot, info);
      const members = needed === 0 ? [] : [...snapshot.groups.members(info.group ?? "")];
      const pods = [info, ...members.flatMap((uid) => this.#queue.take(uid)?.info ?? [])];
      const placements = needed === 0 ? [place(info)] : placeGang(snapshot, pods, needed, place);
      if (
        needed > 0 && this.#parkGang({ group: info.group ?? "", pods, needed, order: queued.timestamp }, placements)
      ) continue;
      for (const placement of placements) this.#apply(placement, nowMs);
    }
    return false;
  }

  /**
   * Queues the pods that were passed over although some node has their CPU and memory, since their last attempt may
   * have failed for a reason that no longer holds. Call it when nothing else will happen. @returns whether there are any
   */
  retryPassedOver(): boolean {
    const { snapshot } = this.view;
    const outdated = this.#waitingForRoom.passedOver().filter(({ info: { request, priority } }) =>
      snapshot.hasBelow(priority) ||
      snapshot.nodes.some(({ allocatable, used }) =>
        request.cpu <= allocatable.cpu - used.cpu && request.memory <= allocatable.memory - used.memory
      )
    );
    for (const { info } of outdated) {
      this.#waitingForRoom.delete(info.uid);
      this.#queue.putBack(info.uid);
    }
    return outdated.length > 0;
  }

  /** Queues the first pod that now fits. If a plug-in orders the queue, any may be first, so it queues them all. */
  #wakeFitting(): void {
    for (let gang; (gang = this.#waitingGangs.takeFirstFitting()) !== undefined;) {
      this.#putBackGang(gang);
      if (!this.#hasCustomOrder) break;
    }
    for (let pod; (pod = this.#waitingForRoom.takeFirstFitting()) !== undefined;) {
      if (this.#queue.putBack(pod.info.uid) && !this.#hasCustomOrder) return;
    }
  }

  #putBackGang(gang: WaitingGang | undefined): void {
    for (const { uid } of gang?.pods ?? []) this.#queue.putBack(uid);
  }

  /** Keeps a gang in flight if it has failed only for lack of room, and could preempt nothing. */
  #parkGang(gang: WaitingGang, placements: readonly Placement[]): boolean {
    const { snapshot } = this.view;
    const isLocal = (name: string) => name === gangPluginName || this.#options.localPlugins.has(name);
    const lacksOnlyRoom = ({ pod, decision }: Placement) =>
      !decision.ok && decision.remedy?.kind === "none" && decision.plugins.every(isLocal) &&
      !snapshot.hasBelow(preemptsBelow(pod));
    const isWhole = gang.pods.length === snapshot.groups.members(gang.group).size;
    if (!isWhole || snapshot.nominations.size > 0 || !placements.every(lacksOnlyRoom)) return false;
    for (const { pod, decision } of placements) this.#observer.attempted(pod, decision.ok ? null : decision.message);
    this.#waitingGangs.add(gang);
    return true;
  }

  #apply({ pod, decision, release }: Placement, nowMs: number): void {
    const { view } = this;
    const queued = must(this.#queue.get(pod.uid), "a pod that is tried is in the queue");
    if (!decision.ok && decision.remedy?.kind === "again") return void this.#queue.putBack(pod.uid);
    this.#observer.attempted(pod, decision.ok ? null : decision.message, decision.feasible);
    if (decision.ok) {
      const started = { ...queued.info, startedAt: nowMs };
      view.release(pod.uid, this.#turn, decision.node);
      release(true);
      this.#queue.delete(pod.uid);
      view.snapshot.setPod(started, decision.node);
      this.#queue.wakeFor({ kind: "AssignedPodAdd", pod: started }, this.#turn);
      this.#observer.bound(started, decision.node);
      return this.#advanceLine(pod);
    }
    const { remedy, plugins } = decision;
    if (remedy?.kind === "none") view.release(pod.uid, this.#turn);
    if (remedy?.kind !== "preempt" && this.#park(queued)) return;
    if (remedy?.kind !== "preempt" && this.#lacksOnlyRoom(pod, plugins)) {
      const { profile } = this.#evaluatorOf(pod.pod);
      return this.#waitingForRoom.add({ info: pod, profile, order: queued.timestamp });
    }
    this.#queue.unschedulable(pod.uid, plugins, queued.timestamp);
    if (remedy?.kind !== "preempt") return;
    view.nominate({ pod, node: remedy.node, victims: remedy.victims.map(({ uid }) => uid) }, this.#turn);
    if (this.#options.defersVictims) this.#deferred.push({ pod, victims: remedy.victims });
    else this.#endVictims(pod, remedy.victims);
  }

  #endVictims(pod: PodInfo, victims: readonly PodInfo[]): void {
    for (const victim of victims) {
      if (this.view.snapshot.pod(victim.uid) === undefined) continue;
      this.remove(victim);
      this.#observer.preempted(victim, pod);
    }
    if (victims.length > 0) this.#queue.activate(pod.uid);
  }

  /** Takes a pod that has failed out of the queue if an equal one already waits there. */
  #park({ info, timestamp }: QueuedPod): boolean {
    if (!this.#options.trustsShapes || info.group !== null || this.view.snapshot.nominations.of(info.uid)) return false;
    const line = this.#lines.getOrInsertComputed(info.pod.spec, () => ({ head: info.uid, rest: new Deque() }));
    if (line.head === info.uid) return false;
    line.rest.push({ info, turn: timestamp });
    this.#parked.add(info.uid);
    return this.#queue.delete(info.uid);
  }

  /** Queues the next pod of a line whose head has left the queue. */
  #advanceLine({ uid, pod: { spec } }: PodInfo): void {
    const line = this.#lines.get(spec);
    if (line?.head !== uid) return;
    for (let next; (next = line.rest.shift()) !== undefined;) {
      if (!this.#parked.delete(next.info.uid)) continue;
      line.head = next.info.uid;
      return this.#queue.set(next.info, next.turn);
    }
    this.#lines.delete(spec);
  }

  /** Returns whether a pod that `plugins` have rejected can only ever run on a node that gains room. */
  #lacksOnlyRoom(pod: PodInfo, plugins: readonly string[]): boolean {
    const { snapshot } = this.view;
    const { localPlugins } = this.#options;
    // A gang is tried as a whole, and the end of a nomination frees room that no node's totals show.
    if (pod.group !== null || snapshot.nominations.size > 0) return false;
    if (!plugins.every((name) => localPlugins.has(name))) return false;
    // A filter that has rejected no node may still have prevented a preemption.
    return !snapshot.hasBelow(preemptsBelow(pod)) ||
      this.#evaluatorOf(pod.pod).profile.filters
        .every(({ name, prepare }) => localPlugins.has(name) || prepare(pod, snapshot) === null);
  }

  #evaluatorOf({ spec }: PodInfo["pod"]): Evaluator {
    return must(this.#evaluators.get(spec?.schedulerName ?? ""), "a queued pod has a profile");
  }
}
