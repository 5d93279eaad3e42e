/** Drains nodes as kubectl does: it asks for every eviction again and again, while replacements become ready. */
import type { Node } from "../../../api/gen/types.ts";
import { controllerOf, staysWithNode } from "../../../api/pods.ts";
import type { Order } from "./arrival_orders.ts";
import { type Budgets, stillSelects, type TrackedBudget } from "./budgets.ts";
import type { Disks } from "./disks.ts";
import type { PodState, Simulation } from "./simulation.ts";

export interface Refusal {
  readonly pod: PodState;
  /** The last reason means that an earlier eviction has used up the budget, and its pod has not been replaced. */
  readonly reason: "no controller" | "several budgets" | "uncountable" | "exhausted" | "awaits replacement";
  readonly budgets: readonly TrackedBudget[];
}

export interface DrainOptions {
  readonly budgets: Budgets;
  readonly order: Order;
  /** Without these, every replacement gets its volumes. */
  readonly disks?: Disks;
  /** Selects the pods to evict. By default all are. */
  readonly includes?: (pod: PodState) => boolean;
  /** Is called with the pods that were without a node at the same time, once their replacements have been tried. */
  readonly onWave?: (disrupted: ReadonlySet<PodState>) => void;
}

export function cordoned(node: Readonly<Node>): Node {
  const taints = [...node.spec?.taints ?? [], { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" }];
  return { ...node, spec: { ...node.spec, unschedulable: true, taints } };
}

/**
 * Returns the refusals that remain when the cluster has come to rest. A pod without a controller is among them, and
 * stays. The others are evicted nevertheless, so that all refusals show. It must be called in a trial of the simulation.
 */
export async function drain(
  simulation: Simulation,
  names: ReadonlySet<string>,
  options: DrainOptions,
): Promise<Refusal[]> {
  const { order, includes = () => true, onWave } = options;
  for (const name of names) simulation.changeNode(name, cordoned);
  const { bare = [], managed = [] } = Object.groupBy(
    simulation.podsOn(names).filter((each) => !staysWithNode(each.pod) && includes(each)),
    ({ pod }) => controllerOf(pod.metadata) === undefined ? "bare" : "managed",
  );
  let left = order(managed);
  for (;;) {
    const refusals = refusalsOf(left, simulation, options, names);
    if (refusals.length === left.length) {
      return [...bare.map((pod) => ({ pod, reason: "no controller", budgets: [] } as const)), ...refusals];
    }
    const refused = new Set(refusals.map(({ pod }) => pod));
    const evicted = left.filter((pod) => !refused.has(pod));
    const earlierVictims = simulation.victims.length;
    simulation.evict(evicted);
    await simulation.settle();
    const disrupted = new Set([...evicted, ...simulation.victims.slice(earlierVictims).map(({ victim }) => victim)]);
    onWave?.(disrupted);
    left = left.filter((pod) => !disrupted.has(pod));
  }
}

/** Asks for the evictions in turn. @see kubernetes pkg/registry/core/pod/storage/eviction.go */
function refusalsOf(
  pods: readonly PodState[],
  simulation: Simulation,
  { budgets: byPod, disks }: DrainOptions,
  drained: ReadonlySet<string>,
): Refusal[] {
  const missing = new Map<TrackedBudget, number>();
  const count = (budget: TrackedBudget, change: number) => missing.set(budget, (missing.get(budget) ?? 0) + change);
  for (const [pod, { wasReady }] of simulation.changes) {
    for (const budget of byPod.get(pod) ?? []) {
      const isHealthy = (disks?.serves(pod) ?? simulation.isReady(pod)) && stillSelects(budget, pod);
      count(budget, Number(wasReady) - Number(isHealthy));
    }
  }
  return pods.flatMap((pod): Refusal[] => {
    const budgets = byPod.get(pod) ?? [];
    const [budget] = budgets;
    const { metadata, status } = pod.source.pod;
    if (budget === undefined || metadata?.deletionTimestamp !== undefined || status?.phase === "Pending") return [];
    if (budgets.length > 1) return [{ pod, reason: "several budgets", budgets }];
    const lacking = missing.get(budget) ?? 0;
    const present = { ...budget, ...budget.recovery?.nodes.isSubsetOf(drained) && budget.recovery };
    const isReady = simulation.isReady(pod);
    if (!isReady && letsUnreadyGo(present, lacking)) return [];
    if (present.spare > lacking) {
      count(budget, Number(isReady));
      return [];
    }
    const reason = present.failure !== null ? "uncountable" : present.spare > 0 ? "awaits replacement" : "exhausted";
    return [{ pod, reason, budgets }];
  });
}

/** The counts in the status of a budget whose controller fails stay as they were. */
function letsUnreadyGo(
  { object: { spec, status }, healthy, desired, failure }: TrackedBudget,
  lacking: number,
): boolean {
  const current = failure === null ? healthy - lacking : status?.currentHealthy ?? 0;
  return spec?.unhealthyPodEvictionPolicy === "AlwaysAllow" || current >= desired && desired > 0;
}
