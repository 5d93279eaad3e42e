/** Converts schemas to types for the CEL type checker and cost estimator. @see apiserver pkg/cel/common */
import * as cel from "../../api/cel/types.ts";
import { byteLength } from "../../api/go_text.ts";
import { compileSchema, type Schema } from "./schema.ts";

/** The maximum request size, which bounds any value whose schema sets no size limit. */
const requestBytesMax = 3 * 1024 * 1024;

/** Maps string formats to their CEL type and their minimum and maximum JSON size in bytes. */
const formats = new Map<string | undefined, readonly [cel.Type, number, number]>([
  ["duration", [cel.duration, 3, 32]],
  ["date", [cel.timestamp, 12, 12]],
  ["date-time", [cel.timestamp, 21, 32]],
]);

const scalars = new Map([["boolean", cel.bool], ["integer", cel.int], ["number", cel.double]]);

const text = { type: "string" };
const resourceFields = compileSchema({
  properties: {
    apiVersion: text,
    kind: text,
    metadata: { type: "object", properties: { name: text, generateName: text } },
  },
}, null).properties;

/** Undefined hides the field from CEL. @param isResource adds apiVersion, kind, metadata.name and .generateName */
export function schemaType(schema: Schema, name: string, isResource = schema.embedded): cel.Type | undefined {
  const { maxItems, maxProperties } = schema.props;
  if (schema.intOrString) return { ...cel.dyn, sizeMax: textBytesMax(schema) };
  if (schema.type === "string") return stringType(schema);
  if (schema.type === "array" && schema.items !== null) {
    const item = schemaType(schema.items, `${name}.@idx`);
    return item && { ...cel.listOf(item), sizeMax: countMax(maxItems, schema.items, 1) };
  }
  if (schema.type !== "object") return scalars.get(schema.type);
  const { additional } = schema;
  if (additional !== null && additional !== true) {
    const value = schemaType(additional, `${name}.@elem`);
    return value && { ...cel.mapOf(cel.string, value), sizeMax: countMax(maxProperties, additional, 6) };
  }
  const properties = isResource ? withResourceFields(schema.properties) : schema.properties;
  const fieldTypeCache = new Map<string, cel.Type | undefined>();
  function field(wanted: string): cel.Type | undefined {
    if (!fieldTypeCache.has(wanted)) {
      const inner = properties.get(propertyName(wanted) ?? "");
      fieldTypeCache.set(wanted, inner && schemaType(inner, `${name}.${wanted}`));
    }
    return fieldTypeCache.get(wanted);
  }
  return { name, params: [], field };
}

/** Adds the standard resource fields, unless the schema already declares all of them with its own bounds. */
function withResourceFields(own: ReadonlyMap<string, Schema>): ReadonlyMap<string, Schema> {
  const names = own.get("metadata")?.properties;
  const isComplete = own.has("apiVersion") && own.has("kind") && names?.has("name") && names.has("generateName");
  return isComplete ? own : new Map([...own, ...resourceFields]);
}

const keywords: ReadonlySet<string> = new Set(
  ("true false null in as break const continue else for function if import let loop package namespace return var " +
    "void while").split(" "),
);
const escapes: Readonly<Record<string, string>> = { dot: ".", dash: "-", slash: "/", underscores: "__" };

/** Unescapes a CEL identifier to a property name: `a__dash__b` gives `a-b`, and `__if__` gives `if`. */
function propertyName(identifier: string): string | undefined {
  const keyword = /^__(\w+)__$/.exec(identifier)?.[1] ?? "";
  if (keywords.has(keyword)) return keyword;
  const escape = /__(dot|dash|slash|underscores)__/g;
  if (identifier.replace(escape, ".").includes("__")) return undefined;
  return identifier.replace(escape, (_, word: string) => escapes[word] ?? "");
}

function stringType(schema: Schema): cel.Type {
  const { format, maxLength, enum: values = [] } = schema.props;
  const [type, , sizeMax] = formats.get(format) ?? [];
  if (type !== undefined) return { ...type, sizeMax: sizeMax ?? 0 };
  if (format === "byte") return { ...cel.bytes, sizeMax: Math.max(0, maxLength ?? requestBytesMax - 2) };
  if (maxLength !== undefined || values.length === 0) return { ...cel.string, sizeMax: textBytesMax(schema) };
  const lengths = values.map((value) => typeof value === "string" ? byteLength(value) : 0);
  return { ...cel.string, sizeMax: lengths.reduce((a, b) => Math.max(a, b)) };
}

/** Returns a string's maximum size in bytes. `maxLength` counts characters, of up to four bytes each. */
function textBytesMax({ props: { maxLength } }: Schema): number {
  return maxLength === undefined ? requestBytesMax - 2 : 4 * Math.max(0, maxLength);
}

/**
 * Returns the declared item limit, or how many items fit in a request.
 * @param overhead the bytes per item for a comma and a map's shortest key
 */
function countMax(declared: number | undefined, item: Schema, overhead: number): number {
  return Math.max(0, declared ?? Math.floor((requestBytesMax - 2) / (jsonBytesMin(item) + overhead)));
}

/** Returns how many values of the schema fit in one request, for use under unbounded lists and maps. */
export function occurrencesMax(schema: Schema): number {
  return Math.floor(requestBytesMax / (jsonBytesMin(schema) + 1));
}

function jsonBytesMin(schema: Schema): number {
  if (schema.intOrString || schema.type === "integer" || schema.type === "number") return 1;
  if (schema.type === "boolean") return 4;
  if (schema.type === "string") return formats.get(schema.props.format)?.[1] ?? 2;
  const properties = schema.embedded ? withResourceFields(schema.properties) : schema.properties;
  let bytes = 2;
  for (const name of new Set(schema.required)) {
    const inner = properties.get(name);
    if (inner === undefined || inner.fallback !== undefined || !hasType(inner)) continue;
    bytes += byteLength(name) + 4 + jsonBytesMin(inner);
  }
  return bytes;
}

function hasType({ type, intOrString, items, additional }: Schema): boolean {
  const element = items ?? additional;
  return intOrString || (type !== "" && (element === null || element === true || hasType(element)));
}
