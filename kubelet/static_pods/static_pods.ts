import type { Node, Pod } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { isMirrorPod, mirrorAnnotation } from "../../api/pods.ts";
import { pods } from "../../api/resources.ts";
import { backoffMs, withJitter } from "../../base/backoff.ts";
import { isAlreadyExists, isConflict, isNotFound, type RestClient } from "../../client/mod.ts";
import type { Log, Random, Timers } from "../../platform/mod.ts";
import * as limits from "../limits.ts";

type PodObject = Pod & KubeObject;

/** What runs a static pod. */
export interface StaticPodWorker {
  readonly uid: string;
  /** What the API shows of it now; its status goes there. Null: nothing. */
  mirrored(mirror: Readonly<PodObject> | null): void;
  /** Its file has gone, or describes another pod: ends it. */
  remove(): void;
}

export interface StaticPodsDeps {
  readonly client: RestClient;
  readonly timers: Timers;
  readonly random: Random;
  readonly log: Log;
  /** As the API has it; null: it does not know the node. */
  readonly node: () => Readonly<Node> | null;
  readonly run: (pod: Readonly<PodObject>) => StaticPodWorker;
}

/** A pod's name, and who has it. */
interface Place {
  readonly name: string;
  readonly namespace: string;
  /** What the node's files say; null: nothing any more. */
  wanted: Readonly<PodObject> | null;
  worker: StaticPodWorker | null;
  /** `worker` was told to end. */
  ending: boolean;
  mirror: Readonly<PodObject> | null;
  /** There was a mirror, and is none now. */
  isMissed: boolean;
  reflecting: boolean;
}

/**
 * Runs what the node's files describe, with or without an API, and keeps a mirror of each pod there: somebody who deletes
 * the mirror gets a new one, and the pod goes on. A pod whose file has changed ends before the new one begins.
 */
export class StaticPods {
  readonly #deps: StaticPodsDeps;
  readonly #places = new Map<string, Place>();
  readonly #abort = new AbortController();

  constructor(deps: StaticPodsDeps) {
    this.#deps = deps;
  }

  stop(): void {
    this.#abort.abort(new Error("the kubelet stops"));
  }

  /** All that are wanted now. */
  set(wanted: readonly Readonly<PodObject>[]): void {
    const left = new Set(this.#places.values());
    for (const pod of wanted) {
      const place = this.#placeOf(pod);
      place.wanted = pod;
      left.delete(place);
    }
    for (const place of left) place.wanted = null;
    for (const place of [...this.#places.values()]) this.#settle(place);
  }

  /** A pod of a worker that has ended, with all that it held. */
  ended(uid: string): void {
    for (const place of this.#places.values()) {
      if (place.worker?.uid !== uid) continue;
      place.worker = null;
      place.ending = false;
      return this.#settle(place);
    }
  }

  /** The API has this mirror, which may be one that nobody wants any more. */
  mirrorChanged(mirror: Readonly<PodObject>): void {
    const place = this.#placeOf(mirror);
    place.mirror = mirror;
    if (this.#isTrue(place)) place.worker?.mirrored(mirror);
    this.#settle(place);
  }

  mirrorDeleted(mirror: Readonly<PodObject>): void {
    const place = this.#placeOf(mirror);
    // The one after it may be there already.
    if (place.mirror?.metadata?.uid === mirror.metadata?.uid) this.#lose(place);
    this.#settle(place);
  }

  /** The API has come to know the node, or another one of its name. */
  nodeChanged(): void {
    for (const place of [...this.#places.values()]) this.#settle(place);
  }

  #placeOf({ metadata: { name = "", namespace = "" } = {} }: Readonly<PodObject>): Place {
    const key = `${namespace}/${name}`;
    const known = this.#places.get(key);
    if (known !== undefined) return known;
    const empty = { wanted: null, worker: null, ending: false, mirror: null, isMissed: false, reflecting: false };
    const place: Place = { name, namespace, ...empty };
    this.#places.set(key, place);
    return place;
  }

  #lose(place: Place): void {
    place.mirror = null;
    place.isMissed = true;
    place.worker?.mirrored(null);
  }

  #settle(place: Place): void {
    if (this.#abort.signal.aborted) return;
    const { wanted, worker } = place;
    if (worker === null && wanted !== null) {
      place.worker = this.#deps.run(wanted);
    } else if (worker !== null && worker.uid !== wanted?.metadata?.uid && !place.ending) {
      place.ending = true;
      worker.remove();
    }
    void this.#reflect(place);
    const isEmpty = place.wanted === null && place.worker === null && place.mirror === null && !place.reflecting;
    if (isEmpty) this.#places.delete(`${place.namespace}/${place.name}`);
  }

  /** Whether the mirror is one of the pod that runs. */
  #isTrue({ mirror, worker }: Place): boolean {
    return mirror !== null && mirror.metadata?.deletionTimestamp === undefined &&
      mirror.metadata?.annotations?.[mirrorAnnotation] === worker?.uid;
  }

  /** Until the API shows what runs. It is tried again for as long as that takes. */
  async #reflect(place: Place): Promise<void> {
    if (place.reflecting) return;
    place.reflecting = true;
    const { log, timers, random } = this.#deps;
    const { signal } = this.#abort;
    let retries = 0;
    while (!signal.aborted) {
      try {
        if (!await this.#reflectOnce(place)) break;
      } catch (error) {
        if (signal.aborted) break;
        const waitMs = backoffMs(limits.apiRetry, retries++);
        log.warn("mirror pod not written, will try again", { pod: place.name, waitMs, error: String(error) });
        await timers.sleep(withJitter(waitMs, random.next()), signal).catch(() => {});
      }
    }
    place.reflecting = false;
  }

  /** @return whether something was done, after which it is to be looked at again */
  async #reflectOnce(place: Place): Promise<boolean> {
    const { client, node } = this.#deps;
    const { mirror, worker, name, namespace } = place;
    if (this.#isTrue(place)) return false;
    if (mirror !== null) {
      const preconditions = { uid: mirror.metadata?.uid ?? "" };
      await client.delete(pods, name, namespace, { gracePeriodSeconds: 0, preconditions }).catch((error) => {
        if (!isNotFound(error) && !isConflict(error)) throw error;
      });
      if (place.mirror === mirror) this.#lose(place);
      return true;
    }
    const owner = node();
    if (worker === null || place.ending || place.wanted === null || owner === null) return false;
    if (place.isMissed) {
      place.isMissed = false;
      // Who deleted it and waits for its end, as kubectl does, has to see that there is none.
      await this.#deps.timers.sleep(limits.mirrorPauseMs, this.#abort.signal).catch(() => {});
      return true;
    }
    const made = await client.create<PodObject>(pods, mirrorOf(place.wanted, owner)).catch((error) => {
      if (isAlreadyExists(error)) return client.get<PodObject>(pods, name, namespace);
      throw error;
    });
    if (!isMirrorPod(made)) throw new Error(`another pod has the name ${namespace}/${name}`);
    place.mirror = made;
    if (this.#isTrue(place)) place.worker?.mirrored(made);
    return true;
  }
}

/** As the API is to have it. It goes with the node. */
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
