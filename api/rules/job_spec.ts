/** Validates a JobSpec in a Job or in a CronJob's template. */
import { duplicate, type FieldError, invalid, invalidWithoutValue, notSupported, required } from "../field_errors.ts";
import type {
  JobSpec,
  PodFailurePolicyOnExitCodesRequirement,
  PodFailurePolicyRule,
  SuccessPolicyRule,
} from "../gen/types.ts";
import { quote } from "../go_text.ts";
import {
  duplicateDetector,
  each,
  maxBytes,
  maxItems,
  validateDomainPrefixedPath,
  validateEach,
  validateNonNegative,
  validateOptionalOneOf,
  validateQualifiedName,
  validateRequired,
} from "./common.ts";
import { parseIntervals } from "./job_indexes.ts";
import { validatePodTemplate } from "./pod_spec.ts";
import type { Features } from "../versions/mod.ts";

/** Above these counts, the list of indexes may not fit in the status. */
export const completionsSoftLimit = 100_000;
export const highCompletionsParallelismMax = 10_000;
const rulesMax = 20;

const counts = [
  "parallelism",
  "completions",
  "activeDeadlineSeconds",
  "backoffLimit",
  "ttlSecondsAfterFinished",
  "backoffLimitPerIndex",
  "maxFailedIndexes",
] as const;

export function validateJobSpec(spec: JobSpec, path: string, features: Features): FieldError[] {
  const { managedBy, podFailurePolicy: failure, template: { spec: pod } } = spec;
  const containerNames = new Set([...pod?.containers ?? [], ...pod?.initContainers ?? []].map(({ name }) => name));
  const errors = [
    ...counts.flatMap((name) => validateNonNegative(spec[name], `${path}.${name}`)),
    ...validateOptionalOneOf(spec.completionMode, `${path}.completionMode`, ["NonIndexed", "Indexed"]),
    ...spec.completionMode === "Indexed" ? validateIndexed(spec, path) : validateUnindexed(spec, path),
    ...managedBy === undefined ? [] : validateRequired(managedBy, `${path}.managedBy`, validateDomainPrefixedPath),
    ...maxBytes(managedBy, 63, `${path}.managedBy`),
    ...maxItems(failure?.rules, rulesMax, `${path}.podFailurePolicy.rules`),
    ...validateEach(
      failure?.rules,
      `${path}.podFailurePolicy.rules`,
      (rule, at) => validateFailureRule(rule, spec, containerNames, at),
    ),
    ...validateOptionalOneOf(
      spec.podReplacementPolicy,
      `${path}.podReplacementPolicy`,
      failure ? ["Failed"] : ["Failed", "TerminatingOrFailed"],
    ),
    ...validatePodTemplate(spec.template, `${path}.template`, features),
    ...validateRestartPolicy(spec, `${path}.template.spec.restartPolicy`),
  ];
  if (spec.maxFailedIndexes !== undefined && spec.backoffLimitPerIndex === undefined) {
    errors.push(required(`${path}.backoffLimitPerIndex`, "when maxFailedIndexes is specified"));
  }
  return errors;
}

function validateRestartPolicy({ template, podFailurePolicy }: JobSpec, path: string): FieldError[] {
  const policy = template.spec?.restartPolicy ?? "Always";
  if (policy === "Always") return [required(path, 'valid values: "OnFailure", "Never"')];
  if (policy !== "OnFailure" && policy !== "Never") return [notSupported(path, policy, ["OnFailure", "Never"])];
  if (podFailurePolicy === undefined || policy === "Never") return [];
  return [invalid(path, policy, 'only "Never" is supported when podFailurePolicy is specified')];
}

function validateUnindexed(spec: JobSpec, path: string): FieldError[] {
  const isKnown = (spec.completionMode ?? "NonIndexed") === "NonIndexed";
  return (isKnown ? ["backoffLimitPerIndex", "maxFailedIndexes", "successPolicy"] as const : ["successPolicy"] as const)
    .filter((field) => spec[field] !== undefined)
    .map((field) => invalid(`${path}.${field}`, spec[field], "requires indexed completion mode"));
}

function validateIndexed(spec: JobSpec, path: string): FieldError[] {
  const { completions, parallelism = 0, maxFailedIndexes: failedMax, successPolicy } = spec;
  const errors: FieldError[] = [];
  const atMost = (field: "parallelism" | "maxFailedIndexes", limit: string | number, when = "") =>
    errors.push(invalid(`${path}.${field}`, spec[field], `must be less than or equal to ${limit}${when}`));
  if (completions === undefined) errors.push(required(`${path}.completions`, "when completion mode is Indexed"));
  if (parallelism > completionsSoftLimit) {
    atMost("parallelism", completionsSoftLimit, " when completion mode is Indexed");
  }
  if (failedMax !== undefined && failedMax > (completions ?? Infinity)) atMost("maxFailedIndexes", "completions");
  if (failedMax !== undefined && failedMax > completionsSoftLimit) atMost("maxFailedIndexes", completionsSoftLimit);
  if ((completions ?? 0) > completionsSoftLimit && spec.backoffLimitPerIndex !== undefined) {
    const when = ` when completions are above ${completionsSoftLimit} and used with backoff limit per index`;
    if (failedMax === undefined) {
      errors.push(
        required(`${path}.maxFailedIndexes`, `must be specified when completions is above ${completionsSoftLimit}`),
      );
    }
    if (parallelism > highCompletionsParallelismMax) atMost("parallelism", highCompletionsParallelismMax, when);
    if ((failedMax ?? 0) > highCompletionsParallelismMax) {
      atMost("maxFailedIndexes", highCompletionsParallelismMax, when);
    }
  }
  if (successPolicy === undefined) return errors;
  const at = `${path}.successPolicy.rules`;
  if (successPolicy.rules.length === 0) {
    errors.push(required(at, "at least one rules must be specified when the successPolicy is specified"));
  }
  return [
    ...errors,
    ...maxItems(successPolicy.rules, rulesMax, at),
    ...validateEach(successPolicy.rules, at, (rule, at) => validateSuccessRule(rule, completions ?? 0, at)),
  ];
}

function validateSuccessRule(rule: SuccessPolicyRule, completions: number, path: string): FieldError[] {
  const { succeededIndexes: text, succeededCount: count } = rule;
  if (text === undefined && count === undefined) {
    return [required(path, "at least one of succeededCount or succeededIndexes must be specified")];
  }
  const errors = maxBytes(text, 64 * 1024, `${path}.succeededIndexes`);
  const intervals = parseIntervals(text ?? "", completions);
  if (typeof intervals === "string") {
    errors.push(invalid(`${path}.succeededIndexes`, text, `error parsing succeededIndexes: ${intervals}`));
  }
  if (count === undefined) return errors;
  const total = typeof intervals === "string" ? 0 : intervals.reduce((sum, [first, last]) => sum + last - first + 1, 0);
  const limits = [
    ...count > completions ? [`${completions} (the number of specified completions)`] : [],
    ...text !== undefined && count > total
      ? [`${total} (the number of indexes in the specified succeededIndexes field)`]
      : [],
  ];
  return [
    ...errors,
    ...validateNonNegative(count, `${path}.succeededCount`),
    ...each(limits.map((limit) => `must be less than or equal to ${limit}`), `${path}.succeededCount`, count),
  ];
}

function listedValue(value: string | undefined, path: string, values: readonly string[]): FieldError[] {
  return value
    ? validateOptionalOneOf(value, path, values)
    : [required(path, `valid values: [${values.map(quote).join(" ")}]`)];
}

function validateFailureRule(
  rule: PodFailurePolicyRule,
  spec: JobSpec,
  containerNames: ReadonlySet<string>,
  path: string,
): FieldError[] {
  const { action, onExitCodes, onPodConditions } = rule;
  const errors = [
    ...listedValue(action, `${path}.action`, ["Count", "FailIndex", "FailJob", "Ignore"]),
    ...onExitCodes === undefined ? [] : validateExitCodes(onExitCodes, containerNames, `${path}.onExitCodes`),
    ...maxItems(onPodConditions, rulesMax, `${path}.onPodConditions`),
    ...validateEach(onPodConditions, `${path}.onPodConditions`, ({ type, status }, at) => [
      ...validateQualifiedName(type, `${at}.type`),
      ...listedValue(status, `${at}.status`, ["False", "True", "Unknown"]),
    ]),
  ];
  if (action === "FailIndex" && spec.backoffLimitPerIndex === undefined) {
    errors.push(invalid(`${path}.action`, action, "requires the backoffLimitPerIndex to be set"));
  }
  if (onExitCodes !== undefined && onPodConditions !== undefined) {
    errors.push(invalidWithoutValue(path, "specifying both OnExitCodes and OnPodConditions is not supported"));
  } else if (onExitCodes === undefined && onPodConditions === undefined) {
    errors.push(invalidWithoutValue(path, "specifying one of OnExitCodes and OnPodConditions is required"));
  }
  return errors;
}

function validateExitCodes(
  codes: PodFailurePolicyOnExitCodesRequirement,
  containerNames: ReadonlySet<string>,
  path: string,
): FieldError[] {
  const { containerName, operator, values } = codes;
  const isRepeat = duplicateDetector();
  const errors = [
    ...listedValue(operator, `${path}.operator`, ["In", "NotIn"]),
    ...maxItems(values, 255, `${path}.values`),
    ...validateEach(values, `${path}.values`, (value, at) => [
      ...operator === "In" && value === 0 ? [invalid(at, value, "must not be 0 for the In operator")] : [],
      ...isRepeat(value) ? [duplicate(at, value)] : [],
    ]),
  ];
  if (containerName !== undefined && !containerNames.has(containerName)) {
    const text = "must be one of the container or initContainer names in the pod template";
    errors.push(invalid(`${path}.containerName`, containerName, text));
  }
  if (values.length === 0) errors.push(invalid(`${path}.values`, null, "at least one value is required"));
  if (values.some((value, i) => value < (values[i - 1] ?? value))) {
    errors.push(invalid(`${path}.values`, values, "must be ordered"));
  }
  return errors;
}
