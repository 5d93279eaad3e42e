import type { Pod, ReplicaSet } from "../api/gen/types.ts";
import { controllerOf } from "../api/pods.ts";
import { reconcileDeployment } from "./core/deployment.ts";
import { replicaSetName } from "./core/deployment_sets.ts";
import { ActionError } from "./execute.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { controllerFor } from "./object_controller.ts";
import { ownerEnqueuer, watchOwned } from "./owned.ts";
import type { Controller } from "./runner.ts";

export function deploymentController(informers: Informers): Controller {
  const { deployments, pods, replicaSets } = informers;
  const createFailures = new Map<string, string>();

  return controllerFor(deployments, {
    name: "deployment",
    workers: limits.workloadWorkers,
    forget: (key) => createFailures.delete(key),
    subscribe(enqueue) {
      const enqueueOwner = ownerEnqueuer("Deployment", deployments, enqueue);
      watchOwned(replicaSets, enqueueOwner);
      // The Recreate strategy waits for the last old pod's deletion, which may not trigger any ReplicaSet update.
      pods.subscribe({
        deleted(pod) {
          const owner = controllerOf(pod.metadata);
          if (owner?.kind !== "ReplicaSet") return;
          const namespace = pod.metadata?.namespace ?? "";
          const replicaSet = replicaSets.get(`${namespace}/${owner.name}`);
          if (replicaSet !== undefined) enqueueOwner(replicaSet);
        },
      });
    },
    async reconcile(deployment, context, key) {
      const { uid = "", namespace = "" } = deployment.metadata ?? {};
      const owned = replicaSets.byIndex(index.controller, uid);
      const recreate = deployment.spec?.strategy?.type === "Recreate";
      const podsOf = (each: Readonly<ReplicaSet>): Readonly<Pod>[] =>
        pods.byIndex(index.controller, each.metadata?.uid ?? "");
      const decision = reconcileDeployment({
        features: context.features,
        deployment,
        replicaSets: [...owned, ...replicaSets.byIndex(index.orphan, namespace)],
        pods: recreate ? owned.flatMap(podsOf) : [],
        // Compute this lazily, because it is rarely needed and hashes the whole template.
        get namesake() {
          return replicaSets.get(`${namespace}/${replicaSetName(deployment, context.features)}`);
        },
        createFailure: createFailures.get(key) ?? null,
        rebase: context.rebase,
      }, context.now);
      try {
        await context.execute(decision);
        createFailures.delete(key);
      } catch (error) {
        if (error instanceof ActionError && error.action.kind === "create") createFailures.set(key, error.message);
        throw error;
      }
    },
  });
}
