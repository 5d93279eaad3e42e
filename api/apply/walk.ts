import { stringifyWithBigints } from "../codec/json.ts";
import { equalJson, isRecord, type Json } from "../json_value.ts";
import type { ApplyType } from "./types.ts";
import { emptySet, type FieldSet, type FieldsV1, insert } from "./field_set.ts";

/** Returns the type of a field or map entry, or undefined if it is not in the schema. */
export function childType(type: ApplyType, name: string): ApplyType | undefined {
  switch (type.kind) {
    case "struct":
      return type.field(name);
    case "map":
      return type.of;
    case "untyped":
      return type;
    default:
      return undefined;
  }
}

export function isLeaf(type: ApplyType, value: unknown): boolean {
  switch (type.kind) {
    case "scalar":
      return true;
    case "struct":
    case "map":
      return type.atomic || !isRecord(value);
    case "list":
      return type.listType === "atomic" || !Array.isArray(value);
    case "untyped":
      return !isRecord(value);
  }
}

/** Returns the FieldsV1 path element that identifies an item of a keyed list or set. */
export function itemKey(type: ApplyType & { kind: "list" }, item: unknown): string {
  if (type.listType !== "map") return `v:${stringifyWithBigints(item)}`;
  const names: Record<string, unknown> = {};
  for (const key of [...type.keys].sort((a, b) => a.name < b.name ? -1 : 1)) {
    const value = (isRecord(item) ? item[key.name] : undefined) ?? key.default;
    if (value !== undefined) names[key.name] = value;
  }
  return `k:${stringifyWithBigints(names)}`;
}

/** Returns the fields that an applied configuration claims: its leaves, items of keyed lists and keys of maps. */
export function fieldSetOf(value: unknown, type: ApplyType): FieldSet {
  const set = emptySet();
  collectFields(set, value, type);
  return set;
}

function collectFields(node: FieldSet, value: unknown, type: ApplyType): void {
  if (isLeaf(type, value)) {
    node.member = true;
    return;
  }
  if (type.kind === "list") {
    for (const item of value as readonly unknown[]) {
      const child = childOf(node, itemKey(type, item));
      collectFields(child, item, type.of);
      child.member = true;
    }
    return;
  }
  for (const [name, inner] of Object.entries(value as Json)) {
    if (inner === undefined) continue;
    const child = childOf(node, `f:${name}`);
    const innerType = childType(type, name);
    if (innerType !== undefined && inner !== null) collectFields(child, inner, innerType);
    const isField = type.kind === "struct" && innerType !== undefined;
    if (!isField || inner === null || (isRecord(inner) && Object.keys(inner).length === 0)) child.member = true;
    // Drop fields that claim nothing, such as an empty keyed list or a struct that contains only one.
    if (!child.member && child.children.size === 0) node.children.delete(`f:${name}`);
  }
}

function childOf(node: FieldSet, key: string): FieldSet {
  let child = node.children.get(key);
  if (child === undefined) node.children.set(key, child = emptySet());
  return child;
}

/**
 * Returns the fields that the creator of `value` owns. It equals the encoded {@linkcode compareValues} of `blank` and
 * `value`, but takes a fifth of the time, and creates are the most frequent writes.
 * @param blank what an empty object has in this place; undefined for nothing
 */
export function fieldsOwnedOnCreate(value: unknown, type: ApplyType, blank: unknown): FieldsV1 {
  if (isEmptyContainer(value) || isLeaf(type, value)) return {};
  const fields: FieldsV1 = {};
  if (blank === undefined) fields["."] = {};
  if (type.kind === "list") {
    const items = ownedItems(type, value);
    for (const key of [...items.keys()].sort()) fields[key] = fieldsOwnedOnCreate(items.get(key), type.of, undefined);
    return fields;
  }
  const object = value as Json;
  for (const name of Object.keys(object).sort()) {
    const inner = object[name];
    const innerType = childType(type, name);
    const innerBlank = isRecord(blank) ? ownProperty(blank, name) : undefined;
    if (inner === undefined || innerType === undefined) continue;
    if (innerBlank !== undefined && equalJson(inner, innerBlank)) continue;
    fields[`f:${name}`] = fieldsOwnedOnCreate(inner, innerType, innerBlank);
  }
  return fields;
}

export interface Comparison {
  readonly added: FieldSet;
  readonly modified: FieldSet;
  readonly removed: FieldSet;
}

/** Finds the paths that differ between two values. Undefined stands for an absent value. */
export function compareValues(before: unknown, after: unknown, type: ApplyType): Comparison {
  const comparison = { added: emptySet(), modified: emptySet(), removed: emptySet() };
  compare(comparison, [], before, after, type);
  return comparison;
}

function compare(found: Comparison, path: string[], before: unknown, after: unknown, type: ApplyType): void {
  if (before === after) return;
  if (type.kind === "untyped" && isRecord(after) && (before ?? null) !== null && !isRecord(before)) {
    insert(found.modified, path);
    return compare(found, path, undefined, after, type);
  }
  const whole = before ?? after;
  const bothEmpty = isEmptyContainer(before) && isEmptyContainer(after);
  if (bothEmpty || isLeaf(type, whole) || (after !== undefined && after !== null && isLeaf(type, after))) {
    if (before === undefined) insert(found.added, path);
    else if (after === undefined) insert(found.removed, path);
    else if (!equalJson(before, after)) insert(found.modified, path);
    return;
  }
  if (type.kind === "list") {
    const beforeItems = ownedItems(type, before);
    const afterItems = ownedItems(type, after);
    for (const [key, item] of beforeItems) {
      const now = afterItems.get(key);
      const replaced = now !== undefined && Array.isArray(now) !== Array.isArray(item);
      step(found, path, key, item, replaced ? undefined : now, type.of);
      if (replaced) step(found, path, key, undefined, now, type.of);
    }
    for (const [key, item] of afterItems) if (!beforeItems.has(key)) step(found, path, key, undefined, item, type.of);
  } else {
    const mine = isRecord(before) ? before : {};
    const theirs = isRecord(after) ? after : {};
    for (const name of Object.keys(mine)) stepField(found, path, name, mine[name], ownProperty(theirs, name), type);
    for (const name of Object.keys(theirs)) {
      if (!Object.hasOwn(mine, name)) stepField(found, path, name, undefined, theirs[name], type);
    }
  }
  // The root and its metadata always exist, so they are never reported as added or removed.
  if (path.length === 0 || (path.length === 1 && path[0] === "f:metadata")) return;
  if (before === undefined) insert(found.added, path);
  else if (after === undefined) insert(found.removed, path);
}

function ownProperty(object: Json, name: string): unknown {
  return Object.hasOwn(object, name) ? object[name] : undefined;
}

function stepField(found: Comparison, path: string[], name: string, before: unknown, after: unknown, type: ApplyType) {
  const inner = childType(type, name);
  if (inner !== undefined) step(found, path, `f:${name}`, before, after, inner);
}

function step(found: Comparison, path: string[], key: string, before: unknown, after: unknown, type: ApplyType): void {
  path.push(key);
  compare(found, path, before, after, type);
  path.pop();
}

/** Indexes items by key. Duplicates, such as two `env` entries with one name, become one atomic list. */
function ownedItems(type: ApplyType & { kind: "list" }, list: unknown): Map<string, unknown> {
  const items = itemsByKey(type, list);
  if (!Array.isArray(list) || items.size === list.length) return items;
  for (const [key, same] of Map.groupBy(list, (item) => itemKey(type, item))) if (same.length > 1) items.set(key, same);
  return items;
}

/** Indexes list items by key. The last of several duplicates wins. */
export function itemsByKey(type: ApplyType & { kind: "list" }, list: unknown): Map<string, unknown> {
  const items = new Map<string, unknown>();
  if (Array.isArray(list)) { for (const item of list) items.set(itemKey(type, item), item); }
  return items;
}

function isEmptyContainer(value: unknown): boolean {
  if (value === undefined || value === null) return true;
  if (Array.isArray(value)) return value.length === 0;
  return isRecord(value) && Object.keys(value).length === 0;
}
