/** Jobs and CronJobs. @see kubernetes pkg/apis/batch/v1/defaults.go, validation, pkg/registry/batch/job/strategy.go */
import { isTimeZone, parseSchedule } from "../cron.ts";
import { type FieldError, forbidden, invalid, notSupported, required } from "../field_errors.ts";
import type { CronJob, Job, JobSpec, PodTemplateSpec } from "../gen/types.ts";
import { clone, dig, items, type Json, record, text, whole } from "../json_value.ts";
import { matchesLabelSelector, validateLabelSelector } from "../labels.ts";
import { cronJobs, jobs } from "../resources.ts";
import { nonNegative, oneOf, unset } from "../rules/common.ts";
import { specOf } from "../rules/generic.ts";
import { immutable } from "../rules/meta.ts";
import { defaultPodTemplate } from "../rules/pod_defaults.ts";
import { validatePodTemplate } from "../rules/pod_spec.ts";
import { age, nameOf, orElse, templateCells, templateColumns } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { humanDuration, since } from "../table/duration.ts";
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
  rules: {
    generationOf: ["spec"],
    setDefaults(job) {
      const spec = specOf(job);
      if (spec.completions === undefined && spec.parallelism === undefined) spec.completions = 1;
      spec.parallelism ??= 1;
      spec.backoffLimit ??= spec.backoffLimitPerIndex === undefined ? 6 : maxInt32;
      if (unset(spec.completionMode)) spec.completionMode = "NonIndexed";
      spec.suspend ??= false;
      if (unset(spec.podReplacementPolicy)) {
        spec.podReplacementPolicy = spec.podFailurePolicy === undefined ? "TerminatingOrFailed" : "Failed";
      }
      for (const rule of spec.podFailurePolicy?.rules ?? []) {
        for (const pattern of rule.onPodConditions ?? []) if (unset(pattern.status)) pattern.status = "True";
      }
      const labels = spec.template?.metadata?.labels;
      if (labels !== undefined && Object.keys(job.metadata?.labels ?? {}).length === 0) {
        job.metadata = { ...job.metadata, labels: { ...labels } };
      }
      defaultPodTemplate(spec.template);
    },
    check(object) {
      const spec = specOf(object);
      const errors = validateJobSpec(spec, "spec");
      if (spec.selector === undefined) errors.push(required("spec.selector"));
      else errors.push(...validateLabelSelector(spec.selector, "spec.selector"));
      const sound = spec.selector !== undefined && validateLabelSelector(spec.selector, "").length === 0;
      if (sound && !matchesLabelSelector(spec.selector, spec.template?.metadata?.labels)) {
        const labels = spec.template?.metadata?.labels ?? {};
        errors.push(invalid("spec.template.metadata.labels", labels, "`selector` does not match template `labels`"));
      }
      return errors;
    },
    checkUpdate(next, old) {
      const now = specOf(next);
      const before = specOf({ ...old });
      const errors = [
        "selector",
        "completionMode",
        "podFailurePolicy",
        "backoffLimitPerIndex",
        "managedBy",
        "successPolicy",
      ]
        .flatMap((name) =>
          immutable((now as Record<string, unknown>)[name], (before as Record<string, unknown>)[name], `spec.${name}`)
        );
      errors.push(...immutable(fixedTemplate(now, old), fixedTemplate(before, old), "spec.template"));
      // Indexed jobs grow and shrink by both numbers together.
      const elastic = now.completionMode === "Indexed" && now.completions === now.parallelism;
      if (!elastic) errors.push(...immutable(now.completions, before.completions, "spec.completions"));
      return errors;
    },
    /** Pods are found by the Job's own uid, unless the author asks for a selector of his own. */
    prepareForCreate(object) {
      const { template, manualSelector, ...spec } = specOf(object);
      if (manualSelector === true || template === undefined) return;
      const uid = object.metadata?.uid ?? "";
      const name = object.metadata?.name ?? "";
      const own = {
        "controller-uid": uid,
        "batch.kubernetes.io/controller-uid": uid,
        "job-name": name,
        "batch.kubernetes.io/job-name": name,
      };
      const labels = { ...template.metadata?.labels, ...own };
      object.spec = {
        ...spec,
        ...(manualSelector === undefined ? {} : { manualSelector }),
        selector: {
          ...spec.selector,
          matchLabels: { ...spec.selector?.matchLabels, "batch.kubernetes.io/controller-uid": uid },
        },
        template: { ...template, metadata: { ...template.metadata, labels } },
      };
    },
  },
  printer: {
    columns: columns("Name", "Status", "Completions", "Duration", "Age", ...templateColumns),
    cells: (
      it,
      now,
    ) => [nameOf(it), jobState(it), completions(it), duration(it, now), age(it, now), ...templateCells(it)],
  },
  fields: (it) => ({ "status.successful": String(dig(it, "status", "succeeded") ?? 0) }),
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
    generationOf: ["spec"],
    setDefaults(object) {
      const spec = specOf(object);
      if (unset(spec.concurrencyPolicy)) spec.concurrencyPolicy = "Allow";
      spec.suspend ??= false;
      spec.successfulJobsHistoryLimit ??= 3;
      spec.failedJobsHistoryLimit ??= 1;
      defaultPodTemplate(spec.jobTemplate?.spec?.template);
    },
    check(cron) {
      const spec = specOf(cron);
      const errors: FieldError[] = [];
      const name = cron.metadata?.name ?? "";
      if (name.length > cronNameMax) {
        errors.push(invalid("metadata.name", name, `must be no more than ${cronNameMax} characters`));
      }
      if (!unset(spec.schedule)) errors.push(...validateSchedule(spec.schedule));
      errors.push(...validateTimeZone(spec.timeZone));
      errors.push(...nonNegative(spec.startingDeadlineSeconds, "spec.startingDeadlineSeconds"));
      errors.push(...oneOf(spec.concurrencyPolicy, "spec.concurrencyPolicy", ["Allow", "Forbid", "Replace"]));
      errors.push(...nonNegative(spec.successfulJobsHistoryLimit, "spec.successfulJobsHistoryLimit"));
      errors.push(...nonNegative(spec.failedJobsHistoryLimit, "spec.failedJobsHistoryLimit"));
      const job = spec.jobTemplate?.spec;
      errors.push(...validateJobSpec(job ?? {}, "spec.jobTemplate.spec"));
      if (job?.manualSelector === true) {
        errors.push(forbidden("spec.jobTemplate.spec.manualSelector", "must not be set to true"));
      }
      return errors;
    },
  },
  printer: {
    columns: columns(
      "Name",
      "Schedule",
      "Timezone",
      "Suspend",
      "Active#",
      "Last Schedule",
      "Age",
      ...templateColumns,
    ),
    cells: (it, now) => {
      const spec = record(it["spec"]);
      const last = text(dig(it, "status", "lastScheduleTime"));
      const suspend = spec["suspend"];
      return [
        nameOf(it),
        text(spec["schedule"]),
        orElse(spec["timeZone"], "<none>"),
        suspend === undefined ? "<unset>" : suspend === true ? "True" : "False",
        items(dig(it, "status", "active")).length,
        last === "" ? "<none>" : since(last, now),
        age(it, now),
        ...templateCells(record(spec["jobTemplate"])),
      ];
    },
  },
});

const maxInt32 = 2_147_483_647;

/** A CronJob appends eleven characters to its name. */
const cronNameMax = 52;

/** A suspended Job without pods may be told where to run, and with what. */
function fixedTemplate(spec: Partial<JobSpec>, old: Job): PodTemplateSpec | undefined {
  const template = spec.template;
  const { startTime, active = 0, conditions = [] } = old.status ?? {};
  const rests = startTime === undefined ||
    (active === 0 && conditions.some(({ type, status }) => type === "Suspended" && status === "True"));
  if (template === undefined || old.spec?.suspend !== true || !rests) return template;
  const copy = clone(template);
  delete copy.metadata?.labels;
  delete copy.metadata?.annotations;
  delete copy.spec?.affinity;
  delete copy.spec?.nodeSelector;
  delete copy.spec?.tolerations;
  delete copy.spec?.schedulingGates;
  for (const container of [...copy.spec?.containers ?? [], ...copy.spec?.initContainers ?? []]) {
    delete container.resources;
  }
  return copy;
}

function validateJobSpec(spec: Partial<JobSpec>, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const counts = [
    "parallelism",
    "completions",
    "activeDeadlineSeconds",
    "backoffLimit",
    "ttlSecondsAfterFinished",
    "backoffLimitPerIndex",
    "maxFailedIndexes",
  ] as const;
  for (const name of counts) errors.push(...nonNegative(spec[name], `${path}.${name}`));
  if (spec.completionMode !== undefined) {
    errors.push(...oneOf(spec.completionMode, `${path}.completionMode`, ["Indexed", "NonIndexed"]));
    if (spec.completionMode === "Indexed" && spec.completions === undefined) {
      errors.push(required(`${path}.completions`, "when completion mode is Indexed"));
    }
  }
  if (spec.template === undefined) return [...errors, required(`${path}.template`)];
  errors.push(...validatePodTemplate(spec.template, `${path}.template`));
  const policy = spec.template.spec?.restartPolicy ?? "";
  const at = `${path}.template.spec.restartPolicy`;
  if (policy === "" || policy === "Always") errors.push(required(at, 'valid values: "OnFailure", "Never"'));
  else if (policy !== "OnFailure" && policy !== "Never") errors.push(notSupported(at, policy, ["OnFailure", "Never"]));
  return errors;
}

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

function jobState(job: Json): string {
  const has = (type: string) =>
    items(dig(job, "status", "conditions")).map(record).some((it) => it["type"] === type && it["status"] === "True");
  if (has("Complete")) return "Complete";
  if (has("Failed")) return "Failed";
  if (text(dig(job, "metadata", "deletionTimestamp")) !== "") return "Terminating";
  return ["Suspended", "FailureTarget", "SuccessCriteriaMet"].find(has) ?? "Running";
}

function completions(job: Json): string {
  const spec = record(job["spec"]);
  const done = whole(dig(job, "status", "succeeded"));
  if (typeof spec["completions"] === "number") return `${done}/${spec["completions"]}`;
  const parallelism = whole(spec["parallelism"]);
  return parallelism > 1 ? `${done}/1 of ${parallelism}` : `${done}/1`;
}

function duration(job: Json, now: number): string {
  const started = text(dig(job, "status", "startTime"));
  const ended = text(dig(job, "status", "completionTime"));
  if (started === "") return "";
  return humanDuration((ended === "" ? now : Date.parse(ended)) - Date.parse(started));
}

/** From so many on, a status that lists the indexes may not hold them all. */
const manyCompletions = 100_000;
const manyAtOnce = 10_000;

function jobWarnings(spec: JobSpec | undefined, path: string): string[] {
  const { completionMode, completions = 0, parallelism = 0 } = spec ?? {};
  const isHuge = completionMode === "Indexed" && completions > manyCompletions && parallelism > manyAtOnce;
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
