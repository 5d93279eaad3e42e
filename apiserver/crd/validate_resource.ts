/** Validation of a custom resource. @see apiextensions-apiserver pkg/registry/customresource */
import { type FieldError, fieldErrorText, invalid } from "../../api/field_errors.ts";
import type { CustomResourceSubresourceScale } from "../../api/gen/types.ts";
import { formatGoValue, quote } from "../../api/go_text.ts";
import { getPath, isRecord } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { dns1123SubdomainProblems } from "../../api/names.ts";
import { validateFinalizerDomain, validateMeta, validateMetaUpdate } from "../../api/rules/meta.ts";
import type { Strategy, Warn } from "../registry/strategy.ts";
import { scaleFieldNames } from "./json_path.ts";
import { checkRules } from "./rules.ts";
import type { CompiledVersion } from "./source.ts";
import { validateValue } from "./validate.ts";
import { embeddedResourceErrors, listTypeErrors } from "./validate_extensions.ts";
import type { Features } from "../../api/versions/mod.ts";

type Validation = Pick<Strategy, "validateCreate" | "validateUpdate" | "validateStatusUpdate" | "warnings">;

export function resourceValidation(
  compiled: () => CompiledVersion,
  namespaced: boolean,
  scale: CustomResourceSubresourceScale | undefined,
  features: Features,
): Validation {
  function withRules(errors: FieldError[], object: KubeObject, old?: KubeObject, warn?: Warn): FieldError[] {
    const { schema, rules } = compiled();
    const lists = listTypeErrors(object, schema);
    if (lists.length > 0 && listTypeErrors(old, schema).length === 0) errors.push(...lists);
    if (!schema.hasRules) return errors;
    // Skip CEL rules after type or size errors, since rules assume valid types and bounded sizes.
    if (errors.some(({ reason }) => /NotSupported|Required|TooLong|TooMany|TypeInvalid/.test(reason))) {
      const text = "some validation rules were not checked because the object was invalid; " +
        "correct the existing errors to complete validation";
      return [...errors, invalid("<nil>", null, text)];
    }
    return [...errors, ...checkRules(object, schema, rules(), { old, warn })];
  }
  const partErrors = (object: KubeObject) => [
    ...replicasErrors(object, scale?.specReplicasPath),
    ...scaleStatusErrors(object, scale),
    ...embeddedResourceErrors(object, compiled().schema, "", features),
  ];
  return {
    validateCreate: (object) =>
      withRules([
        ...validateMeta(object.metadata, { namespaced, name: dns1123SubdomainProblems, anyFinalizer: true }),
        ...validateValue(object, compiled().schema, "", features),
        ...partErrors(object),
      ], object),
    validateUpdate(object, old, warn) {
      const errors = [
        ...validateMetaUpdate(object.metadata, old.metadata),
        ...validateValue(object, compiled().schema, "", features, old),
        ...newErrors(partErrors, object, old),
      ];
      return withRules(errors, object, old, warn);
    },
    validateStatusUpdate(object, old, warn) {
      const status = getPath(object, "status");
      const schema = compiled().schema.properties.get("status");
      const errors = [
        ...validateMetaUpdate(object.metadata, old.metadata),
        ...status === undefined || schema === undefined
          ? []
          : validateValue(status, schema, "status", features, getPath(old, "status")),
        ...newErrors((each) => scaleStatusErrors(each, scale), object, old),
      ];
      return withRules(errors, object, old, warn);
    },
    warnings: finalizerWarnings,
  };
}

/** Returns only the errors that the stored object does not have, since an earlier release may have allowed them. */
function newErrors(check: (object: KubeObject) => FieldError[], object: KubeObject, old: KubeObject): FieldError[] {
  const errors = check(object);
  const oldErrors = new Set(errors.length === 0 ? [] : check(old).map(fieldErrorText));
  return errors.filter((error) => !oldErrors.has(fieldErrorText(error)));
}

function scaleStatusErrors(object: KubeObject, scale: CustomResourceSubresourceScale | undefined): FieldError[] {
  const path = scale?.labelSelectorPath;
  const problem = path ? accessProblem(object, path, "string") : undefined;
  return [
    ...replicasErrors(object, scale?.statusReplicasPath),
    ...problem === undefined ? [] : [invalid(path ?? "", "", problem)],
  ];
}

function replicasErrors(object: KubeObject, path: string | undefined): FieldError[] {
  if (path === undefined) return [];
  const problem = accessProblem(object, path, "int64");
  if (problem !== undefined) return [invalid(path, 0, problem)];
  const replicas = getPath(object, ...scaleFieldNames(path));
  if (Number(replicas) < 0) return [invalid(path, replicas, "should be a non-negative integer")];
  return Number(replicas) >= 2 ** 31 ? [invalid(path, replicas, `should be less than or equal to ${2 ** 31 - 1}`)] : [];
}

const goMap = "map[string]interface {}";

function goType(value: unknown): string {
  if (typeof value === "object") return value === null ? "<nil>" : isRecord(value) ? goMap : "[]interface {}";
  if (typeof value === "string" || typeof value === "boolean") return typeof value === "string" ? "string" : "bool";
  return typeof value === "bigint" || Number.isSafeInteger(value) ? "int64" : "float64";
}

/** Returns an error message if the field at `path` exists but does not have the Go type `wanted`. */
function accessProblem(object: KubeObject, path: string, wanted: string): string | undefined {
  const problem = (names: readonly string[], value: unknown, type: string) =>
    `.${names.join(".")} accessor error: ${formatGoValue(value)} is of the type ${goType(value)}, expected ${type}`;
  const names = scaleFieldNames(path);
  let value: unknown = object;
  for (const [i, name] of names.entries()) {
    if (value === null || value === undefined) return undefined;
    if (!isRecord(value)) return problem(names.slice(0, i + 1), value, "map[string]interface{}");
    value = getPath(value, name);
  }
  return value === undefined || goType(value) === wanted ? undefined : problem(names, value, wanted);
}

function finalizerWarnings(object: KubeObject, old: KubeObject | null): string[] {
  const added = new Set(object.metadata?.finalizers).difference(new Set(old?.metadata?.finalizers));
  return [...added].sort().filter((name) => validateFinalizerDomain(name, "").length > 0).map((name) =>
    `metadata.finalizers: ${quote(name)}: prefer a domain-qualified finalizer name ` +
    `${name.includes(".") ? "including a path (/) " : ""}to avoid accidental conflicts with other finalizer writers`
  );
}
