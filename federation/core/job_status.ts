/** Aggregates a Job's status. Counts never decrease, and Complete and Failed are final, so they need proof. */
import { type Condition, type NewCondition, setConditions } from "../../api/conditions.ts";
import { asRecord, items, type Json, numberOrZero, text } from "../../api/json_value.ts";
import { formatTime } from "../../api/time.ts";
import { omitUndefined } from "../../base/objects.ts";
import type { JobShare, MemberReport, Template } from "../types.ts";
import { sum } from "./divide.ts";
import { conditionIn, isConditionTrue } from "./health.ts";

export interface JobReports {
  readonly template: Readonly<Template>;
  readonly reports: readonly MemberReport[];
  readonly isDivided: boolean;
  readonly jobShares?: readonly JobShare[] | undefined;
  readonly now: number;
}

type Outcome = Pick<NewCondition, "reason" | "message">;

export function isFinished(status: unknown): boolean {
  return isConditionTrue(status, "Complete") || isConditionTrue(status, "Failed");
}

/** Returns the Job's new status, or undefined to leave it alone. */
export function jobStatus(job: JobReports): Json | undefined {
  const { template, reports, jobShares = [], now } = job;
  const own = asRecord(template["status"]);
  if (isFinished(own) || reports.every(({ status }) => status === undefined) && own["startTime"] === undefined) return;
  const times = (field: string) => reports.map(({ status }) => text(status?.[field])).filter((time) => time).sort();
  const ever = (count: "succeeded" | "failed") => total(job, count) + sum(jobShares.map((share) => share[count] ?? 0));
  const succeeded = ever("succeeded");
  const failed = Math.max(ever("failed"), numberOrZero(own["failed"]));
  const only = reports.length === 1 ? reports[0]?.status : undefined;
  const counts = omitUndefined({
    startTime: own["startTime"] ?? times("startTime")[0],
    succeeded: Math.max(succeeded, numberOrZero(own["succeeded"])),
    failed,
    completedIndexes: only?.["completedIndexes"],
    failedIndexes: only?.["failedIndexes"],
  });
  const conditions = (...updates: NewCondition[]) =>
    setConditions(items(own["conditions"]) as readonly Condition[], [...suspension(job), ...updates], now);
  const reached = (outcome: Outcome, ...types: string[]) =>
    conditions(...types.map((type): NewCondition => ({ type, status: "True", ...outcome })));
  const running = { ...counts, active: total(job, "active"), ready: total(job, "ready") };
  const isIdle = running.active === 0 && counts.startTime !== undefined;

  const failure = failureOf(job, failed);
  if (failure !== undefined) {
    // The hub suspends the other members of a divided Job, and waits until their pods have stopped.
    return isIdle && unfinished(job).every(({ status }) => isConditionTrue(status, "Suspended"))
      ? { ...counts, conditions: reached(failure, "FailureTarget", "Failed") }
      : { ...running, conditions: reached(failure, "FailureTarget") };
  }
  if (!isIdle || !hasSucceeded(job, succeeded)) return { ...running, conditions: conditions() };
  const { reason = "CompletionsReached", message = "Reached expected number of succeeded pods" } = conditionIn(
    only,
    "Complete",
  );
  return {
    ...counts,
    completionTime: [...times("completionTime").slice(-1), text(counts.startTime)].sort()[1] ?? formatTime(now),
    conditions: reached({ reason: text(reason), message: text(message) }, "SuccessCriteriaMet", "Complete"),
  };
}

function total({ reports }: JobReports, field: string): number {
  return sum(reports.map(({ status }) => numberOrZero(status?.[field])));
}

function unfinished({ reports }: JobReports): MemberReport[] {
  return reports.filter(({ isTarget, status }) => isTarget && !isFinished(status));
}

function suspension(job: JobReports): NewCondition[] {
  const { spec, status: own } = job.template;
  const members = unfinished(job);
  const isSuspended = asRecord(spec)["suspend"] === true && members.length > 0 &&
    members.every(({ status }) => isConditionTrue(status, "Suspended"));
  if (isSuspended) return [{ type: "Suspended", status: "True", reason: "JobSuspended", message: "Job suspended" }];
  return isConditionTrue(own, "Suspended")
    ? [{ type: "Suspended", status: "False", reason: "JobResumed", message: "Job resumed" }]
    : [];
}

/** A divided Job fails with its first member or by the sum of its failures. Duplicates all run to their own end. */
function failureOf(job: JobReports, failures: number): Outcome | undefined {
  const { template, reports, isDivided } = job;
  const { status, reason, message } = conditionIn(template["status"], "FailureTarget");
  if (status === "True") return { reason: text(reason), message: text(message) };
  const failed = reports.find((each) => (isDivided || each.isTarget) && isConditionTrue(each.status, "Failed"));
  if (failed !== undefined && (isDivided || unfinished(job).length === 0)) {
    const reason = text(conditionIn(failed.status, "Failed")["reason"]);
    return { reason, message: `The Job has failed in ${failed.clusterName}` };
  }
  const { backoffLimit } = asRecord(template["spec"]);
  return isDivided && (job.jobShares ?? reports).length > 1 && typeof backoffLimit === "number" &&
      failures > backoffLimit
    ? { reason: "BackoffLimitExceeded", message: "Job has reached the specified backoff limit" }
    : undefined;
}

function hasSucceeded(job: JobReports, succeeded: number): boolean {
  const { template, reports, isDivided, jobShares } = job;
  const { completions = 1, completionMode, successPolicy } = asRecord(template["spec"]);
  const targets = reports.filter(({ isTarget }) => isTarget);
  if (unfinished(job).length > 0) return false;
  if (isDivided && completionMode === "Indexed" && (jobShares ?? reports).length > 1) return false;
  if (succeeded >= numberOrZero(completions)) return true;
  // A success policy, or an override of a duplicate, ends a Job with fewer successes.
  return targets.length > 0 && targets.every(({ applied }) => applied) && (!isDivided || successPolicy !== undefined);
}
