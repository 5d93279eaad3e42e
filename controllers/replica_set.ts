import type { Pod, ReplicaSet } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { replicaSets, replicationControllers, type ResourceInfo } from "../api/resources.ts";
import { controllerOf, isPodActive } from "../api/pods.ts";
import type { Informer } from "../client/mod.ts";
import type { Decision } from "./core/action.ts";
import { reconcileReplicaSet, type ReplicaSetView } from "./core/replica_set.ts";
import { asReplicaSet } from "./core/replication_controller.ts";
import { ActionError } from "./execute.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { controllerFor } from "./object_controller.ts";
import { ownerEnqueuer, watchOwned } from "./owned.ts";
import type { Controller } from "./runner.ts";

export function replicaSetController(informers: Informers): Controller {
  return replicasController(informers, replicaSets, informers.replicaSets, (set) => set);
}

export function replicationController(informers: Informers): Controller {
  return replicasController(informers, replicationControllers, informers.replicationControllers, asReplicaSet);
}

/** @param read converts the object to a ReplicaSet */
function replicasController<T extends KubeObject>(
  { pods }: Informers,
  info: ResourceInfo,
  owners: Informer<T>,
  read: (owner: Readonly<T>) => Readonly<ReplicaSet>,
): Controller {
  const failures = new Map<string, NonNullable<ReplicaSetView["failure"]>>();

  /** Counts, by node, the active pods of all replica sets that have the same owner. */
  function neighboursOf(ownerUid: string | undefined, own: readonly Readonly<Pod>[]): Map<string, number> {
    const related = ownerUid === undefined
      ? own
      : owners.byIndex(index.controller, ownerUid).flatMap(({ metadata }) =>
        pods.byIndex(index.controller, metadata?.uid ?? "")
      );
    const counts = new Map<string, number>();
    for (const pod of related) {
      const node = pod.spec?.nodeName ?? "";
      if (isPodActive(pod)) counts.set(node, (counts.get(node) ?? 0) + 1);
    }
    return counts;
  }

  return controllerFor(owners, {
    name: info.singular,
    queueName: info.kind === "ReplicationController" ? "replicationmanager" : "replicaset",
    workers: limits.workloadWorkers,
    forget: (key) => failures.delete(key),
    subscribe: (enqueue) => watchOwned(pods, ownerEnqueuer(info.kind, owners, enqueue)),
    async reconcile(object, context, key) {
      const replicaSet = read(object);
      const { uid = "", namespace = "" } = replicaSet.metadata ?? {};
      const owned = pods.byIndex(index.controller, uid);
      const view: ReplicaSetView = {
        features: context.features,
        replicaSet,
        info,
        pods: [...owned, ...pods.byIndex(index.orphan, namespace)],
        neighbours: owned.length > (replicaSet.spec?.replicas ?? 1)
          ? neighboursOf(controllerOf(replicaSet.metadata)?.uid, owned)
          : new Map(),
        failure: failures.get(key) ?? null,
        burst: limits.burstReplicas,
      };
      const decision = statusWrittenTo(object, reconcileReplicaSet(view, context.now));
      try {
        await context.execute(decision);
      } catch (error) {
        if (error instanceof ActionError) {
          const { kind } = error.action;
          if (kind === "createMany") failures.set(key, { verb: "create", message: error.message });
          if (kind === "delete") failures.set(key, { verb: "delete", message: error.message });
        }
        throw error;
      }
      failures.delete(key);
    },
  });
}

/** Redirects status updates to the original object, since the reconciler saw it converted to a ReplicaSet. */
function statusWrittenTo(object: Readonly<KubeObject>, decision: Decision): Decision {
  const actions = decision.actions.map((action) =>
    action.kind === "updateStatus"
      ? { ...action, object: { ...object, status: (action.object as ReplicaSet).status } as KubeObject }
      : action
  );
  return { ...decision, actions };
}
