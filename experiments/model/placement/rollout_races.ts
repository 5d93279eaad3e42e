/**
 * Controllers roll their workloads out at the same time, so one that grows may take for good the room that another
 * needs for its next step. Arithmetic decides that for a quota, and a simulation of some bad orders for the nodes.
 */
import type { Pod, ResourceQuota } from "../../../api/gen/types.ts";
import { parseQuantity } from "../../../api/quantity.ts";
import { namespaceOf } from "../../objects/objects.ts";
import { requestsOf } from "../amounts.ts";
import { type Quotas, usageIn } from "./quotas.ts";

/** The pods that a workload has when its rollout begins, and those that it is going to create. */
export interface Exchange {
  readonly name: string;
  readonly old: readonly Pod[];
  readonly next: readonly Pod[];
  /** How many old pods may end before a new one exists. */
  readonly unavailable: number;
}

/**
 * Returns the workloads' names in the order that leaves least of a resource. Those that grow go first, and the one that
 * needs most for its extra pod is the last of them. Those that keep their size come last, since they can wait. Equal
 * ones are reversed, because the play of all rollouts together favours the first.
 */
export function worstOrderOf(exchanges: readonly Exchange[], resource: string): string[] {
  const ranked = exchanges.toReversed().map(({ name, old, next, unavailable }) => {
    const [before = 0, after = 0] = [old, next].map(([pod = {}]) => requestsOf(pod)[resource]);
    const growth = after * next.length - before * old.length;
    const turn = growth > 0 ? 0 : growth < 0 ? 1 : 2;
    return { name, turn, extra: unavailable > 0 ? 0 : Math.min(before, after) };
  });
  return ranked.sort((a, b) => a.turn - b.turn || a.extra - b.extra).map(({ name }) => name);
}

/** Returns the names of the workloads that lack quota for a step if the others have grown first. */
export function losersOfQuota(exchanges: readonly Exchange[], quotas: Quotas): string[] {
  const byNamespace = Map.groupBy(exchanges, ({ next }) => namespaceOf(next[0] ?? {}));
  return [...byNamespace].filter(([, own]) => own.length > 1)
    .flatMap(([namespace, own]) => quotas.of(namespace).flatMap((quota) => losersOf(quota, own)));
}

function losersOf(quota: ResourceQuota, exchanges: readonly Exchange[]): string[] {
  const { hard = {}, used = {} } = quota.status ?? {};
  const usages = exchanges.map((each) => ({ each, old: usageIn(quota, each.old), next: usageIn(quota, each.next) }));
  return Object.entries(hard).flatMap(([resource, limit]) => {
    const amounts = usages.map(({ each, old, next }) => {
      const [before = 0n, after = 0n] = [old, next].map((usage) => usage.get(resource)?.nanos);
      return { each, before, after, growth: after > before ? after - before : 0n };
    });
    const allGrowth = amounts.reduce((sum, { growth }) => sum + growth, 0n);
    const spare = parseQuantity(limit).nanos - parseQuantity(used[resource] ?? "0").nanos - allGrowth;
    return amounts.filter(({ each, before, after, growth }) =>
      each.old.length > 0 && after > 0n && allGrowth > growth && neededForStep(each, before, after) > spare
    ).map(({ each }) => each.name);
  });
}

/** Returns what a step needs beyond the larger of the workload's totals. It is negative if the step frees more. */
function neededForStep({ old, next, unavailable }: Exchange, before: bigint, after: bigint): bigint {
  const oldPod = before / BigInt(old.length);
  const newPod = after / BigInt(next.length);
  if (unavailable === 0) return oldPod < newPod ? oldPod : newPod;
  return newPod < oldPod ? (newPod - oldPod) * BigInt(Math.min(unavailable, old.length)) : 0n;
}
