/** Finds the machines that Pending pods need, by first-fit-decreasing bin packing. */
import type { Pod } from "../../../api/gen/types.ts";
import { controllerOf, isPodActive, podCondition } from "../../../api/pods.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import type { Instance } from "./instance.ts";
import { type ClusterSnapshot, type NodeTemplate, utilizationOf } from "./layout.ts";

/** Pods below this priority neither trigger scale-up nor block scale-down (--expendable-pods-priority-cutoff). */
const expendablePriorityCutoff = -10;

export interface PoolView {
  readonly min: number;
  readonly max: number;
  readonly instances: readonly Instance[];
  readonly vacancies: readonly Instance[];
  readonly template: NodeTemplate;
}

export interface ScaleUpPlan {
  readonly added: readonly string[];
  /** The pods that will fit once the machines are added. */
  readonly helped: readonly Readonly<Pod>[];
  /** The pods that a new machine would not help, with the reason. */
  readonly refused: ReadonlyMap<Readonly<Pod>, string>;
}

export function isExpendable({ spec }: Readonly<Pod>): boolean {
  return (spec?.priority ?? 0) < expendablePriorityCutoff;
}

/** Returns whether a pod is unschedulable, is not waiting for preemption, and may trigger a scale-up. */
export function needsScaleUp(pod: Readonly<Pod>): boolean {
  return !pod.spec?.nodeName && !pod.status?.nominatedNodeName && isPodActive(pod) && !isExpendable(pod) &&
    podCondition(pod, "PodScheduled")?.reason === "Unschedulable" && controllerOf(pod.metadata)?.kind !== "DaemonSet";
}

/** Plans a scale-up, and adds the new nodes and the placed pods to `layout`. */
export function planScaleUp(pool: PoolView, pending: readonly Readonly<Pod>[], layout: ClusterSnapshot): ScaleUpPlan {
  const added = new Set<string>();
  const schedulablePods: Readonly<Pod>[] = [];
  const unschedulablePods = new Map<Readonly<Pod>, string>();
  const reasonsByPodClass = new Map<unknown, string>();
  const zones = [...Map.groupBy(pool.vacancies, ({ zone }) => zone)].map(([zone, vacancies]) => ({
    vacancies,
    size: pool.instances.filter((each) => each.zone === zone).length,
  }));

  /** Adds a machine in the smallest zone that passes the filters. Returns the reason if no zone does. */
  function grow(objectionsTo: (name: string) => readonly string[]): string | undefined {
    const reasons: string[] = [];
    const canGrow = pool.instances.length + added.size < pool.max;
    for (const zone of canGrow ? zones.toSorted((a, b) => a.size - b.size) : []) {
      const [instance] = zone.vacancies;
      if (instance === undefined) continue;
      layout.expect(instance, pool.template);
      const filterFailures = objectionsTo(instance.name);
      if (filterFailures.length === 0) {
        added.add(instance.name);
        zone.vacancies.shift();
        zone.size++;
        return undefined;
      }
      reasons.push(...filterFailures);
      layout.remove(instance.name);
    }
    const counted = [...Map.groupBy(reasons, (reason) => reason)].map(([reason, all]) => `${all.length} ${reason}`);
    return counted.join(", ") || "1 max node group size reached";
  }

  for (let size = pool.instances.length; size < pool.min; size++) grow(() => []);
  for (const pod of inPackingOrder(pending, pool.template)) {
    let refusal = reasonsByPodClass.get(equivalenceKeyOf(pod));
    let node = refusal === undefined ? layout.settle(pod) : undefined;
    if (node === undefined) refusal ??= grow((name) => layout.objections(pod, name));
    if (refusal !== undefined) {
      unschedulablePods.set(pod, refusal);
      reasonsByPodClass.set(equivalenceKeyOf(pod), refusal);
      continue;
    }
    node ??= layout.settle(pod);
    if (added.has(node ?? "")) schedulablePods.push(pod);
  }
  return { added: [...added], helped: schedulablePods, refused: unschedulablePods };
}

function inPackingOrder(pods: readonly Readonly<Pod>[], { allocatable }: NodeTemplate): Readonly<Pod>[] {
  return pods.map((pod) => ({ pod, priority: pod.spec?.priority ?? 0, share: utilizationOf([pod], allocatable) }))
    .sort((a, b) => b.priority - a.priority || b.share - a.share).map(({ pod }) => pod);
}

/** Returns a key shared by pods that schedule identically, so that only one of many unschedulable ones is tried. */
function equivalenceKeyOf(pod: Readonly<Pod>): unknown {
  const owner = controllerOf(pod.metadata);
  const hasClaims = claimKeysOf(pod).length > 0 || pod.spec?.resourceClaims !== undefined;
  return !hasClaims && (owner?.kind === "ReplicaSet" || owner?.kind === "Job") ? owner.uid : pod;
}
