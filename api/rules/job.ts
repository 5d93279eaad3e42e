/** Defaulting, selector generation and update validation for Jobs. */
import { type FieldError, invalid, required } from "../field_errors.ts";
import type { Job, JobSpec, PodTemplateSpec } from "../gen/types.ts";
import { clone, equalJson } from "../json_value.ts";
import { matchesLabelSelector, validateLabelSelector } from "../labels.ts";
import { dns1123LabelProblems } from "../names.ts";
import { ensureSpec } from "./generic.ts";
import { validateJobSpec } from "./job_spec.ts";
import { validateJobStatus } from "./job_status.ts";
import { validateImmutable } from "./meta.ts";
import { setPodTemplateDefaults } from "./pod_defaults.ts";
import type { SchemaRuleOptions } from "./schema_rules.ts";
import { isUsableSelector, selectorMismatchError } from "./workloads.ts";
import type { Features } from "../versions/mod.ts";

const maxInt32 = 2_147_483_647;
const uidLabel = "batch.kubernetes.io/controller-uid";

export const jobRules: SchemaRuleOptions<Job> = {
  generationOf: ["spec"],
  setDefaults(job) {
    const spec = ensureSpec(job);
    if (spec.completions === undefined && spec.parallelism === undefined) spec.completions = 1;
    spec.parallelism ??= 1;
    spec.backoffLimit ??= spec.backoffLimitPerIndex === undefined ? 6 : maxInt32;
    spec.completionMode ??= "NonIndexed";
    spec.suspend ??= false;
    spec.manualSelector ??= false;
    spec.podReplacementPolicy ??= spec.podFailurePolicy === undefined ? "TerminatingOrFailed" : "Failed";
    setJobTemplateDefaults(spec);
    inheritLabels(job);
  },
  /** Generates a selector and pod labels from the Job's UID, unless `manualSelector` is set. */
  prepareForCreate(job) {
    const { spec } = job;
    if (spec === undefined || spec.manualSelector === true) return;
    // Modify in place: a Job that inherited its template's labels shares the map, so it gets these labels too.
    const labels = (spec.template.metadata ??= {}).labels ??= {};
    for (const [key, value] of Object.entries(generatedLabels(job))) labels[key] ??= value;
    spec.selector = {
      ...spec.selector,
      matchLabels: { [uidLabel]: job.metadata?.uid ?? "", ...spec.selector?.matchLabels },
    };
  },
  check(job, old, { features }) {
    const { metadata, spec } = job;
    if (spec === undefined) return [required("spec")];
    const errors = [...validateJobSpec(spec, "spec", features), ...validateSelector(spec)];
    const lastHostname = `${metadata?.name ?? ""}-${(spec.completions ?? 0) - 1}`;
    if (
      spec.completionMode === "Indexed" && (spec.completions ?? 0) > 0 && dns1123LabelProblems(lastHostname).length > 0
    ) {
      errors.push(
        invalid(
          "metadata.name",
          metadata?.name ?? "",
          `will not able to create pod with invalid DNS label: ${lastHostname}`,
        ),
      );
    }
    return spec.manualSelector === true || spec.selector === undefined
      ? errors
      : [...errors, ...validateGenerated(job, spec, old)];
  },
  checkUpdate({ spec }, old, { features }) {
    const before = old.spec;
    if (spec === undefined || before === undefined) return [];
    const immutableFields = [
      "selector",
      "completionMode",
      "podFailurePolicy",
      "backoffLimitPerIndex",
      "managedBy",
      "successPolicy",
    ] as const;
    return [
      ...validateCompletionsUpdate(spec, before),
      ...immutableFields.flatMap((name) => validateImmutable(spec[name], before[name], `spec.${name}`)),
      ...equalJson(immutableTemplate(spec, old, features), immutableTemplate(before, old, features))
        ? []
        : validateImmutable(spec.template, before.template, "spec.template"),
    ];
  },
  checkStatus: validateJobStatus,
};

export function setJobTemplateDefaults({ podFailurePolicy, template }: Partial<JobSpec>): void {
  for (const rule of podFailurePolicy?.rules ?? []) {
    for (const pattern of rule.onPodConditions ?? []) pattern.status ||= "True";
  }
  setPodTemplateDefaults(template);
}

function inheritLabels(job: Job): void {
  const labels = job.spec?.template.metadata?.labels;
  if (labels !== undefined) (job.metadata ??= {}).labels ??= labels;
}

function generatedLabels({ metadata: { name = "", uid = "" } = {} }: Job): Record<string, string> {
  return { "controller-uid": uid, [uidLabel]: uid, "job-name": name, "batch.kubernetes.io/job-name": name };
}

function validateGenerated(job: Job, { template, selector }: JobSpec, old: Job | undefined): FieldError[] {
  const labels = template.metadata?.labels;
  const expected = generatedLabels(job);
  // Jobs created before the `batch.kubernetes.io/` labels existed are not required to have them.
  const needsPrefixed = old === undefined || old.spec?.template.metadata?.labels?.[uidLabel] !== undefined;
  const errors = Object.entries(expected).filter(([key, value]) =>
    labels?.[key] !== value && (needsPrefixed || !key.includes("/"))
  )
    .map(([key, value]) => {
      const at = `spec.template.metadata.labels[${key}]`;
      const detail = `must be '${value}'`;
      return labels?.[key] === undefined ? required(at, detail) : invalid(at, labels, detail);
    });
  if (!isUsableSelector(selector) || matchesLabelSelector(selector, expected)) return errors;
  return [...errors, invalid("spec.selector", selector, "`selector` not auto-generated")];
}

function validateSelector({ selector, template }: JobSpec): FieldError[] {
  const errors = selector === undefined
    ? [required("spec.selector")]
    : validateLabelSelector(selector, "spec.selector");
  const labels = template.metadata?.labels;
  return isUsableSelector(selector) && !matchesLabelSelector(selector, labels)
    ? [...errors, selectorMismatchError(labels, "spec.template")]
    : errors;
}

/** Allows `completions` to change only for an Indexed Job, and only to the same value as `parallelism`. */
function validateCompletionsUpdate({ completionMode, completions, parallelism }: JobSpec, old: JobSpec): FieldError[] {
  if (completionMode !== "Indexed") return validateImmutable(completions, old.completions, "spec.completions");
  if (completions === undefined || completions === old.completions || completions === parallelism) return [];
  return [invalid("spec.completions", completions, "can only be modified in tandem with spec.parallelism")];
}

/** Returns the template's immutable part. A suspended Job without pods may change placement and resources. */
function immutableTemplate({ template }: JobSpec, old: Job, features: Features): PodTemplateSpec {
  const { startTime, active = 0, conditions = [] } = old.status ?? {};
  const isInactive = startTime === undefined || features.has("MutableSchedulingDirectivesForSuspendedJobs") &&
      (active === 0 && conditions.some(({ type, status }) => type === "Suspended" && status === "True"));
  if (old.spec?.suspend !== true || !isInactive) return template;
  const copy = clone(template);
  delete copy.metadata?.labels;
  delete copy.metadata?.annotations;
  delete copy.spec?.nodeSelector;
  delete copy.spec?.tolerations;
  delete copy.spec?.schedulingGates;
  delete (copy.spec ? copy.spec.affinity ??= {} : {}).nodeAffinity;
  if (!features.has("MutablePodResourcesForSuspendedJobs")) return copy;
  for (const container of [...copy.spec?.containers ?? [], ...copy.spec?.initContainers ?? []]) {
    delete container.resources?.limits;
    delete container.resources?.requests;
  }
  return copy;
}
