/** Replaces the pods of updated workloads step by step, since a final placement does not show that it can be reached. */
import type { DaemonSet, Deployment, Pod, StatefulSet } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { pods } from "../../../api/resources.ts";
import { ApiError } from "../../../api/status.ts";
import { keyOf } from "../../../client/cache.ts";
import { targetNode } from "../../../controllers/core/daemon_pods.ts";
import { allowsSurge } from "../../../controllers/core/daemon_rolling.ts";
import { rolloutLimitsOf } from "../../../controllers/core/rolling.ts";
import { firstOrdinal, ordinalOfPodName } from "../../../controllers/core/stateful_pods.ts";
import { ofKind, podPartOf } from "../../engine/input/objects.ts";
import { ownerText } from "../input/owners.ts";
import { type ClusterContents, type ClusterPod, isEnding } from "./contents.ts";
import { ephemeralClaimsOf } from "./new_pods.ts";
import { Quotas } from "./quotas.ts";
import type { PodState, Simulation } from "./simulation.ts";

/** A batch is some old pods with their successors: all those of a Deployment, or one of another workload. */
interface Batch {
  readonly old: PodState[];
  /** The successors that have not been created yet. */
  readonly missing: ClusterPod[];
  readonly created: PodState[];
  readonly maxPods: number;
  readonly minAvailable: number;
}

/** Returns whether a workload replaces some of its pods only when somebody deletes them or changes it again. */
export function isUpdatedByHand(workload: KubeObject): boolean {
  const { type, rollingUpdate } = (workload as StatefulSet).spec?.updateStrategy ?? {};
  return type === "OnDelete" || Boolean(rollingUpdate?.partition || (workload as Deployment).spec?.paused);
}

/** A workload without a status was written by hand, and two pods cannot share the name of an ephemeral claim. */
export function canRollOut(workload: KubeObject, before: KubeObject | undefined): boolean {
  return Object.values(getPath(before, "status") ?? {}).some(Boolean) &&
    ephemeralClaimsOf(podPartOf(workload)?.pod ?? {}).length === 0;
}

function isBound({ state }: PodState): boolean {
  return state === "bound" || state === "unchecked";
}

function batchOf(old: readonly PodState[], next: readonly ClusterPod[], surge: number, unavailable: number): Batch {
  const { length } = next;
  return {
    old: [...old],
    missing: [...next],
    created: [],
    maxPods: length + surge,
    minAvailable: length - unavailable,
  };
}

/** A pod that runs beside the one of which it is a copy needs a name of its own. */
function renamed(source: ClusterPod, suffix: string): ClusterPod {
  const { metadata } = source.pod;
  return { ...source, pod: { ...source.pod, metadata: { ...metadata, name: `${metadata?.name}-${suffix}` } } };
}

export class Rollouts {
  readonly #simulation: Simulation;
  readonly #contents: ClusterContents;
  readonly #quotas: Quotas;

  /** @param simulation the cluster before the update @param contents the cluster after it */
  constructor(simulation: Simulation, contents: ClusterContents) {
    this.#simulation = simulation;
    this.#contents = contents;
    const present = simulation.pods.map(({ pod }) => pod);
    this.#quotas = new Quotas(contents.objects, {
      present,
      reported: ofKind(contents.objects, "ResourceQuota"),
      ended: [],
    });
  }

  /**
   * Returns the names of the workloads that do not get all their new pods.
   * @param workloads the new versions of those that roll out, by name
   */
  async run(workloads: ReadonlyMap<string, KubeObject>, added: ReadonlySet<ClusterPod>): Promise<string[]> {
    const replaced = new Set(this.#contents.replaced);
    const rolls = ({ owner }: ClusterPod) => workloads.has(ownerText(owner));
    for (const pod of this.#simulation.pods) {
      if (rolls(pod.source) ? isEnding(pod.source) : replaced.has(pod.source)) this.#end(pod);
    }
    const old = Map.groupBy(
      this.#simulation.pods.filter(({ state }) => state !== "gone"),
      ({ source }) => ownerText(source.owner),
    );
    const next = Map.groupBy(
      this.#contents.pods.filter((each) => (rolls(each) || added.has(each)) && !each.hook && !isEnding(each)),
      ({ owner }) => ownerText(owner),
    );
    const queues = [...new Set([...workloads.keys(), ...next.keys()])].map((name) => {
      const workload = workloads.get(name);
      const own = next.get(name) ?? [];
      const batches = workload ? this.#batchesOf(workload, old.get(name) ?? [], own) : [batchOf([], own, 0, 0)];
      return { name, batches };
    });
    for (let hasChanged = true; hasChanged;) {
      await this.#simulation.settle({ keepsOrdinals: false });
      hasChanged = queues.map(({ batches }) => this.#step(batches)).includes(true);
    }
    return queues.filter(({ batches }) => batches.length > 0).map(({ name }) => name);
  }

  /** The casts follow a check of the kind. */
  #batchesOf(workload: KubeObject, old: readonly PodState[], next: readonly ClusterPod[]): Batch[] {
    if (workload.kind === "Deployment") return this.#deploymentBatchesOf(workload as Deployment, old, next);
    const set = workload as StatefulSet;
    const isDaemon = workload.kind === "DaemonSet";
    const identify = isDaemon ? targetNode : keyOf;
    const ordinalOf = ({ metadata }: Pod) =>
      isDaemon ? 0 : (ordinalOfPodName(set, metadata?.name ?? "") ?? 0) - firstOrdinal(set);
    const { type, rollingUpdate } = set.spec?.updateStrategy ?? {};
    const predecessors = Map.groupBy(old, ({ pod }) => identify(pod));
    const wanted = new Set(next.map(({ pod }) => identify(pod)));
    for (const each of old) if (!wanted.has(identify(each.pod))) this.#end(each);
    const { further = [], successors = [] } = Object.groupBy(
      next,
      ({ pod }) => predecessors.has(identify(pod)) ? "successors" : "further",
    );
    const surge = isDaemon && allowsSurge(workload as DaemonSet) ? 1 : 0;
    const replacements = successors
      .filter(({ pod }) => type !== "OnDelete" && ordinalOf(pod) >= (rollingUpdate?.partition ?? 0))
      .sort((a, b) => ordinalOf(b.pod) - ordinalOf(a.pod))
      .map((each) =>
        batchOf(predecessors.get(identify(each.pod)) ?? [], [surge ? renamed(each, "next") : each], surge, 1 - surge)
      );
    return [batchOf([], further, 0, 0), ...replacements];
  }

  #deploymentBatchesOf(deployment: Deployment, present: readonly PodState[], next: readonly ClusterPod[]): Batch[] {
    const { spec } = deployment;
    const successors = next.map((each) => renamed(each, "next"));
    const { length } = next;
    if (spec?.strategy?.type === "Recreate" && !spec.paused) return [batchOf(present, successors, 0, length)];
    // The controller gives the old ReplicaSet the new number of replicas before the rollout begins.
    const old = present.toSorted((a, b) => Number(isBound(b)) - Number(isBound(a)));
    for (const each of old.splice(length)) this.#end(each);
    const [model] = old;
    const copies = model === undefined ? [] : next.slice(old.length).map((_, i) => renamed(model.source, `${i}`));
    if (spec?.paused) return [batchOf([], copies, 0, 0)];
    old.push(...copies.flatMap((each) => this.#create(each) ?? []));
    const { surge, unavailable } = rolloutLimitsOf(deployment);
    return [batchOf(old, successors, surge, unavailable)];
  }

  /** Does what the limits of the first batch allow, and returns whether that was anything. */
  #step(batches: Batch[]): boolean {
    if (batches[0] === undefined) return false;
    const { old, missing, created, maxPods, minAvailable } = batches[0];
    const available = created.filter(isBound).length;
    const left = old.length + missing.length;
    if (left === 0 && available === created.length) return batches.shift() !== undefined;
    old.sort((a, b) => Number(isBound(b)) - Number(isBound(a)));
    for (const each of old.splice(Math.max(0, minAvailable - available))) this.#end(each);
    while (missing[0] !== undefined && old.length + created.length < maxPods) {
      const pod = this.#create(missing[0]);
      if (pod === undefined) break;
      created.push(pod);
      missing.shift();
    }
    return old.length + missing.length < left;
  }

  /** Returns undefined if a quota has no room for the pod. */
  #create(source: ClusterPod): PodState | undefined {
    try {
      this.#quotas.charge(pods, source.pod);
    } catch (error) {
      if (error instanceof ApiError) return undefined;
      throw error;
    }
    return this.#simulation.addWaiting(source);
  }

  #end(state: PodState): void {
    this.#quotas.release(state.pod);
    this.#simulation.end(state);
  }
}
