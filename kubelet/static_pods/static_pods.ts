import type { Node, Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { isMirrorPod, isPodTerminal, mirrorAnnotation } from "../../api/pods.ts";
import { pods } from "../../api/resources.ts";
import { isAlreadyExists, isConflict, isNotFound, type RestClient } from "../../client/mod.ts";
import type { Platform } from "../../platform/mod.ts";
import { retry } from "../retry.ts";
import * as limits from "../limits.ts";

type PodObject = Pod & KubeObject;

export interface StaticPodWorker {
  readonly uid: string;
  /** Whether the kubelet has decided that the pod ends. */
  readonly isEnding?: boolean;
  /** Sets the mirror pod to which status is written, or null if there is none. */
  mirrored(mirror: Readonly<PodObject> | null): void;
  /** Terminates the pod, because its manifest was removed or changed. */
  remove(): void;
}

export interface StaticPodsDeps extends Pick<Platform, "timers" | "random" | "log"> {
  readonly client: RestClient;
  /** Returns the registered Node, or null if there is none. */
  readonly node: () => Readonly<Node> | null;
  readonly run: (pod: Readonly<PodObject>) => StaticPodWorker;
}

/** The state of the static pod with one name. */
interface StaticPodState {
  readonly name: string;
  readonly namespace: string;
  /** The pod that the manifests describe, or null if they no longer do. */
  wanted: Readonly<PodObject> | null;
  worker: StaticPodWorker | null;
  /** Whether `worker` has been told to terminate. */
  ending: boolean;
  mirror: Readonly<PodObject> | null;
  /** Whether a mirror pod existed and has been deleted. */
  isMissed: boolean;
  syncingMirror: boolean;
}

/**
 * Runs static pods, even without an API server, and keeps a mirror pod for each. A deleted mirror pod is re-created
 * without affecting the pod. When a manifest changes, the old pod terminates before the new one starts.
 */
export class StaticPods {
  readonly #deps: StaticPodsDeps;
  readonly #states = new Map<string, StaticPodState>();
  readonly #abort = new AbortController();

  constructor(deps: StaticPodsDeps) {
    this.#deps = deps;
  }

  stop(): void {
    this.#abort.abort(new Error("the kubelet is stopping"));
  }

  set(wanted: readonly Readonly<PodObject>[]): void {
    const unmatched = new Set(this.#states.values());
    for (const pod of wanted) {
      const state = this.#stateOf(pod);
      state.wanted = pod;
      unmatched.delete(state);
    }
    for (const state of unmatched) state.wanted = null;
    for (const state of [...this.#states.values()]) this.#syncWorker(state);
  }

  /** Notes that a pod has terminated and released its resources. */
  ended(uid: string): void {
    for (const state of this.#states.values()) {
      if (state.worker?.uid !== uid) continue;
      state.worker = null;
      state.ending = false;
      return this.#syncWorker(state);
    }
  }

  /** Handles an added or updated mirror pod, which may be an orphan. */
  mirrorChanged(mirror: Readonly<PodObject>): void {
    const state = this.#stateOf(mirror);
    state.mirror = mirror;
    if (this.#isMirrorCurrent(state)) state.worker?.mirrored(mirror);
    this.#syncWorker(state);
  }

  mirrorDeleted(mirror: Readonly<PodObject>): void {
    const state = this.#stateOf(mirror);
    // A new mirror pod may already have replaced the deleted one.
    if (state.mirror?.metadata?.uid === mirror.metadata?.uid) this.#forgetMirror(state);
    this.#syncWorker(state);
  }

  /** Handles the registration or re-creation of the Node. */
  nodeChanged(): void {
    for (const state of [...this.#states.values()]) this.#syncWorker(state);
  }

  #stateOf({ metadata: { name = "", namespace = "" } = {} }: Readonly<PodObject>): StaticPodState {
    const key = `${namespace}/${name}`;
    const known = this.#states.get(key);
    if (known !== undefined) return known;
    const empty = { wanted: null, worker: null, ending: false, mirror: null, isMissed: false, syncingMirror: false };
    const state: StaticPodState = { name, namespace, ...empty };
    this.#states.set(key, state);
    return state;
  }

  #forgetMirror(state: StaticPodState): void {
    state.mirror = null;
    state.isMissed = true;
    state.worker?.mirrored(null);
  }

  #syncWorker(state: StaticPodState): void {
    if (this.#abort.signal.aborted) return;
    const { wanted, worker } = state;
    if (worker === null && wanted !== null) {
      state.worker = this.#deps.run(wanted);
    } else if (worker !== null && worker.uid !== wanted?.metadata?.uid && !state.ending) {
      state.ending = true;
      worker.remove();
    }
    void this.#syncMirror(state);
    const isEmpty = state.wanted === null && state.worker === null && state.mirror === null && !state.syncingMirror;
    if (isEmpty) this.#states.delete(`${state.namespace}/${state.name}`);
  }

  /**
   * Whether the mirror pod belongs to the running pod. Nothing in the API ends a static pod, so a mirror pod is replaced
   * that an earlier kubelet or the garbage collector of pods has given a terminal phase.
   */
  #isMirrorCurrent({ mirror, worker }: StaticPodState): boolean {
    if (mirror === null || (isPodTerminal(mirror) && worker?.isEnding === false)) return false;
    return mirror.metadata?.deletionTimestamp === undefined &&
      mirror.metadata?.annotations?.[mirrorAnnotation] === worker?.uid;
  }

  /** Reconciles the mirror pod, and retries until it matches the running pod. */
  async #syncMirror(state: StaticPodState): Promise<void> {
    if (state.syncingMirror) return;
    state.syncingMirror = true;
    const { signal } = this.#abort;
    const entry = { message: "failed to sync the mirror pod, will retry", pod: state.name };
    await retry(this.#deps, signal, entry, async () => {
      while (!signal.aborted && await this.#syncMirrorOnce(state));
    });
    state.syncingMirror = false;
  }

  /** @return whether it changed something, in which case another pass is needed */
  async #syncMirrorOnce(state: StaticPodState): Promise<boolean> {
    const { client, node } = this.#deps;
    const { mirror, worker, name, namespace } = state;
    if (this.#isMirrorCurrent(state)) return false;
    if (mirror !== null) {
      const preconditions = { uid: mirror.metadata?.uid ?? "" };
      await client.delete(pods, name, namespace, { gracePeriodSeconds: 0, preconditions }).catch((error) => {
        if (!isNotFound(error) && !isConflict(error)) throw error;
      });
      if (state.mirror === mirror) this.#forgetMirror(state);
      return true;
    }
    const owner = node();
    if (worker === null || state.ending || state.wanted === null || owner === null) return false;
    if (state.isMissed) {
      state.isMissed = false;
      // A client that waits for the deletion, as kubectl does, must get to see that the pod is gone.
      await this.#deps.timers.sleep(limits.mirrorRecreateDelayMs, this.#abort.signal).catch(() => {});
      return true;
    }
    const created = await client.create<PodObject>(pods, mirrorOf(state.wanted, owner)).catch((error) => {
      if (isAlreadyExists(error)) return client.get<PodObject>(pods, name, namespace);
      throw error;
    });
    if (!isMirrorPod(created)) throw new Error(`another pod has the name ${namespace}/${name}`);
    state.mirror = created;
    if (this.#isMirrorCurrent(state)) state.worker?.mirrored(created);
    return true;
  }
}

/** Builds the mirror pod, which is owned by the Node. */
function mirrorOf(pod: Readonly<PodObject>, { metadata }: Readonly<Node>): PodObject {
  const { uid = "", ...rest } = pod.metadata ?? {};
  const owner = { apiVersion: "v1", kind: "Node", name: metadata?.name ?? "", uid: metadata?.uid ?? "" };
  return {
    ...pod,
    metadata: {
      ...rest,
      annotations: { ...rest.annotations, [mirrorAnnotation]: uid },
      ownerReferences: [{ ...owner, controller: true }],
    },
  };
}
