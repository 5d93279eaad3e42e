import { type FieldSchema, type FieldType, findSchema, schemaOf, type SchemaVersion } from "../schema.ts";

/** Says what server-side apply treats as atomic or granular (KEP-555), from the schema tables or a CRD's schema. */
export type ApplyType =
  /** A scalar. `of` is absent if any type is allowed, as for a quantity. */
  | { readonly kind: "scalar"; readonly of?: "string" | "number" | "boolean" | "any" }
  /** A value without a schema: its maps are granular and its lists are atomic. */
  | { readonly kind: "untyped" }
  | {
    readonly kind: "struct";
    readonly atomic: boolean;
    readonly field: (name: string) => ApplyType | undefined;
  }
  | { readonly kind: "map"; readonly atomic: boolean; readonly of: ApplyType }
  | { readonly kind: "list"; readonly listType: "atomic" | "set"; readonly of: ApplyType }
  | {
    readonly kind: "list";
    readonly listType: "map";
    readonly of: ApplyType;
    readonly keys: readonly ListKey[];
  };

export interface ListKey {
  readonly name: string;
  /** The value used when a list item omits this key. */
  readonly default?: string | number;
}

/** Also used for opaque JSON in built-in kinds, which is atomic. */
const scalar: ApplyType = { kind: "scalar" };
export const untyped: ApplyType = { kind: "untyped" };

/** Caches the types of each version of Kubernetes. */
const typeCaches = new Map<string | undefined, Map<string, ApplyType>>();

/** Returns the apply type for a fully qualified type name, or `untyped` if the name is unknown. */
export function applyTypeOf(type: string, at?: SchemaVersion): ApplyType {
  const typeCache = typeCaches.getOrInsertComputed(at?.version, () => new Map());
  let found = typeCache.get(type);
  if (found === undefined) {
    found = findSchema(type) === undefined ? untyped : structOf(type, undefined, at);
    typeCache.set(type, found);
  }
  return found;
}

function structOf(type: string, mapType: "atomic" | "granular" | undefined, at: SchemaVersion | undefined): ApplyType {
  const schema = schemaOf(type, at);
  if (schema.opaque) return untyped;
  const fields = new Map<string, ApplyType>();
  return {
    kind: "struct",
    atomic: mapType === undefined ? schema.atomic : mapType === "atomic",
    field: (name) => {
      const cachedType = fields.get(name);
      if (cachedType !== undefined) return cachedType;
      const field = schema.fields.get(name);
      if (field === undefined) return undefined;
      const newType = fieldOf(field, at);
      fields.set(name, newType);
      return newType;
    },
  };
}

function fieldOf(field: FieldSchema, at: SchemaVersion | undefined): ApplyType {
  const { type } = field;
  switch (type.kind) {
    case "list": {
      const of = valueOf(type.of, at);
      if (field.listType !== "map") return { kind: "list", listType: field.listType ?? "atomic", of };
      const keys = (field.listKeys ?? []).map((name) =>
        name === "protocol"
          ? { name, default: "TCP" }
          : field.name === "imagePullSecrets"
          ? { name, default: "" }
          : { name }
      );
      return { kind: "list", listType: "map", of, keys };
    }
    case "map":
      return { kind: "map", atomic: field.mapType === "atomic", of: valueOf(type.of, at) };
    case "ref":
      return structOf(type.type, field.mapType, at);
    default:
      return valueOf(type, at);
  }
}

function valueOf(type: FieldType, at: SchemaVersion | undefined): ApplyType {
  switch (type.kind) {
    case "list":
      return { kind: "list", listType: "atomic", of: valueOf(type.of, at) };
    case "map":
      return { kind: "map", atomic: false, of: valueOf(type.of, at) };
    case "ref":
      return structOf(type.type, undefined, at);
    case "string":
    case "bytes":
      return { kind: "scalar", of: "string" };
    case "int32":
    case "int64":
    case "double":
      return { kind: "scalar", of: "number" };
    case "bool":
      return { kind: "scalar", of: "boolean" };
    default:
      return scalar;
  }
}
