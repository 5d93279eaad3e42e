import { isRecord, type Json } from "../../../api/json_value.ts";
import * as limits from "../limits.ts";
import type { Field, Fields, FieldType, Value } from "../types.ts";
import { allTime, readDate } from "./dates.ts";
import { ElasticsearchError, expectObject, expectString, illegalArgument, parseObject } from "./errors.ts";
import { ftsToken, matchAllToken, wordsOf } from "./words.ts";

/** Field mappings and document indexing. */

export const timeField: Field = { name: "@timestamp", type: "date", id: 0 };
/** Access control depends on this field, so templates may not change its type. */
export const namespaceField: Field = { name: "kubernetes.namespace_name", type: "keyword", id: 1 };
export const sequenceNumberField: Field = { name: "_seq_no", type: "long", id: -1 };
export const idField: Field = { name: "_id", type: "keyword", id: -2 };
export const indexField: Field = { name: "_index", type: "keyword", id: -3 };

/** Short field names for queries. A real field with the same name takes precedence. */
const aliases = new Map([
  ["ns", namespaceField.name],
  ["namespace", namespaceField.name],
  ["pod", "kubernetes.pod_name"],
  ["container", "kubernetes.container_name"],
  ["node", "kubernetes.host"],
]);
/** These fields are indexed even after the field limit is reached. */
const essentialFields = new Set([...aliases.values(), "message", "level", "tag"]);

export function initialFields(): Map<string, Field> {
  return new Map([timeField, namespaceField].map((each) => [each.name, each]));
}

/** Looks up a field. As with dynamic mapping in Elasticsearch, each text field also has a `NAME.keyword`. */
export function findField(fields: Fields, name: string): Field | undefined {
  const found = [sequenceNumberField, idField, indexField].find((each) => each.name === name) ?? fields.get(name) ??
    fields.get(aliases.get(name) ?? name);
  if (found !== undefined) return found;
  const whole = fields.get(name.replace(/\.keyword$/, ""));
  return whole && isString(whole) ? { ...whole, type: "keyword" } : undefined;
}

/** Looks up a field for sorting or aggregation, and rejects analyzed text fields. */
export function findSortableField(fields: Fields, name: string): Field | undefined {
  const field = findField(fields, name);
  if (field?.type === "text") throw illegalArgument(`[${name}] is text: sort and aggregate by [${name}.keyword]`);
  return field;
}

export function isString({ type }: Field): boolean {
  return type === "text" || type === "keyword";
}

export type Scalar = string | number | boolean;

export function flatten(document: Json): Map<string, Scalar[]> {
  const found = new Map<string, Scalar[]>();
  function visit(value: unknown, name: string, depth: number): void {
    if (depth > limits.depthMax) throw malformed(`a document may be ${limits.depthMax} levels deep`);
    if (typeof value === "string" || typeof value === "number" || typeof value === "boolean") {
      if (name.length <= limits.fieldNameMax) found.getOrInsert(name, []).push(value);
    } else if (isRecord(value)) {
      for (const key of Object.keys(value)) visit(value[key], depth === 0 ? key : `${name}.${key}`, depth + 1);
    } else if (Array.isArray(value)) {
      for (const each of value) visit(each, name, depth + 1);
    }
  }
  visit(document, "", 0);
  return found;
}

/** Converts a value to a field type. Returns NaN if it cannot be converted. */
export function coerceToFieldType(type: FieldType, given: Scalar): Value {
  const text = String(given);
  if (type === "text" || type === "keyword") return text;
  if (type === "boolean") return text === "true" ? 1 : text === "false" ? 0 : NaN;
  if (type === "date") {
    const ms = readDate(text);
    return ms >= allTime.from && ms <= allTime.to ? ms : NaN;
  }
  const number = text.trim() !== "" && Number.isFinite(Number(text)) ? Number(text) : NaN;
  return type === "long" ? Math.trunc(number) : number;
}

export interface IndexedDocument {
  readonly timeMs: number;
  /** The tokens to index, separated by spaces. */
  readonly tokens: string;
}

/** Tokenizes a document and adds its new fields to `fields`, unless it is rejected. Its time defaults to `nowMs`. */
export function indexDocument(source: string, fields: Map<string, Field>, nowMs: number): IndexedDocument {
  if (source.length > limits.documentLengthMax) {
    throw malformed(`a document may have ${limits.documentLengthMax} characters`);
  }
  const added: Field[] = [];
  let timeMs = Math.floor(nowMs);
  let tokens = matchAllToken;
  for (const [name, values] of flatten(parseObject(source, "document"))) {
    let field = fields.get(name);
    if (field === undefined) {
      const id = fields.size + added.length;
      if (id >= limits.fieldsMax && !essentialFields.has(name)) continue;
      added.push(field = { name, id, type: guessType(name, values[0]) });
    }
    for (const given of values) {
      const value = coerceToFieldType(field.type, given);
      if (Number.isNaN(value)) throw malformed(`failed to parse field [${name}] of type [${field.type}]: [${given}]`);
      if (field.id === timeField.id) timeMs = Number(value);
      else if (field.type === "text") {
        for (const word of wordsOf(String(value))) tokens += ` ${ftsToken(field, word)}`;
        // Insert a separator token so that a phrase cannot match across values.
        if (values.length > 1) tokens += ` ${matchAllToken}`;
      } else if (field.type !== "date") tokens += ` ${ftsToken(field, String(value))}`;
    }
  }
  for (const field of added) fields.set(field.name, field);
  return { timeMs, tokens };
}

function guessType(name: string, value: Scalar | undefined): FieldType {
  // These are always keywords, because the collector resends a rejected line with only these fields.
  if (/^(kubernetes\.|(level|tag|stream)$)/.test(name)) return "keyword";
  if (name === "message" || typeof value === "string") return "text";
  // Use double, not long, or an initial 0 would truncate all later fractional values.
  return typeof value === "boolean" ? "boolean" : "double";
}

const mappedTypes: readonly (readonly [FieldType, RegExp])[] = [
  ["text", /^(match_only_)?text$/],
  ["keyword", /^((constant_)?keyword|wildcard|ip|version)$/],
  ["long", /^((unsigned_)?long|integer|short|byte)$/],
  ["double", /^(double|(half_|scaled_)?float)$/],
  ["date", /^date(_nanos)?$/],
  ["boolean", /^boolean$/],
];

export function readMapping(mapping: unknown, path: readonly string[] = []): [string, FieldType][] {
  if (path.length > limits.depthMax) throw illegalArgument(`a mapping may be ${limits.depthMax} levels deep`);
  const { type = "object", properties = {} } = expectObject(mapping ?? {}, "mappings");
  const name = path.join(".");
  if (name.length > limits.fieldNameMax) {
    throw illegalArgument(`a field's name may have ${limits.fieldNameMax} characters`);
  }
  if (type === "object" || type === "flattened") {
    return Object.entries(expectObject(properties, "properties")).flatMap(([key, it]) =>
      readMapping(it, [...path, key])
    );
  }
  const found = mappedTypes.find(([, names]) => names.test(expectString(type, "type")));
  if (found !== undefined) return [[name, found[0]]];
  throw new ElasticsearchError(
    400,
    "mapper_parsing_exception",
    `the type [${type}] of field [${name}] is not supported`,
  );
}

/** Returns a copy of `fields` with `types` added. Throws if an existing field's type would change. */
export function withFieldTypes(fields: Fields, types: Iterable<readonly [string, FieldType]>): Map<string, Field> {
  const all = new Map(fields);
  for (const [name, type] of types) {
    const field = all.getOrInsert(name, { name, type, id: all.size });
    if (field.type !== type) {
      throw illegalArgument(`mapper [${name}] cannot be changed from type [${field.type}] to [${type}]`);
    }
  }
  if (all.size > Math.max(fields.size, limits.fieldsMax)) {
    throw illegalArgument(`an index may have ${limits.fieldsMax} fields`);
  }
  return all;
}

interface Mapping {
  properties?: Record<string, Mapping>;
}

export function toMapping(fields: Fields): Mapping {
  const root: Mapping = {};
  for (const { name, type } of fields.values()) {
    let at = root;
    for (const key of name.split(".")) at = (at.properties ??= Object.create(null))[key] ??= {};
    Object.assign(at, { type }, type === "text" ? { fields: { keyword: { type: "keyword" } } } : {});
  }
  return root;
}

function malformed(reason: string): ElasticsearchError {
  return new ElasticsearchError(400, "document_parsing_exception", reason);
}
