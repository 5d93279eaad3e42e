/** Tells what the disruption budgets say about the pods that a question evicts. */
import type { Pod, PodDisruptionBudget } from "../../../api/gen/types.ts";
import { scaledValue } from "../../../api/int_or_string.ts";
import { matchesSelector, trySelectorFromObject } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { podCondition } from "../../../api/pods.ts";
import { namespaceOf } from "../../engine/input/mod.ts";
import { ofKind } from "../../engine/input/objects.ts";
import type { PodState } from "./simulation.ts";
import type { BudgetResult } from "../report/capacity_types.ts";

/** A pod that was written by hand, or that the simulation has placed, has no conditions and counts as ready. */
function isReady(pod: Readonly<Pod>): boolean {
  return podCondition(pod, "Ready")?.status !== "False";
}

export function budgetsOf(objects: readonly KubeObject[], pods: readonly PodState[]): BudgetResult[] {
  const counted = pods.filter(({ source, state }) =>
    source.pod.metadata?.deletionTimestamp === undefined && state !== "gone"
  );
  const byNamespace = Map.groupBy(counted, ({ source }) => namespaceOf(source.pod));
  const affected = new Set(pods.filter(({ isEvicted }) => isEvicted).map(({ source }) => namespaceOf(source.pod)));
  return ofKind<PodDisruptionBudget>(objects, "PodDisruptionBudget").flatMap((budget) => {
    const namespace = namespaceOf(budget);
    const selector = trySelectorFromObject(budget.spec?.selector);
    if (selector === undefined || !affected.has(namespace)) return [];
    const own = byNamespace.get(namespace)?.filter(({ source }) =>
      matchesSelector(selector, source.pod.metadata?.labels)
    ) ?? [];
    const healthy = own.filter(({ source, state, isEvicted }) =>
      (state === "bound" || isEvicted) && isReady(source.pod)
    );
    const disrupted = healthy.filter(({ isEvicted }) => isEvicted).length;
    if (disrupted === 0) return [];
    const desired = desiredHealthy(budget, own.length);
    const allowed = Math.max(0, healthy.length - desired);
    const after = healthy.filter(({ state }) => state === "bound").length;
    // Each eviction needs one healthy pod to spare, and the pods that come back can go first.
    const drain = allowed === 0 || after < desired ? "blocked" : disrupted > allowed ? "in steps" : "at once";
    return { namespace, name: budget.metadata?.name ?? "", disrupted, allowed, desired, after, drain } as const;
  });
}

/** @param expected the number of its pods, which is the sum of their workloads' replicas in a cluster at rest */
function desiredHealthy({ spec }: Readonly<PodDisruptionBudget>, expected: number): number {
  const { minAvailable, maxUnavailable } = spec ?? {};
  if (maxUnavailable !== undefined) return Math.max(0, expected - (scaledValue(maxUnavailable, expected, "up") ?? 0));
  return minAvailable === undefined ? expected : scaledValue(minAvailable, expected, "up") ?? expected;
}
