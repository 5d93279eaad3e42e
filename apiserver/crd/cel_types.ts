/** A schema as the CEL type checker and the cost estimate see it. @see apiserver pkg/cel/common */
import * as cel from "../../api/cel/types.ts";
import { byteLength } from "../../api/go_text.ts";
import { compileSchema, type Schema } from "./schema.ts";

/** A size that a schema does not bound is bounded by Kubernetes's largest request. */
const requestBytesMax = 3 * 1024 * 1024;

/** Strings that are something else in CEL, with the least and the most bytes of their JSON. */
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

/**
 * Undefined where the schema gives no type: such a field is hidden from expressions.
 * @param isResource it has apiVersion, kind and the names in its metadata, whatever the schema says
 */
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
  const known = new Map<string, cel.Type | undefined>();
  function field(wanted: string): cel.Type | undefined {
    if (!known.has(wanted)) {
      const inner = properties.get(propertyName(wanted) ?? "");
      known.set(wanted, inner && schemaType(inner, `${name}.${wanted}`));
    }
    return known.get(wanted);
  }
  return { name, params: [], field };
}

/** A schema that describes all of them itself keeps its own bounds. */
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

/** The property that an identifier stands for: `a__dash__b` for `a-b`, `__if__` or `if` for `if`. */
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

/** maxLength counts characters, of up to four bytes each. */
function textBytesMax({ props: { maxLength } }: Schema): number {
  return maxLength === undefined ? requestBytesMax - 2 : 4 * Math.max(0, maxLength);
}

/** @param overhead the bytes around each item: a comma, and for a map's entry the shortest key */
function countMax(declared: number | undefined, item: Schema, overhead: number): number {
  return Math.max(0, declared ?? Math.floor((requestBytesMax - 2) / (jsonBytesMin(item) + overhead)));
}

/** How often a value can occur in one request, where no list or map above it says. */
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
