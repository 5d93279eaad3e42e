/**
 * Normalizes zero values as a round trip through Go's structs does: `hostNetwork: false` is dropped and `resources: {}`
 * is added. Go's nulls are handled in nulls.ts.
 */
import { presenceOf } from "./go_shape.ts";
import type { Json } from "./json_value.ts";
import { elementType, type FieldSchema, findSchema } from "./schema.ts";

interface Shape {
  /** Fields whose "", 0 or false is left out. */
  readonly omitted: Set<string>;
  /** Fields that hold structs. `many` marks a list or map of them. */
  readonly nested: Map<string, { readonly shape: Shape; readonly many: boolean }>;
  /** Fields that are always written, with their zero values. */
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

/** Caches the shapes, which depend only on the generated schemas. */
const shapes = new Map<string, Shape>();

function shapeOf(type: string): Shape {
  const cachedShape = shapes.get(type);
  if (cachedShape !== undefined) return cachedShape;
  const shape: Shape = { omitted: new Set(), nested: new Map(), filled: [] };
  shapes.set(type, shape); // cached first, because JSONSchemaProps is recursive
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

/** Returns a factory for a field's zero value, or undefined if Go's is null. A required list gets `[]`, as typed. */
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
