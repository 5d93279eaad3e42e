/** This module decides which of a Job's pods to create and to remove. */
import type { Job, Pod } from "../../api/gen/types.ts";
import { jobs, pods as podsInfo } from "../../api/resources.ts";
import { type Action, independent, sequenceOf } from "./action.ts";
import {
  type BackoffRecord,
  finishedAt,
  matchFailurePolicy,
  priorIndexFailures,
  remainingBackoffMs,
  replacesOnlyFailed,
} from "./job_failures.ts";
import {
  completionIndexOf,
  failureCountKey,
  firstPendingIndexes,
  ignoredFailureCountKey,
  withCompletionIndex,
} from "./job_indexes.ts";
import {
  hasTrackingFinalizer,
  hasValidIndex,
  type IndexedJobState,
  type JobObservation,
  trackingFinalizer,
} from "./job_observation.ts";
import { jobPodsToDelete } from "./pod_ranking.ts";
import { createPodsAction, deletePodsAction, podFromTemplate } from "./replica_pods.ts";
import { type ClockJumpCorrection } from "../../api/time.ts";

export interface PodChanges {
  readonly actions: Action[];
  /** The back-off in ms before a failed pod may be replaced. */
  readonly waitMs?: number;
}

/** Creates or deletes pods to reach the desired number of active pods. @param now ms since the epoch */
export function managePods(
  job: Readonly<Job>,
  seen: JobObservation,
  backoff: BackoffRecord,
  { burst, now, rebase }: { readonly burst: number; readonly now: number; readonly rebase: ClockJumpCorrection },
): PodChanges {
  const desiredCount = job.spec?.suspend === true ? 0 : desiredActive(job, seen);
  const surplus = removable(seen, desiredCount).slice(0, burst);
  if (surplus.length > 0) return { actions: deleteSurplusPods(job, surplus) };
  if (job.spec?.suspend === true) return { actions: [] };
  const waiting = replacesOnlyFailed(job) ? seen.terminating.length : 0;
  const missing = desiredCount - waiting - seen.active.length;
  if (missing <= 0) return { actions: [] };
  const perIndex = job.spec?.backoffLimitPerIndex !== undefined;
  const waitMs = perIndex ? 0 : remainingBackoffMs(backoff, now, rebase);
  if (waitMs > 0) return { actions: [], waitMs };
  if (seen.indexes === null) {
    return create(job, Array.from({ length: Math.min(missing, burst) }, () => podOf(job)));
  }
  return createIndexed(job, seen, seen.indexes, { count: Math.min(missing, burst), now, rebase });
}

function desiredActive({ spec }: Readonly<Job>, { active, succeeded }: JobObservation): number {
  const parallelism = spec?.parallelism ?? 1;
  // Without `completions`, one success means that the work is done, so only let the running pods finish.
  if (spec?.completions === undefined) return succeeded > 0 ? active.length : parallelism;
  return Math.max(0, Math.min(spec.completions - succeeded, parallelism));
}

/** Picks the pods to delete: first those with an invalid or duplicate index, then those with the least progress. */
function removable(seen: JobObservation, wanted: number): Readonly<Pod>[] {
  const { active, indexes } = seen;
  const atLeast = Math.max(0, active.length - wanted);
  if (indexes === null) return jobPodsToDelete(active, atLeast);
  const removed: Readonly<Pod>[] = [];
  const remaining: Readonly<Pod>[] = [];
  for (const group of Map.groupBy(active, completionIndexOf).values()) {
    const valid = group[0] !== undefined && hasValidIndex(group[0], indexes);
    const surplus = jobPodsToDelete(group, valid ? group.length - 1 : group.length);
    removed.push(...surplus);
    remaining.push(...group.filter((pod) => !surplus.includes(pod)));
  }
  return [...removed, ...jobPodsToDelete(remaining, atLeast - removed.length)];
}

function createIndexed(
  job: Readonly<Job>,
  seen: JobObservation,
  indexes: IndexedJobState,
  { count, now, rebase }: { readonly count: number; readonly now: number; readonly rebase: ClockJumpCorrection },
): PodChanges {
  const indexesOf = (pods: readonly Readonly<Pod>[]) =>
    new Set(pods.map(completionIndexOf).filter((index) => index !== undefined));
  const taken = [indexes.succeeded, indexes.failed, indexesOf(seen.active)];
  if (replacesOnlyFailed(job)) taken.push(indexesOf(seen.terminating));
  const name = job.metadata?.name ?? "";
  const pods: Pod[] = [];
  const waits: number[] = [];
  // An index that backs off keeps its place, so no later index starts instead of it.
  for (const index of firstPendingIndexes(taken, count, indexes.completions)) {
    const last = indexes.delayed.get(index);
    const waitMs = last === undefined ? 0 : remainingBackoffMs(indexBackoff(last), now, rebase);
    if (waitMs > 0) waits.push(waitMs);
    else pods.push(withCompletionIndex(podOf(job), name, index, failureCounts(job, last)));
  }
  const changes = create(job, pods);
  return waits.length === 0 ? changes : { ...changes, waitMs: Math.min(...waits) };
}

function indexBackoff(lastFailed: Readonly<Pod>): BackoffRecord {
  const { counted, ignored } = priorIndexFailures(lastFailed);
  return { failures: counted + ignored + 1, lastFailureMs: finishedAt(lastFailed) };
}

/** Returns the annotations that carry an index's failure counts over to its next pod. */
function failureCounts(job: Readonly<Job>, last: Readonly<Pod> | undefined): Record<string, string> {
  if (job.spec?.backoffLimitPerIndex === undefined) return {};
  if (last === undefined) return { [failureCountKey]: "0" };
  const { counted, ignored } = priorIndexFailures(last);
  const isIgnored = matchFailurePolicy(job, last).action === "Ignore";
  const skipped = ignored + (isIgnored ? 1 : 0);
  return {
    [failureCountKey]: String(counted + (isIgnored ? 0 : 1)),
    ...(skipped === 0 ? {} : { [ignoredFailureCountKey]: String(skipped) }),
  };
}

function podOf(job: Readonly<Job>): Pod {
  const pod = podFromTemplate(jobs, job, job.spec?.template ?? {});
  return { ...pod, metadata: { ...pod.metadata, finalizers: [...pod.metadata?.finalizers ?? [], trackingFinalizer] } };
}

function create(job: Readonly<Job>, objects: Pod[]): PodChanges {
  if (objects.length === 0) return { actions: [] };
  return { actions: independent("creation", [createPodsAction(jobs, job, objects)]) };
}

/** Deletes surplus pods, removing their finalizers first so that they do not count as failures. */
export function deleteSurplusPods(job: Readonly<Job>, surplus: readonly Readonly<Pod>[]): Action[] {
  return surplus.flatMap((pod) => {
    const release = hasTrackingFinalizer(pod) ? [removeTrackingFinalizer(pod)] : [];
    return independent(sequenceOf(pod), [...release, deletePodsAction(jobs, job, [pod])]);
  });
}

/** Removes the tracking finalizer. The patch is conditional, because the pod may have finished in the meantime. */
export function removeTrackingFinalizer(pod: Readonly<Pod>): Action {
  const finalizers = (pod.metadata?.finalizers ?? []).filter((each) => each !== trackingFinalizer);
  return { kind: "patch", info: podsInfo, object: pod, patch: { metadata: { finalizers } } };
}
