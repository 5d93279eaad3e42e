/** Details of Go's structs that the schema tables lack: how unset fields are encoded, and which fields are unions. */
import { goFields } from "./go_fields.ts";
import { type FieldSchema, findSchema } from "./schema.ts";

/**
 * How Go encodes an unset field. `omitempty` and `pointer` omit it, but a `pointer` to a zero value is written.
 * `always` writes the zero value, and `nullable` writes null.
 */
export type Presence = "omitempty" | "pointer" | "always" | "nullable";

const marks: Readonly<Record<string, Presence>> = { "-": "omitempty", "*": "pointer", "!": "always", "?": "nullable" };

/** Presence overrides, keyed by `FullTypeName.field`. */
const exceptions = new Map<string, Presence | undefined>();
for (const [group, types] of Object.entries(goFields)) {
  for (const [type, fields] of Object.entries(types)) {
    for (const field of fields.split(" ")) {
      exceptions.set(`io.k8s.${group}.${type}.${field.slice(1)}`, marks[field.charAt(0)]);
    }
  }
}

/** @param owner full name of the structure */
export function presenceOf(owner: string, { name, type, required }: FieldSchema): Presence {
  const exception = exceptions.get(`${owner}.${name}`);
  if (exception !== undefined) return exception;
  if (required || (type.kind === "ref" && /\.(Object|List)Meta$/.test(type.type))) return "always";
  return type.kind === "int-or-string" || type.kind === "any" ? "pointer" : "omitempty";
}

/** Returns whether "", 0 or false in this field differs from leaving it unset. @param owner the struct's full name */
export function isZeroSignificant(owner: string, name: string): boolean {
  const field = findSchema(owner)?.fields.get(name);
  return field !== undefined && presenceOf(owner, field) !== "omitempty";
}

export const jsonSchemaProps = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps";
const subresources = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.CustomResourceSubresources";

/**
 * Returns whether a CRD field that the schema tables type as `any` is a separate protobuf message:
 * JSONSchemaPropsOrBool {allows = 1, schema = 2}, OrArray {schema = 1, jSONSchemas = 2}, OrStringArray {schema = 1,
 * property = 2}, or the empty CustomResourceSubresourceStatus.
 */
export function isUnionField(type: string, field: string): boolean {
  if (type === subresources) return field === "status";
  if (type !== jsonSchemaProps) return false;
  return field === "items" || field === "additionalItems" || field === "additionalProperties" ||
    field === "dependencies";
}
