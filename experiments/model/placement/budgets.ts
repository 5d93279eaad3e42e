/** The disruption budgets of a cluster, as their controller counts them and as the eviction API applies them. */
import type { Pod, PodDisruptionBudget } from "../../../api/gen/types.ts";
import { getPath } from "../../../api/json_value.ts";
import { matchesLabelSelector } from "../../../api/labels.ts";
import { controllerOf } from "../../../api/pods.ts";
import { type ControllerScale, expectedCounts, needsControllerScales } from "../../../controllers/core/disruption.ts";
import { LabelIndex } from "../../objects/label_index.ts";
import { namespaceOf, ofKind } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import type { BudgetResult } from "../answer_types.ts";
import { type ClusterContents, type ClusterPod, isEnding } from "../contents.ts";
import type { PodState, Simulation } from "./simulation.ts";

export interface TrackedBudget {
  readonly object: Readonly<PodDisruptionBudget>;
  readonly pods: readonly PodState[];
  /** The number of its pods that are healthy before any disruption, and the number that it wants. */
  readonly healthy: number;
  readonly desired: number;
  /** The evictions that it allows before any disruption. It is negative if that many pods must first recover. */
  readonly spare: number;
  /** Why its controller cannot count its pods, or null. Such a budget allows no eviction of a ready pod. */
  readonly failure: string | null;
  /** If only finished pods cause that failure, their nodes, and the limits once a drain of those has evicted them. */
  readonly recovery?: Limits & { readonly nodes: ReadonlySet<string> };
}

type Limits = Pick<TrackedBudget, "desired" | "spare" | "failure">;

/** The budgets by the pods that they select. */
export type Budgets = ReadonlyMap<PodState, readonly TrackedBudget[]>;

/** The controllers that have no scale subresource. */
const unscaledKinds: readonly string[] = ["Job", "CronJob", "DaemonSet"];

/** @param isHealthy tells whether a pod is ready before any disruption */
export function budgetsOf(
  contents: ClusterContents,
  states: readonly PodState[],
  isHealthy: (pod: PodState) => boolean,
): Budgets {
  const objects = ofKind<PodDisruptionBudget>(contents.objects, "PodDisruptionBudget");
  const byPod = new Map<PodState, TrackedBudget[]>();
  if (objects.length === 0) return byPod;
  const index = new LabelIndex(states, ({ source }) => source.pod.metadata);
  const finished = new LabelIndex(contents.finished, ({ pod }) => pod.metadata);
  const replaced = new LabelIndex(contents.replaced, ({ pod }) => pod.metadata);
  const scaleOf = scalesOf(contents);
  for (const object of objects) {
    const selectedIn = <T>(some: LabelIndex<T>) => some.select(namespaceOf(object), object.spec?.selector);
    const pods = selectedIn(index);
    const sources = [...pods.map(({ source }) => source), ...selectedIn(finished)];
    const isChanged = sources.some(({ isNew }) => isNew) || selectedIn(replaced).length > 0;
    const healthy = pods.filter(isHealthy).length;
    const limits = limitsOf(object, { sources, healthy, isChanged, scaleOf });
    const unscaled = limits.failure === null ? [] : selectedIn(finished).filter((each) => "problem" in scaleOf(each));
    const recovery = unscaled.length > 0 && {
      nodes: new Set(unscaled.map(({ from }) => from ?? "")),
      ...limitsOf({ spec: object.spec ?? {} }, { sources: sources.slice(0, pods.length), healthy, isChanged, scaleOf }),
    };
    const budget = { object, pods, healthy, ...limits, ...recovery && { recovery } };
    for (const pod of pods) byPod.getOrInsert(pod, []).push(budget);
  }
  return byPod;
}

/** Returns whether a budget of a pod also selects its replacement, which may have other labels. */
export function stillSelects(
  { object }: Pick<TrackedBudget, "object">,
  { pod: { metadata }, source }: PodState,
): boolean {
  return metadata === source.pod.metadata || matchesLabelSelector(object.spec?.selector, metadata?.labels);
}

interface Selected {
  /** The budget's pods, with the finished ones, which the controller counts too. */
  readonly sources: readonly ClusterPod[];
  readonly healthy: number;
  /** Whether these are no longer the pods that the budget's status has counted. */
  readonly isChanged: boolean;
  readonly scaleOf: (pod: ClusterPod) => ControllerScale;
}

/** The status knows what the dump may lack, such as an operator's scale, so the stricter of it and the count holds. */
function limitsOf(
  object: Readonly<PodDisruptionBudget>,
  { sources, healthy, isChanged, scaleOf }: Selected,
): Limits {
  const { observedGeneration, expectedPods, desiredHealthy = 0, disruptionsAllowed = 0, conditions } = object.status ??
    {};
  // A new pod's reference has no UID, so the name of each owner stands in for that.
  const scales = new Map(
    needsControllerScales(object) ? sources.map((each) => [ownerText(each.owner), scaleOf(each)]) : [],
  );
  const counts = expectedCounts(object, sources.map(withOwnerAsUid), scales);
  if (typeof counts === "string" || conditions?.some(({ reason }) => reason === "SyncFailed")) {
    const failure = typeof counts === "string" ? counts : "its status says SyncFailed";
    return { desired: desiredHealthy, spare: -Infinity, failure };
  }
  const spareWith = (desired: number) => counts.pods === 0 ? -Infinity : healthy - desired;
  const hasStatus = !isChanged && Boolean(observedGeneration || expectedPods || desiredHealthy || conditions?.length);
  if (!hasStatus) return { desired: counts.healthy, spare: spareWith(counts.healthy), failure: null };
  const desired = sources.some(({ owner }) => owner.object === undefined) ? desiredHealthy : counts.healthy;
  return { desired, spare: Math.min(spareWith(desired), disruptionsAllowed), failure: null };
}

function withOwnerAsUid({ pod, owner }: ClusterPod): Pod {
  const reference = controllerOf(pod.metadata);
  return { metadata: { ownerReferences: reference === undefined ? [] : [{ ...reference, uid: ownerText(owner) }] } };
}

/** An owner that the input lacks is taken to want the pods that it has. */
function scalesOf({ pods, objects }: ClusterContents): Selected["scaleOf"] {
  const present = Map.groupBy(pods.filter((each) => !isEnding(each)), ({ owner }) => ownerText(owner));
  const workloads = new Map(objects.map((each) => [`${each.kind} ${namespaceOf(each)}/${each.metadata?.name}`, each]));
  return ({ owner }) => {
    const { kind, namespace, name, managedBy } = owner;
    const by = ownerText(owner);
    if (managedBy === "kubelet" || managedBy === "controller" && unscaledKinds.includes(kind)) {
      return { problem: `it selects a pod of ${by}, which has no scale` };
    }
    // An update may have replaced the owner's object.
    const replicas = owner.object && getPath(workloads.get(`${kind} ${namespace}/${name}`), "spec", "replicas");
    return { by, replicas: Number(replicas ?? present.get(by)?.length ?? 0) };
  };
}

/**
 * Tells what the budgets say about the pods that a question has evicted.
 * @param blocking the budgets that stop a drain of the removed nodes, if there are such nodes
 */
export function budgetResultsOf(
  contents: ClusterContents,
  simulation: Simulation,
  blocking: ReadonlySet<TrackedBudget["object"]> | undefined,
): BudgetResult[] {
  if (!simulation.pods.some(({ isEvicted }) => isEvicted)) return [];
  const wasHealthy = (pod: PodState) => pod.isEvicted ? simulation.wasReady(pod.source) : simulation.isReady(pod);
  const replaced = new Set(contents.replaced);
  const present = simulation.pods.filter(({ source }) => !replaced.has(source));
  const budgets = new Set([...budgetsOf(contents, present, wasHealthy).values()].flat());
  return [...budgets].flatMap(({ object, pods, desired, spare }) => {
    const disrupted = pods.filter((pod) => pod.isEvicted && wasHealthy(pod)).length;
    if (disrupted === 0 && !blocking?.has(object)) return [];
    const allowed = Math.max(0, spare);
    const after = pods.filter((pod) => simulation.isReady(pod) && stillSelects({ object }, pod)).length;
    const isBlocked = blocking?.has(object) ?? (allowed === 0 || after < desired);
    const drain = isBlocked ? "blocked" : disrupted > allowed ? "in steps" : "at once";
    const name = object.metadata?.name ?? "";
    return { namespace: namespaceOf(object), name, disrupted, allowed, desired, after, drain } as const;
  });
}
