/** Replaces the pods of updated workloads step by step, since a final placement does not show that it can be reached. */
import type { DaemonSet, Deployment, Pod, StatefulSet } from "../../../api/gen/types.ts";
import { clone, getPath } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { controllerRevisions, pods, replicaSets, type ResourceInfo } from "../../../api/resources.ts";
import { mergeLabelKeys } from "../../../api/rules/label_keys.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { keyOf } from "../../../client/cache.ts";
import { targetNode } from "../../../controllers/core/daemon_pods.ts";
import { allowsSurge } from "../../../controllers/core/daemon_rolling.ts";
import { rolloutLimitsOf } from "../../../controllers/core/rolling.ts";
import { ordinalOfPodName } from "../../../controllers/core/stateful_pods.ts";
import { ofKind, podPartOf } from "../../objects/objects.ts";
import { ownerText, type PodOwner, templateHashLabel } from "../../objects/owners.ts";
import { type ClusterContents, type ClusterPod, isEnding } from "../contents.ts";
import * as limits from "../limits.ts";
import { ephemeralClaimsOf } from "../new_pods.ts";
import { workloadsThatMayLackNode } from "./node_races.ts";
import { workloadsThatMayLackQuota } from "./quota_races.ts";
import { Quotas } from "./quotas.ts";
import type { RolloutPods } from "./rollout_pods.ts";
import type { PodState, Simulation } from "./simulation.ts";

export interface RolloutPlan {
  /** The new versions of the workloads whose pods are replaced step by step, by name. */
  readonly workloads: ReadonlyMap<string, KubeObject>;
  /** The objects of the cluster before the update. */
  readonly earlier: readonly KubeObject[];
  /** The pods for which old ones stand in the final placement. */
  readonly successors: ReadonlyMap<ClusterPod, Pod>;
  /** Whether the updates are separate suggestions, and not one release whose rollouts compete. */
  readonly areSeparate?: true;
}

/** A batch is some old pods with their successors: all those of a Deployment, or one of another workload. */
interface Batch {
  readonly old: PodState[];
  /** The successors that have not been created yet. */
  readonly missing: ClusterPod[];
  readonly created: PodState[];
  readonly maxPods: number;
  readonly minAvailable: number;
}

/** A controller creates one such object for each template, before any pod. */
const revisionResources: Readonly<Record<string, ResourceInfo>> = {
  Deployment: replicaSets,
  StatefulSet: controllerRevisions,
  DaemonSet: controllerRevisions,
};

/** Returns whether a workload replaces some of its pods only when somebody deletes them or changes it again. */
export function isUpdatedByHand(workload: KubeObject): boolean {
  const { type, rollingUpdate } = (workload as StatefulSet).spec?.updateStrategy ?? {};
  return type === "OnDelete" || Boolean(rollingUpdate?.partition || (workload as Deployment).spec?.paused);
}

/** A workload without a status was written by hand, and two pods cannot share the name of an ephemeral claim. */
export function canRollOut(workload: KubeObject, before: KubeObject | undefined): boolean {
  return Object.values(getPath(before, "status") ?? {}).some(Boolean) && !isUpdatedByHand(workload) &&
    Number(getPath(workload, "spec", "replicas") ?? 0) <= limits.maxRolloutReplicas &&
    ephemeralClaimsOf(podPartOf(workload)?.pod ?? {}).length === 0;
}

/** Returns whether a pod lets its rollout go on. An unchecked one does, since that answer is `unknown` anyway. */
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

function rolloutPodsOf(name: string, batches: readonly Batch[]): RolloutPods {
  const isDaemon = batches.some(({ missing }) => missing[0]?.owner.kind === "DaemonSet");
  const replacing = batches.find(({ old }) => old.length > 0);
  return {
    name,
    role: isDaemon ? "daemon" : "replicas",
    old: batches.flatMap(({ old }) => old.map(({ pod }) => pod)),
    oldNodes: batches.flatMap(({ old }) => old.flatMap(({ node }) => node ?? [])),
    next: batches.flatMap(({ missing }) => missing.map(({ pod }) => pod)),
    unavailable: replacing === undefined ? 0 : replacing.missing.length - replacing.minAvailable,
  };
}

/** Returns one pod of each Job and last hook, since the pods of a task can take turns. */
function tasksOf(added: ReadonlySet<ClusterPod>): RolloutPods[] {
  const brief = added.values().filter(({ hook, owner }) => hook ? hook === "post" : owner.kind.endsWith("Job"));
  const samples = new Map(brief.map(({ owner, pod }) => [ownerText(owner), pod]));
  return [...samples].map(([name, pod]) => ({
    name,
    role: "task",
    old: [],
    oldNodes: [],
    next: [pod],
    unavailable: 0,
  }));
}

/** A pod that runs beside the one of which it is a copy needs a name of its own. */
function renamed(source: ClusterPod, suffix: string): ClusterPod {
  const { metadata } = source.pod;
  return { ...source, pod: { ...source.pod, metadata: { ...metadata, name: `${metadata?.name}-${suffix}` } } };
}

/** The `matchLabelKeys` of a Deployment's pod may set it apart from the pods of the old revision. */
function inNewRevision(source: ClusterPod, features: Features): ClusterPod {
  const pod: Pod = clone(source.pod);
  pod.metadata = { ...pod.metadata, labels: { ...pod.metadata?.labels, [templateHashLabel]: "next" } };
  mergeLabelKeys(pod, features);
  return { ...source, pod };
}

export class Rollouts {
  readonly #features: Features;
  readonly #simulation: Simulation;
  readonly #contents: ClusterContents;
  readonly #plan: RolloutPlan;
  readonly #quotas: Quotas;
  /** The owners of the pods that a quota has refused since a pod last ended. */
  readonly #refused = new Set<PodOwner>();

  /** @param simulation the cluster before the update @param contents the cluster after it */
  constructor(simulation: Simulation, contents: ClusterContents, plan: RolloutPlan, features: Features) {
    this.#plan = plan;
    this.#features = features;
    this.#simulation = simulation;
    this.#contents = contents;
    const present = [...plan.earlier, ...[...simulation.pods, ...contents.finished].map(({ pod }) => pod)];
    this.#quotas = new Quotas(contents.objects, {
      present,
      reported: ofKind(plan.earlier, "ResourceQuota"),
      ended: [],
    });
  }

  /** Returns the names of the workloads that may not get all their new pods. */
  async run(added: ReadonlySet<ClusterPod>): Promise<string[]> {
    const { workloads, successors } = this.#plan;
    const replaced = new Set(this.#contents.replaced);
    const rolls = ({ owner }: ClusterPod) => workloads.has(ownerText(owner));
    for (const pod of this.#simulation.pods) {
      if (rolls(pod.source) ? isEnding(pod.source) : replaced.has(pod.source)) this.#end(pod);
    }
    const old = Map.groupBy(
      this.#simulation.pods.filter(({ state }) => state !== "gone"),
      ({ source }) => ownerText(source.owner),
    );
    // The pods of hooks and Jobs end by themselves, and so hold up no rollout for good.
    const lasting = this.#contents.pods.filter((each) =>
      (rolls(each) || added.has(each)) && !each.hook && !each.owner.kind.endsWith("Job") && !isEnding(each)
    );
    const next = Map.groupBy(
      lasting.map((each) => ({ ...each, pod: successors.get(each) ?? each.pod })),
      ({ owner }) => ownerText(owner),
    );
    const owners = [...next].filter(([name]) => workloads.has(name) || !old.has(name)).flatMap(([, own]) =>
      own[0]?.owner ?? []
    );
    const withoutRevision = owners.filter(({ kind, namespace, name }) => {
      const info = revisionResources[kind];
      return info !== undefined && !this.#charge(info, { metadata: { namespace, name } });
    });
    const names = [...new Set([...workloads.keys(), ...next.keys()])];
    // A scale-down frees its quota at once, so the pods of a scale-up can take that.
    const shrinks = (name: string) => Number((next.get(name)?.length ?? 0) < (old.get(name)?.length ?? 0));
    const batchesByName = new Map(
      names.toSorted((a, b) => shrinks(b) - shrinks(a)).map((name) => {
        const workload = workloads.get(name);
        const own = next.get(name) ?? [];
        return [name, workload ? this.#batchesOf(workload, old.get(name) ?? [], own) : [batchOf([], own, 0, 0)]];
      }),
    );
    const isDaemon = (name: string) => workloads.get(name)?.kind === "DaemonSet";
    const changes = names.map((name) => rolloutPodsOf(name, batchesByName.get(name) ?? []));
    const atRisk = this.#atRiskOf(changes, tasksOf(added));
    let queues = names.flatMap((name) => {
      const batches = batchesByName.get(name) ?? [];
      // The pods of a DaemonSet do not compete for a node, so their order does not matter.
      return isDaemon(name) ? batches.map((each) => ({ name, batches: [each] })) : { name, batches };
    });
    // The pods that replace none may win the race for the room that a rollout needs.
    for (const { batches } of queues) if (batches[0]?.old.length === 0) this.#step(batches);
    for (let hasChanged = true; hasChanged;) {
      await this.#simulation.settle({ keepsOrdinals: false });
      hasChanged = queues.map(({ batches }) => this.#step(batches)).includes(true);
      queues = queues.filter(({ batches }) => batches.length > 0);
    }
    return [...new Set([...withoutRevision.map(ownerText), ...queues.map(({ name }) => name), ...atRisk])];
  }

  /** Returns the names of the workloads that another order or placement may leave stuck. */
  #atRiskOf(
    changes: readonly RolloutPods[],
    tasks: readonly RolloutPods[],
  ): string[] {
    if (this.#plan.areSeparate || changes.length + tasks.length < 2) return [];
    const changed = new Set(changes.flatMap(({ old }) => old));
    const staying = new Map<string | null, Pod[]>();
    for (const { pod, node } of this.#simulation.pods) if (!changed.has(pod)) staying.getOrInsert(node, []).push(pod);
    return [
      ...workloadsThatMayLackQuota(changes, this.#quotas),
      ...workloadsThatMayLackNode([...changes, ...tasks], this.#contents.nodes, staying),
    ];
  }

  /** The casts follow a check of the kind. */
  #batchesOf(workload: KubeObject, old: readonly PodState[], next: readonly ClusterPod[]): Batch[] {
    if (workload.kind === "Deployment") return this.#deploymentBatchesOf(workload as Deployment, old, next);
    const set = workload as StatefulSet;
    const isDaemon = workload.kind === "DaemonSet";
    const identify = isDaemon ? targetNode : keyOf;
    const ordinalOf = ({ metadata }: Pod) => isDaemon ? 0 : ordinalOfPodName(set, metadata?.name ?? "") ?? 0;
    const predecessors = Map.groupBy(old, ({ pod }) => identify(pod));
    const wanted = new Set(next.map(({ pod }) => identify(pod)));
    for (const each of old) if (!wanted.has(identify(each.pod))) this.#end(each);
    const { further = [], successors = [] } = Object.groupBy(
      next,
      ({ pod }) => predecessors.has(identify(pod)) ? "successors" : "further",
    );
    const surge = isDaemon && allowsSurge(workload as DaemonSet) ? 1 : 0;
    const replacements = successors
      .sort((a, b) => ordinalOf(b.pod) - ordinalOf(a.pod))
      .map((each) =>
        batchOf(predecessors.get(identify(each.pod)) ?? [], [surge ? renamed(each, "next") : each], surge, 1 - surge)
      );
    return [batchOf([], further, 0, 0), ...replacements];
  }

  #deploymentBatchesOf(deployment: Deployment, present: readonly PodState[], next: readonly ClusterPod[]): Batch[] {
    const successors = next.map((each) => renamed(inNewRevision(each, this.#features), "next"));
    const { length } = next;
    if (deployment.spec?.strategy?.type === "Recreate") return [batchOf(present, successors, 0, length)];
    // The controller gives the old ReplicaSet the new number of replicas before the rollout begins.
    const old = [...present];
    this.#scaleDown(old, length, []);
    const [model] = old;
    const copies = model === undefined ? [] : next.slice(old.length).map((_, i) => renamed(model.source, `${i}`));
    old.push(...copies.filter(({ pod }) => this.#charge(pods, pod)).map((each) => this.#simulation.addWaiting(each)));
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
    this.#scaleDown(old, Math.max(0, minAvailable - available), created);
    while (missing[0] !== undefined && old.length + created.length < maxPods) {
      const pod = this.#create(missing[0]);
      if (pod === undefined) break;
      created.push(pod);
      missing.shift();
    }
    return old.length + missing.length < left;
  }

  /** Ends all but some pods, in place. Like a ReplicaSet, it begins with pending ones and then the most crowded nodes. */
  #scaleDown(old: PodState[], count: number, created: readonly PodState[]): void {
    if (old.length <= count) return;
    const byNode = Map.groupBy([...old, ...created], ({ node }) => node);
    const neighboursOf = ({ node }: PodState) => byNode.get(node)?.length ?? 0;
    old.sort((a, b) => Number(isBound(b)) - Number(isBound(a)) || neighboursOf(a) - neighboursOf(b));
    for (const each of old.splice(count)) this.#end(each);
  }

  /** Returns undefined if a quota has no room for the pod. */
  #create(source: ClusterPod): PodState | undefined {
    if (!this.#refused.has(source.owner) && this.#charge(pods, source.pod)) return this.#simulation.addWaiting(source);
    this.#refused.add(source.owner);
    return undefined;
  }

  /** Returns whether the quotas have room for an object. */
  #charge(info: ResourceInfo, object: KubeObject): boolean {
    return this.#quotas.charge(info, object) === undefined;
  }

  #end(state: PodState): void {
    this.#refused.clear();
    this.#quotas.release(state.pod);
    this.#simulation.end(state);
  }
}
