import {
  Duration,
  fromJson,
  isList,
  isMap,
  KeyedList,
  SchemaObject,
  Timestamp,
  type Value,
} from "../../api/cel/values.ts";
import { parseTimestamp } from "../../api/cel/functions/conversions.ts";
import { stringifyWithBigints } from "../../api/go_text.ts";
import { isRecord } from "../../api/json_value.ts";
import { durationNanos, matchesFormat } from "../../api/string_formats.ts";
import type { Schema } from "./schema.ts";

/**
 * Converts part of a custom resource to a CEL value.
 * @param typed false for a stored rule that fails type checking; such a rule sees formatted strings as plain strings,
 * all lists as ordered, and null fields as present
 */
export function celValue(value: unknown, schema: Schema | true | null, typed: boolean): Value {
  if (schema === null || schema === true) return fromJson(value);
  if (typeof value === "string") return typed && schema.type === "string" ? formatted(value, schema) ?? value : value;
  if ((typeof value === "number" || typeof value === "bigint") && schema.type === "number") return Number(value);
  if (Array.isArray(value)) {
    const list = value.map((item) => celValue(item, schema.items, typed));
    if (!typed || schema.listType === "atomic") return list;
    if (schema.listType === "set") return KeyedList.by(identity, list);
    return KeyedList.by((item) => identity(schema.listKeys.map((key) => isMap(item) && (item.get(key) ?? null))), list);
  }
  if (!isRecord(value)) return fromJson(value);
  const fields = new SchemaObject();
  for (const key of Object.keys(value)) {
    const property = schema.properties.get(key);
    if (value[key] === undefined || (typed && value[key] === null && property !== undefined)) continue;
    fields.set(key, celValue(value[key], property ?? schema.additional, typed));
  }
  return fields;
}

function formatted(text: string, { props: { format } }: Schema): Value | undefined {
  if (format === "date-time") return parseTimestamp(text.toUpperCase());
  if (format === "date") return parseTimestamp(`${text}T00:00:00Z`);
  if (format === "byte") return text === "" || matchesFormat(format, text) ? Uint8Array.fromBase64(text) : undefined;
  const nanos = format === "duration" ? durationNanos(text) : undefined;
  return nanos === undefined ? undefined : new Duration(nanos);
}

/** Returns a canonical string that is identical for equal values. */
function identity(value: Value): string {
  if (isList(value)) return `[${value.map(identity)}]`;
  if (isMap(value)) return `{${[...value].map(identity).sort()}}`;
  if (value instanceof Duration || value instanceof Timestamp) return String(value.nanos);
  return typeof value === "bigint" ? String(value) : stringifyWithBigints(value);
}
