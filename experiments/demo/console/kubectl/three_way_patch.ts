/** Computes the patches that kubectl sends: strategic ones for built-in kinds, and merge patches for the others. */
import { asRecord, equalJson, getPath, isRecord, items, type Json } from "../../../../api/json_value.ts";
import type { ResourceInfo } from "../../../../api/resources.ts";
import { elementType, type FieldSchema, findSchema } from "../../../../api/schema.ts";

interface Versions<T> {
  /** The object that was wanted the last time. Only its fields can be removed. */
  readonly original: unknown;
  readonly current: unknown;
  readonly wanted: T;
}

export function patchTypeOf({ type }: ResourceInfo): "merge" | "strategic" {
  return findSchema(type) === undefined ? "merge" : "strategic";
}

/** Returns a patch that has no fields if nothing is to change. @param type the name of the objects' schema */
export function threeWayPatch({ original, current, wanted }: Versions<Json>, type: string): Json {
  const removed = Object.keys(asRecord(original)).filter((name) => !Object.hasOwn(wanted, name));
  const patch = new Map<string, unknown>(removed.map((name) => [name, null]));
  for (const [name, value] of Object.entries(wanted)) {
    const field = findSchema(type)?.fields.get(name);
    const inner = { original: getPath(original, name), current: getPath(current, name) };
    if (isRecord(value) && isRecord(inner.current) && !field?.patchStrategies.includes("replace")) {
      const changes = objectPatch({ ...inner, wanted: value }, field);
      if (changes !== null) patch.set(name, changes);
    } else if (Array.isArray(value) && Array.isArray(inner.current) && field?.patchStrategies.includes("merge")) {
      for (const [prefix, list] of listPatch({ ...inner, wanted: value }, field)) {
        if (list.length > 0) patch.set(prefix + name, list);
      }
    } else if (!equalJson(value, inner.current)) patch.set(name, value);
  }
  return Object.fromEntries(patch);
}

function objectPatch(versions: Versions<Json>, field: FieldSchema | undefined): Json | null {
  const type = field && field.type.kind !== "map" ? elementType(field.type) : undefined;
  const patch = threeWayPatch(versions, type?.kind === "ref" ? type.type : "");
  if (Object.keys(patch).length === 0) return null;
  const kept = Object.keys(versions.wanted).filter((name) => versions.wanted[name] !== null);
  return field?.patchStrategies.includes("retainKeys") && kept.length > 0 ? { ...patch, $retainKeys: kept } : patch;
}

/** Returns the changed items of a merged list and its directives, each with the prefix of its name in the patch. */
function listPatch(versions: Versions<readonly unknown[]>, field: FieldSchema): [string, unknown[]][] {
  const { mergeKey } = field;
  const keyOf = (item: unknown) => mergeKey === undefined ? item : getPath(item, mergeKey);
  const byKey = (list: unknown) => new Map(items(list).map((item) => [keyOf(item), item]));
  const original = byKey(versions.original);
  const current = byKey(versions.current);
  const wanted = byKey(versions.wanted);
  const removed = [...original.keys()].filter((key) => !wanted.has(key));
  if (mergeKey === undefined) {
    return [["", versions.wanted.filter((key) => !current.has(key))], ["$deleteFromPrimitiveList/", removed]];
  }
  if (removed.length === 0 && equalJson(versions.wanted, versions.current)) return [];
  // A key that occurs twice, such as a port for two protocols, cannot name an item.
  if (wanted.size < versions.wanted.length) return [["", [...versions.wanted, { $patch: "replace" }]]];
  const changed = [...wanted].flatMap(([key, item]) => {
    if (!current.has(key)) return [item];
    const patch = objectPatch(
      { original: original.get(key), current: current.get(key), wanted: asRecord(item) },
      field,
    );
    return patch === null ? [] : [{ ...patch, [mergeKey]: key }];
  }).concat(removed.map((key) => ({ $patch: "delete", [mergeKey]: key })));
  if (changed.length === 0 && equalJson([...wanted.keys()], [...current.keys()])) return [];
  return [["", changed], ["$setElementOrder/", [...wanted.keys()].map((key) => ({ [mergeKey]: key }))]];
}
