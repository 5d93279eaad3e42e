/** This module tallies a Job's pods, counted and not yet counted, and decides whether the Job is over. */
import type { Job, JobCondition, Pod, SuccessPolicy } from "../../api/gen/types.ts";
import { isPodActive, isPodReady, isPodTerminal } from "../../api/pods.ts";
import { type ClockJumpCorrection, formatTime, noClockJumpCorrection, parseTime } from "../../api/time.ts";
import { failsIndex, hasFailed, matchFailurePolicy, priorIndexFailures } from "./job_failures.ts";
import { completionIndexOf, parseIndexes } from "./job_indexes.ts";

export const trackingFinalizer = "batch.kubernetes.io/job-tracking";

/** Returns whether the pod still has the tracking finalizer, which means that it is not counted yet. */
export function hasTrackingFinalizer(pod: Readonly<Pod>): boolean {
  return pod.metadata?.finalizers?.includes(trackingFinalizer) === true;
}

export interface IndexedJobState {
  readonly completions: number;
  readonly succeeded: ReadonlySet<number>;
  /** The indexes that failed permanently. */
  readonly failed: ReadonlySet<number>;
  /** The last failed pod of each index to retry. It keeps its finalizer until a new pod inherits its failure count. */
  readonly delayed: ReadonlyMap<number, Readonly<Pod>>;
}

export interface JobObservation {
  readonly pods: readonly Readonly<Pod>[];
  readonly active: readonly Readonly<Pod>[];
  readonly ready: number;
  readonly terminating: readonly Readonly<Pod>[];
  /** Finished pods that the status does not record yet. */
  readonly newSucceeded: readonly Readonly<Pod>[];
  readonly newFailed: readonly Readonly<Pod>[];
  readonly succeeded: number;
  readonly failed: number;
  /** Null unless the Job is Indexed. */
  readonly indexes: IndexedJobState | null;
}

export function observeJobPods(job: Readonly<Job>, pods: readonly Readonly<Pod>[]): JobObservation {
  const { status, spec } = job;
  const active = pods.filter(isPodActive);
  const { succeeded = [], failed = [] } = status?.uncountedTerminatedPods ?? {};
  const recorded = new Set([...succeeded, ...failed]);
  const indexes = spec?.completionMode === "Indexed" ? observeIndexes(job, pods) : null;
  const unrecorded = pods.filter((pod) =>
    hasTrackingFinalizer(pod) && !recorded.has(pod.metadata?.uid ?? "") &&
    (indexes === null || hasValidIndex(pod, indexes))
  );
  const newSucceeded = unrecorded.filter((pod) => pod.status?.phase === "Succeeded");
  const newFailed = unrecorded.filter((pod) => hasFailed(job, pod));
  const counted = newFailed.filter((pod) => matchFailurePolicy(job, pod).action !== "Ignore");
  return {
    pods,
    active,
    ready: active.filter(isPodReady).length,
    terminating: pods.filter((pod) => pod.metadata?.deletionTimestamp !== undefined && !isPodTerminal(pod)),
    newSucceeded,
    newFailed,
    succeeded: indexes?.succeeded.size ?? (status?.succeeded ?? 0) + succeeded.length + newSucceeded.length,
    failed: (status?.failed ?? 0) + failed.length + counted.length,
    indexes,
  };
}

export function hasValidIndex(pod: Readonly<Pod>, { completions }: Pick<IndexedJobState, "completions">): boolean {
  const index = completionIndexOf(pod);
  return index !== undefined && index < completions;
}

function observeIndexes(job: Readonly<Job>, pods: readonly Readonly<Pod>[]): IndexedJobState {
  const { status, spec } = job;
  const completions = spec?.completions ?? 0;
  const succeeded = parseIndexes(status?.completedIndexes, completions);
  const failed = parseIndexes(status?.failedIndexes, completions);
  const tracked = pods.filter((pod) => hasTrackingFinalizer(pod) && hasValidIndex(pod, { completions }));
  for (const pod of tracked) if (pod.status?.phase === "Succeeded") succeeded.add(completionIndexOf(pod) ?? 0);
  const isEnding = knownTarget(job) !== undefined;
  const latest = new Map<number, Readonly<Pod>>();
  if (spec?.backoffLimitPerIndex !== undefined) {
    for (const pod of tracked) {
      const index = completionIndexOf(pod) ?? 0;
      // Deleting the pods of a finishing Job does not fail their indexes.
      if (!isEnding && failsIndex(job, pod) && !succeeded.has(index)) failed.add(index);
      const known = latest.get(index);
      if (known === undefined || attempts(known) < attempts(pod)) latest.set(index, pod);
    }
  }
  const delayed = [...latest].filter(([index, pod]) =>
    hasFailed(job, pod) && !succeeded.has(index) && !failed.has(index)
  );
  return { completions, succeeded, failed, delayed: new Map(delayed) };
}

function attempts(pod: Readonly<Pod>): number {
  const { counted, ignored } = priorIndexFailures(pod);
  return counted + ignored;
}

export function jobCondition({ status }: Readonly<Job>, type: string): JobCondition | undefined {
  return status?.conditions?.find((condition) => condition.type === type && condition.status === "True");
}

function knownTarget(job: Readonly<Job>): JobCondition | undefined {
  return jobCondition(job, "FailureTarget") ?? jobCondition(job, "SuccessCriteriaMet");
}

export function isJobFinished(job: Readonly<Job>): boolean {
  return jobCondition(job, "Complete") !== undefined || jobCondition(job, "Failed") !== undefined;
}

export function newCondition(
  type: string,
  reason: string,
  message: string,
  now: number,
  status: "True" | "False" = "True",
): JobCondition {
  const time = formatTime(now);
  return { type, status, reason, message, lastProbeTime: time, lastTransitionTime: time };
}

/**
 * Returns the `FailureTarget` or `SuccessCriteriaMet` condition once the outcome is certain, even if pods still run.
 * Reaching `completions` is not handled here, because surplus pods are removed first.
 */
export function outcomeConditionOf(
  job: Readonly<Job>,
  seen: JobObservation,
  now: number,
  rebase: ClockJumpCorrection = noClockJumpCorrection,
): JobCondition | undefined {
  const known = knownTarget(job);
  if (known !== undefined) return known;
  const fail = (reason: string, message: string) => newCondition("FailureTarget", reason, message, now);
  // A deleted pod without finalizers is gone before upstream's controller, which waits a second, looks at it.
  const stays = ({ metadata }: Readonly<Pod>) => !metadata?.deletionTimestamp || Boolean(metadata.finalizers?.length);
  const failJobPod = seen.pods.filter((pod) => hasFailed(job, pod) && stays(pod)).map((pod) =>
    matchFailurePolicy(job, pod)
  )
    .find(({ action }) => action === "FailJob");
  if (failJobPod !== undefined) return fail("PodFailurePolicy", failJobPod.message);
  if (seen.failed > (job.spec?.backoffLimit ?? 6) || restartsExceed(job, seen.pods)) {
    return fail("BackoffLimitExceeded", "Job has reached the specified backoff limit");
  }
  const remainingMs = msUntilDeadline(job, now, rebase);
  if (remainingMs !== undefined && remainingMs <= 0) {
    return fail("DeadlineExceeded", "Job was active longer than specified deadline");
  }
  if (seen.indexes === null) return undefined;
  const failedIndexes = seen.indexes.failed.size;
  if (failedIndexes > (job.spec?.maxFailedIndexes ?? Infinity)) {
    return fail("MaxFailedIndexesExceeded", "Job has exceeded the specified maximal number of failed indexes");
  }
  if (failedIndexes > 0 && failedIndexes + seen.succeeded >= seen.indexes.completions) {
    return fail("FailedIndexes", "Job has failed indexes");
  }
  const rule = matchedRule(job.spec?.successPolicy, seen.indexes);
  if (rule === undefined) return undefined;
  return newCondition("SuccessCriteriaMet", "SuccessPolicy", `Matched rules at index ${rule}`, now);
}

/** Returns the ms left until activeDeadlineSeconds, or undefined if there is no deadline or the Job is suspended. */
export function msUntilDeadline(
  job: Readonly<Job>,
  now: number,
  rebase: ClockJumpCorrection = noClockJumpCorrection,
): number | undefined {
  const { spec, status } = job;
  const start = parseTime(status?.startTime ?? "");
  if (spec?.activeDeadlineSeconds === undefined || start === undefined) return undefined;
  // A resuming Job still has its old start time, which is about to be reset.
  if (spec.suspend === true || jobCondition(job, "Suspended") !== undefined) return undefined;
  return rebase(start) + spec.activeDeadlineSeconds * 1000 - now;
}

/** Returns whether in-place container restarts have reached the backoff limit. */
function restartsExceed({ spec }: Readonly<Job>, pods: readonly Readonly<Pod>[]): boolean {
  if (spec?.template.spec?.restartPolicy !== "OnFailure") return false;
  let restarts = 0;
  for (const { status } of pods) {
    if (status?.phase !== "Running" && status?.phase !== "Pending") continue;
    for (const each of [...status.initContainerStatuses ?? [], ...status.containerStatuses ?? []]) {
      restarts += each.restartCount;
    }
  }
  const limit = spec.backoffLimit ?? 6;
  return limit === 0 ? restarts > 0 : restarts >= limit;
}

function matchedRule(policy: SuccessPolicy | undefined, indexes: IndexedJobState): number | undefined {
  const found = policy?.rules.findIndex(({ succeededIndexes, succeededCount }) => {
    if (succeededIndexes === undefined) return indexes.succeeded.size >= (succeededCount ?? Infinity);
    const requiredIndexes = parseIndexes(succeededIndexes, indexes.completions);
    const matchedCount = [...requiredIndexes].filter((index) => indexes.succeeded.has(index)).length;
    return matchedCount >= (succeededCount ?? requiredIndexes.size);
  });
  return found === -1 ? undefined : found;
}
