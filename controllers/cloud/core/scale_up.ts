/** This module finds the machines that Pending pods need: first fit, the largest pods first. */
import type { Pod } from "../../../api/gen/types.ts";
import { controllerOf, isPodActive, podCondition } from "../../../api/pods.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import type { Instance } from "./instance.ts";
import { type Layout, shareOf, type Template } from "./layout.ts";

/** Below this priority a pod gets no machine and keeps none (--expendable-pods-priority-cutoff). */
const expendableBelow = -10;

export interface PoolView {
  readonly min: number;
  readonly max: number;
  readonly instances: readonly Instance[];
  readonly vacancies: readonly Instance[];
  readonly template: Template;
}

export interface Growth {
  readonly added: readonly string[];
  /** Pods that fit once those are there. */
  readonly helped: readonly Readonly<Pod>[];
  /** Pods that no machine helps, and why. */
  readonly refused: ReadonlyMap<Readonly<Pod>, string>;
}

export function isExpendable({ spec }: Readonly<Pod>): boolean {
  return (spec?.priority ?? 0) < expendableBelow;
}

/** The scheduler has given up on it, and preempts nothing for it either. */
export function needsScaleUp(pod: Readonly<Pod>): boolean {
  return !pod.spec?.nodeName && !pod.status?.nominatedNodeName && isPodActive(pod) && !isExpendable(pod) &&
    podCondition(pod, "PodScheduled")?.reason === "Unschedulable" && controllerOf(pod.metadata)?.kind !== "DaemonSet";
}

/** Leaves the new nodes and the pods that fitted in `layout`. */
export function planGrowth(pool: PoolView, pending: readonly Readonly<Pod>[], layout: Layout): Growth {
  const added = new Set<string>();
  const helped: Readonly<Pod>[] = [];
  const refused = new Map<Readonly<Pod>, string>();
  const refusedKinds = new Map<unknown, string>();
  const zones = [...Map.groupBy(pool.vacancies, ({ zone }) => zone)].map(([zone, vacancies]) => ({
    vacancies,
    size: pool.instances.filter((each) => each.zone === zone).length,
  }));

  /** Adds a machine in the smallest zone to which nothing is objected. @returns why there is none */
  function grow(objectionsTo: (name: string) => readonly string[]): string | undefined {
    const reasons: string[] = [];
    const canGrow = pool.instances.length + added.size < pool.max;
    for (const zone of canGrow ? zones.toSorted((a, b) => a.size - b.size) : []) {
      const [instance] = zone.vacancies;
      if (instance === undefined) continue;
      layout.expect(instance, pool.template);
      const objections = objectionsTo(instance.name);
      if (objections.length === 0) {
        added.add(instance.name);
        zone.vacancies.shift();
        zone.size++;
        return undefined;
      }
      reasons.push(...objections);
      layout.remove(instance.name);
    }
    const counted = [...Map.groupBy(reasons, (reason) => reason)].map(([reason, all]) => `${all.length} ${reason}`);
    return counted.join(", ") || "1 max node group size reached";
  }

  for (let size = pool.instances.length; size < pool.min; size++) grow(() => []);
  for (const pod of inPackingOrder(pending, pool.template)) {
    let refusal = refusedKinds.get(kindOf(pod));
    let node = refusal === undefined ? layout.settle(pod) : undefined;
    if (node === undefined) refusal ??= grow((name) => layout.objections(pod, name));
    if (refusal !== undefined) {
      refused.set(pod, refusal);
      refusedKinds.set(kindOf(pod), refusal);
      continue;
    }
    node ??= layout.settle(pod);
    if (added.has(node ?? "")) helped.push(pod);
  }
  return { added: [...added], helped, refused };
}

function inPackingOrder(pods: readonly Readonly<Pod>[], { allocatable }: Template): Readonly<Pod>[] {
  return pods.map((pod) => ({ pod, priority: pod.spec?.priority ?? 0, share: shareOf([pod], allocatable) }))
    .sort((a, b) => b.priority - a.priority || b.share - a.share).map(({ pod }) => pod);
}

/** The same for pods that are alike to the scheduler: of thousands that fit nowhere, one is tried. */
function kindOf(pod: Readonly<Pod>): unknown {
  const owner = controllerOf(pod.metadata);
  const hasClaims = claimKeysOf(pod).length > 0 || pod.spec?.resourceClaims !== undefined;
  return !hasClaims && (owner?.kind === "ReplicaSet" || owner?.kind === "Job") ? owner.uid : pod;
}
