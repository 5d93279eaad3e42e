/**
 * Go serializes some unset fields as null (`lastProbeTime: null`, `rules: null`). Stored and served JSON has these
 * nulls, but in-memory objects do not: the apiserver and the client remove them after parsing.
 */
import { wasGiven } from "./empty_fields.ts";
import { presenceOf } from "./go_shape.ts";
import { isRecord, type Json } from "./json_value.ts";
import { apiVersionOf, listKindOf, served } from "./resources.ts";
import { elementType, type FieldSchema, findSchema } from "./schema.ts";
import { versionedResources } from "./versions/apis.ts";
import type { Features } from "./versions/mod.ts";

/** The paths to a struct's nullable fields, so that a rewrite can skip the rest of the object. */
interface Plan {
  /** The struct's own nullable fields. `list` marks a required list, which is `[]` in memory rather than absent. */
  readonly own: { readonly name: string; readonly list: boolean; readonly kind: FieldSchema["type"]["kind"] }[];
  readonly nested: { readonly name: string; readonly plan: Plan; readonly many: boolean }[];
}

type Rewrite = (value: Json, own: Plan["own"]) => Json;

/**
 * Adds Go's nulls, sharing unchanged parts with `object`.
 * @param type full name; custom resources get no nulls
 * @param features decide whether an unset `creationTimestamp` is null; by default it is omitted
 */
export function withGoNulls<T>(object: T, type: string, features?: Features): T {
  return rewrite(object, planOf(type, features?.has("unsetCreationTimestampIsOmitted") === false), addNulls) as T;
}

/** Like {@linkcode withGoNulls}, but keeps the empty lists of a request, which Go turns into null only in storage. */
export function withGoNullsIfUnset<T>(object: T, type: string, features: Features): T {
  const plan = planOf(type, !features.has("unsetCreationTimestampIsOmitted"));
  return rewrite(
    withGivenEmptyLists(object, type),
    plan,
    (value, own) => addNulls(value, own.filter(({ name }) => value[name] === undefined)),
  ) as T;
}

/** Restores the empty lists that the codec dropped from a request and that Go would write. */
export function withGivenEmptyLists<T>(object: T, type: string): T {
  return rewrite(object, planOf(type, false), (value, own) => {
    const dropped = own.filter(({ name, kind }) =>
      kind === "list" && value[name] === undefined && wasGiven(value, name)
    );
    return dropped.length === 0 ? value : { ...value, ...Object.fromEntries(dropped.map(({ name }) => [name, []])) };
  }) as T;
}

/** Removes the nulls of all versions from a built-in object or list. Other values are returned unchanged. */
export function withoutGoNulls(object: unknown): unknown {
  const type = isRecord(object) ? types.get(object.apiVersion)?.get(object.kind) : undefined;
  return type === undefined ? object : rewrite(object, planOf(type, true), removeNulls);
}

const types = new Map<unknown, Map<unknown, string>>();
for (const info of [...served, ...versionedResources]) {
  const kinds = types.get(apiVersionOf(info)) ?? new Map();
  types.set(apiVersionOf(info), kinds.set(info.kind, info.type).set(listKindOf(info), `${info.type}List`));
}

function addNulls(value: Json, own: Plan["own"]): Json {
  let result = value;
  for (const { name } of own) {
    const inner = value[name];
    if (inner !== undefined && !(Array.isArray(inner) && inner.length === 0)) continue;
    if (result === value) result = { ...value };
    result[name] = null;
  }
  return result;
}

function removeNulls(value: Json, own: Plan["own"]): Json {
  if (!own.some(({ name }) => value[name] === null)) return value;
  // Copy instead of using `delete`, which would put the object into V8's slow dictionary mode.
  const result: Json = {};
  for (const name in value) {
    if (value[name] !== null) result[name] = value[name];
    else if (own.some((field) => field.list && field.name === name)) result[name] = [];
  }
  return result;
}

function rewrite(value: unknown, plan: Plan, change: Rewrite): unknown {
  if (!isRecord(value)) return value;
  let result = plan.own.length === 0 ? value : change(value, plan.own);
  for (const { name, plan: inner, many } of plan.nested) {
    const before = result[name];
    if (before === undefined || before === null) continue;
    const after = many ? rewriteEach(before, inner, change) : rewrite(before, inner, change);
    if (after === before) continue;
    if (result === value) result = { ...value };
    result[name] = after;
  }
  return result;
}

function rewriteEach(collection: unknown, plan: Plan, change: Rewrite): unknown {
  if (Array.isArray(collection)) {
    const items = collection.map((item) => rewrite(item, plan, change));
    return items.every((item, i) => item === collection[i]) ? collection : items;
  }
  if (!isRecord(collection)) return collection;
  return Object.fromEntries(Object.entries(collection).map(([key, item]) => [key, rewrite(item, plan, change)]));
}

/** Caches each schema's plan for handling nulls, which depends only on the generated schemas. */
const plansWithTimestamp = new Map<string, Plan>();
const plansWithoutTimestamp = new Map<string, Plan>();
const noNulls: Plan = { own: [], nested: [] };

function planOf(type: string, hasNullTimestamp: boolean): Plan {
  const plans = hasNullTimestamp ? plansWithTimestamp : plansWithoutTimestamp;
  const cachedPlan = plans.get(type);
  if (cachedPlan !== undefined) return cachedPlan;
  const schema = findSchema(type);
  if (schema === undefined) return noNulls;
  const plan: Plan = { own: [], nested: [] };
  plans.set(type, plan);
  for (const field of schema.fields.values()) {
    const { name } = field;
    const isNull = name === "creationTimestamp" ? hasNullTimestamp : isNullable(type, field);
    if (isNull && !(name === "items" && type.endsWith("List"))) {
      plan.own.push({ name, list: field.required && field.type.kind === "list", kind: field.type.kind });
    }
    const element = elementType(field.type);
    const inner = element.kind === "ref" ? planOf(element.type, hasNullTimestamp) : noNulls;
    if (inner.own.length + inner.nested.length > 0) {
      plan.nested.push({ name, plan: inner, many: field.type.kind !== "ref" });
    }
  }
  return plan;
}

function isNullable(owner: string, field: FieldSchema): boolean {
  const presence = presenceOf(owner, field);
  if (presence !== "always") return presence === "nullable";
  return ["list", "map", "bytes", "time", "microtime"].includes(field.type.kind);
}
