/** Validation of ResourceQuotas. */
import { type FieldError, invalid, required } from "../field_errors.ts";
import type { ResourceQuota, ScopedResourceSelectorRequirement } from "../gen/types.ts";
import { each } from "./common.ts";
import { isQuotaResource, validateQuotaResourceName, validateResourceList } from "./resource_lists.ts";

const compute = ["pods", ...["cpu", "memory"].flatMap((name) => [name, `limits.${name}`, `requests.${name}`])];

/** The standard resources that each scope can limit. */
const scopes: ReadonlyMap<string, readonly string[]> = new Map([
  ["Terminating", compute],
  ["NotTerminating", compute],
  ["BestEffort", ["pods"]],
  ["NotBestEffort", compute],
  ["PriorityClass", compute],
  ["CrossNamespacePodAffinity", compute],
  ["VolumeAttributesClass", ["persistentvolumeclaims", "requests.storage"]],
]);
const scopesWithValues = ["PriorityClass", "VolumeAttributesClass"];

export function validateQuota({ spec = {} }: ResourceQuota): FieldError[] {
  const { hard = {}, scopes: names = [], scopeSelector } = spec;
  const requirements = scopeSelector?.matchExpressions ?? [];
  const selected = requirements.map(({ scopeName }) => scopeName);
  const path = "spec.scopeSelector.matchExpressions";
  return [
    ...validateResourceList(hard, "spec.hard", validateQuotaResourceName),
    ...each(names.every((name) => scopes.has(name)) ? [] : ["unsupported scope"], "spec.scopes", names),
    ...each(scopeProblems(names, hard), "spec.scopes", names),
    ...each(scopeProblems(selected, hard), path, scopeSelector),
    ...requirements.flatMap((requirement) => validateRequirement(requirement, path)),
  ];
}

function scopeProblems(names: readonly string[], hard: Readonly<Record<string, string>>): string[] {
  const used = new Set(names);
  const standard = Object.keys(hard).filter(isQuotaResource);
  const misapplied = [...scopes].some(([name, limited]) =>
    used.has(name) && standard.some((it) => !limited.includes(it))
  );
  return [
    ...misapplied ? ["unsupported scope applied to resource"] : [],
    ...["BestEffort", "Terminating"].some((name) => used.has(name) && used.has(`Not${name}`))
      ? ["conflicting scopes"]
      : [],
  ];
}

function validateRequirement(
  { scopeName, operator, values }: ScopedResourceSelectorRequirement,
  path: string,
): FieldError[] {
  const errors = scopes.has(scopeName) ? [] : [invalid(`${path}.scopeName`, scopeName, "unsupported scope")];
  if (scopes.has(scopeName) && !scopesWithValues.includes(scopeName) && operator !== "Exists") {
    const text =
      "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, " +
      "ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity";
    errors.push(invalid(`${path}.operator`, operator, text));
  }
  if (operator === "In" || operator === "NotIn") {
    const text = "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector";
    if (values === undefined) errors.push(required(`${path}.values`, text));
  } else if (operator === "Exists" || operator === "DoesNotExist") {
    const text = "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector";
    if (values !== undefined) errors.push(invalid(`${path}.values`, values, text));
  } else {
    errors.push(invalid(`${path}.operator`, operator, "not a valid selector operator"));
  }
  return errors;
}

export function validateQuotaStatus({ status }: ResourceQuota): FieldError[] {
  return (["hard", "used"] as const).flatMap((list) =>
    validateResourceList(status?.[list], `status.${list}`, validateQuotaResourceName)
  );
}
