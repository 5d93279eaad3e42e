/** Formats values as Kubernetes's validation messages do: as JSON of the internal Go types, with all fields. */
import type { FieldError } from "./field_errors.ts";
import { presenceOf } from "./go_shape.ts";
import { compareStrings, stringifyWithBigints } from "./go_text.ts";
import { internalFields, podNamespaceFields } from "./internal_types.ts";
import { asRecord, isRecord, type Json } from "./json_value.ts";
import { type FieldSchema, type FieldType, findSchema, schemaOf, type SchemaVersion } from "./schema.ts";
import { unifiedDiff } from "./unified_diff.ts";

/** The internal form can be fifty times as long as the API's. Larger values are left in the API's form. */
const sourceLengthMax = 64 * 1024;
/** Finding a diff is quadratic in the number of lines. */
const diffLinesMax = 3000;

/** Reformats the objects printed in error messages. Each one's type is found by locating it within `object`. */
export function withInternalValues(
  errors: readonly FieldError[],
  object: object,
  type: string,
  at?: SchemaVersion,
): readonly FieldError[] {
  const errorValues = new Set(errors.flatMap(({ value }) => value === undefined ? [] : [value]));
  if (errorValues.size === 0 || findSchema(type) === undefined) return errors;
  const types = new Map<unknown, FieldType>();
  findTypes(object, { kind: "ref", type }, errorValues, types);
  return errors.map((error) => {
    const found = types.get(error.value);
    const text = found === undefined ? undefined : stringifyWithBigints(error.value);
    if (found === undefined || text === undefined || text.length > sourceLengthMax) return error;
    return { ...error, message: error.message.replace(text, () => goJson(internalForm(error.value, found, at))) };
  });
}

/** Records in `found` the type of each wanted object that is part of `value`. */
export function findTypes(
  value: unknown,
  type: FieldType,
  wanted: ReadonlySet<unknown>,
  found: Map<unknown, FieldType>,
): void {
  if (typeof value !== "object" || value === null) return;
  if (wanted.has(value)) found.set(value, type);
  for (const [key, inner] of Object.entries(value)) {
    const innerType = type.kind === "ref" ? schemaOf(type.type).fields.get(key)?.type : "of" in type && type.of;
    if (innerType) findTypes(inner, innerType, wanted, found);
  }
}

/**
 * Returns a unified diff of two structs, or "" if they are too large.
 * @param type such as `core.v1.PodSpec` @param fields the fields to show; all by default
 */
export function diffInternalForms(
  old: object,
  next: object,
  type: string,
  fields?: string,
  at?: SchemaVersion,
): string {
  if (stringifyWithBigints([old, next]).length > 2 * sourceLengthMax) return "";
  const linesOf = (value: object) =>
    goJson(structure(asRecord(value), `io.k8s.api.${type}`, at, fields), 1).split("\n");
  const before = linesOf(old);
  const after = linesOf(next);
  return Math.max(before.length, after.length) > diffLinesMax ? "" : unifiedDiff(before, after);
}

function goJson(value: unknown, indent = 0): string {
  return stringifyWithBigints(value, indent)
    .replace(/[<>&]/g, (char) => `\\u00${char.charCodeAt(0).toString(16)}`);
}

function internalForm(value: unknown, type: FieldType, at?: SchemaVersion): unknown {
  if (type.kind === "list" && Array.isArray(value)) {
    return value.length === 0 ? null : value.map((item) => internalForm(item, type.of, at));
  }
  if (!isRecord(value)) return value;
  if (type.kind === "ref") return structure(value, type.type, at);
  if (type.kind !== "map") return value;
  const keys = Object.keys(value).sort(compareStrings);
  return Object.fromEntries(keys.map((key) => [key, internalForm(value[key], type.of, at)]));
}

function structure(value: Json, type: string, at: SchemaVersion | undefined, shown?: string): Json {
  const schema = schemaOf(type);
  if (schema.opaque) return value;
  const result: Json = {};
  // The types of apimachinery have no internal form.
  const isInternal = type.startsWith("io.k8s.api.");
  for (const { field, goName } of layoutOf(type, at, shown)) {
    const inner = value[field.name];
    if (!isInternal) {
      if (inner !== undefined) result[field.name] = internalForm(inner, field.type, at);
    } else if (field.name === "metadata") Object.assign(result, internalForm(inner, field.type, at));
    else result[goName] = fieldForm(inner, type, field, at);
  }
  if (type === "io.k8s.api.core.v1.PodSpec" && shown === undefined) {
    result.SecurityContext = { ...structure(value, type, at, podNamespaceFields), ...asRecord(result.SecurityContext) };
  }
  return result;
}

function fieldForm(value: unknown, owner: string, field: FieldSchema, at?: SchemaVersion): unknown {
  if (value !== undefined) return internalForm(value, field.type, at);
  const { type } = field;
  const presence = presenceOf(owner, field);
  if (type.kind === "ref") return presence === "always" ? structure({}, type.type, at) : null;
  if (type.kind === "quantity") return presence === "always" ? "0" : null;
  return presence === "pointer" || presence === "nullable" ? null : zeros[type.kind] ?? null;
}

const zeros: Readonly<Record<string, unknown>> = {
  string: "",
  bool: false,
  int32: 0,
  int64: 0,
  "int-or-string": 0,
};

const initialisms = "api aws cel csi dns fc fs gce gmsa grpc http ip iqn iscsi nfs os pd rbd se ssl tcp tty uid";
const firstWord = new RegExp(`^(${initialisms.replaceAll(" ", "|")})(?![a-z])|^.`);

/** Returns the fields of a struct's internal type in order, with their Go names. */
export function layoutOf(
  type: string,
  at: SchemaVersion | undefined,
  shown = internalFields[type.replace("io.k8s.api.", "")],
) {
  const { fields } = schemaOf(type, at);
  const entries = shown?.split(" ") ??
    [...fields.values()].sort((a, b) => (a.pb ?? 0) - (b.pb ?? 0)).map(({ name }) => name);
  return entries.flatMap((entry) => {
    const [name = "", goName = name.replace(firstWord, (word) => word.toUpperCase())] = entry.split(":");
    const field = fields.get(name);
    return field === undefined ? [] : [{ field, goName }];
  });
}
