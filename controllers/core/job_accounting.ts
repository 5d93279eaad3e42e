/** The bookkeeping that counts each finished pod exactly once. */
import type { Job, JobCondition, Pod, UncountedTerminatedPods } from "../../api/gen/types.ts";
import { isPodTerminal } from "../../api/pods.ts";
import { type Action, independent, sequenceOf } from "./action.ts";
import { hasFailed, matchFailurePolicy } from "./job_failures.ts";
import { completionIndexOf } from "./job_indexes.ts";
import { hasTrackingFinalizer, hasValidIndex, type JobObservation } from "./job_observation.ts";
import { removeTrackingFinalizer } from "./job_pods.ts";

export interface PodAccounting {
  /** The final counts. Indexed Jobs count successes by index instead. */
  readonly succeeded: number;
  readonly failed: number;
  readonly uncounted: UncountedTerminatedPods;
  /** The finalizer removals to apply after the status is stored. */
  readonly releases: readonly Action[];
  readonly isSettled: boolean;
}

/**
 * Advances finished pods through three persisted states: with finalizer; with finalizer and listed as uncounted; listed
 * without finalizer. A pod in the last state is counted and unlisted in one write.
 */
export function accountForPods(
  job: Readonly<Job>,
  seen: JobObservation,
  target: JobCondition | undefined,
  uncountedMax: number,
): PodAccounting {
  const trackedUids = new Set(seen.pods.filter(hasTrackingFinalizer).map((pod) => pod.metadata?.uid ?? ""));
  const listed = job.status?.uncountedTerminatedPods ?? {};
  const succeeded = (listed.succeeded ?? []).filter((uid) => trackedUids.has(uid));
  const failed = (listed.failed ?? []).filter((uid) => trackedUids.has(uid));
  const counts = {
    succeeded: (job.status?.succeeded ?? 0) + (listed.succeeded ?? []).length - succeeded.length,
    failed: (job.status?.failed ?? 0) + (listed.failed ?? []).length - failed.length,
  };
  const releases: Action[] = [];
  let waiting = 0;
  for (const pod of seen.pods) {
    if (!hasTrackingFinalizer(pod) || !isOutcomeFinal(job, seen, pod, target)) continue;
    const uid = pod.metadata?.uid ?? "";
    const list = listFor(job, seen, pod, target);
    if (list !== null && !succeeded.includes(uid) && !failed.includes(uid)) {
      if (succeeded.length + failed.length >= uncountedMax) {
        waiting++;
        continue;
      }
      (list === "succeeded" ? succeeded : failed).push(uid);
    }
    releases.push(...independent(sequenceOf(pod), [removeTrackingFinalizer(pod)]));
  }
  return {
    ...counts,
    uncounted: {
      ...(succeeded.length === 0 ? {} : { succeeded }),
      ...(failed.length === 0 ? {} : { failed }),
    },
    releases,
    isSettled: waiting === 0 && releases.length === 0 && succeeded.length + failed.length === 0,
  };
}

/** Returns whether the pod's outcome is final, so that it can be counted. */
function isOutcomeFinal(
  job: Readonly<Job>,
  { indexes }: JobObservation,
  pod: Readonly<Pod>,
  target: JobCondition | undefined,
): boolean {
  if (pod.status?.phase === "Succeeded" || job.metadata?.deletionTimestamp !== undefined) return true;
  // A finishing Job deletes all its pods and does not wait for them to terminate.
  if (target !== undefined && (isPodTerminal(pod) || pod.metadata?.deletionTimestamp !== undefined)) return true;
  if (!hasFailed(job, pod)) return false;
  const delayed = indexes?.delayed.get(completionIndexOf(pod) ?? -1);
  return delayed === undefined || delayed.metadata?.uid !== pod.metadata?.uid;
}

function listFor(
  job: Readonly<Job>,
  { indexes }: JobObservation,
  pod: Readonly<Pod>,
  target: JobCondition | undefined,
): "succeeded" | "failed" | null {
  if (pod.status?.phase === "Succeeded") return indexes === null ? "succeeded" : null;
  if (indexes !== null && !hasValidIndex(pod, indexes)) return null;
  const failed = hasFailed(job, pod) || target?.type === "FailureTarget";
  const isEndingOrEnded = isPodTerminal(pod) || pod.metadata?.deletionTimestamp !== undefined;
  return failed && isEndingOrEnded && matchFailurePolicy(job, pod).action !== "Ignore" ? "failed" : null;
}
