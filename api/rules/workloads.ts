/** Validation shared by all kinds with a pod template: the selector must match it, and its pods must be valid. */
import { type FieldError, forbidden, invalid, notSupported, required } from "../field_errors.ts";
import type { IntOrString, LabelSelector, PodTemplateSpec } from "../gen/types.ts";
import { matchesLabelSelector, validateLabelSelector } from "../labels.ts";
import { validateNonNegative } from "./common.ts";
import { validatePodTemplate } from "./pod_spec.ts";
import type { Features } from "../versions/mod.ts";

export function isEmptySelector(selector: LabelSelector): boolean {
  return Object.keys(selector.matchLabels ?? {}).length === 0 && (selector.matchExpressions ?? []).length === 0;
}

/** A selector, and a template that it must select. */
export interface SelectorAndTemplate {
  readonly selector?: LabelSelector | undefined;
  readonly template?: PodTemplateSpec | undefined;
}

/** Validates the selector and the template. Like upstream, it skips some checks if the selector is unusable. */
export function validateSelectorAndTemplate(
  { selector, template }: SelectorAndTemplate,
  path: string,
  features: Features,
): FieldError[] {
  const at = `${path}.selector`;
  const errors = validateSelector(selector, at, "deployment");
  if (!isUsableSelector(selector)) return [...errors, invalid(at, selector, "invalid label selector")];
  return [
    ...errors,
    ...validateSelectorMatch({ selector, template }, `${path}.template`),
    ...validateTemplate(template, `${path}.template`, "ReplicaSet", features),
  ];
}

/** @param kind the kind named in messages; upstream uses "deployment" for ReplicaSets too */
export function validateSelector(selector: LabelSelector | undefined, path: string, kind: string): FieldError[] {
  if (selector === undefined) return [required(path)];
  const errors = validateLabelSelector(selector, path);
  if (isEmptySelector(selector)) errors.push(invalid(path, selector, `empty selector is invalid for ${kind}`));
  return errors;
}

/** Returns whether a selector can be evaluated. A missing one can, and matches nothing. */
export function isUsableSelector(selector: LabelSelector | undefined): boolean {
  return selector === undefined || validateLabelSelector(selector, "").length === 0;
}

/** @param path of the template */
export function validateSelectorMatch({ selector, template }: SelectorAndTemplate, path: string): FieldError[] {
  const labels = template?.metadata?.labels;
  const matches = selector !== undefined && (isEmptySelector(selector) || matchesLabelSelector(selector, labels));
  return matches ? [] : [selectorMismatchError(labels, path)];
}

/** @param path of the template */
export function selectorMismatchError(labels: Readonly<Record<string, string>> | undefined, path: string): FieldError {
  const text = "`selector` does not match template `labels`";
  const at = `${path}.metadata.labels`;
  return invalid(at, labels, text);
}

/** Validates the pod template of a long-running workload. @param kind the kind named in messages */
export function validateTemplate(
  template: PodTemplateSpec | undefined,
  path: string,
  kind: string,
  features: Features,
): FieldError[] {
  // Upstream treats a missing template as an empty one, which fails for having no containers.
  if (template === undefined) return [required(`${path}.spec.containers`)];
  return [...validatePodTemplate(template, path, features), ...validateLongRunning(template, path, kind)];
}

/** Checks that a template's pods restart and have no deadline. */
export function validateLongRunning(template: PodTemplateSpec, path: string, kind: string): FieldError[] {
  const errors: FieldError[] = [];
  const policy = template.spec?.restartPolicy;
  if (policy !== "Always") errors.push(notSupported(`${path}.spec.restartPolicy`, policy ?? "", ["Always"]));
  if (template.spec?.activeDeadlineSeconds !== undefined) {
    const text = `activeDeadlineSeconds in ${kind} is not Supported`;
    errors.push(forbidden(`${path}.spec.activeDeadlineSeconds`, text));
  }
  return errors;
}

export function isZero(value: IntOrString): boolean {
  // A string that is not a number or percentage also counts as zero.
  return Number(/^[-+]?\d+(?=%?$)/.exec(String(value))?.[0] ?? 0) === 0;
}

export interface Counts {
  replicas?: number;
  observedGeneration?: number;
  updatedReplicas?: number;
  readyReplicas?: number;
  availableReplicas?: number;
  fullyLabeledReplicas?: number;
  currentReplicas?: number;
  unavailableReplicas?: number;
  terminatingReplicas?: number;
}

/** @param parts the counts that must not exceed `replicas` @param ready the message's name for `readyReplicas` */
export function validateReplicaCounts(
  status: Counts,
  parts: readonly (keyof Counts)[],
  ready = "readyReplicas",
): FieldError[] {
  const errors: FieldError[] = [];
  for (
    const name of ["observedGeneration", "replicas", "unavailableReplicas", "terminatingReplicas", ...parts] as const
  ) {
    errors.push(...validateNonNegative(status[name], `status.${name}`));
  }
  for (const name of parts) {
    const value = status[name] ?? 0;
    if (value > (status.replicas ?? 0)) {
      errors.push(invalid(`status.${name}`, value, "cannot be greater than status.replicas"));
    }
  }
  const available = status.availableReplicas ?? 0;
  if (available > (status.readyReplicas ?? 0)) {
    errors.push(invalid("status.availableReplicas", available, `cannot be greater than ${ready}`));
  }
  return errors;
}

export function validateCollisionCount(next: number | undefined, old: number | undefined): FieldError[] {
  const errors = validateNonNegative(next, "status.collisionCount");
  if (old === undefined || (next !== undefined && next >= old)) return errors;
  return [...errors, invalid("status.collisionCount", next ?? 0, "cannot be decremented")];
}
