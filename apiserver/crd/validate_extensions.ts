/** This module validates values under `x-kubernetes-list-type` and `x-kubernetes-embedded-resource`. */
import { stringifyWithBigints } from "../../api/codec/json.ts";
import { decodeTyped, TypeMismatchError } from "../../api/codec/mod.ts";
import { duplicate, type FieldError, invalid, required } from "../../api/field_errors.ts";
import type { ObjectMeta } from "../../api/gen/types.ts";
import { isRecord, type Json, sortKeys } from "../../api/json_value.ts";
import { dns1035LabelProblems } from "../../api/names.ts";
import { emptyFieldDetail } from "../../api/rules/earlier_wording.ts";
import { validateMeta } from "../../api/rules/meta.ts";
import { pathSegmentNameProblems } from "../../api/rules/schema_rules.ts";
import type { Features } from "../../api/versions/mod.ts";
import { limits } from "../limits.ts";
import { childPath } from "./field_path.ts";
import type { Schema } from "./schema.ts";

export const objectMetaTypeName = "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta";

/** Calls `visit` for every list and object that the schema describes, outer ones first. */
export function walkValue(
  value: unknown,
  schema: Schema | true | null,
  path: string,
  visit: (value: Json | readonly unknown[], schema: Schema, path: string) => void,
): void {
  if (schema === null || schema === true) return;
  if (Array.isArray(value)) {
    visit(value, schema, path);
    for (const [index, item] of value.entries()) {
      if (typeof item === "object") walkValue(item, schema.items, `${path}[${index}]`, visit);
    }
  } else if (isRecord(value)) {
    visit(value, schema, path);
    for (const key of Object.keys(value)) {
      if (typeof value[key] !== "object") continue;
      const property = schema.properties.get(key);
      walkValue(value[key], property ?? schema.additional, property ? childPath(path, key) : `${path}[${key}]`, visit);
    }
  }
}

/** Reports duplicate items in `set` lists and duplicate keys in `map` lists, once per value. */
export function listTypeErrors(root: unknown, rootSchema: Schema): FieldError[] {
  const errors: FieldError[] = [];
  walkValue(root, rootSchema, "", (list, { listType, listKeys }, path) => {
    if (!Array.isArray(list) || listType === "atomic") return;
    const invalidIndex = listType === "map" ? list.findIndex((item) => item !== null && !isRecord(item)) : -1;
    if (invalidIndex >= 0) {
      errors.push(
        invalid(`${path}[${invalidIndex}]`, list[invalidIndex], "must be an object for an array of list-type map"),
      );
      return;
    }
    const counts = new Map<string, number>();
    for (const [index, item] of list.entries()) {
      const duplicateValue = sortKeys(listType === "set" ? item : pick(item ?? {}, listKeys));
      const key = stringifyWithBigints(duplicateValue);
      const before = counts.get(key) ?? 0;
      if (before === 1) errors.push(duplicate(`${path}[${index}]`, duplicateValue));
      counts.set(key, before + 1);
    }
  });
  return errors.slice(0, limits.schemaErrors);
}

function pick(item: Json, keys: readonly string[]): Json {
  return Object.fromEntries(keys.filter((key) => Object.hasOwn(item, key)).map((key) => [key, item[key]]));
}

/** Validates the apiVersion, kind and metadata of every embedded resource. */
export function embeddedResourceErrors(
  root: unknown,
  rootSchema: Schema,
  base: string,
  features: Features,
): FieldError[] {
  const errors: FieldError[] = [];
  walkValue(root, rootSchema, base, (value, { embedded }, path) => {
    if (embedded && isRecord(value) && errors.length < limits.schemaErrors) {
      errors.push(...typeAndObjectMetaErrors(value, path, features));
    }
  });
  return errors;
}

export function typeAndObjectMetaErrors(
  { apiVersion, kind, metadata }: Json,
  path: string,
  features: Features,
): FieldError[] {
  const textErrors = (name: string, value: unknown, problemOf: (text: string) => string) => {
    if (value === undefined) return [required(childPath(path, name), emptyFieldDetail(features))];
    const problem = typeof value !== "string"
      ? "must be a string"
      : value === ""
      ? "must not be empty"
      : problemOf(value);
    return problem === "" ? [] : [invalid(childPath(path, name), value, problem)];
  };
  return [
    ...textErrors(
      "apiVersion",
      apiVersion,
      (text) => /\/.*\//s.test(text) ? `unexpected GroupVersion string: ${text}` : "",
    ),
    ...textErrors("kind", kind, kindProblem),
    ...metadataErrors(metadata ?? {}, childPath(path, "metadata")),
  ];
}

export function kindProblem(kind: string): string {
  const problems = dns1035LabelProblems(kind.toLowerCase());
  return problems.length === 0 ? "" : `may have mixed case, but should otherwise match: ${problems.join(",")}`;
}

/** Validates an embedded resource's metadata, in which the name and namespace are optional. */
function metadataErrors(given: unknown, path: string): FieldError[] {
  try {
    const meta: ObjectMeta = decodeTyped(given, objectMetaTypeName).object;
    const rule = { namespaced: Boolean(meta.namespace), name: pathSegmentNameProblems, anyFinalizer: true };
    return validateMeta({ ...meta, name: meta.name || "unnamed" }, rule, path).slice(0, limits.schemaErrors);
  } catch (error) {
    if (error instanceof TypeMismatchError) return [invalid(path, sortKeys(given), error.message)];
    throw error;
  }
}
