import { asRecord, equalJson, getPath, isRecord, type Json } from "../../../api/json_value.ts";
import type { MergeSchema } from "./list_keys.ts";

/** Strips the fields that the cluster updates by itself, which would otherwise make every edit conflict. */
export function withoutServerFields(object: unknown): Json {
  const { status: _status, ...rest } = asRecord(object);
  const { managedFields: _fields, resourceVersion: _version, generation: _count, ...metadata } = asRecord(
    rest.metadata,
  );
  return { ...rest, metadata };
}

/**
 * Builds an update conditional on the resourceVersion of `current`. It includes the status, which a kind without a
 * status subresource would otherwise lose.
 */
export function conditionalUpdateBody(edited: unknown, current: Json): Json {
  const { metadata, ...rest } = asRecord(edited);
  const resourceVersion = getPath(current, "metadata", "resourceVersion");
  return { status: current.status, ...rest, metadata: { ...asRecord(metadata), resourceVersion } };
}

export interface MergeInputs {
  readonly base: unknown;
  readonly mine: unknown;
  readonly theirs: unknown;
}

/** Performs a three-way merge, of lists by their keys. On a conflict `mine` wins and the path is reported. */
export function threeWayMerge(versions: MergeInputs, root: MergeSchema): { value: unknown; clashes: string[] } {
  const clashes: string[] = [];
  function merge({ base, mine, theirs }: MergeInputs, schema: MergeSchema, path: string): unknown {
    if (equalJson(mine, base) || equalJson(mine, theirs)) return theirs;
    if (equalJson(theirs, base)) return mine;
    const baseItems = itemsByKey(base, schema.keys);
    const myItems = itemsByKey(mine, schema.keys);
    const theirItems = itemsByKey(theirs, schema.keys);
    if (baseItems && myItems && theirItems) {
      return mergedOrder(baseItems, myItems, theirItems).flatMap((key) => {
        const item = { base: baseItems.get(key), mine: myItems.get(key), theirs: theirItems.get(key) };
        const value = merge(item, schema.item(), `${path}[${key}]`);
        return value === undefined ? [] : [value];
      });
    }
    if (!isRecord(mine) || !isRecord(theirs)) {
      clashes.push(path);
      return mine;
    }
    return Object.fromEntries(
      Object.keys({ ...theirs, ...mine }).flatMap((key) => {
        const field = { base: getPath(base, key), mine: getPath(mine, key), theirs: getPath(theirs, key) };
        const value = merge(field, schema.field(key), path === "" ? key : `${path}.${key}`);
        return value === undefined ? [] : [[key, value]];
      }),
    );
  }
  return { value: merge(versions, root, ""), clashes };
}

type Items = ReadonlyMap<string, unknown>;

/** Returns null unless each item has a key of its own. The API allows two variables of one name, for example. */
function itemsByKey(value: unknown, keys: MergeSchema["keys"]): Items | null {
  const list = value ?? [];
  if (keys === null || !Array.isArray(list)) return null;
  const keyOf = (item: unknown) => keys.length === 0 ? String(item) : keys.map((key) => getPath(item, key)).join("/");
  const byKey = new Map(list.map((item) => [keyOf(item), item]));
  return byKey.size === list.length ? byKey : null;
}

/**
 * Returns the keys in their order, or in mine if I have changed it. An item that only the other list has goes after its
 * predecessor there, because the order of variables and of init containers matters.
 */
function mergedOrder(base: Items, mine: Items, theirs: Items): string[] {
  const shared = (own: Items, other: Items) => [...own.keys()].filter((key) => other.has(key));
  const isReordered = !equalJson(shared(mine, base), shared(base, mine));
  const order = [...(isReordered ? mine : theirs).keys()];
  let next = 0;
  for (const key of (isReordered ? theirs : mine).keys()) {
    const at = order.indexOf(key);
    if (at < 0) order.splice(next++, 0, key);
    else next = at + 1;
  }
  return order;
}
