/**
 * Strategic merge patch. Lists with a merge key in the schema are merged by that key. The supported directives are
 * `$patch: replace|delete`, `$retainKeys`, `$deleteFromPrimitiveList/F` and `$setElementOrder/F`.
 * @see sig-api-machinery strategic-merge-patch.md
 */
import { type FieldSchema, findSchema, type TypeSchema } from "../schema.ts";
import { goJsonTypeName } from "../codec/typed.ts";
import { formatGoValue } from "../go_text.ts";
import { patchDecodeError, PatchError } from "./errors.ts";
import { clone, equalJson, isRecord, type Json, setOwnProperty } from "../json_value.ts";

const patchKey = "$patch";
const retainKeysKey = "$retainKeys";
const deletePrefix = "$deleteFromPrimitiveList/";
const orderPrefix = "$setElementOrder/";

/**
 * Modifies neither argument. The result shares with the document the parts that the patch does not name.
 * @param type the document's full type name @throws PatchError
 */
export function applyStrategicMergePatch(document: unknown, patch: unknown, type: string): Json {
  patch ??= {};
  if (!isRecord(patch)) throw patchDecodeError(patch, "value of type map[string]interface {}", "");
  return mergeMap(isRecord(document) ? document : {}, clone(patch), findSchema(type));
}

interface Meta {
  readonly schema: TypeSchema | undefined;
  readonly replace: boolean;
  /** Lists only: merge item by item instead of replacing the list. */
  readonly merge: boolean;
  readonly mergeKey: string | undefined;
}

function metaOf(schema: TypeSchema | undefined, name: string): Meta {
  const field: FieldSchema | undefined = schema?.fields.get(name);
  let inner = field?.type;
  if (inner?.kind === "list" || inner?.kind === "map") inner = inner.of;
  return {
    schema: inner?.kind === "ref" ? findSchema(inner.type) : undefined,
    replace: field?.patchStrategies.includes("replace") ?? false,
    merge: field?.patchStrategies.includes("merge") ?? false,
    mergeKey: field?.mergeKey,
  };
}

/** Merges `patch` into a shallow copy of `document`. The patch may be modified, so callers pass a copy. */
function mergeMap(document: Json, patch: Json, schema: TypeSchema | undefined): Json {
  if (Object.hasOwn(patch, patchKey)) {
    const directive = patch[patchKey];
    if (directive === "replace") {
      delete patch[patchKey];
      return patch;
    }
    if (directive === "delete") return {};
    throw unknownDirective(patch);
  }
  const original = { ...document };
  retainKeys(original, patch);
  setOrders(original, patch, schema);
  for (const [key, value] of Object.entries(patch)) mergeField(original, key, value, schema);
  return original;
}

function mergeField(original: Json, key: string, value: unknown, schema: TypeSchema | undefined): void {
  if (key.startsWith(deletePrefix)) {
    const name = key.slice(deletePrefix.length);
    if (value === null) delete original[name];
    if (!Array.isArray(value)) return;
    const list = Object.hasOwn(original, name) ? original[name] : undefined;
    if (Array.isArray(list)) original[name] = list.filter((item) => !value.some((gone) => equalJson(gone, item)));
    return;
  }
  if (value === null) {
    delete original[key];
    return;
  }
  const before = Object.hasOwn(original, key) ? original[key] : undefined;
  const meta = metaOf(schema, key);
  if (isRecord(before) && isRecord(value)) {
    setOwnProperty(original, key, meta.replace ? withoutDirectives(value) : mergeMap(before, value, meta.schema));
  } else if (Array.isArray(before) && Array.isArray(value) && meta.merge) {
    setOwnProperty(original, key, mergeList(before, value, meta));
  } else {
    setOwnProperty(original, key, withoutDirectives(value));
  }
}

function unmergeable(message: string): PatchError {
  return new PatchError("unmergeable", message);
}

/** Formats a value as Go's `%s` does. */
function goString(value: unknown): string {
  if (value === null) return "%!s(<nil>)";
  return typeof value === "number" ? `%!s(int64=${value})` : formatGoValue(value);
}

function unknownDirective(patch: Json): PatchError {
  return unmergeable(`unknown patch type: ${goString(patch[patchKey])} in map: ${formatGoValue(patch)}`);
}

function unexpected(type: string, value: unknown): PatchError {
  return unmergeable(`expected a ${type}, but received a ${value === null ? goString(value) : goJsonTypeName(value)}`);
}

/** Applies `$retainKeys: [a, b]`, which deletes every other key of the object. */
function retainKeys(original: Json, patch: Json): void {
  if (!Object.hasOwn(patch, retainKeysKey)) return;
  const keep = patch[retainKeysKey];
  delete patch[retainKeysKey];
  if (!Array.isArray(keep)) throw new PatchError("malformed", "invalid patch format of retainKeys");
  for (const key of Object.keys(patch)) {
    if (!key.startsWith("$") && patch[key] !== null && !keep.includes(key)) {
      throw new PatchError("malformed", "invalid patch format of retainKeys");
    }
  }
  for (const key of Object.keys(original)) if (!keep.includes(key)) delete original[key];
}

/** Applies each `$setElementOrder/F` directive: merges the list F, then sorts it into the given order. */
function setOrders(original: Json, patch: Json, schema: TypeSchema | undefined): void {
  for (const key of Object.keys(patch)) {
    if (!key.startsWith("$setElementOrder")) continue;
    const order = patch[key];
    delete patch[key];
    if (!Array.isArray(order)) throw unexpected("[]interface {}", order);
    if (!key.startsWith(orderPrefix)) throw new PatchError("malformed", "invalid patch format of setElementOrder list");
    const name = key.slice(orderPrefix.length);
    if (schema !== undefined && !schema.opaque && !schema.fields.has(name)) {
      throw unmergeable(
        `unable to find api field in struct ${schema.name.split(".").at(-1)} for the json field "${name}"`,
      );
    }
    const meta = metaOf(schema, name);
    const before = Object.hasOwn(original, name) ? original[name] : undefined;
    const change = Object.hasOwn(patch, name) ? patch[name] : undefined;
    const server = Array.isArray(before) ? before : undefined;
    if (change !== undefined && !Array.isArray(change)) continue;
    const mergeKey = meta.mergeKey;
    const invalidIndex = mergeKey === undefined || change !== undefined
      ? -1
      : order.findIndex((item) => !isRecord(item));
    if (invalidIndex >= 0) throw unmergeable(`value for key ${invalidIndex} is not a map`);
    if (change !== undefined) checkOrder(change, order, mergeKey);
    delete patch[name];
    let merged: unknown[];
    if (server !== undefined && change !== undefined) {
      // Apply a primitive list's deletions before ordering it.
      deletePrimitives(original, patch, name);
      const current = original[name];
      merged = meta.merge ? mergeList(Array.isArray(current) ? current : [], change, meta) : clean(change);
    } else if (server !== undefined) {
      deletePrimitives(original, patch, name);
      const current = original[name];
      merged = Array.isArray(current) ? current : [];
    } else if (change !== undefined) {
      merged = clean(change);
    } else {
      continue;
    }
    setOwnProperty(original, name, ordered(merged, order, server ?? [], mergeKey));
  }
}

function deletePrimitives(original: Json, patch: Json, name: string): void {
  const key = deletePrefix + name;
  if (!Object.hasOwn(patch, key)) return;
  mergeField(original, key, patch[key], undefined);
  delete patch[key];
}

/** Checks that the patch's items appear in the same order as in its `$setElementOrder` list. */
function checkOrder(change: readonly unknown[], order: readonly unknown[], mergeKey: string | undefined): void {
  let at = 0;
  for (const item of change) {
    if (isRecord(item) && Object.hasOwn(item, patchKey)) continue;
    while (at < order.length && !same(order[at], item, mergeKey)) at++;
    if (at === order.length) {
      throw new PatchError(
        "unmergeable",
        `The order in patch list:\n${formatGoValue(change)}\n doesn't match $setElementOrder list:\n${
          formatGoValue(order)
        }\n`,
      );
    }
    at++;
  }
}

function keyOf(item: unknown, mergeKey: string | undefined): unknown {
  if (mergeKey === undefined) return item;
  if (!isRecord(item)) throw unexpected("map[string]interface {}", item);
  if (!Object.hasOwn(item, mergeKey)) {
    throw new PatchError(
      "unmergeable",
      `map: ${formatGoValue(item)} does not contain declared merge key: ${mergeKey}`,
    );
  }
  return item[mergeKey];
}

function same(a: unknown, b: unknown, mergeKey: string | undefined): boolean {
  return equalJson(keyOf(a, mergeKey), keyOf(b, mergeKey));
}

function clean(list: readonly unknown[]): unknown[] {
  const result = withoutDirectives(list);
  return Array.isArray(result) ? result : [];
}

function mergeList(server: readonly unknown[], change: readonly unknown[], meta: Meta): unknown[] {
  if (change.length === 0) return [...server];
  if (new Set([...server, ...change].map(goJsonTypeName)).size > 1) {
    throw unmergeable(`list element types are not identical: ${formatGoValue([server, change])}`);
  }
  if (!change.every(isRecord)) {
    const merged = unique([...server, ...change]);
    return ordered(merged, change, server, undefined);
  }
  const mergeKey = meta.mergeKey;
  if (mergeKey === undefined) {
    throw unmergeable("cannot merge lists without merge key for this type");
  }
  let base = [...server];
  const plain: Json[] = [];
  let replace = false;
  for (const item of change) {
    const directive = item[patchKey];
    if (directive === undefined) {
      plain.push(item);
    } else if (directive === "delete") {
      base = base.filter((other) => !same(other, item, mergeKey));
    } else if (directive === "replace") {
      replace = true;
    } else if (directive === "merge") {
      throw unmergeable("merging lists cannot yet be specified in the patch");
    } else {
      throw unknownDirective(item);
    }
  }
  if (replace) return plain.map(withoutDirectives);
  for (const item of plain) {
    const at = base.findIndex((other) => same(other, item, mergeKey));
    const other = base[at];
    // The merge key is equal on both sides, so merging it has no effect.
    if (isRecord(other)) base[at] = mergeMap(other, { ...item }, meta.schema);
    else base.push(withoutDirectives(item));
  }
  return ordered(base, plain, server, mergeKey);
}

function unique(list: readonly unknown[]): unknown[] {
  const result: unknown[] = [];
  for (const item of list) if (!result.some((other) => equalJson(other, item))) result.push(item);
  return result;
}

/**
 * Sorts the items named in `order` and interleaves the others in their server order. An unnamed item precedes a named
 * one only if it did on the server, so new items come first.
 */
function ordered(
  items: readonly unknown[],
  order: readonly unknown[],
  server: readonly unknown[],
  mergeKey: string | undefined,
): unknown[] {
  const indexIn = (list: readonly unknown[], item: unknown) => list.findIndex((other) => same(other, item, mergeKey));
  const orderedItems = items.filter((item) => indexIn(order, item) >= 0)
    .sort((a, b) => indexIn(order, a) - indexIn(order, b));
  const others = items.filter((item) => indexIn(order, item) < 0);
  const result: unknown[] = [];
  let i = 0;
  let j = 0;
  while (i < others.length && j < orderedItems.length) {
    const left = indexIn(server, others[i]);
    const right = indexIn(server, orderedItems[j]);
    if (left >= 0 && right >= 0 && left < right) result.push(others[i++]);
    else result.push(orderedItems[j++]);
  }
  result.push(...others.slice(i), ...orderedItems.slice(j));
  return result;
}

/** Strips directives and nulls from a value that is copied whole, since there is nothing to apply them to. */
function withoutDirectives(value: unknown): unknown {
  if (Array.isArray(value)) {
    return value.filter((item) => !(isRecord(item) && item[patchKey] === "delete"))
      .filter((item) => !(isRecord(item) && Object.keys(item).length === 1 && Object.hasOwn(item, patchKey)))
      .map(withoutDirectives);
  }
  if (!isRecord(value)) return value;
  const result: Json = {};
  for (const [key, item] of Object.entries(value)) {
    if (item === null || key === patchKey || key === retainKeysKey) continue;
    if (key.startsWith(deletePrefix) || key.startsWith(orderPrefix)) continue;
    setOwnProperty(result, key, withoutDirectives(item));
  }
  return result;
}
