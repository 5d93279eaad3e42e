/** Helpers for JSON values with untrusted keys and structure. */

import { asRecord, isRecord, type Json } from "../base/json.ts";
import { compareStrings } from "./go_text.ts";

export { asRecord, asStrings, isRecord, items, type Json, numberOrZero, text } from "../base/json.ts";

/** Returns a nested field, as in `dig(pod, "spec", "nodeName")`, or undefined if it is missing. */
export function getPath(value: unknown, ...path: readonly string[]): unknown {
  let at = value;
  for (const name of path) {
    if (!isRecord(at) || !Object.hasOwn(at, name)) return undefined;
    at = at[name];
  }
  return at;
}

/** Sets an own property whatever its name: plain assignment of `__proto__` would change the prototype instead. */
export function setOwnProperty(object: Json, key: string, value: unknown): void {
  if (key === "__proto__") {
    Object.defineProperty(object, key, { value, enumerable: true, configurable: true, writable: true });
  } else {
    object[key] = value;
  }
}

export function clone<T>(value: T): T {
  if (typeof value !== "object" || value === null) return value;
  // The copy has the same structure as `value`, so the cast to T is safe.
  if (Array.isArray(value)) return value.map(clone) as T;
  const copy: Json = {};
  for (const key of Object.keys(value)) setOwnProperty(copy, key, clone((value as Json)[key]));
  return copy as T;
}

/** Deep equality of JSON values; key order does not count, and an undefined field is an absent one. */
export function equalJson(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  // A large float is stored without an exponent, and so is read back as a bigint.
  if (typeof a === "bigint") return typeof b === "number" && String(a) === String(b);
  if (typeof b === "bigint") return equalJson(b, a);
  if (Array.isArray(a)) {
    return Array.isArray(b) && a.length === b.length && a.every((item, i) => equalJson(item, b[i]));
  }
  if (!isRecord(a) || !isRecord(b)) return false;
  // This runs on every write, so count the keys instead of building a set of them.
  let unmatchedKeys = 0;
  for (const key of Object.keys(a)) {
    if (a[key] === undefined) continue;
    if (!Object.hasOwn(b, key) || !equalJson(a[key], b[key])) return false;
    unmatchedKeys++;
  }
  for (const key of Object.keys(b)) if (b[key] !== undefined) unmatchedKeys--;
  return unmatchedKeys === 0;
}

/** Returns a deep copy with sorted keys, as Go prints a map. */
export function sortKeys(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sortKeys);
  if (!isRecord(value)) return value;
  return Object.fromEntries(Object.keys(value).sort(compareStrings).map((key) => [key, sortKeys(value[key])]));
}

/** Sets a nested field, creating missing parent objects. */
export function setPath(object: Json, path: readonly string[], value: unknown): void {
  let parent = object;
  for (const field of path.slice(0, -1)) {
    if (!Object.hasOwn(parent, field) || !isRecord(parent[field])) setOwnProperty(parent, field, {});
    parent = asRecord(parent[field]);
  }
  setOwnProperty(parent, path.at(-1) ?? "", value);
}
