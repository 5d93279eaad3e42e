import type { Pod, PodDisruptionBudget } from "../api/gen/types.ts";
import { matchesLabelSelector } from "../api/labels.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { type ControllerScale, needsControllerScales, reconcileBudget } from "./core/disruption.ts";
import { expireDisruption, pendingDisruption } from "./core/disruption_target.ts";
import { controllerFor } from "./object_controller.ts";
import { readOwnerScales } from "./scales.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import type { Controller } from "./runner.ts";

/**
 * Maintains the status of PodDisruptionBudgets, which the eviction API checks. As upstream, it does not watch the pods'
 * owners, so a new replica count takes effect when a pod or the budget next changes.
 */
export function disruptionController(informers: Informers, client: RestClient): Controller {
  const { podDisruptionBudgets, pods } = informers;

  function podsOf(budget: Readonly<PodDisruptionBudget>): Readonly<Pod>[] {
    return pods.byIndex(index.namespace, budget.metadata?.namespace ?? "").filter((pod) => isSelected(budget, pod));
  }

  return controllerFor(podDisruptionBudgets, {
    name: "disruption",
    subscribe(enqueue) {
      const enqueueForPod = (pod: Readonly<Pod>) => {
        for (const budget of podDisruptionBudgets.byIndex(index.namespace, pod.metadata?.namespace ?? "")) {
          if (isSelected(budget, pod)) enqueue(keyOf(budget), limits.batchDelayMs);
        }
      };
      pods.subscribe({
        added: enqueueForPod,
        updated: (old, pod) => {
          enqueueForPod(old);
          enqueueForPod(pod);
        },
        deleted: enqueueForPod,
      });
    },
    async reconcile(budget, context) {
      const namespace = budget.metadata?.namespace ?? "";
      const selected = podsOf(budget);
      const scales = needsControllerScales(budget)
        ? await readOwnerScales(selected, namespace, informers, client)
        : new Map<string, ControllerScale>();
      await context.execute(reconcileBudget({ budget, pods: selected, scales, rebase: context.rebase }, context.now));
    },
  });
}

export function staleDisruptionController({ pods }: Informers): Controller {
  return controllerFor(pods, {
    name: "stale-pod-disruption",
    queueName: "stale_pod_disruption",
    concerns: (pod) => pendingDisruption(pod) !== undefined,
    reconcile: (pod, context) => context.execute(expireDisruption(pod, context.now, context.rebase)),
  });
}

/** An empty selector of policy/v1 selects every pod of the namespace. */
function isSelected({ spec }: Readonly<PodDisruptionBudget>, pod: Readonly<Pod>): boolean {
  return spec?.selector !== undefined && matchesLabelSelector(spec.selector, pod.metadata?.labels);
}
