/**
 * Kubernetes decodes an object into Go structures and encodes it again, so `hostNetwork: false` is lost and
 * `resources: {}` appears. These functions give an object that form. The nulls that Go writes are in nulls.ts.
 */
import { presenceOf } from "./go_shape.ts";
import type { Json } from "./json_value.ts";
import { elementType, type FieldSchema, findSchema } from "./schema.ts";

interface Shape {
  /** Fields whose "", 0 or false is left out. */
  readonly omitted: Set<string>;
  /** Fields that hold structures; `many` in a list or map. */
  readonly nested: Map<string, { readonly shape: Shape; readonly many: boolean }>;
  /** Fields that are always there, with their zero. */
  readonly filled: { readonly name: string; readonly zero: () => unknown }[];
}

/** Drops the zeros that Go omits, and adds those that it always writes. @param type full name of the structure */
export function normalizeZeros(value: object, type: string): void {
  normalize(value as Json, shapeOf(type));
}

function normalize(value: Json, { omitted, nested, filled }: Shape): void {
  for (const { name, zero } of filled) value[name] ??= zero();
  for (const name in value) {
    const inner = value[name];
    if (typeof inner !== "object") {
      if (!inner && omitted.has(name)) delete value[name];
      continue;
    }
    const field = nested.get(name);
    if (field === undefined || inner === null) continue;
    if (!field.many) normalize(inner as Json, field.shape);
    else for (const item of Array.isArray(inner) ? inner : Object.values(inner)) normalize(item, field.shape);
  }
}

/** A memo of a pure function of the generated schemas. */
const shapes = new Map<string, Shape>();

function shapeOf(type: string): Shape {
  const known = shapes.get(type);
  if (known !== undefined) return known;
  const shape: Shape = { omitted: new Set(), nested: new Map(), filled: [] };
  shapes.set(type, shape); // before its fields, for JSONSchemaProps holds itself
  for (const field of findSchema(type)?.fields.values() ?? []) {
    const { name } = field;
    const presence = presenceOf(type, field);
    const zero = presence === "always" ? zeroOf(field) : undefined;
    if (zero !== undefined) shape.filled.push({ name, zero });
    if (presence === "omitempty") shape.omitted.add(name);
    const element = elementType(field.type);
    if (element.kind === "ref" && findSchema(element.type)?.opaque === false) {
      shape.nested.set(name, { shape: shapeOf(element.type), many: field.type.kind !== "ref" });
    }
  }
  return shape;
}

/** Undefined where Go's zero is null. A required list is empty in memory, as its TypeScript type promises. */
function zeroOf({ type, required }: FieldSchema): (() => unknown) | undefined {
  switch (type.kind) {
    case "string":
      return () => "";
    case "bool":
      return () => false;
    case "int32":
    case "int64":
    case "double":
    case "int-or-string":
      return () => 0;
    case "quantity":
      return () => "0";
    case "ref":
      return findSchema(type.type)?.opaque === false ? () => ({}) : undefined;
    case "list":
      return required ? () => [] : undefined;
    default:
      return undefined;
  }
}
