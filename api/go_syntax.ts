/** Prints the values in validation messages as Go's `%#v` does, for the releases that do not print JSON. */
import type { FieldError } from "./field_errors.ts";
import { presenceOf } from "./go_shape.ts";
import { compareStrings, formatQuotedValue, quote } from "./go_text.ts";
import { findTypes, layoutOf } from "./internal_form.ts";
import { asRecord, isRecord } from "./json_value.ts";
import { type FieldType, findSchema, type SchemaVersion } from "./schema.ts";

/** The schemas lack Go's named string types, so these are the item types of such lists, by field name. */
const itemTypes: ReadonlyMap<string, string> = new Map([
  ["accessModes", "core.PersistentVolumeAccessMode"],
  ["ipFamilies", "core.IPFamily"],
  ["operations", "admissionregistration.OperationType"],
  ["policyTypes", "networking.PolicyType"],
  ["scopes", "core.ResourceQuotaScope"],
  ["validationActions", "admissionregistration.ValidationAction"],
  ["volumeLifecycleModes", "storage.VolumeLifecycleMode"],
]);

const zeros: Readonly<Record<string, unknown>> = { string: "", bool: false, int32: 0, int64: 0 };

/** Reformats the values in errors about an object. A struct with pointers stays JSON, as Go prints addresses. */
export function withGoSyntax(
  errors: readonly FieldError[],
  object: object,
  type: string,
  at: SchemaVersion,
): FieldError[] {
  const types = new Map<unknown, FieldType>();
  const isBuiltIn = findSchema(type) !== undefined;
  if (isBuiltIn) {
    findTypes(
      object,
      { kind: "ref", type },
      new Set(errors.map(({ value }) => value)),
      types,
    );
  }
  function print({ value, field }: FieldError): string | undefined {
    const name = field.slice(field.lastIndexOf(".") + 1);
    if (value === undefined) return isBuiltIn && name === "labels" ? "map[string]string(nil)" : '"null"';
    const valueType = types.get(value) ?? inferredType(value);
    if (!isBuiltIn || name === "default") return untypedLiteral(value);
    return valueType && literal(value, valueType, name, at);
  }
  return errors.map((error) => {
    const { value, ...rest } = error;
    const text = print(error);
    if (text === undefined) return error;
    const start = error.message.indexOf(": ") + 2;
    const json = formatQuotedValue(value);
    if (!error.message.startsWith(`value: ${json}`, start - "value: ".length)) return error;
    return { ...rest, message: error.message.slice(0, start) + text + error.message.slice(start + json.length) };
  });
}

/** Returns the type of a list of strings that a rule has built itself. */
function inferredType(value: unknown): FieldType | undefined {
  const isStrings = Array.isArray(value) && value.length > 0 && value.every((item) => typeof item === "string");
  return isStrings ? { kind: "list", of: { kind: "string" } } : undefined;
}

/** Prints JSON that Go has decoded without a struct, such as a custom resource. */
function untypedLiteral(value: unknown): string {
  if (Array.isArray(value)) return `[]interface {}{${value.map(untypedLiteral).join(", ")}}`;
  if (!isRecord(value)) return value === null ? "interface {}(nil)" : formatQuotedValue(value);
  const entries = Object.keys(value).sort(compareStrings).map((key) => `${quote(key)}:${untypedLiteral(value[key])}`);
  return `map[string]interface {}{${entries.join(", ")}}`;
}

function literal(value: unknown, type: FieldType, field: string, at: SchemaVersion): string | undefined {
  if (type.kind in zeros) return formatQuotedValue(value ?? zeros[type.kind]);
  const name = typeName(type, field);
  if (name === undefined) return undefined;
  const parts: [key: string, text: string | undefined][] = [];
  if (type.kind === "ref") {
    for (const { field: inner, goName } of layoutOf(type.type, at)) {
      const presence = presenceOf(type.type, inner);
      if (presence === "pointer" || presence === "nullable" || inner.type.kind === "ref") return undefined;
      parts.push([`${goName}:`, literal(asRecord(value)[inner.name], inner.type, inner.name, at)]);
    }
  } else if (type.kind === "list" && Array.isArray(value)) {
    for (const item of value) parts.push(["", literal(item, type.of, "", at)]);
  } else if (type.kind === "map" && isRecord(value)) {
    for (const key of Object.keys(value).sort(compareStrings)) {
      parts.push([`${quote(key)}:`, literal(value[key], type.of, "", at)]);
    }
  }
  if (parts.some(([, text]) => text === undefined)) return undefined;
  return parts.length === 0 ? `${name}(nil)` : `${name}{${parts.map((part) => part.join("")).join(", ")}}`;
}

function typeName(type: FieldType, field: string): string | undefined {
  if (type.kind === "list" || type.kind === "map") {
    const item = itemTypes.get(field) ?? typeName(type.of, "");
    return item && `${type.kind === "list" ? "[]" : "map[string]"}${item}`;
  }
  if (type.kind !== "ref") return type.kind in zeros ? type.kind : undefined;
  if (findSchema(type.type)?.opaque !== false) return undefined;
  // An internal type's package is named after its group. The types of apimachinery have no internal form.
  const [group, version, name] = type.type.split(".").slice(-3);
  return `${group === "meta" ? version : group}.${name}`;
}
