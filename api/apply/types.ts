import { type FieldSchema, type FieldType, findSchema, schemaOf } from "../schema.ts";

/**
 * How server-side apply takes a value apart (KEP-555): what is owned as a whole, and what by its parts. Built-in kinds
 * have theirs from the schema tables; a custom resource's is made from its own schema.
 */
export type ApplyType =
  /** @property of absent where any value goes, as for a quantity */
  | { readonly kind: "scalar"; readonly of?: "string" | "number" | "boolean" | "any" }
  /** No schema: maps by key, lists as a whole. */
  | { readonly kind: "untyped" }
  | {
    readonly kind: "struct";
    readonly atomic: boolean;
    /** Undefined for a name that the schema does not have. */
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
  /** The key's value for an item that leaves it out. */
  readonly default?: string | number;
}

/** Also for the opaque JSON in built-in kinds, which is owned as a whole. */
const scalar: ApplyType = { kind: "scalar" };
export const untyped: ApplyType = { kind: "untyped" };

/** Made at the first use of a type; a memo of the generated tables. */
const known = new Map<string, ApplyType>();

/** @param type full type name; one that is not in the tables has no schema */
export function applyTypeOf(type: string): ApplyType {
  let found = known.get(type);
  if (found === undefined) {
    found = findSchema(type) === undefined ? untyped : structOf(type, undefined);
    known.set(type, found);
  }
  return found;
}

function structOf(type: string, mapType: "atomic" | "granular" | undefined): ApplyType {
  const schema = schemaOf(type);
  if (schema.opaque) return untyped;
  const fields = new Map<string, ApplyType>();
  return {
    kind: "struct",
    atomic: mapType === undefined ? schema.atomic : mapType === "atomic",
    field: (name) => {
      const made = fields.get(name);
      if (made !== undefined) return made;
      const field = schema.fields.get(name);
      if (field === undefined) return undefined;
      const made2 = fieldOf(field);
      fields.set(name, made2);
      return made2;
    },
  };
}

function fieldOf(field: FieldSchema): ApplyType {
  const { type } = field;
  switch (type.kind) {
    case "list": {
      const of = valueOf(type.of);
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
      return { kind: "map", atomic: field.mapType === "atomic", of: valueOf(type.of) };
    case "ref":
      return structOf(type.type, field.mapType);
    default:
      return valueOf(type);
  }
}

function valueOf(type: FieldType): ApplyType {
  switch (type.kind) {
    case "list":
      return { kind: "list", listType: "atomic", of: valueOf(type.of) };
    case "map":
      return { kind: "map", atomic: false, of: valueOf(type.of) };
    case "ref":
      return structOf(type.type, undefined);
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
