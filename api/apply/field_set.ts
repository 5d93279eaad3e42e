import { stringifyWithBigints } from "../codec/json.ts";
import { quote } from "../go_text.ts";

/**
 * A set of field paths, stored as a tree. Child keys use the FieldsV1 format (KEP-555): `f:NAME` for a field or map
 * key, `k:{JSON}` for a keyed list item, `v:JSON` for a set item, `i:N` for an index.
 */
export interface FieldSet {
  /** Whether the path that ends at this node is in the set, regardless of its descendants. */
  member: boolean;
  readonly children: Map<string, FieldSet>;
}

export type FieldsV1 = { [key: string]: FieldsV1 };

export function emptySet(): FieldSet {
  return { member: false, children: new Map() };
}

export function isEmpty(set: FieldSet): boolean {
  if (set.member) return false;
  for (const child of set.children.values()) if (!isEmpty(child)) return false;
  return true;
}

export function insert(set: FieldSet, path: readonly string[]): void {
  let at = set;
  for (const element of path) {
    let next = at.children.get(element);
    if (next === undefined) at.children.set(element, next = emptySet());
    at = next;
  }
  at.member = true;
}

export function union(a: FieldSet, b: FieldSet): FieldSet {
  const all: FieldSet = { member: a.member || b.member, children: new Map(a.children) };
  for (const [key, child] of b.children) {
    const mine = all.children.get(key);
    all.children.set(key, mine === undefined ? child : union(mine, child));
  }
  return all;
}

/** Returns `a` without the exact paths in `b`. Descendants of a removed path are kept. */
export function difference(a: FieldSet, b: FieldSet): FieldSet {
  const left: FieldSet = { member: a.member && !b.member, children: new Map() };
  for (const [key, child] of a.children) {
    const theirs = b.children.get(key);
    const rest = theirs === undefined ? child : difference(child, theirs);
    if (rest.member || rest.children.size > 0) left.children.set(key, rest);
  }
  return left;
}

export function intersection(a: FieldSet, b: FieldSet): FieldSet {
  const both: FieldSet = { member: a.member && b.member, children: new Map() };
  for (const [key, child] of a.children) {
    const theirs = b.children.get(key);
    if (theirs === undefined) continue;
    const shared = intersection(child, theirs);
    if (shared.member || shared.children.size > 0) both.children.set(key, shared);
  }
  return both;
}

export function equalSets(a: FieldSet, b: FieldSet): boolean {
  if (a.member !== b.member || a.children.size !== b.children.size) return false;
  for (const [key, child] of a.children) {
    const theirs = b.children.get(key);
    if (theirs === undefined || !equalSets(child, theirs)) return false;
  }
  return true;
}

/** Returns the set plus the parent fields of its paths, so that owning a field keeps its parent struct. */
export function withParentFields(set: FieldSet): FieldSet {
  const expanded: FieldSet = { member: set.member, children: new Map() };
  for (const [key, child] of set.children) {
    const inner = withParentFields(child);
    if (key.startsWith("f:") && inner.children.size > 0) inner.member = true;
    expanded.children.set(key, inner);
  }
  return expanded;
}

/** Encodes a set with sorted keys, like upstream. A leaf is `{}`; a member with children has a `.` key. */
export function toFieldsV1(set: FieldSet): FieldsV1 {
  const json: FieldsV1 = {};
  if (set.member && set.children.size > 0) json["."] = {};
  for (const key of [...set.children.keys()].sort()) json[key] = toFieldsV1(set.children.get(key) as FieldSet);
  return json;
}

export function fromFieldsV1(value: unknown, depth = 0): FieldSet | null {
  if (typeof value !== "object" || value === null || Array.isArray(value) || depth > 64) return null;
  const set = emptySet();
  const keys = Object.keys(value);
  set.member = depth > 0 && keys.length === 0;
  for (const key of keys) {
    if (key === ".") {
      set.member = depth > 0;
      continue;
    }
    if (!/^[fkvi]:/.test(key)) return null;
    const child = fromFieldsV1((value as Record<string, unknown>)[key], depth + 1);
    if (child === null) return null;
    set.children.set(key, child);
  }
  return set;
}

/** Every path of the set as upstream prints it: `.spec.containers[name="c"].image`. */
export function formatPaths(set: FieldSet): string[] {
  const found: string[] = [];
  const walk = (node: FieldSet, text: string) => {
    if (node.member) found.push(text);
    for (const key of [...node.children.keys()].sort()) {
      walk(node.children.get(key) as FieldSet, text + formatPathElement(key));
    }
  };
  walk(set, "");
  return found;
}

export function formatPathElement(key: string): string {
  const rest = key.slice(2);
  switch (key[0]) {
    case "f":
      return `.${rest}`;
    case "k": {
      const keys = JSON.parse(rest) as Record<string, unknown>;
      return `[${Object.keys(keys).map((name) => `${name}=${printValue(keys[name])}`).join(",")}]`;
    }
    case "v":
      return `[=${printValue(JSON.parse(rest))}]`;
    default:
      return `[${rest}]`;
  }
}

function printValue(value: unknown): string {
  return typeof value === "string" ? quote(value) : stringifyWithBigints(value);
}
