import type { PersistentVolumeClaim } from "../api/gen/types.ts";
import { statefulSets as info } from "../api/resources.ts";
import { keyOf } from "../client/mod.ts";
import { revisionsViewOf } from "./controller_revision.ts";
import { isClaimOf } from "./core/stateful_claims.ts";
import { reconcileStatefulSet } from "./core/stateful_set.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { controllerFor } from "./object_controller.ts";
import { claimableChildren, ownerEnqueuer, watchOwned } from "./owned.ts";
import type { Controller, Enqueue } from "./runner.ts";

export function statefulSetController(informers: Informers): Controller {
  const { persistentVolumeClaims, pods, statefulSets } = informers;
  return controllerFor(statefulSets, {
    name: info.singular,
    subscribe(enqueue) {
      const enqueueOwner = ownerEnqueuer(info.kind, statefulSets, enqueue);
      watchOwned(pods, enqueueOwner);
      watchOwned(informers.controllerRevisions, enqueueOwner);
      watchClaims(informers, enqueue);
    },
    async reconcile(statefulSet, context) {
      const { namespace = "" } = statefulSet.metadata ?? {};
      await context.execute(reconcileStatefulSet({
        features: context.features,
        statefulSet,
        pods: claimableChildren(pods, statefulSet),
        ...revisionsViewOf(informers, statefulSet),
        claimNamed: (name) => persistentVolumeClaims.get(`${namespace}/${name}`),
        burst: limits.burstReplicas,
      }, context.now));
    },
  });
}

/** Requeues a set when one of its claims is deleted, because a new pod may be waiting for that. */
function watchClaims({ persistentVolumeClaims, statefulSets }: Informers, enqueue: Enqueue): void {
  persistentVolumeClaims.subscribe({
    deleted({ metadata }: Readonly<PersistentVolumeClaim>) {
      for (const set of statefulSets.byIndex(index.namespace, metadata?.namespace ?? "")) {
        if (isClaimOf(set, metadata?.name ?? "")) enqueue(keyOf(set), limits.batchDelayMs);
      }
    },
  });
}
