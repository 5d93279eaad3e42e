/** Matches values to their old versions in an update, for transition rules and validation ratcheting (KEP-4008). */
import { stringifyWithBigints } from "../../api/codec/json.ts";
import { equalJson, isRecord } from "../../api/json_value.ts";
import type { Schema } from "./schema.ts";

export function oldFieldValue(old: unknown, key: string): unknown {
  return isRecord(old) && Object.hasOwn(old, key) ? old[key] : undefined;
}

/** Returns a lookup from a list item to its old value. Only items of a `map` list can be correlated. */
export function oldItemLookup(schema: Schema, old: unknown): (item: unknown) => unknown {
  if (schema.listType !== "map" || !Array.isArray(old)) return () => undefined;
  const keyOf = (item: unknown) => stringifyWithBigints(schema.listKeys.map((key) => oldFieldValue(item, key)));
  const byKey = new Map(old.toReversed().map((item) => [keyOf(item), item]));
  return (item) => byKey.get(keyOf(item));
}

/** Compares values, ignoring the order of `map` lists. As upstream, a schemaless field counts as changed. */
export function isUnchanged(value: unknown, old: unknown, schema: Schema | true | null): boolean {
  if (old === undefined || schema === null || schema === true) return false;
  if (Array.isArray(value) && Array.isArray(old) && schema.listType === "map") {
    const before = oldItemLookup(schema, old);
    return value.length === old.length && value.every((item) => isUnchanged(item, before(item), schema.items));
  }
  if (!isRecord(value) || !isRecord(old)) return equalJson(value, old);
  const keys = Object.keys(value);
  return keys.length === Object.keys(old).length &&
    keys.every((key) =>
      isUnchanged(value[key], oldFieldValue(old, key), schema.properties.get(key) ?? schema.additional)
    );
}
