import { clone, isRecord, type Json, setOwnProperty } from "../../api/json_value.ts";
import type { Schema } from "./schema.ts";

/** A null in a non-nullable field counts as missing. @see apiextensions-apiserver pkg/apiserver/schema/defaulting */
export function setDefaults(value: unknown, schema: Schema): void {
  if (!schema.hasDefaults) return;
  if (Array.isArray(value)) {
    const { items } = schema;
    if (items === null || !items.hasDefaults) return;
    for (const [index, item] of value.entries()) {
      if (wantsDefault(item, items)) value[index] = clone(items.fallback);
      setDefaults(value[index], items);
    }
    return;
  }
  if (!isRecord(value)) return;
  for (const [name, property] of schema.properties) {
    if (property.fallback === undefined) continue;
    if (!Object.hasOwn(value, name) || wantsDefault(value[name], property)) {
      setOwnProperty(value, name, clone(property.fallback));
    }
  }
  for (const key of Object.keys(value)) {
    const inner = schema.properties.get(key) ?? schema.additional;
    if (inner === null || inner === true) continue;
    if (!schema.properties.has(key) && wantsDefault(value[key], inner)) {
      setOwnProperty(value, key, clone(inner.fallback));
    }
    setDefaults(value[key], inner);
  }
}

function wantsDefault(value: unknown, schema: Schema): boolean {
  return value === null && !schema.nullable && schema.fallback !== undefined;
}

/** Deletes null fields that are not nullable and have no default, as Go's decoder would ignore them. */
export function dropNulls(value: unknown, schema: Schema): void {
  if (Array.isArray(value)) {
    if (schema.items !== null) { for (const item of value) dropNulls(item, schema.items); }
    return;
  }
  if (!isRecord(value)) return;
  for (const key of Object.keys(value)) {
    const inner = schema.properties.get(key) ?? (schema.additional === true ? null : schema.additional);
    if (inner === null) continue;
    if (value[key] === null && !inner.nullable && inner.fallback === undefined) {
      delete (value as Json)[key];
    } else {
      dropNulls(value[key], inner);
    }
  }
}
