import type { Job, Pod } from "../api/gen/types.ts";
import { controllerOf } from "../api/pods.ts";
import { jobs as info } from "../api/resources.ts";
import { keyOf } from "../client/mod.ts";
import { makeDecision } from "./core/action.ts";
import { isOrphanedJobPod, reconcileJob } from "./core/job.ts";
import { type JobBackoff, noFailures } from "./core/job_failures.ts";
import { hasTrackingFinalizer } from "./core/job_observation.ts";
import { removeTrackingFinalizer } from "./core/job_pods.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { claimableChildren, onLatestState, ownerEnqueuer, watchOwned } from "./owned.ts";
import type { Controller } from "./runner.ts";

/** The queue key prefix for pods that no Job will count. It cannot clash with a Job's `namespace/name`. */
const strayPrefix = "stray pod ";

export function jobController(informers: Informers, batchMs: number = limits.batchDelayMs): Controller {
  const { jobs, pods } = informers;
  const backoffs = new Map<string, JobBackoff>();

  function ownerOf(pod: Readonly<Pod>): { readonly uid: string | undefined; readonly job: Readonly<Job> | undefined } {
    const owner = controllerOf(pod.metadata);
    if (owner?.kind !== info.kind) return { uid: undefined, job: undefined };
    return { uid: owner.uid, job: jobs.get(`${pod.metadata?.namespace ?? ""}/${owner.name}`) };
  }

  function isStrayNow(pod: Readonly<Pod>): boolean {
    const { uid, job } = ownerOf(pod);
    return hasTrackingFinalizer(pod) && isOrphanedJobPod(job, uid);
  }

  return {
    name: info.singular,
    objects: jobs,
    *keys() {
      for (const job of jobs.list()) yield keyOf(job);
      for (const pod of pods.list()) if (isStrayNow(pod)) yield strayPrefix + keyOf(pod);
    },
    subscribe(enqueue) {
      onLatestState(jobs, (job) => enqueue(keyOf(job)), (job) => {
        backoffs.delete(keyOf(job));
        for (const pod of pods.byIndex(index.controller, job.metadata?.uid ?? "")) {
          if (hasTrackingFinalizer(pod)) enqueue(strayPrefix + keyOf(pod));
        }
      });
      const enqueueOwner = ownerEnqueuer(info.kind, jobs, enqueue);
      const enqueueOwnerBatched = ownerEnqueuer(info.kind, jobs, (key) => enqueue(key, batchMs));
      watchOwned(pods, (pod) => {
        // Recheck a seemingly orphaned pod after a delay, because its Job may not be in the cache yet.
        if (isStrayNow(pod)) enqueue(strayPrefix + keyOf(pod), limits.orphanPodDelayMs);
        // Upstream counts a pod in the same sync that removes its finalizer, so that step waits for no second batch.
        (hasTrackingFinalizer(pod) ? enqueueOwnerBatched : enqueueOwner)(pod);
      });
    },
    async sync(key, context) {
      if (key.startsWith(strayPrefix)) {
        const pod = pods.get(key.slice(strayPrefix.length));
        if (pod !== undefined && isStrayNow(pod)) await context.execute(makeDecision([removeTrackingFinalizer(pod)]));
        return;
      }
      const job = jobs.get(key);
      if (job === undefined) return;
      const decision = reconcileJob({
        features: context.features,
        job,
        pods: claimableChildren(pods, job),
        backoff: backoffs.get(key) ?? noFailures,
        burst: limits.burstReplicas,
        uncountedMax: limits.maxUncountedPods,
        rebase: context.rebase,
      }, context.now);
      backoffs.set(key, decision.backoff);
      await context.execute(decision);
    },
  };
}
