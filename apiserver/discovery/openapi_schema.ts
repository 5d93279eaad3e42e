import {
  elementType,
  type FieldSchema,
  type FieldType,
  findSchema,
  schemaOf,
  type SchemaVersion,
} from "../../api/schema.ts";
import type { Json } from "../../api/json_value.ts";
import { isMarkedRequired } from "../../api/versions/fields.ts";

/** The OpenAPI version. References start with `#/components/schemas/` in v3 and `#/definitions/` in v2. */
export type Dialect = "v3" | "v2";

const machinery = "io.k8s.apimachinery.pkg.";
const extensions = "io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.";

/** The names under which OpenAPI lists the scalars that are structs in Go. */
const scalarNames = {
  time: `${machinery}apis.meta.v1.Time`,
  microtime: `${machinery}apis.meta.v1.MicroTime`,
  quantity: `${machinery}api.resource.Quantity`,
  "int-or-string": `${machinery}util.intstr.IntOrString`,
} as const;

/** The types of the fields that the schema tables call `any`, by field name. */
const opaqueNames: Readonly<Record<string, string>> = {
  additionalItems: `${extensions}JSONSchemaPropsOrBool`,
  additionalProperties: `${extensions}JSONSchemaPropsOrBool`,
  data: `${machinery}runtime.RawExtension`,
  default: `${extensions}JSON`,
  dependencies: `${extensions}JSONSchemaPropsOrStringArray`,
  enum: `${extensions}JSON`,
  example: `${extensions}JSON`,
  fieldsV1: `${machinery}apis.meta.v1.FieldsV1`,
  items: `${extensions}JSONSchemaPropsOrArray`,
  object: `${machinery}runtime.RawExtension`,
  parameters: `${machinery}runtime.RawExtension`,
  status: `${extensions}CustomResourceSubresourceStatus`,
};

export function referenceTo(type: string, dialect: Dialect): Json {
  return { $ref: (dialect === "v3" ? "#/components/schemas/" : "#/definitions/") + type };
}

/** Converts a type to an OpenAPI schema, with the x-kubernetes extensions used by kubectl patch and explain. */
export function openApiSchema(type: string, dialect: Dialect, at: SchemaVersion): Json {
  const scalar = scalarSchema(type, dialect);
  if (scalar !== undefined) return scalar;
  const schema = schemaOf(type, at);
  const required = [...schema.fields.values()]
    .filter((field) => isMarkedRequired(type, field.name, at.version) ?? field.required).map((field) => field.name);
  const properties: Json = {};
  for (const field of schema.fields.values()) properties[field.name] = property(field, dialect);
  // These two kinds belong to every group version, and upstream lists them for each.
  const [, sharedKind] = /\.meta\.v1\.(DeleteOptions|WatchEvent)$/.exec(type) ?? [];
  const gvks = sharedKind === undefined ? schema.gvks : [{ group: "", version: "v1", kind: sharedKind }];
  return {
    type: "object",
    ...(schema.opaque ? {} : { properties }),
    ...(required.length > 0 ? { required } : {}),
    ...(gvks.length > 0 ? { "x-kubernetes-group-version-kind": gvks } : {}),
    ...(schema.atomic ? { "x-kubernetes-map-type": "atomic" } : {}),
  };
}

/** Returns the schema of a named type whose JSON is no object, or may be anything. */
function scalarSchema(type: string, dialect: Dialect): Json | undefined {
  const either = (...types: string[]) =>
    dialect === "v3" ? { oneOf: types.map((type) => ({ type })) } : { type: "string" };
  switch (type) {
    case scalarNames.time:
    case scalarNames.microtime:
      return { type: "string", format: "date-time" };
    case scalarNames.quantity:
      return either("string", "number");
    case scalarNames["int-or-string"]:
      return { ...either("integer", "string"), format: "int-or-string" };
    default:
      return /\.(JSON|JSONSchemaPropsOr\w+)$/.test(type) ? {} : undefined;
  }
}

function property(field: FieldSchema, dialect: Dialect): Json {
  const json = typeSchema(field.type, referencedType(field), dialect);
  if (field.listType !== undefined) json["x-kubernetes-list-type"] = field.listType;
  if (field.listKeys !== undefined) json["x-kubernetes-list-map-keys"] = field.listKeys;
  if (field.mapType !== undefined) json["x-kubernetes-map-type"] = field.mapType;
  if (field.patchStrategies.length > 0) json["x-kubernetes-patch-strategy"] = field.patchStrategies.join(",");
  if (field.mergeKey !== undefined) json["x-kubernetes-patch-merge-key"] = field.mergeKey;
  return json;
}

/** Returns the name of a field's type, or of its elements' type, if OpenAPI has a name for it. */
function referencedType({ name, type }: FieldSchema): string | undefined {
  const element = elementType(type);
  if (element.kind === "ref") return element.type;
  return element.kind === "any" ? opaqueNames[name] : (scalarNames as Record<string, string>)[element.kind];
}

function typeSchema(type: FieldType, referenced: string | undefined, dialect: Dialect): Json {
  if (type.kind === "list") return { type: "array", items: typeSchema(type.of, referenced, dialect) };
  if (type.kind === "map") return { type: "object", additionalProperties: typeSchema(type.of, referenced, dialect) };
  if (referenced !== undefined) {
    // v3 forbids extensions next to a $ref, so wrap it in allOf. v2 clients do not support allOf.
    const reference = referenceTo(referenced, dialect);
    return dialect === "v3" ? { allOf: [reference] } : reference;
  }
  switch (type.kind) {
    case "string":
      return { type: "string" };
    case "bool":
      return { type: "boolean" };
    case "int32":
    case "int64":
      return { type: "integer", format: type.kind };
    case "double":
      return { type: "number", format: "double" };
    case "bytes":
      return { type: "string", format: "byte" };
    default:
      return { type: "object" };
  }
}

/** Returns the sorted names of the built-in types among `roots` and of all types that they transitively reference. */
export function typeClosure(roots: Iterable<string>, at: SchemaVersion): string[] {
  const found = new Set([...roots].filter((type) => findSchema(type) !== undefined));
  for (const type of found) {
    for (const field of findSchema(type, at)?.fields.values() ?? []) {
      const referenced = referencedType(field);
      if (referenced !== undefined) found.add(referenced);
    }
  }
  return [...found].sort();
}
