import type {
  Deployment,
  Pod,
  PodDisruptionBudget,
  ReplicaSet,
  ReplicationController,
  StatefulSet,
} from "../api/gen/types.ts";
import { matchesLabelSelector } from "../api/labels.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { type ControllerScale, needsControllerScales, reconcileBudget } from "./core/disruption.ts";
import { expireDisruption, pendingDisruption } from "./core/disruption_target.ts";
import { controllerFor } from "./object_controller.ts";
import { readOwnerScales } from "./scales.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import type { Controller } from "./runner.ts";

type Replicated = Deployment | ReplicaSet | ReplicationController | StatefulSet;

/** Maintains the status of PodDisruptionBudgets, which the eviction API checks. */
export function disruptionController(informers: Informers, client: RestClient): Controller {
  const { deployments, podDisruptionBudgets, pods, replicaSets, replicationControllers, statefulSets } = informers;

  function podsOf(budget: Readonly<PodDisruptionBudget>): Readonly<Pod>[] {
    return pods.byIndex(index.namespace, budget.metadata?.namespace ?? "").filter((pod) => isSelected(budget, pod));
  }

  return controllerFor(podDisruptionBudgets, {
    name: "disruption",
    subscribe(enqueue) {
      const inNamespace = (namespace: string | undefined) =>
        podDisruptionBudgets.byIndex(index.namespace, namespace ?? "");
      const enqueueForPod = (pod: Readonly<Pod>) => {
        for (const budget of inNamespace(pod.metadata?.namespace)) {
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
      const rescaled = (old: Readonly<Replicated>, set: Readonly<Replicated>) => {
        if (old.spec?.replicas === set.spec?.replicas) return;
        for (const budget of inNamespace(set.metadata?.namespace)) enqueue(keyOf(budget), limits.batchDelayMs);
      };
      deployments.subscribe({ updated: rescaled });
      replicaSets.subscribe({ updated: rescaled });
      replicationControllers.subscribe({ updated: rescaled });
      statefulSets.subscribe({ updated: rescaled });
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
