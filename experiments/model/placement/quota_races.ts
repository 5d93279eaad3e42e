/**
 * Controllers roll their workloads out at the same time, so one that grows may take for good the quota that another
 * needs for its next step. A simulation shows only one order, whereas this bound assumes the worst one.
 */
import type { ResourceQuota } from "../../../api/gen/types.ts";
import { parseQuantity } from "../../../api/quantity.ts";
import { namespaceOf } from "../../objects/objects.ts";
import { neededForStep, type RolloutPods } from "./rollout_pods.ts";
import { type Quotas, usageIn } from "./quotas.ts";

/** Returns the names of the workloads that lack quota for a step if the others have grown first. */
export function workloadsThatMayLackQuota(changes: readonly RolloutPods[], quotas: Quotas): string[] {
  const byNamespace = Map.groupBy(changes, ({ next }) => namespaceOf(next[0] ?? {}));
  return [...byNamespace].filter(([, own]) => own.length > 1)
    .flatMap(([namespace, own]) => quotas.of(namespace).flatMap((quota) => workloadsThatMayExceed(quota, own)));
}

function workloadsThatMayExceed(quota: ResourceQuota, changes: readonly RolloutPods[]): string[] {
  const { hard = {}, used = {} } = quota.status ?? {};
  const usages = changes.map((each) => ({ each, old: usageIn(quota, each.old), next: usageIn(quota, each.next) }));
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
