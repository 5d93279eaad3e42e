import { isRecord, type Json } from "../../api/json_value.ts";
import type { Schema } from "./schema.ts";

/** Fields that root objects and embedded resources always have, regardless of the schema. */
export const metaFields: ReadonlySet<string> = new Set(["apiVersion", "kind", "metadata"]);

/** Deletes unspecified fields, and reports them in document order. @see apiextensions-apiserver schema/pruning */
export function prune(object: Json, schema: Schema, report: (path: string) => void = () => {}): void {
  pruneObject(object, schema, true, "", report, schema.preserveUnknown);
}

type Report = (path: string) => void;

/** @param keep preserves unknown fields; list items inherit this from their list */
export function pruneValue(value: unknown, schema: Schema | null, path: string, report: Report, keep = false): void {
  const preserves = keep || schema?.preserveUnknown === true;
  if (Array.isArray(value)) {
    for (const [index, item] of value.entries()) {
      pruneValue(item, schema?.items ?? null, `${path}[${index}]`, report, preserves);
    }
  } else if (isRecord(value)) {
    pruneObject(value, schema, false, path, report, preserves);
  }
}

function pruneObject(
  object: Json,
  schema: Schema | null,
  root: boolean,
  path: string,
  report: Report,
  preserves: boolean,
): void {
  const keepsMeta = root || schema?.embedded === true;
  for (const key of Object.keys(object)) {
    if (keepsMeta && metaFields.has(key)) continue;
    const fieldPath = path === "" ? key : `${path}.${key}`;
    const property = schema?.properties.get(key);
    if (property !== undefined) {
      pruneValue(object[key], property, fieldPath, report);
    } else if (schema !== null && schema.additional !== null) {
      pruneValue(object[key], schema.additional === true ? null : schema.additional, fieldPath, report);
    } else if (!preserves) {
      delete object[key];
      report(fieldPath);
    }
  }
}
