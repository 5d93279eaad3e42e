/** Validates a CRD apart from its metadata. @see apiextensions-apiserver pkg/apis/apiextensions/validation */
import type { ExpressionEngine } from "../../api/cel/expressions.ts";
import { hasCondition } from "../../api/conditions.ts";
import { type FieldError, forbidden, invalid, required } from "../../api/field_errors.ts";
import type { CustomResourceDefinition as Definition, CustomResourceDefinitionNames } from "../../api/gen/types.ts";
import { dns1123SubdomainProblems } from "../../api/names.ts";
import {
  oneOf,
  validateEach,
  validateIfSet,
  validateRequired,
  validateRequiredFields,
} from "../../api/rules/common.ts";
import { validateImmutable } from "../../api/rules/meta.ts";
import { validateClientConfig, validateReviewVersions } from "../../api/rules/webhook_client.ts";
import { allSchemas } from "./schema.ts";
import { kindProblem } from "./validate_extensions.ts";
import { dns1035LabelErrors, versionsErrors } from "./validate_versions.ts";

/** @param old the stored CRD, on update @throws ApiError 400 for a schema that cannot be decoded */
export function validateDefinition(
  definition: Definition,
  old: Definition | undefined,
  engine: ExpressionEngine,
): FieldError[] {
  const { spec } = definition;
  return [
    ...validateRequired(spec.group, "spec.group", groupErrors),
    ...oneOf(spec.scope, "spec.scope", ["Cluster", "Namespaced"]),
    ...versionsErrors(spec.versions, old?.spec.versions ?? [], engine),
    ...validateRequiredFields(spec.names, "spec.names", "plural", "singular", "kind", "listKind"),
    ...namesErrors(spec.names, "spec.names"),
    ...conversionErrors(definition, old),
    ...old === undefined ? [] : changeErrors(definition, old),
    ...storedVersionErrors(definition),
    ...approvalErrors(definition, old),
    ...spec.preserveUnknownFields === true ? preservationErrors(definition) : [],
  ];
}

function changeErrors({ spec }: Definition, old: Definition): FieldError[] {
  const established = [
    ...validateImmutable(spec.scope, old.spec.scope, "spec.scope"),
    ...validateImmutable(spec.names.kind, old.spec.names.kind, "spec.names.kind"),
  ];
  return [
    ...hasCondition(old, "Established") ? established : [],
    ...validateImmutable(spec.group, old.spec.group, "spec.group"),
    ...validateImmutable(spec.names.plural, old.spec.names.plural, "spec.names.plural"),
  ];
}

function groupErrors(group: string, path: string): FieldError[] {
  const problems = dns1123SubdomainProblems(group);
  if (problems.length > 0) return [invalid(path, group, problems.join(","))];
  return group.includes(".") ? [] : [invalid(path, group, "should be a domain with at least one dot")];
}

/** Validates those of the names that are set. */
export function namesErrors(names: Partial<CustomResourceDefinitionNames>, path: string): FieldError[] {
  const kindErrors = (kind: string, at: string) =>
    kindProblem(kind) === "" ? [] : [invalid(at, kind, kindProblem(kind))];
  return [
    ...validateIfSet(names.plural, `${path}.plural`, dns1035LabelErrors),
    ...validateIfSet(names.singular, `${path}.singular`, dns1035LabelErrors),
    ...validateIfSet(names.kind, `${path}.kind`, kindErrors),
    ...validateIfSet(names.listKind, `${path}.listKind`, kindErrors),
    ...validateEach(names.shortNames, `${path}.shortNames`, dns1035LabelErrors),
    ...names.kind && names.kind === names.listKind
      ? [invalid(`${path}.listKind`, names.listKind, "kind and listKind may not be the same")]
      : [],
    ...validateEach(names.categories, `${path}.categories`, dns1035LabelErrors),
  ];
}

function storedVersionErrors({ spec, status }: Definition): FieldError[] {
  const path = "status.storedVersions";
  const stored = status?.storedVersions ?? [];
  if (stored.length === 0) return [invalid(path, null, "must have at least one stored version")];
  const storedNames = new Set(stored);
  const names = new Set(spec.versions.map(({ name }) => name));
  const missing = (name: string) =>
    `missing from spec.versions; ${name} was previously a storage version, and must remain in spec.versions until ` +
    `a storage migration ensures no data remains persisted in ${name} and removes ${name} from status.storedVersions`;
  return [
    ...spec.versions.filter(({ name, storage }) => !storedNames.delete(name) && storage)
      .map(({ name }) => invalid(path, stored, `must have the storage version ${name}`)),
    ...validateEach(stored, path, (name, at) => names.has(name) ? [] : [invalid(at, name, missing(name))]),
  ];
}

const approval = "api-approved.kubernetes.io";

function approvalState({ metadata }: Definition): "missing" | "given" | "invalid" {
  const value = metadata?.annotations?.[approval] ?? "";
  if (value === "") return "missing";
  return value.startsWith("unapproved") || /^[a-z][a-z\d+.-]*:\/\/[^\s/]+($|\/)/i.test(value) ? "given" : "invalid";
}

/** Requires the API approval annotation on CRDs in the k8s.io and kubernetes.io groups. */
function approvalErrors(definition: Definition, old: Definition | undefined): FieldError[] {
  const state = approvalState(definition);
  const isProtected = /(^|\.)(k8s|kubernetes)\.io$/.test(definition.spec.group);
  if (!isProtected || state === "given" || (old !== undefined && approvalState(old) === state)) return [];
  const path = `metadata.annotations[${approval}]`;
  const requirementText = `protected groups must have approval annotation "${approval}"`;
  const referenceText = "see https://github.com/kubernetes/enhancements/pull/1111";
  if (state === "missing") return [required(path, `${requirementText}, ${referenceText}`)];
  const text = `${requirementText} with either a URL or a reason starting with "unapproved", ${referenceText}`;
  return [invalid(path, definition.metadata?.annotations?.[approval], text)];
}

function preservationErrors({ spec }: Definition): FieldError[] {
  const path = "spec.preserveUnknownFields";
  const hasDefaults = spec.versions.some(({ schema }) =>
    allSchemas(schema?.openAPIV3Schema ?? {}, "").some(({ props }) => props.default !== undefined)
  );
  const { strategy = "None" } = spec.conversion ?? {};
  const hintText = "set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead";
  return [
    ...hasDefaults ? [invalid(path, true, "must be false in order to use defaults in the schema")] : [],
    ...strategy === "None" ? [] : [invalid("spec.conversion.strategy", strategy, `must be None if ${path} is true`)],
    invalid(path, true, `cannot set to true, ${hintText}`),
  ];
}

function conversionErrors({ spec: { conversion } }: Definition, old: Definition | undefined): FieldError[] {
  const { strategy, webhook: { clientConfig, conversionReviewVersions: versions = [] } = {} } = conversion ?? {};
  const configPath = "spec.conversion.webhookClientConfig";
  const versionsPath = "spec.conversion.conversionReviewVersions";
  if (strategy !== "Webhook") {
    const text = "should not be set when strategy is not set to Webhook";
    return [
      ...oneOf(strategy, "spec.conversion.strategy", ["None", "Webhook"]),
      ...clientConfig === undefined ? [] : [forbidden(configPath, text)],
      ...versions.length === 0 ? [] : [forbidden(versionsPath, text)],
    ];
  }
  // A placeholder caBundle is allowed until it is injected, but a valid one may not become invalid.
  const oldBundle = old?.spec.conversion?.webhook?.clientConfig?.caBundle;
  const mustBeValid = old !== undefined && hasCondition(old, "Established") && isValidBundle(oldBundle);
  const invalidCaText = "unable to load root certificates: unable to parse bytes as PEM block";
  return [
    ...clientConfig === undefined
      ? [required(configPath, "required when strategy is set to Webhook")]
      : validateClientConfig(clientConfig, configPath),
    ...mustBeValid && !isValidBundle(clientConfig?.caBundle)
      ? [invalid(`${configPath}.caBundle`, clientConfig?.caBundle, invalidCaText)]
      : [],
    ...versions.length === 0 ? [required(versionsPath)] : validateReviewVersions(versions, versionsPath),
  ];
}

/** Returns whether a base64 CA bundle is empty or contains a plausible PEM certificate. */
function isValidBundle(bundle = ""): boolean {
  return bundle === "" || /-----BEGIN CERTIFICATE-----\s+MI[^-]+-----END CERTIFICATE-----/.test(atob(bundle));
}
