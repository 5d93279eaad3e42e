/** Validates a Job's status, which an external controller may write (`spec.managedBy`). @see KEP-4368 */
import { hasCondition } from "../conditions.ts";
import { duplicate, type FieldError, invalid, invalidWithoutValue, required } from "../field_errors.ts";
import type { Job, JobStatus } from "../gen/types.ts";
import { duplicateDetector, validateEach, validateNonNegative } from "./common.ts";
import { parseIntervals } from "./job_indexes.ts";

export function validateJobStatus(job: Job, old: Job): FieldError[] {
  return [
    ...validateCounts(job, old),
    ...validateIndexes(job),
    ...conditionProblems(job, old).map((problem) => invalidWithoutValue("status.conditions", problem)),
    ...validateTimes(job, old),
    ...hasCondition(job, "Complete") || hasCondition(job, "Failed") ? validateFinished(job) : [],
  ];
}

function validateCounts({ spec, status = {} }: Job, old: Job): FieldError[] {
  const isRepeat = duplicateDetector();
  const errors = [
    ...(["active", "succeeded", "failed", "ready", "terminating"] as const).flatMap((name) =>
      validateNonNegative(status[name], `status.${name}`)
    ),
    ...(["succeeded", "failed"] as const).flatMap((list) =>
      validateEach(
        status.uncountedTerminatedPods?.[list],
        `status.uncountedTerminatedPods.${list}`,
        (uid, at) => uid === "" ? [invalid(at, uid, "must not be empty")] : isRepeat(uid) ? [duplicate(at, uid)] : [],
      )
    ),
  ];
  // Scaling down an elastic Indexed Job removes indexes, so `succeeded` may decrease.
  const isElastic = spec?.completionMode === "Indexed" && spec.completions === spec.parallelism;
  for (const name of isElastic ? ["failed"] as const : ["failed", "succeeded"] as const) {
    const count = status[name] ?? 0;
    if (count < (old.status?.[name] ?? 0)) {
      errors.push(invalid(`status.${name}`, count, `cannot decrease the ${name} counter`));
    }
  }
  if (status.ready !== undefined && status.ready > (status.active ?? 0)) {
    errors.push(invalid("status.ready", status.ready, "cannot set more ready pods than active"));
  }
  return errors;
}

function validateIndexes({ spec, status = {} }: Job): FieldError[] {
  const errors: FieldError[] = [];
  const refuse = (field: keyof JobStatus, detail: string) =>
    errors.push(invalid(`status.${field}`, status[field], detail));
  if (status.completedIndexes !== undefined && spec?.completionMode !== "Indexed") {
    refuse("completedIndexes", "cannot set non-empty completedIndexes when non-indexed completion mode");
  }
  if (status.failedIndexes !== undefined && spec?.backoffLimitPerIndex === undefined) {
    refuse("failedIndexes", "cannot set non-null failedIndexes when backoffLimitPerIndex is null");
  }
  const completions = spec?.completions;
  if (completions === undefined) return errors;
  const intervals = (["completedIndexes", "failedIndexes"] as const).flatMap((field) => {
    if (field === "failedIndexes" && spec?.backoffLimitPerIndex === undefined) return [];
    const parsed = parseIntervals(status[field] ?? "", completions);
    if (typeof parsed !== "string") return parsed;
    refuse(field, `error parsing ${field}: ${parsed}`);
    return [];
  }).sort(([a], [b]) => a - b);
  const overlap = intervals.find(([first], i) => first <= (intervals[i - 1]?.[1] ?? -1));
  if (overlap !== undefined) {
    refuse("failedIndexes", `failedIndexes and completedIndexes overlap at index: ${overlap[0]}`);
  }
  return errors;
}

function conditionProblems(job: Job, old: Job): string[] {
  const [complete, failed, target, met] = ["Complete", "Failed", "FailureTarget", "SuccessCriteriaMet"].map((type) =>
    hasCondition(job, type)
  );
  const rules: [boolean | undefined, string][] = [
    [complete && failed, "cannot set Complete=True and Failed=true conditions"],
    [complete && target, "cannot set Complete=True and FailureTarget=true conditions"],
    [failed && !target, "cannot set Failed=True condition without the FailureTarget=true condition"],
    [complete && !met, "cannot set Complete=True condition without the SuccessCriteriaMet=true condition"],
    [met && failed, "cannot set SuccessCriteriaMet=True and Failed=true conditions"],
    [met && target, "cannot set SuccessCriteriaMet=True and FailureTarget=true conditions"],
    [
      complete && !met && job.spec?.successPolicy !== undefined,
      "cannot set Complete=True for Job with SuccessPolicy unless SuccessCriteriaMet=True",
    ],
    [!met && hasCondition(old, "SuccessCriteriaMet"), "cannot disable the SuccessCriteriaMet=True condition"],
    [
      met && hasCondition(old, "Complete") && !hasCondition(old, "SuccessCriteriaMet"),
      "cannot set SuccessCriteriaMet=True for Job already has Complete=true conditions",
    ],
    ...["Failed", "Complete", "FailureTarget"].map((
      type,
    ): [boolean, string] => [
      hasCondition(old, type) && !hasCondition(job, type),
      `cannot disable the terminal ${type}=True condition`,
    ]),
  ];
  return rules.flatMap(([broken, problem]) => broken ? [problem] : []);
}

function validateTimes(job: Job, old: Job): FieldError[] {
  const { startTime, completionTime } = job.status ?? {};
  const before = old.status ?? {};
  const path = "status.completionTime";
  const errors: FieldError[] = [];
  if (completionTime === undefined) {
    if (hasCondition(job, "Complete")) errors.push(required(path, "completionTime is required for Complete jobs"));
  } else {
    if (!hasCondition(job, "Complete")) {
      errors.push(invalid(path, completionTime, "cannot set completionTime when there is no Complete=True condition"));
    }
    if (completionTime < (startTime ?? "")) {
      errors.push(invalid(path, completionTime, "must be equal to or after `startTime`"));
    }
    if (completionTime !== (before.completionTime ?? completionTime)) {
      errors.push(invalid(path, completionTime, "field is immutable"));
    }
  }
  const mayRestart = job.spec?.suspend === true || hasCondition(old, "Suspended");
  if (before.startTime !== undefined && startTime !== before.startTime && !mayRestart) {
    errors.push(required("status.startTime", "startTime cannot be removed for unsuspended job"));
  }
  return errors;
}

function validateFinished({ spec, status = {} }: Job): FieldError[] {
  const errors = (["active", "terminating"] as const).filter((name) => (status[name] ?? 0) > 0)
    .map((name) => invalid(`status.${name}`, status[name], `${name}>0 is invalid for finished job`));
  if (status.startTime === undefined && !(spec?.suspend === true && spec.completions === 0)) {
    errors.push(required("status.startTime", "startTime is required for finished job"));
  }
  const uncounted = status.uncountedTerminatedPods;
  if ((uncounted?.succeeded ?? uncounted?.failed) !== undefined) {
    errors.push(invalid("status.uncountedTerminatedPods", uncounted, "must be empty for finished job"));
  }
  return errors;
}
