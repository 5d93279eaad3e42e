import { equalJson } from "../../api/json_value.ts";
import type { Job, JobCondition, JobStatus, Pod } from "../../api/gen/types.ts";
import { jobs, pods as podsInfo } from "../../api/resources.ts";
import { type ClockJumpCorrection, formatTime, noClockJumpCorrection } from "../../api/time.ts";
import { defaultFeatures, type Features } from "../../api/versions/mod.ts";
import {
  type Action,
  type Decision,
  eventsFor,
  independent,
  makeDecision,
  minDelay,
  omitZeroFields,
} from "./action.ts";
import { claimChildren, workloadSelector } from "./claim.ts";
import { type BackoffRecord, type JobBackoff, updateBackoffRecord } from "./job_failures.ts";
import { accountForPods } from "./job_accounting.ts";
import { formatIndexes } from "./job_indexes.ts";
import {
  isJobFinished,
  jobCondition,
  type JobObservation,
  msUntilDeadline,
  newCondition,
  observeJobPods,
  outcomeConditionOf,
  trackingFinalizer,
} from "./job_observation.ts";
import { deleteSurplusPods, managePods } from "./job_pods.ts";
import { deletePodsAction } from "./replica_pods.ts";

const builtInManager = "kubernetes.io/job-controller";

export interface JobView {
  /** Defaults to those of Kubernetes 1.36. */
  readonly features?: Features | undefined;
  readonly job: Readonly<Job>;
  /** The namespace's pods that the Job controls or that have no controller. */
  readonly pods: readonly Readonly<Pod>[];
  /** The back-off record from the last decision. */
  readonly backoff: JobBackoff;
  /** The maximum number of pods to create or delete per sync. */
  readonly burst: number;
  readonly uncountedMax: number;
  readonly rebase?: ClockJumpCorrection;
}

export interface JobDecision extends Decision {
  readonly backoff: JobBackoff;
}

/**
 * Plans one step of a Job. A finished pod is listed in the status, then loses its finalizer, and only then is counted,
 * so that it is counted exactly once even if the leader changes between steps.
 * @see KEP-2307
 * @param now ms since the epoch
 */
export function reconcileJob(view: JobView, now: number): JobDecision {
  const { job, backoff } = view;
  const selector = workloadSelector(job.spec);
  const manager = job.spec?.managedBy ?? builtInManager;
  const idle = isJobFinished(job) || manager !== builtInManager;
  if (selector === undefined || idle) return { ...makeDecision([]), backoff };

  const { owned, actions: claims } = claimChildren(
    { info: jobs, object: job, finalizer: trackingFinalizer },
    selector,
    podsInfo,
    view.pods,
  );
  const observation = observeJobPods(job, owned);
  const record = updateBackoffRecord(backoff, observation.newSucceeded, observation.newFailed);
  const plan = planOf(view, observation, record, now);
  const account = accountForPods(job, observation, plan.target, view.uncountedMax);
  const { status, events } = statusOf(view, observation, { ...plan, account }, now);

  const changed = !equalJson(status, job.status ?? {});
  const update: Action[] = changed ? [{ kind: "updateStatus", info: jobs, object: { ...job, status } as Job }] : [];
  // Adopt in a sync of its own. The pods' other writes would conflict with it, and must not precede the status.
  if (claims.length > 0) return { ...makeDecision(claims), backoff };
  // Remove finalizers only after the status that lists the pods is stored.
  const actions = [...update, ...events, ...account.releases, ...plan.actions];
  // Once the outcome is decided, the deadline is irrelevant: the last pod's termination requeues the Job.
  const wait = minDelay(
    plan.waitMs,
    plan.target === undefined ? msUntilDeadline({ ...job, status }, now, view.rebase) : undefined,
  );
  return { ...makeDecision(actions, wait), backoff: record };
}

interface Plan {
  readonly target: JobCondition | undefined;
  readonly actions: readonly Action[];
  readonly waitMs?: number;
  /** Whether the active pods were managed in this sync. Only then may the Suspended condition change. */
  readonly managed: boolean;
}

function planOf(view: JobView, seen: JobObservation, record: BackoffRecord, now: number): Plan {
  const { job, burst, rebase = noClockJumpCorrection } = view;
  const target = outcomeConditionOf(job, seen, now, rebase);
  if (target !== undefined) {
    if (seen.active.length === 0) return { target, actions: [], managed: false };
    // Pods that are stopped because the Job has succeeded do not count as failures.
    const succeeded = target.type === "SuccessCriteriaMet";
    const actions = succeeded
      ? deleteSurplusPods(job, seen.active)
      : independent("deletion", [deletePodsAction(jobs, job, seen.active)]);
    return { target, actions, managed: false };
  }
  if (job.metadata?.deletionTimestamp !== undefined) return { target, actions: [], managed: false };
  const changes = managePods(job, seen, record, { burst, now, rebase });
  const { completions } = job.spec ?? {};
  const hasEnoughSuccesses = completions === undefined ? seen.succeeded > 0 : seen.succeeded >= completions;
  if (hasEnoughSuccesses && seen.active.length === 0 && changes.actions.length === 0) {
    const completionMessage = "Reached expected number of succeeded pods";
    return {
      target: newCondition("SuccessCriteriaMet", "CompletionsReached", completionMessage, now),
      actions: [],
      managed: false,
    };
  }
  // A Job that completes once its last pods are deleted is not reported as suspended first.
  return { target, ...changes, managed: !hasEnoughSuccesses || job.spec?.suspend !== true };
}

function statusOf(
  { job, features = defaultFeatures }: JobView,
  seen: JobObservation,
  plan: Plan & { readonly account: ReturnType<typeof accountForPods> },
  now: number,
): { readonly status: JobStatus; readonly events: Action[] } {
  const { account, target, managed } = plan;
  const suspended = job.spec?.suspend === true;
  const { startTime: startedAt, completedIndexes: _, ...before } = job.status ?? {};
  const events: Action[] = [];
  const makeEvent = eventsFor(jobs, job);
  const addEvent = (...event: Parameters<typeof makeEvent>) =>
    events.push({ kind: "announce", event: makeEvent(...event) });
  let conditions = before.conditions ?? [];
  let startTime = startedAt ?? (suspended ? undefined : formatTime(now));
  let completionTime = before.completionTime;

  const known = conditions.find(({ type }) => type === "Suspended");
  if (managed && (known?.status === "True") !== suspended) {
    const [reason, message] = suspended ? ["JobSuspended", "Job suspended"] : ["JobResumed", "Job resumed"];
    const condition = newCondition("Suspended", reason, message, now, suspended ? "True" : "False");
    conditions = [...conditions.filter((each) => each !== known), condition];
    if (!suspended) startTime = formatTime(now);
    else if (features.has("MutableSchedulingDirectivesForSuspendedJobs")) startTime = undefined;
    addEvent("Normal", suspended ? "Suspended" : "Resumed", message);
  }
  if (target !== undefined && jobCondition(job, target.type) === undefined) conditions = [...conditions, target];
  else if (target !== undefined && account.isSettled && seen.active.length === 0 && seen.terminating.length === 0) {
    const { reason = "", message = "" } = target;
    const succeeded = target.type === "SuccessCriteriaMet";
    conditions = [...conditions, newCondition(succeeded ? "Complete" : "Failed", reason, message, now)];
    if (succeeded) completionTime = formatTime(now);
    if (succeeded) addEvent("Normal", "Completed", "Job completed");
    else addEvent("Warning", reason, message);
  }
  const { indexes } = seen;
  const status: JobStatus = {
    ...before,
    ...(conditions.length === 0 ? {} : { conditions }),
    ...(startTime === undefined ? {} : { startTime }),
    ...(completionTime === undefined ? {} : { completionTime }),
    active: seen.active.length,
    ready: seen.ready,
    terminating: seen.terminating.length,
    succeeded: indexes?.succeeded.size ?? account.succeeded,
    failed: account.failed,
    uncountedTerminatedPods: account.uncounted,
    ...(indexes === null ? {} : indexTexts(job, indexes)),
  };
  return { status: omitZeroFields(status, ["active", "succeeded", "failed"]), events };
}

function indexTexts(job: Readonly<Job>, indexes: NonNullable<JobObservation["indexes"]>): Partial<JobStatus> {
  const completed = formatIndexes(indexes.succeeded);
  return {
    ...(completed === "" ? {} : { completedIndexes: completed }),
    ...(job.spec?.backoffLimitPerIndex === undefined ? {} : { failedIndexes: formatIndexes(indexes.failed) }),
  };
}

/** Returns whether a pod will never be counted, because its Job is deleted, finished or recreated. */
export function isOrphanedJobPod(job: Readonly<Job> | undefined, ownerUid: string | undefined): boolean {
  return job === undefined || job.metadata?.uid !== ownerUid || isJobFinished(job);
}
