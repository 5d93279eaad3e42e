import { type Json, setOwnProperty } from "../json_value.ts";
import type { ApplyType } from "./types.ts";
import type { FieldSet } from "./field_set.ts";
import { childType, isLeaf, itemKey, itemsByKey } from "./walk.ts";

/** Merges `config` into `live`, with `config` taking precedence. The result may share parts of both inputs. */
export function mergeValues(live: unknown, config: unknown, type: ApplyType): unknown {
  // A null replaces an atomic value but leaves a granular one unchanged.
  if (config === undefined || (config === null && !isLeaf(type, live))) return live;
  if (live === undefined || live === null || isLeaf(type, config) || isLeaf(type, live)) return config;
  if (type.kind === "list") return mergeLists(live as readonly unknown[], config as readonly unknown[], type);
  const merged: Json = { ...(live as Json) };
  for (const [name, value] of Object.entries(config as Json)) {
    const inner = childType(type, name);
    const before = Object.hasOwn(merged, name) ? merged[name] : undefined;
    setOwnProperty(merged, name, inner === undefined ? value : mergeValues(before, value, inner));
  }
  return merged;
}

/** Returns the paths at which `config` sets an atomic list, map or struct. */
export function atomicPaths(config: unknown, type: ApplyType, path = ""): string[] {
  if (typeof config !== "object" || config === null) return [];
  if (isLeaf(type, config)) return [path];
  if (type.kind === "list") {
    return (config as readonly unknown[]).flatMap((item) =>
      atomicPaths(item, type.of, `${path}[${itemKey(type, item)}]`)
    );
  }
  return Object.entries(config).flatMap(([name, value]) => {
    const inner = childType(type, name);
    return inner === undefined ? [] : atomicPaths(value, inner, `${path}.${name}`);
  });
}

/** Merges keyed lists in the order of `config`. Items found only in `live` keep their relative position. */
function mergeLists(live: readonly unknown[], config: readonly unknown[], type: ApplyType & { kind: "list" }) {
  const liveItems = itemsByKey(type, live);
  const configItems = itemsByKey(type, config);
  const order = [...liveItems.keys()];
  const merged: unknown[] = [];
  let at = 0;
  const appendLiveOnly = () => {
    while (at < order.length && !configItems.has(order[at] as string)) {
      merged.push(liveItems.get(order[at++] as string));
    }
  };
  const mergedKeys = new Set<string>();
  for (const [key, item] of configItems) {
    appendLiveOnly();
    merged.push(mergeValues(liveItems.get(key), item, type.of));
    mergedKeys.add(key);
    while (at < order.length && mergedKeys.has(order[at] as string)) at++;
  }
  for (; at < order.length; at++) {
    if (!configItems.has(order[at] as string)) merged.push(liveItems.get(order[at] as string));
  }
  return merged;
}

/** Removes the paths in `set`, and containers left empty, from a copy of `value`. Returns undefined if empty. */
export function removePaths(value: unknown, set: FieldSet, type: ApplyType): unknown {
  if (set.children.size === 0 || isLeaf(type, value)) return value;
  if (type.kind === "list") {
    const remainingItems: unknown[] = [];
    for (const item of value as readonly unknown[]) {
      const node = set.children.get(itemKey(type, item));
      if (node?.member === true) continue;
      remainingItems.push(node === undefined ? item : removePaths(item, node, type.of) ?? item);
    }
    return remainingItems.length === 0 ? undefined : remainingItems;
  }
  const left: Json = {};
  for (const [name, inner] of Object.entries(value as Json)) {
    const node = set.children.get(`f:${name}`);
    if (node?.member === true) continue;
    const innerType = childType(type, name);
    const remainingValue = node === undefined || innerType === undefined ? inner : removePaths(inner, node, innerType);
    if (remainingValue !== undefined) setOwnProperty(left, name, remainingValue);
  }
  return Object.keys(left).length === 0 ? undefined : left;
}
