/** Places a cluster's pods with the scheduler's core, and replaces those that are evicted, as their controllers would. */
import type { CSINode, Node, PersistentVolumeClaim, Pod } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { isAccessibleFromNode } from "../../../api/volume_binding.ts";
import { must } from "../../../base/assert.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import { keyOf } from "../../../client/cache.ts";
import { targetNode } from "../../../controllers/core/daemon_pods.ts";
import { revisionOf } from "../../../controllers/core/stateful_pods.ts";
import { formatFitError } from "../../../scheduler/core/diagnosis.ts";
import { FilterRunner } from "../../../scheduler/core/filter_runner.ts";
import { InstantScheduler } from "../../../scheduler/core/instant_scheduler.ts";
import { type PodInfo, podInfo } from "../../../scheduler/core/node_info.ts";
import type { Evaluator } from "../../../scheduler/core/profile.ts";
import { pinnedTo } from "../../objects/node_pods.ts";
import type { PodOwner } from "../../objects/owners.ts";
import { belongsToNode, type ClusterPod, isEnding, isFailing, isNodeUnready } from "../contents.ts";
import { isLackOfRoom } from "../message_kinds.ts";
import { ephemeralClaimsOf } from "../new_pods.ts";
import type { Replacements } from "../replacements.ts";
import { createClaims, type KnownObjects } from "../volumes.ts";
import { type Order, tieBreakKey } from "./arrival_orders.ts";
import { Provisioner } from "./provisioner.ts";
import { type StaticListers, staticListers } from "./static_listers.ts";
import { UndoLog } from "./undo_log.ts";

export interface SimulationDeps {
  readonly features: Features;
  readonly seed: number;
  /** Returns the scheduler's profiles. They hold the state of one cluster, so each simulation needs its own. */
  readonly evaluators: () => Promise<readonly Evaluator[]>;
  /** The profile that stands for `default-scheduler`. */
  readonly schedulerName: string;
  /** Called often. It yields to the event loop now and then, and throws when the run is interrupted. */
  readonly pause: () => Promise<void>;
}

/** The present state of a pod, or of the replacement of one. */
export interface PodState {
  readonly source: ClusterPod;
  /** The pod as it is now, which differs from that of its source if a replacement is made from a newer template. */
  pod: Readonly<Pod>;
  state: "bound" | "waiting" | "lost" | "unchecked" | "gone";
  /** It is null unless the pod is bound. */
  node: string | null;
  /** The reason why it has no node. */
  reason: string | null;
  /** The party that keeps a waiting pod from the scheduler, if any does. */
  heldBy: "admission" | "job" | "ordinal" | null;
  isEvicted: boolean;
  /** Whether it has run to its end on its node, and takes no room there any more. */
  hasFinished?: boolean;
}

export interface NewReplica {
  readonly source: ClusterPod;
  /** The claims that its StatefulSet creates before the pod, unless they remain from an earlier one. */
  readonly claims: readonly PersistentVolumeClaim[];
}

export interface Victim {
  readonly victim: PodState;
  readonly node: string;
  readonly by: PodState;
}

const cyclesPerPause = 500;
/** The pods that a simulation places have started after all pods of the input, which matters to preemption. */
const afterAllStarts = Number.MAX_SAFE_INTEGER;
const noPlugins: ReadonlySet<string> = new Set();

/** Returns why the scheduler's core cannot place a pod, or null. */
export function reasonUnchecked({ spec }: Readonly<Pod>, hasProfile: (name: string) => boolean): string | null {
  const { schedulerName = "default-scheduler", resourceClaims, schedulingGates = [], schedulingGroup } = spec ?? {};
  if (!hasProfile(schedulerName)) return `its scheduler ${schedulerName} does not run`;
  if (resourceClaims !== undefined) return "its claims of devices are not modelled";
  if (schedulingGroup !== undefined) return "its PodGroup is not modelled";
  return schedulingGates.length > 0 ? `it waits for the scheduling gate ${schedulingGates[0]?.name}` : null;
}

export class Simulation {
  /** The pods in the order in which they were added. */
  readonly pods: PodState[] = [];
  readonly victims: Victim[] = [];
  readonly nodes = new Map<string, Readonly<Node>>();
  readonly provisioner: Provisioner;
  /** This makes and admits the pod that replaces a lost one. If it is unset, a replacement is a copy that is never refused. */
  replacements: Replacements | undefined;
  readonly #deps: SimulationDeps;
  readonly #random: Prng;
  readonly #objects: KnownObjects;
  readonly #store: StaticListers;
  readonly #scheduler: InstantScheduler;
  readonly #profiles: ReadonlySet<string>;
  readonly #byUid = new Map<string, PodState>();
  readonly #scheduled = new Map<PodState, PodInfo>();
  readonly #byOwner = new Map<PodOwner, PodState[]>();
  /** The nodes that were not ready when they were added. */
  readonly #unreadyNodes = new Set<string | null>();
  /** The pods that belong to each node, whether or not they have room on it. */
  readonly #pinned = new Map<string, PodState[]>();
  #trial: UndoLog<PodState> | undefined;
  /** The pods that the scheduler has not been told of yet. */
  #unannounced: PodState[] = [];
  #lastTried: PodInfo | undefined;

  static async create(objects: KnownObjects, deps: SimulationDeps): Promise<Simulation> {
    return new Simulation(objects, await deps.evaluators(), deps);
  }

  private constructor(objects: KnownObjects, evaluators: readonly Evaluator[], deps: SimulationDeps) {
    this.#deps = deps;
    this.#random = prng(deps.seed);
    this.#objects = objects;
    this.#store = staticListers(objects.objects, deps.features, (undo) => this.#trial?.undos.push(undo));
    this.provisioner = new Provisioner(this.#store, objects.listedKinds);
    this.#profiles = new Set(["default-scheduler", ...evaluators.map(({ profile }) => profile.name)]);
    this.#scheduler = new InstantScheduler(evaluators, {
      attempted: (pod, failure, feasible = 0) => {
        const state = this.#stateOf(pod);
        this.#lastTried = pod;
        // No order helps a pod that was pending before the trial, or whose volume no node can reach.
        const competes = () => (state.isEvicted || state.source.isNew) && this.strandedVolumeOf(state) === null;
        if (this.#trial !== undefined && (failure === null || competes())) this.#trial.noteAttempt(pod.pod, feasible);
        this.#save(state).reason = failure;
      },
      bound: (pod, node) => this.#onBound(pod, node),
      preempted: (pod, by) => this.#onPreempted(this.#stateOf(pod), this.#stateOf(by)),
    }, { listers: this.#store.listers, localPlugins: noPlugins, trustsShapes: false, defersVictims: true });
  }

  hasProfile(name: string): boolean {
    return this.#profiles.has(name);
  }

  /** The pods that the present trial has changed. */
  get changes(): UndoLog<PodState>["changes"] {
    return must(this.#trial, "a trial is running").changes;
  }

  /** Runs `work`, and then takes back all that it has done. Its cost follows the changes, not the cluster's size. */
  async trial<T>(work: (trial: UndoLog<PodState>) => Promise<T>, tieBreak = this.#trial?.tieBreak ?? 0): Promise<T> {
    const outer = this.#trial;
    const trial = this.#trial = new UndoLog<PodState>(tieBreak);
    const unannounced = [...this.#unannounced];
    const victimCount = this.victims.length;
    trial.undos.push(this.provisioner.save());
    try {
      return await work(trial);
    } finally {
      this.#trial = undefined;
      for (const state of trial.changes.keys()) this.#withdraw(state);
      for (const undo of trial.undos.reverse()) undo();
      for (const [state, { before, scheduled }] of trial.changes) {
        Object.assign(state, before);
        if (scheduled === undefined) continue;
        this.#scheduled.set(state, scheduled);
        if (state.node === null) this.#scheduler.add(scheduled);
        else this.#scheduler.view.snapshot.setPod(scheduled, state.node);
      }
      this.#unannounced = unannounced;
      this.victims.length = victimCount;
      this.#trial = outer;
    }
  }

  podsOn(nodes: Iterable<string>): PodState[] {
    const { snapshot } = this.#scheduler.view;
    const pods = [...nodes].flatMap((name) => [...snapshot.node(name)?.pods.values() ?? []]);
    // A node lists its pods in an order that earlier trials have changed.
    return pods.sort((a, b) => a.key < b.key ? -1 : 1).map((each) => this.#stateOf(each));
  }

  /** Whether a pod was ready in the input. One that was written by hand, or is made here, has no conditions. */
  wasReady(source: ClusterPod): boolean {
    return (source.from !== null || source.isNew) && !this.#unreadyNodes.has(source.from) && !isFailing(source);
  }

  /** A replacement is as ready as its predecessor, unless that had an unready node. An unchecked one is taken to run. */
  isReady(pod: PodState): boolean {
    const { source, state, node, isEvicted } = pod;
    const runs = state === "bound" ? !isNodeUnready(this.nodes.get(node ?? "")) : state === "unchecked" && isEvicted;
    if (!runs || isEvicted && this.hasFailingRevision(pod)) return false;
    return !isFailing(source) || isEvicted && this.#unreadyNodes.has(source.from);
  }

  /** Whether a StatefulSet has replaced a pod from a new template, whose pods in the input are all unready. */
  hasFailingRevision({ pod, source: { pod: replaced, owner } }: PodState): boolean {
    const revision = revisionOf(pod);
    if (revision === revisionOf(replaced)) return false;
    const updated = this.#byOwner.get(owner)?.filter(({ source }) => revisionOf(source.pod) === revision) ?? [];
    return updated.length > 0 && updated.every(({ source }) => isFailing(source));
  }

  csiNodeOf(node: string): Readonly<CSINode> | undefined {
    return this.#store.listers.storage.csiNodes.get(node);
  }

  /** @param model the node of which this one is a copy, and whose drivers and limits of volumes it gets */
  addNode(node: Readonly<Node>, model?: string): void {
    const csiNode = this.csiNodeOf(model ?? "");
    if (csiNode !== undefined) this.#store.set({ ...csiNode, metadata: { name: keyOf(node) } } satisfies CSINode);
    if (isNodeUnready(node)) this.#unreadyNodes.add(keyOf(node));
    this.#setNode(keyOf(node), node);
  }

  changeNode(name: string, change: (node: Readonly<Node>) => Readonly<Node>): void {
    this.#setNode(name, change(must(this.nodes.get(name), "the node exists")));
  }

  /** Adds a pod that runs on a node, whether or not it fits there. */
  addBound(source: ClusterPod, node: string): PodState {
    const state = Object.assign(this.#add(source), { state: "bound", node });
    const spec = { containers: [], ...source.pod.spec, nodeName: node };
    // Preemption spares the pods that started first. The API has whole seconds, and the seed breaks the ties.
    const startTime = source.pod.status?.startTime?.replace(/(?<=:\d\d)Z$/, `.${100 + this.#random.int(900)}Z`);
    const info = this.#register(state, {
      ...source.pod,
      spec,
      status: { ...source.pod.status, ...startTime && { startTime } },
    });
    this.#scheduler.view.snapshot.setPod(info, node);
    return state;
  }

  /** Adds a pod that needs a node. The next `settle` tries it. */
  addWaiting(source: ClusterPod): PodState {
    const state = this.#add(source);
    if (source.refusal !== undefined) Object.assign(state, { reason: source.refusal, heldBy: "admission" });
    else this.#unannounced.push(state);
    return state;
  }

  /** Ends a pod for good. */
  end(state: PodState): void {
    this.#withdraw(state);
    state.state = "gone";
    state.reason = null;
  }

  /** Schedules a pod that soon ends. If it gets a node, it frees that again. */
  async runToCompletion(source: ClusterPod): Promise<void> {
    const state = this.addWaiting(source);
    await this.settle();
    const { node } = state;
    if (node === null) return;
    this.#withdraw(state);
    Object.assign(state, { node, hasFinished: true });
  }

  /** Adds further pods and their claims, as a scaling would. */
  addReplicas(replicas: readonly NewReplica[]): PodState[] {
    const admitted: PersistentVolumeClaim[] = [];
    const states = replicas.map(({ source, claims }) => {
      const state = this.#add(source);
      const missing = claims.filter((each) => !this.replacements?.hasClaim(each));
      const refusal = this.replacements?.admitClaims(missing);
      if (refusal === undefined) {
        admitted.push(...missing);
        this.#evict(state);
      } else Object.assign(state, { reason: refusal, heldBy: "admission" });
      return state;
    });
    // The claims are created together, so that no two get the same free volume.
    if (admitted.length > 0) createClaims(admitted, this.#objects).objects.forEach(this.#store.set);
    return states;
  }

  /** Ends pods at once. Their replacements arrive in this order. */
  evict(pods: readonly PodState[]): void {
    // A controller tries again until the quota has room, so all these pods have ended by then.
    for (const state of pods) this.replacements?.release(this.#save(state).source, state.pod);
    const evicted = new Set(pods);
    for (const state of pods) {
      if (belongsToNode(state.source)) this.end(state);
      else this.#evict(state, evicted);
    }
  }

  /** Deletes nodes with their pods. @param order decides in which order the replacements of those arrive */
  removeNodes(names: ReadonlySet<string>, order: Order): void {
    const pinned = [...names].flatMap((name) => this.#pinned.get(name) ?? []).filter(({ state }) =>
      state === "waiting"
    );
    this.evict(order([...this.podsOn(names), ...pinned]));
    for (const name of names) this.#setNode(name, undefined);
  }

  /**
   * Schedules until nothing changes.
   * @param keepsOrdinals whether a StatefulSet's pod waits until those before it have nodes, if its policy says so
   */
  async settle({ keepsOrdinals = true } = {}): Promise<void> {
    do {
      const blockers = new Map<PodOwner, PodState | undefined>();
      const held = new Map<PodState, PodState>();
      for (const state of this.#unannounced.splice(0).filter(({ state }) => state === "waiting")) {
        const first = keepsOrdinals
          ? blockers.getOrInsertComputed(state.source.owner, () => this.#firstMissingOrdinal(state))
          : undefined;
        if (first === undefined || first === state) this.#announce(this.#save(state));
        else {
          const why = first.state === "waiting" ? "has no node" : "is not ready";
          const reason = `its StatefulSet waits for ${first.source.pod.metadata?.name}, which ${why}`;
          Object.assign(this.#save(state), { reason, heldBy: "ordinal" });
          held.set(state, first);
        }
      }
      const awaited = [...held.values()].filter(({ state }) => state === "waiting");
      while (!this.#scheduler.run(afterAllStarts, cyclesPerPause)) await this.#deps.pause();
      const isOver = this.#unannounced.length === 0 && awaited.every(({ state }) => state !== "bound");
      this.#unannounced = [...held.keys(), ...this.#unannounced];
      await this.#deps.pause();
      if (isOver) return;
    } while (true);
  }

  /** Returns the reason why a pod has no node, and names a volume that no node can reach. */
  explain(state: PodState): string | null {
    return this.strandedVolumeOf(state) ?? state.reason;
  }

  /**
   * Returns the message that a waiting pod would get if every node had room, or null if a node would then take it. The
   * scheduler's own message has only the first filter that refuses each node, and room is checked before most rules.
   */
  reasonDespiteRoom(state: PodState): string | null {
    const pod = this.#scheduled.get(state);
    const profile = pod && this.#scheduler.profileOf(pod);
    if (pod === undefined || profile === undefined) return null;
    const { snapshot } = this.#scheduler.view;
    const filters = new FilterRunner(profile, snapshot, profile.complete(pod, snapshot));
    const counts = new Map<string, number>();
    for (const node of snapshot.nodes) {
      const code = filters.code(node);
      if (code === 0) return null;
      const reason = filters.texts(code, node).find((each) => !isLackOfRoom(each)) ??
        filters.objections(node).flatMap(({ reasons }) => reasons).find((each) => !isLackOfRoom(each));
      if (reason === undefined) return null;
      counts.set(reason, (counts.get(reason) ?? 0) + 1);
    }
    return formatFitError(snapshot.nodes.length, counts);
  }

  /** Returns a sentence about a waiting pod's volume that no ready and uncordoned node can reach, or null. */
  strandedVolumeOf(state: PodState): string | null {
    const { claims, volumes } = this.#store.listers.storage;
    const open = () => this.nodes.values().filter((node) => !node.spec?.unschedulable && !isNodeUnready(node));
    for (const key of state.state === "waiting" ? this.#scheduled.get(state)?.claims ?? [] : []) {
      const volume = volumes.get(claims.get(key)?.spec?.volumeName ?? "");
      if (volume === undefined || open().some((node) => isAccessibleFromNode(volume, node))) continue;
      const terms = volume.spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];
      const places = terms.flatMap((
        { matchExpressions = [], matchFields = [] },
      ) => [...matchExpressions, ...matchFields])
        .flatMap(({ values = [] }) => values);
      return `the volume of its claim ${claims.get(key)?.metadata?.name} is in ${
        places.join(", ")
      }, where no node is left`;
    }
    return null;
  }

  /** If a waiting pod's StatefulSet starts its pods in order, returns the first one for which that waits. */
  #firstMissingOrdinal({ source: { owner }, isEvicted }: PodState): PodState | undefined {
    if (getPath(owner.object, "spec", "podManagementPolicy") !== "OrderedReady") return undefined;
    const ordinalOf = ({ source }: PodState) => Number(/\d+$/.exec(source.pod.metadata?.name ?? "")?.[0]);
    // A terminating pod is about to be replaced, and an update may mend one that is not ready.
    const isUnready = (each: PodState) =>
      isEvicted && each.state === "bound" && !this.isReady(each) && !each.source.pod.metadata?.deletionTimestamp;
    return this.#byOwner.get(owner)?.filter((each) => each.state === "waiting" || isUnready(each))
      .reduce((a, b) => ordinalOf(b) <= ordinalOf(a) ? b : a);
  }

  #add(source: ClusterPod): PodState {
    const state: PodState = {
      source,
      pod: source.pod,
      state: "waiting",
      node: null,
      reason: null,
      heldBy: null,
      isEvicted: false,
    };
    const lists = [this.pods, this.#byOwner.getOrInsert(source.owner, [])];
    if (belongsToNode(source)) lists.push(this.#pinned.getOrInsert(targetNode(source.pod) ?? "", []));
    for (const list of lists) list.push(state);
    this.#trial?.undos.push(() => lists.forEach((list) => list.pop()));
    return this.#save(state);
  }

  /** Must be called before a pod's state changes. @returns that state */
  #save(state: PodState): PodState {
    const trial = this.#trial;
    if (trial === undefined || trial.changes.has(state)) return state;
    trial.changes.set(state, {
      before: { ...state },
      scheduled: this.#scheduled.get(state),
      wasReady: this.isReady(state),
    });
    if (this.replacements !== undefined) trial.undos.push(this.replacements.save(state.source));
    return state;
  }

  #setNode(name: string, node: Readonly<Node> | undefined): void {
    const { view, now } = this.#scheduler;
    const before = this.nodes.get(name);
    this.#trial?.undos.push(() => this.#setNode(name, before));
    if (node === undefined) {
      this.nodes.delete(name);
      return view.removeNode(name, now);
    }
    this.nodes.set(name, node);
    view.setNode(before, node, now);
  }

  #announce(state: PodState): void {
    const pod = this.#unboundPodOf(state);
    state.heldBy = null;
    const unchecked = reasonUnchecked(pod, (name) => this.hasProfile(name));
    if (unchecked !== null) {
      state.state = "unchecked";
      state.reason = unchecked;
      return;
    }
    const { schedulerName = "default-scheduler" } = pod.spec ?? {};
    const profile = schedulerName === "default-scheduler" ? this.#deps.schedulerName : schedulerName;
    const spec = { containers: [], ...pod.spec, schedulerName: profile };
    const registered = this.#register(state, { ...pod, spec });
    this.#adoptEphemeralClaims(registered.pod);
    state.reason = this.#scheduler.add(registered);
  }

  /** The scheduler uses an ephemeral claim only for its owner, and the pod has a new UID. */
  #adoptEphemeralClaims(pod: Readonly<Pod>): void {
    const { name = "", uid = "" } = pod.metadata ?? {};
    const ownerReferences = [{ apiVersion: "v1", kind: "Pod", name, uid, controller: true }];
    for (
      const claim of ephemeralClaimsOf(pod).flatMap((each) => this.#store.listers.storage.claims.get(keyOf(each)) ?? [])
    ) {
      this.#store.set({ ...claim, metadata: { ...claim.metadata, ownerReferences } });
    }
  }

  /** Returns the pod as its controller would create it. */
  #unboundPodOf({ source, pod: present }: PodState): Pod {
    const { deletionTimestamp: _deletionTimestamp, ...metadata } = present.metadata ?? {};
    const { nodeName, ...spec } = present.spec ?? { containers: [] };
    const pod = { ...present, metadata, spec, status: {} };
    const isPinned = belongsToNode(source) || source.isNew ||
      Boolean(getPath(source.owner.object, "spec", "template", "spec", "nodeName"));
    return nodeName && isPinned ? pinnedTo(nodeName, pod) : pod;
  }

  /** Gives a pod the UID by which the scheduler breaks its ties. */
  #register(state: PodState, pod: Readonly<Pod>): PodInfo {
    const uid = tieBreakKey(this.#deps.seed + (this.#trial?.tieBreak ?? 0), this.#byUid.size);
    const registered = podInfo({ ...pod, metadata: { ...pod.metadata, uid } });
    this.#byUid.set(uid, state);
    this.#trial?.undos.push(() => this.#byUid.delete(uid));
    this.#scheduled.set(state, registered);
    return registered;
  }

  #stateOf({ uid }: PodInfo): PodState {
    return must(this.#byUid.get(uid), "the scheduler knows only registered pods");
  }

  #onBound(pod: PodInfo, node: string): void {
    const state = this.#stateOf(pod);
    state.state = "bound";
    state.node = node;
    this.#scheduled.set(state, pod);
    // Only the pod of the attempt has its claims looked up.
    this.provisioner.bindClaims(this.#lastTried ?? pod, must(this.nodes.get(node), "the scheduler chose it"));
  }

  #onPreempted(victim: PodState, by: PodState): void {
    if (victim.source.pod.metadata?.deletionTimestamp === undefined) {
      this.victims.push({ victim, node: victim.node ?? "", by });
    }
    this.#scheduled.delete(this.#save(victim));
    this.#evict(victim);
  }

  #withdraw(state: PodState): void {
    const pod = this.#scheduled.get(this.#save(state));
    if (pod !== undefined) this.#scheduler.remove(pod);
    this.#scheduled.delete(state);
    state.node = null;
  }

  /** @param evicted all pods that end at this moment */
  #evict(state: PodState, evicted: ReadonlySet<PodState> = new Set([state])): void {
    if (isEnding(state.source)) return this.end(state);
    this.#withdraw(state);
    state.isEvicted = true;
    if (state.source.owner.managedBy === "nobody") {
      state.state = "lost";
      state.reason = "it has no controller, so nothing replaces it";
      return;
    }
    state.state = "waiting";
    const staying = () =>
      this.#byOwner.get(state.source.owner)?.filter((each) => !evicted.has(each)).map(({ pod }) => pod) ?? [];
    const next = belongsToNode(state.source) ? undefined : this.replacements?.of(state.source, state.pod, staying);
    state.pod = next?.pod ?? state.pod;
    state.reason = next?.refusal ?? null;
    state.heldBy = next?.hasJobFailed ? "job" : next?.refusal === undefined ? null : "admission";
    if (state.heldBy !== null) return;
    this.#unannounced.push(state);
    const claims = ephemeralClaimsOf(state.pod);
    if (claims.length > 0) createClaims(claims, this.#objects).objects.forEach(this.#store.set);
  }
}
