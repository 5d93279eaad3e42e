import { equalJson } from "../../api/json_value.ts";
import type { CronJob, CronJobStatus, Job, ObjectReference } from "../../api/gen/types.ts";
import { isTimeZone, parseSchedule } from "../../api/cron.ts";
import { cronJobs, jobs as jobsInfo } from "../../api/resources.ts";
import { formatTime, formatZonedTime, isFromTheFuture, parseTime } from "../../api/time.ts";
import { maxRequeueMs } from "../limits.ts";
import { type Action, type Decision, eventsFor, independent, makeDecision } from "./action.ts";
import { controllerReference } from "./claim.ts";
import { latestDueRun, msUntilNextRun } from "./cron_time.ts";
import { jobCondition } from "./job_observation.ts";

const scheduledKey = "batch.kubernetes.io/cronjob-scheduled-timestamp";

export interface CronJobView {
  readonly cronJob: Readonly<CronJob>;
  readonly jobs: readonly Readonly<Job>[];
  /** Returns whether a Job with this name exists in the namespace, regardless of its owner. */
  isTaken(name: string): boolean;
}

/**
 * Starts the Job for the latest due time. The Job is named after that minute and annotated with it, so a crash before
 * the status update can neither duplicate nor lose a run.
 * @param now ms since the epoch
 */
export function reconcileCronJob(view: CronJobView, now: number): Decision {
  const { cronJob, jobs } = view;
  const actions: Action[] = [];
  const surplus = surplusHistory(cronJob, jobs, now);
  const known = statusFromJobs(view, surplus, actions, now);
  const start = cronJob.metadata?.deletionTimestamp === undefined
    ? startDue({ ...cronJob, status: known }, view, now)
    : { actions: [] };
  const run = [...start.before ?? []];
  const { active = [], ...rest } = known;
  const remainingActive = start.replaced === undefined
    ? active
    : active.filter(({ uid }) => !start.replaced?.has(uid ?? ""));
  const status: CronJobStatus = remainingActive.length === 0 ? rest : { ...rest, active: remainingActive };
  // Write the status before creating the Job, so that it is updated even if the creation fails.
  if (!equalJson(status, cronJob.status ?? {})) {
    run.push({ kind: "updateStatus", info: cronJobs, object: { ...cronJob, status } as CronJob });
  }
  return makeDecision([
    ...actions,
    ...independent("history", surplus.length === 0 ? [] : [removal(cronJob, surplus)]),
    ...independent("run", [...run, ...start.actions]),
  ], start.waitMs);
}

/** Returns the ms to wait before syncing an updated CronJob, so that a new schedule does not run a missed start. */
export function delayAfterUpdateMs(old: Readonly<CronJob>, cronJob: Readonly<CronJob>, now: number): number {
  const { schedule, timeZone } = cronJob.spec;
  if (old.spec.schedule === schedule && old.spec.timeZone === timeZone) return 0;
  const parsed = timeZone === undefined || isTimeZone(timeZone) ? parseSchedule(schedule, timeZone) : undefined;
  return parsed?.ok ? Math.min(msUntilNextRun(cronJob, parsed.schedule, now) ?? 0, maxRequeueMs) : 0;
}

/** Computes the status from the existing Jobs. Appends events to `actions`, except for the `surplus` Jobs. */
function statusFromJobs(
  { cronJob, jobs, isTaken }: CronJobView,
  surplus: readonly Readonly<Job>[],
  actions: Action[],
  now: number,
): CronJobStatus {
  const { active: before = [], ...rest } = cronJob.status ?? {};
  const makeEvent = eventsFor(cronJobs, cronJob);
  const recordEvent = (...event: Parameters<typeof makeEvent>) =>
    actions.push({ kind: "announce", event: makeEvent(...event) });
  const status: CronJobStatus = rest;
  const isInFuture = (time = "") => isFromTheFuture(parseTime(time) ?? 0, now);
  // After the clock was set back, the schedule resumes from the present.
  if (isInFuture(status.lastScheduleTime)) status.lastScheduleTime = formatTime(now);
  if (isInFuture(status.lastSuccessfulTime)) delete status.lastSuccessfulTime;
  const active: ObjectReference[] = [];
  const byUid = new Map(jobs.map((job) => [job.metadata?.uid ?? "", job]));
  for (const reference of before) {
    const job = byUid.get(reference.uid ?? "");
    const end = job === undefined ? undefined : endOf(job);
    // As upstream, a Job that has been orphaned stays active for as long as it exists.
    if (job === undefined && isTaken(reference.name ?? "")) active.push(reference);
    else if (job === undefined) recordEvent("Normal", "MissingJob", `Active job went missing: ${reference.name}`);
    else if (end === undefined) active.push(reference);
    else if (!surplus.includes(job)) {
      recordEvent("Normal", "SawCompletedJob", `Saw completed job: ${reference.name}, condition: ${end}`);
    }
  }
  for (const job of jobs) {
    const { uid = "", name = "" } = job.metadata ?? {};
    const scheduled = parseTime(job.metadata?.annotations?.[scheduledKey] ?? "");
    const isNew = scheduled !== undefined && !isFromTheFuture(scheduled, now) &&
      scheduled > (parseTime(status.lastScheduleTime ?? "") ?? -Infinity);
    if (isNew) status.lastScheduleTime = formatTime(scheduled);
    const isListed = before.some((reference) => reference.uid === uid);
    if (endOf(job) === undefined && !isListed) {
      if (isNew) active.push(referenceOf(job));
      else recordEvent("Warning", "UnexpectedJob", `Saw a job that the controller did not create or forgot: ${name}`);
    }
    const done = jobCondition(job, "Complete") === undefined ? undefined : job.status?.completionTime;
    const isLater = (parseTime(done ?? "") ?? -Infinity) > (parseTime(status.lastSuccessfulTime ?? "") ?? -Infinity);
    if (done !== undefined && isLater && !isInFuture(done)) status.lastSuccessfulTime = done;
  }
  return active.length === 0 ? status : { ...status, active };
}

interface Start {
  /** Events to record before any write that could fail. */
  readonly before?: readonly Action[];
  readonly actions: readonly Action[];
  /** Uids of Jobs that the new one replaces. */
  readonly replaced?: ReadonlySet<string>;
  readonly waitMs?: number;
}

function startDue(cronJob: Readonly<CronJob>, { jobs, isTaken }: CronJobView, now: number): Start {
  const { schedule: text, timeZone, suspend, startingDeadlineSeconds, concurrencyPolicy } = cronJob.spec;
  const announce = eventsFor(cronJobs, cronJob);
  const eventAction = (...event: Parameters<typeof announce>): Action => ({
    kind: "announce",
    event: announce(...event),
  });
  if (timeZone !== undefined && !isTimeZone(timeZone)) {
    const message = `invalid timeZone: "${timeZone}": unknown time zone ${timeZone}`;
    return { actions: [], before: [eventAction("Warning", "UnknownTimeZone", message)] };
  }
  if (suspend === true) return { actions: [] };
  const parsed = parseSchedule(text, timeZone);
  if (!parsed.ok) {
    const message = `unparseable schedule: "${text}" : ${parsed.message}`;
    return { actions: [], before: [eventAction("Warning", "UnparseableSchedule", message)] };
  }
  const wait = msUntilNextRun(cronJob, parsed.schedule, now);
  const later = wait === undefined ? {} : { waitMs: wait };
  const { at, isTooMany } = latestDueRun(cronJob, parsed.schedule, now);
  if (at === undefined) return { actions: [], ...later };
  const before: Action[] = [];
  if (isTooMany) {
    const message = "too many missed start times. Set or decrease .spec.startingDeadlineSeconds or check clock skew";
    before.push(eventAction("Warning", "TooManyMissedTimes", message));
  }
  if (startingDeadlineSeconds !== undefined && at + startingDeadlineSeconds * 1000 < now) {
    const missed = new Date(at).toUTCString().replace("GMT", "+0000");
    before.push(eventAction("Warning", "MissSchedule", `Missed scheduled time to start a job: ${missed}`));
    return { before, actions: [], ...later };
  }
  const name = jobNameOf(cronJob, at);
  if (isTaken(name) || parseTime(cronJob.status?.lastScheduleTime ?? "") === at) {
    return { before, actions: [], ...later };
  }
  const active = cronJob.status?.active ?? [];
  if (concurrencyPolicy === "Forbid" && active.length > 0) {
    const message = "Not starting job because prior execution is running and concurrency policy is Forbid";
    return { before: [...before, eventAction("Normal", "JobAlreadyActive", message)], actions: [], ...later };
  }
  const create: Action = {
    kind: "create",
    info: jobsInfo,
    object: jobOf(cronJob, name, at),
    done: announce("Normal", "SuccessfulCreate", "Created job {name}"),
    failed: announce("Warning", "FailedCreate", "Error creating job: {error}"),
  };
  if (concurrencyPolicy !== "Replace" || active.length === 0) return { before, actions: [create], ...later };
  const replaced = new Set(active.map(({ uid }) => uid ?? ""));
  const old = jobs.filter((job) => replaced.has(job.metadata?.uid ?? ""));
  return { before: [...before, removal(cronJob, old)], actions: [create], replaced, ...later };
}

export function jobNameOf(cronJob: Readonly<CronJob>, at: number): string {
  return `${cronJob.metadata?.name}-${Math.floor(at / 60_000)}`;
}

export function jobOf(cronJob: Readonly<CronJob>, name: string, at: number): Job {
  const { metadata, spec } = cronJob.spec.jobTemplate;
  const { namespace } = cronJob.metadata ?? {};
  return {
    metadata: {
      name,
      ...(namespace === undefined ? {} : { namespace }),
      ...(metadata?.labels === undefined ? {} : { labels: metadata.labels }),
      annotations: { ...metadata?.annotations, [scheduledKey]: formatZonedTime(at, cronJob.spec.timeZone ?? "UTC") },
      ownerReferences: [controllerReference(cronJobs, cronJob)],
    },
    ...(spec === undefined ? {} : { spec }),
  };
}

function surplusHistory(cronJob: Readonly<CronJob>, jobs: readonly Readonly<Job>[], now: number): Readonly<Job>[] {
  const { successfulJobsHistoryLimit, failedJobsHistoryLimit } = cronJob.spec;
  return [
    ...oldest(jobs.filter((job) => endOf(job) === "Complete"), now, successfulJobsHistoryLimit),
    ...oldest(jobs.filter((job) => endOf(job) === "Failed"), now, failedJobsHistoryLimit),
  ].filter((job) => job.metadata?.deletionTimestamp === undefined);
}

/** Returns all Jobs but the `keep` newest. An unstarted Job sorts as newest, and a future start time as oldest. */
function oldest(jobs: Readonly<Job>[], now: number, keep = Infinity): Readonly<Job>[] {
  function startOf(job: Readonly<Job>): number {
    const start = parseTime(job.status?.startTime ?? "");
    return start === undefined ? Infinity : isFromTheFuture(start, now) ? -Infinity : start;
  }
  const nameOf = (job: Readonly<Job>) => job.metadata?.name ?? "";
  const byStart = (a: Readonly<Job>, b: Readonly<Job>) => {
    const x = startOf(a);
    const y = startOf(b);
    return x === y ? (nameOf(a) < nameOf(b) ? -1 : 1) : x - y;
  };
  return jobs.sort(byStart).slice(0, Math.max(0, jobs.length - keep));
}

function removal(cronJob: Readonly<CronJob>, objects: readonly Readonly<Job>[]): Action {
  const announce = eventsFor(cronJobs, cronJob);
  return {
    kind: "delete",
    info: jobsInfo,
    objects,
    propagationPolicy: "Background",
    done: announce("Normal", "SuccessfulDelete", "Deleted job {name}"),
    failed: announce("Warning", "FailedDelete", "Deleted job: {error}"),
  };
}

function endOf(job: Readonly<Job>): "Complete" | "Failed" | undefined {
  if (jobCondition(job, "Complete") !== undefined) return "Complete";
  return jobCondition(job, "Failed") === undefined ? undefined : "Failed";
}

function referenceOf({ metadata }: Readonly<Job>): ObjectReference {
  const { name = "", namespace = "", uid = "", resourceVersion = "" } = metadata ?? {};
  return { apiVersion: "batch/v1", kind: "Job", name, namespace, resourceVersion, uid };
}
