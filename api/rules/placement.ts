/** This module validates a pod's placement: affinity, tolerations, taints and spread constraints. */
import { duplicate, type FieldError, forbidden, invalid, notSupported, required } from "../field_errors.ts";
import type {
  Affinity,
  NodeSelector,
  NodeSelectorRequirement,
  NodeSelectorTerm,
  PodAffinityTerm,
  Taint,
  Toleration,
  TopologySpreadConstraint,
} from "../gen/types.ts";
import { equalJson } from "../json_value.ts";
import { validateExpression, validateLabelSelector } from "../labels.ts";
import { dns1123LabelProblems, labelValueProblems } from "../names.ts";
import { each, oneOf, unset, validateDnsSubdomain, validateOptionalOneOf, validateQualifiedName } from "./common.ts";
import { validateLabelKeys, validateUnmergedLabelKeys } from "./label_keys.ts";
import type { Features } from "../versions/mod.ts";

export const taintEffects = ["NoSchedule", "PreferNoSchedule", "NoExecute"];

export function validateAffinity(affinity: Affinity | undefined, path: string): FieldError[] {
  if (affinity === undefined) return [];
  const errors: FieldError[] = [];
  const node = affinity.nodeAffinity;
  const during = "DuringSchedulingIgnoredDuringExecution";
  const requiredSelector = node?.requiredDuringSchedulingIgnoredDuringExecution;
  if (requiredSelector !== undefined) {
    errors.push(...validateNodeSelector(requiredSelector, `${path}.nodeAffinity.required${during}`));
  }
  for (const [i, term] of (node?.preferredDuringSchedulingIgnoredDuringExecution ?? []).entries()) {
    const at = `${path}.nodeAffinity.preferred${during}[${i}]`;
    errors.push(...validateWeight(term.weight, `${at}.weight`));
    // Invalid label values are allowed here, since a preferred term that never matches is harmless.
    errors.push(...validateTerm(term.preference ?? {}, false, `${at}.preference`));
  }
  for (const kind of ["podAffinity", "podAntiAffinity"] as const) {
    const rules = affinity[kind];
    for (const [i, term] of (rules?.requiredDuringSchedulingIgnoredDuringExecution ?? []).entries()) {
      errors.push(...validatePodTerm(term, `${path}.${kind}.required${during}[${i}]`));
    }
    for (const [i, term] of (rules?.preferredDuringSchedulingIgnoredDuringExecution ?? []).entries()) {
      const at = `${path}.${kind}.preferred${during}[${i}]`;
      errors.push(...validateWeight(term.weight, `${at}.weight`));
      errors.push(...validatePodTerm(term.podAffinityTerm, `${at}.podAffinityTerm`));
    }
  }
  return errors;
}

export function validateNodeSelector({ nodeSelectorTerms: terms = [] }: NodeSelector, path: string): FieldError[] {
  const at = `${path}.nodeSelectorTerms`;
  if (terms.length === 0) return [required(at, "must have at least one node selector term")];
  return terms.flatMap((term, i) => validateTerm(term, true, `${at}[${i}]`));
}

function validateWeight(weight: number | undefined, path: string): FieldError[] {
  const value = weight ?? 0;
  return value <= 0 || value > 100 ? [invalid(path, value, "must be in the range 1-100")] : [];
}

function validateTerm(term: NodeSelectorTerm, checkValues: boolean, path: string): FieldError[] {
  return [
    ...(term.matchExpressions ?? []).flatMap((requirement, i) =>
      validateExpression(requirement, `${path}.matchExpressions[${i}]`, { compares: true, checkValues })
    ),
    ...(term.matchFields ?? []).flatMap((requirement, i) =>
      validateFieldRequirement(requirement, `${path}.matchFields[${i}]`)
    ),
  ];
}

function validateFieldRequirement(requirement: NodeSelectorRequirement, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const values = requirement.values ?? [];
  if (requirement.operator === "In" || requirement.operator === "NotIn") {
    if (values.length !== 1) {
      const text = "must be only one value when `operator` is 'In' or 'NotIn' for node field selector";
      errors.push(required(`${path}.values`, text));
    }
  } else {
    errors.push(invalid(`${path}.operator`, requirement.operator ?? "", "not a valid selector operator"));
  }
  if (requirement.key !== "metadata.name") {
    errors.push(invalid(`${path}.key`, requirement.key ?? "", "not a valid field selector key"));
  } else {
    for (const [i, value] of values.entries()) errors.push(...validateDnsSubdomain(value, `${path}.values[${i}]`));
  }
  return errors;
}

function validatePodTerm(term: PodAffinityTerm | undefined, path: string): FieldError[] {
  const errors = [
    ...validateLabelSelector(term?.labelSelector, `${path}.labelSelector`),
    ...validateLabelSelector(term?.namespaceSelector, `${path}.namespaceSelector`),
    ...validateLabelKeys(term ?? {}, path),
  ];
  for (const name of term?.namespaces ?? []) {
    errors.push(...each(dns1123LabelProblems(name), `${path}.namespace`, name));
  }
  const key = term?.topologyKey ?? "";
  if (key === "") errors.push(required(`${path}.topologyKey`, "can not be empty"));
  return [...errors, ...validateQualifiedName(key, `${path}.topologyKey`)];
}

export function validateTolerations(tolerations: readonly Toleration[] | undefined, path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const [i, toleration] of (tolerations ?? []).entries()) {
    const at = `${path}[${i}]`;
    const { operator = "", effect = "", value = "" } = toleration;
    if (!unset(toleration.key)) errors.push(...validateQualifiedName(toleration.key, `${at}.key`));
    else if (operator !== "Exists") {
      const text = 'operator must be Exists when `key` is empty, which means "match all values and all keys"';
      errors.push(invalid(`${at}.operator`, operator, text));
    }
    if (toleration.tolerationSeconds !== undefined && effect !== "NoExecute") {
      errors.push(invalid(`${at}.effect`, effect, "effect must be 'NoExecute' when `tolerationSeconds` is set"));
    }
    if (operator === "" || operator === "Equal") {
      const problems = labelValueProblems(value);
      if (problems.length > 0) errors.push(invalid(`${at}.operator`, value, problems.join(";")));
    } else if (operator === "Exists") {
      if (value !== "") {
        errors.push(invalid(`${at}.operator`, value, "value must be empty when `operator` is 'Exists'"));
      }
    } else {
      errors.push(notSupported(`${at}.operator`, operator, ["Equal", "Exists"]));
    }
    if (effect !== "") errors.push(...oneOf(effect, `${at}.effect`, taintEffects));
  }
  return errors;
}

/** Allows an update only to add tolerations or change `tolerationSeconds`. */
export function validateOnlyAddedTolerations(
  next: readonly Toleration[] | undefined,
  old: readonly Toleration[] | undefined,
  path: string,
): FieldError[] {
  for (const before of old ?? []) {
    const { tolerationSeconds: _, ...kept } = before;
    const found = (next ?? []).some(({ tolerationSeconds: _, ...now }) => equalJson(now, kept));
    if (!found) return [forbidden(path, "existing toleration can not be modified except its tolerationSeconds")];
  }
  return validateTolerations(next, path);
}

export function validateTaints(taints: readonly Taint[] | undefined, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  for (const [i, taint] of (taints ?? []).entries()) {
    const at = `${path}[${i}]`;
    errors.push(...validateQualifiedName(taint.key ?? "", `${at}.key`));
    const problems = labelValueProblems(taint.value ?? "");
    if (problems.length > 0) errors.push(invalid(`${at}.value`, taint.value, problems.join(";")));
    errors.push(...oneOf(taint.effect, `${at}.effect`, taintEffects));
    const key = `${taint.effect}/${taint.key}`;
    if (seen.has(key)) {
      const error = duplicate(at, taint);
      errors.push({ ...error, message: `${error.message}: taints must be unique by key and effect pair` });
    }
    seen.add(key);
  }
  return errors;
}

export function validateTopologySpread(
  constraints: readonly TopologySpreadConstraint[] | undefined,
  path: string,
  features: Features,
): FieldError[] {
  if (constraints === undefined) return [];
  const errors: FieldError[] = [];
  const pairOf = (it: TopologySpreadConstraint) => `{${it.topologyKey}, ${it.whenUnsatisfiable}}`;
  const lastUse = new Map(constraints?.map((it, i) => [pairOf(it), i]));
  for (const [i, constraint] of (constraints ?? []).entries()) {
    const at = `${path}[${i}]`;
    if ((constraint.maxSkew ?? 0) <= 0) {
      errors.push(invalid(`${at}.maxSkew`, constraint.maxSkew ?? 0, "must be greater than zero"));
    }
    if (unset(constraint.topologyKey)) errors.push(required(`${at}.topologyKey`, "can not be empty"));
    const { whenUnsatisfiable } = constraint;
    if (whenUnsatisfiable !== "DoNotSchedule" && whenUnsatisfiable !== "ScheduleAnyway") {
      errors.push(
        notSupported(`${at}.whenUnsatisfiable`, whenUnsatisfiable ?? "", ["DoNotSchedule", "ScheduleAnyway"]),
      );
    }
    const pair = pairOf(constraint);
    if (lastUse.get(pair) !== i) errors.push(duplicate(`${at}.{topologyKey, whenUnsatisfiable}`, pair));
    if (constraint.minDomains !== undefined) {
      if (constraint.minDomains <= 0) {
        errors.push(invalid(`${at}.minDomains`, constraint.minDomains, "must be greater than zero"));
      }
      if (whenUnsatisfiable !== "DoNotSchedule") {
        const text = `can only use minDomains if whenUnsatisfiable=DoNotSchedule, not ${whenUnsatisfiable}`;
        errors.push(invalid(`${at}.minDomains`, constraint.minDomains, text));
      }
    }
    for (const policy of ["nodeAffinityPolicy", "nodeTaintsPolicy"] as const) {
      errors.push(...validateOptionalOneOf(constraint[policy], `${at}.${policy}`, ["Honor", "Ignore"]));
    }
    const isMerged = features.has("MatchLabelKeysInPodTopologySpreadSelectorMerge");
    errors.push(...(isMerged ? validateLabelKeys : validateUnmergedLabelKeys)(constraint, at));
    errors.push(...validateLabelSelector(constraint.labelSelector, `${at}.labelSelector`));
  }
  return errors;
}
