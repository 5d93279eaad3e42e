/** Jobs and CronJobs. @see kubernetes pkg/apis/batch/v1/defaults.go, validation, pkg/registry/batch/job/strategy.go */
import { isTimeZone, parseSchedule } from "../cron.ts";
import { type FieldError, invalid, notSupported, required } from "../field_errors.ts";
import type { CronJob, Job, JobSpec } from "../gen/types.ts";
import { asRecord, getPath, items, type Json, numberOrZero, text } from "../json_value.ts";
import { cronJobs, jobs } from "../resources.ts";
import { oneOf, unset, validateNonNegative, validateRequired } from "../rules/common.ts";
import { ensureSpec } from "../rules/generic.ts";
import { jobRules, setJobTemplateDefaults } from "../rules/job.ts";
import { completionsSoftLimit, highCompletionsParallelismMax, validateJobSpec } from "../rules/job_spec.ts";
import { age, nameOf, templateCells, templateColumns, textOrPlaceholder } from "../table/cells.ts";
import { columns, type Printer } from "../table/columns.ts";
import { formatAge, humanDuration } from "../table/duration.ts";
import { jobTemplate } from "./examples.ts";
import { templateWarnings } from "../warnings/pod.ts";
import { hostnameWarnings, isNewGeneration } from "../warnings/common.ts";
import { defineKind } from "./kind.ts";

export const job = defineKind<Job>(jobs, {
  example: { spec: { template: jobTemplate } },
  orphans: {
    warning: "child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove " +
      "them or set propagationPolicy=Orphan to suppress this warning",
  },
  warnings: (next, old) => [
    ...(old === null ? hostnameWarnings(next) : []),
    ...(isNewGeneration(next, old) ? jobWarnings(next.spec, "spec") : []),
  ],
  rules: jobRules,
  printer: jobPrinter("SuccessCriteriaMet"),
  printerOf: (features) => features.has("jobTableShowsSuccessCriteria") ? undefined : jobPrinter(),
  fields: (it) => ({ "status.successful": String(getPath(it, "status", "succeeded") ?? 0) }),
});

export const cronJob = defineKind<CronJob>(cronJobs, {
  example: { spec: { schedule: "*/5 * * * *", jobTemplate: { spec: { template: jobTemplate } } } },
  warnings: (next, old) => [
    ...(old === null ? hostnameWarnings(next) : []),
    ...(isNewGeneration(next, old) ? jobWarnings(next.spec?.jobTemplate.spec, "spec.jobTemplate.spec") : []),
    ...(next.spec?.schedule.includes("TZ") === true
      ? [
        "cannot use TZ or CRON_TZ in spec.schedule, use timeZone instead, see " +
        "https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/#time-zones for more details",
      ]
      : []),
  ],
  rules: {
    anyGenerateName: true,
    generationOf: ["spec"],
    setDefaults(object) {
      const spec = ensureSpec(object);
      if (unset(spec.concurrencyPolicy)) spec.concurrencyPolicy = "Allow";
      spec.suspend ??= false;
      spec.successfulJobsHistoryLimit ??= 3;
      spec.failedJobsHistoryLimit ??= 1;
      setJobTemplateDefaults(spec.jobTemplate?.spec ?? {});
    },
    check(cron, old, { features }) {
      const spec = ensureSpec(cron);
      const errors: FieldError[] = [];
      const name = cron.metadata?.name ?? "";
      if (old === undefined && name.length > cronNameMax) {
        errors.push(invalid("metadata.name", name, `must be no more than ${cronNameMax} characters`));
      }
      errors.push(...validateRequired(spec.schedule, "spec.schedule", validateSchedule));
      errors.push(...validateTimeZone(spec.timeZone));
      errors.push(...validateNonNegative(spec.startingDeadlineSeconds, "spec.startingDeadlineSeconds"));
      errors.push(...oneOf(spec.concurrencyPolicy, "spec.concurrencyPolicy", ["Allow", "Forbid", "Replace"]));
      errors.push(...validateNonNegative(spec.successfulJobsHistoryLimit, "spec.successfulJobsHistoryLimit"));
      errors.push(...validateNonNegative(spec.failedJobsHistoryLimit, "spec.failedJobsHistoryLimit"));
      const job = spec.jobTemplate?.spec;
      if (job === undefined) return [...errors, required("spec.jobTemplate.spec")];
      errors.push(...validateJobSpec(job, "spec.jobTemplate.spec", features));
      if (job.selector !== undefined) {
        errors.push(invalid("spec.jobTemplate.spec.selector", job.selector, "`selector` will be auto-generated"));
      }
      if (job.manualSelector === true) {
        errors.push(notSupported("spec.jobTemplate.spec.manualSelector", true, ["nil", "false"]));
      }
      return errors;
    },
  },
  printer: {
    columns: columns(
      "Name",
      "Schedule",
      "Timezone",
      "Suspend?",
      "Active#",
      "Last Schedule",
      "Age",
      ...templateColumns,
    ),
    cells: (it, now) => {
      const spec = asRecord(it["spec"]);
      const last = text(getPath(it, "status", "lastScheduleTime"));
      const suspend = spec["suspend"];
      return [
        nameOf(it),
        text(spec["schedule"]),
        textOrPlaceholder(spec["timeZone"], "<none>"),
        suspend === undefined ? "<unset>" : suspend === true ? "True" : "False",
        items(getPath(it, "status", "active")).length,
        last === "" ? "<none>" : formatAge(last, now),
        age(it, now),
        ...templateCells(asRecord(spec["jobTemplate"])),
      ];
    },
  },
});

/** Leaves room for the 11 characters that a CronJob appends to name its Jobs. */
const cronNameMax = 52;

function validateSchedule(schedule: string): FieldError[] {
  if (schedule.includes("TZ")) {
    return [invalid("spec.schedule", schedule, "cannot use TZ or CRON_TZ in schedule, use timeZone field instead")];
  }
  const parsed = parseSchedule(schedule);
  return parsed.ok ? [] : [invalid("spec.schedule", schedule, parsed.message)];
}

function validateTimeZone(timeZone: string | undefined): FieldError[] {
  if (timeZone === undefined) return [];
  const problem = (text: string) => [invalid("spec.timeZone", timeZone, text)];
  if (timeZone === "") return problem("timeZone must be nil or non-empty string");
  if (timeZone.toLowerCase() === "local") {
    return problem("timeZone must be an explicit time zone as defined in https://www.iana.org/time-zones");
  }
  return isTimeZone(timeZone) ? [] : problem(`unknown time zone ${timeZone}`);
}

/** @param laterStates the conditions that only later versions show as a Job's status */
function jobPrinter(...laterStates: string[]): Printer {
  return {
    columns: columns("Name", "Status", "Completions", "Duration", "Age", ...templateColumns),
    cells: (
      it,
      now,
    ) => [
      nameOf(it),
      jobState(it, laterStates),
      completions(it),
      duration(it, now),
      age(it, now),
      ...templateCells(it),
    ],
  };
}

function jobState(job: Json, laterStates: readonly string[]): string {
  const has = (type: string) =>
    items(getPath(job, "status", "conditions")).map(asRecord).some((it) =>
      it["type"] === type && it["status"] === "True"
    );
  if (has("Complete")) return "Complete";
  if (has("Failed")) return "Failed";
  if (text(getPath(job, "metadata", "deletionTimestamp")) !== "") return "Terminating";
  return ["Suspended", "FailureTarget", ...laterStates].find(has) ?? "Running";
}

function completions(job: Json): string {
  const spec = asRecord(job["spec"]);
  const done = numberOrZero(getPath(job, "status", "succeeded"));
  if (typeof spec["completions"] === "number") return `${done}/${spec["completions"]}`;
  const parallelism = numberOrZero(spec["parallelism"]);
  return parallelism > 1 ? `${done}/1 of ${parallelism}` : `${done}/1`;
}

function duration(job: Json, now: number): string {
  const started = text(getPath(job, "status", "startTime"));
  const ended = text(getPath(job, "status", "completionTime"));
  if (started === "") return "";
  return humanDuration((ended === "" ? now : Date.parse(ended)) - Date.parse(started));
}

function jobWarnings(spec: JobSpec | undefined, path: string): string[] {
  const { completionMode, completions = 0, parallelism = 0 } = spec ?? {};
  const isHuge = completionMode === "Indexed" && completions > completionsSoftLimit &&
    parallelism > highCompletionsParallelismMax;
  return [
    ...(isHuge
      ? [
        `${path}: In Indexed Jobs with a number of completions higher than 10^5 and a parallelism higher than 10^4, ` +
        "Kubernetes might not be able to track completedIndexes when a big number of indexes fail",
      ]
      : []),
    ...templateWarnings(spec?.template, `${path}.template`),
  ];
}
