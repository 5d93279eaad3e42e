/** Places a cluster's pods with the scheduler's core, and replaces those that are evicted, as their controllers would. */
import type { CSINode, Node, Pod } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { isAccessibleFromNode } from "../../../api/volume_binding.ts";
import { must } from "../../../base/assert.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import { keyOf } from "../../../client/cache.ts";
import { targetNode } from "../../../controllers/core/daemon_pods.ts";
import { InstantScheduler } from "../../../scheduler/core/instant_scheduler.ts";
import { type PodInfo, podInfo } from "../../../scheduler/core/node_info.ts";
import type { Evaluator } from "../../../scheduler/core/profile.ts";
import { pinnedTo } from "../input/node_pods.ts";
import { tieBreakKey } from "../pod_log.ts";
import { type StaticListers, staticListers } from "../static_listers.ts";
import { belongsToNode, type ClusterPod, isEnding } from "./contents.ts";
import { ephemeralClaimsOf } from "./new_pods.ts";
import { Provisioner } from "./provisioner.ts";
import type { Replacements } from "./replacements.ts";
import { createClaims, type KnownObjects } from "./volumes.ts";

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
  isEvicted: boolean;
  /** Whether it has run to its end on its node, and takes no room there any more. */
  hasFinished?: boolean;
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
  /** Without this, the replacement of a pod equals it, and is always admitted. */
  replacements: Replacements | undefined;
  readonly #deps: SimulationDeps;
  readonly #random: Prng;
  readonly #objects: KnownObjects;
  readonly #store: StaticListers;
  readonly #scheduler: InstantScheduler;
  readonly #profiles: ReadonlySet<string>;
  readonly #byUid = new Map<string, PodState>();
  readonly #scheduled = new Map<PodState, Readonly<Pod>>();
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
    this.#store = staticListers(objects.objects, deps.features);
    this.provisioner = new Provisioner(this.#store, objects.listedKinds);
    this.#profiles = new Set(["default-scheduler", ...evaluators.map(({ profile }) => profile.name)]);
    this.#scheduler = new InstantScheduler(evaluators, {
      attempted: (pod, failure) => {
        this.#lastTried = pod;
        this.#stateOf(pod).reason = failure;
      },
      bound: (pod, node) => this.#onBound(pod, node),
      preempted: (pod, by) => this.#onPreempted(this.#stateOf(pod), this.#stateOf(by)),
    }, { listers: this.#store.listers, localPlugins: noPlugins, trustsShapes: false, defersVictims: true });
  }

  hasProfile(name: string): boolean {
    return this.#profiles.has(name);
  }

  /** @param model the node of which this one is a copy, and whose limits of volumes it gets */
  addNode(node: Readonly<Node>, model?: string): void {
    const csiNode = this.#store.listers.storage.csiNodes.get(model ?? "");
    if (csiNode !== undefined) this.#store.set({ ...csiNode, metadata: { name: keyOf(node) } } satisfies CSINode);
    this.nodes.set(keyOf(node), node);
    this.#scheduler.view.setNode(undefined, node, this.#scheduler.now);
  }

  /** Adds a pod that runs on a node, whether or not it fits there. */
  addBound(source: ClusterPod, node: string): PodState {
    const state: PodState = { source, pod: source.pod, state: "bound", node, reason: null, isEvicted: false };
    this.pods.push(state);
    const spec = { containers: [], ...source.pod.spec, nodeName: node };
    // Preemption spares the pods that started first. The API has whole seconds, and the seed breaks the ties.
    const startTime = source.pod.status?.startTime?.replace(/(?<=:\d\d)Z$/, `.${100 + this.#random.int(900)}Z`);
    const pod = this.#register(state, {
      ...source.pod,
      spec,
      status: { ...source.pod.status, ...startTime && { startTime } },
    });
    this.#scheduler.view.setPod(undefined, pod, this.#scheduler.now);
    return state;
  }

  /** Adds a pod that needs a node. The next `settle` tries it. */
  addWaiting(source: ClusterPod): PodState {
    const state: PodState = {
      source,
      pod: source.pod,
      state: "waiting",
      node: null,
      reason: source.refusal ?? null,
      isEvicted: false,
    };
    this.pods.push(state);
    if (source.refusal === undefined) this.#unannounced.push(state);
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

  /** Removes nodes at once. @param order decides in which order the replacements of their pods arrive */
  removeNodes(names: ReadonlySet<string>, order: (pods: PodState[]) => PodState[]): void {
    const isAffected = (each: PodState) =>
      !each.hasFinished && names.has(
        each.node ?? (each.state === "waiting" && belongsToNode(each.source) && targetNode(each.source.pod) || ""),
      );
    const affected = order(this.pods.filter(isAffected));
    // A controller tries again until the quota has room, so all these pods have ended by then.
    for (const { source, pod } of affected) this.replacements?.release(source, pod);
    for (const state of affected) {
      if (belongsToNode(state.source)) this.end(state);
      else this.#evict(state);
    }
    for (const name of names) {
      this.nodes.delete(name);
      this.#scheduler.view.removeNode(name, this.#scheduler.now);
    }
  }

  /**
   * Schedules until nothing changes.
   * @param keepsOrdinals whether a StatefulSet's pod waits until those before it have nodes, if its policy says so
   */
  async settle({ keepsOrdinals = true } = {}): Promise<void> {
    do {
      const blockers = keepsOrdinals ? this.#firstWaitingOrdinals() : undefined;
      const held: PodState[] = [];
      for (const state of this.#unannounced.splice(0).filter(({ state }) => state === "waiting")) {
        const blocker = blockers?.get(state.source.owner) ?? state;
        if (blocker === state) this.#announce(state);
        else {
          state.reason = `its StatefulSet waits for ${blocker.source.pod.metadata?.name}, which has no node`;
          held.push(state);
        }
      }
      while (!this.#scheduler.run(afterAllStarts, cyclesPerPause)) await this.#deps.pause();
      const isOver = this.#unannounced.length === 0 &&
        held.every(({ source }) => blockers?.get(source.owner)?.state !== "bound");
      this.#unannounced = [...held, ...this.#unannounced];
      await this.#deps.pause();
      if (isOver) return;
    } while (true);
  }

  /** Returns the reason why a pod has no node, and names a volume that no node can reach. */
  explain(state: PodState): string | null {
    const { claims, volumes } = this.#store.listers.storage;
    const pod = this.#scheduled.get(state);
    if (state.state !== "waiting" || pod === undefined) return state.reason;
    for (const key of podInfo(pod).claims) {
      const volume = volumes.get(claims.get(key)?.spec?.volumeName ?? "");
      if (volume === undefined || this.nodes.values().some((node) => isAccessibleFromNode(volume, node))) continue;
      const terms = volume.spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];
      const places = terms.flatMap((
        { matchExpressions = [], matchFields = [] },
      ) => [...matchExpressions, ...matchFields])
        .flatMap(({ values = [] }) => values);
      return `the volume of its claim ${claims.get(key)?.metadata?.name} is in ${
        places.join(", ")
      }, where no node is left`;
    }
    return state.reason;
  }

  /** Returns the waiting pod with the lowest ordinal of each StatefulSet that starts its pods in order. */
  #firstWaitingOrdinals(): Map<ClusterPod["owner"], PodState> {
    const ordinalOf = ({ source }: PodState) => Number(/\d+$/.exec(source.pod.metadata?.name ?? "")?.[0]);
    const first = new Map<ClusterPod["owner"], PodState>();
    for (const each of this.pods) {
      const { owner } = each.source;
      if (each.state !== "waiting" || owner.kind !== "StatefulSet") continue;
      if (getPath(owner.object, "spec", "podManagementPolicy") !== "OrderedReady") continue;
      if (ordinalOf(each) <= ordinalOf(first.get(owner) ?? each)) first.set(owner, each);
    }
    return first;
  }

  #announce(state: PodState): void {
    const pod = this.#unboundPodOf(state);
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
    this.#adoptEphemeralClaims(registered);
    state.reason = this.#scheduler.add(podInfo(registered));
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
  #register(state: PodState, pod: Readonly<Pod>): Pod {
    const uid = tieBreakKey(this.#deps.seed, this.#byUid.size);
    const registered = { ...pod, metadata: { ...pod.metadata, uid } };
    this.#byUid.set(uid, state);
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
    // Only the pod of the attempt has its claims looked up.
    this.provisioner.bindClaims(this.#lastTried ?? pod, must(this.nodes.get(node), "the scheduler chose it"));
  }

  #onPreempted(victim: PodState, by: PodState): void {
    if (victim.source.pod.metadata?.deletionTimestamp === undefined) {
      this.victims.push({ victim, node: victim.node ?? "", by });
    }
    this.#scheduled.delete(victim);
    this.#evict(victim);
  }

  #withdraw(state: PodState): void {
    const pod = this.#scheduled.get(state);
    if (pod !== undefined) this.#scheduler.remove(podInfo(pod));
    this.#scheduled.delete(state);
    state.node = null;
  }

  #evict(state: PodState): void {
    if (isEnding(state.source)) return this.end(state);
    this.#withdraw(state);
    state.isEvicted = true;
    if (state.source.owner.managedBy === "nobody") {
      state.state = "lost";
      state.reason = "it has no controller, so nothing replaces it";
      return;
    }
    state.state = "waiting";
    const next = belongsToNode(state.source) ? undefined : this.replacements?.of(state.source, state.pod);
    state.pod = next?.pod ?? state.pod;
    state.reason = next?.refusal ?? null;
    if (next?.refusal !== undefined) return;
    this.#unannounced.push(state);
    const claims = ephemeralClaimsOf(state.pod);
    if (claims.length > 0) createClaims(claims, this.#objects).objects.forEach(this.#store.set);
  }
}
