import { type FieldSchema, type FieldType, findSchema, schemaOf, type SchemaVersion } from "../../api/schema.ts";
import type { Json } from "../../api/json_value.ts";
import { isMarkedRequired } from "../../api/versions/fields.ts";

/** The OpenAPI version. References start with `#/components/schemas/` in v3 and `#/definitions/` in v2. */
export type Dialect = "v3" | "v2";

function refPath(dialect: Dialect, type: string): string {
  return (dialect === "v3" ? "#/components/schemas/" : "#/definitions/") + type;
}

/** Converts a type to an OpenAPI schema, with the x-kubernetes extensions used by kubectl patch and explain. */
export function openApiSchema(type: string, dialect: Dialect, at: SchemaVersion): Json {
  const schema = schemaOf(type, at);
  const required = [...schema.fields.values()]
    .filter((field) => isMarkedRequired(type, field.name, at.version) ?? field.required).map((field) => field.name);
  const properties: Json = {};
  for (const field of schema.fields.values()) properties[field.name] = property(field, dialect);
  return {
    type: "object",
    ...(schema.opaque ? {} : { properties }),
    ...(required.length > 0 ? { required } : {}),
    ...(schema.gvks.length > 0 ? { "x-kubernetes-group-version-kind": schema.gvks } : {}),
  };
}

function property(field: FieldSchema, dialect: Dialect): Json {
  const json = typeSchema(field.type, dialect);
  if (field.listType !== undefined) json["x-kubernetes-list-type"] = field.listType;
  if (field.listKeys !== undefined) json["x-kubernetes-list-map-keys"] = field.listKeys;
  if (field.mapType !== undefined) json["x-kubernetes-map-type"] = field.mapType;
  if (field.patchStrategies.length > 0) json["x-kubernetes-patch-strategy"] = field.patchStrategies.join(",");
  if (field.mergeKey !== undefined) json["x-kubernetes-patch-merge-key"] = field.mergeKey;
  return json;
}

function typeSchema(type: FieldType, dialect: Dialect): Json {
  switch (type.kind) {
    case "list":
      return { type: "array", items: typeSchema(type.of, dialect) };
    case "map":
      return { type: "object", additionalProperties: typeSchema(type.of, dialect) };
    case "ref": {
      // v3 forbids extensions next to a $ref, so wrap it in allOf. v2 clients do not support allOf.
      const ref = { $ref: refPath(dialect, type.type) };
      return dialect === "v3" ? { allOf: [ref] } : ref;
    }
    case "string":
    case "quantity":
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
    case "time":
    case "microtime":
      return { type: "string", format: "date-time" };
    case "int-or-string":
      return dialect === "v3"
        ? { format: "int-or-string", oneOf: [{ type: "integer" }, { type: "string" }] }
        : { type: "string", format: "int-or-string" };
    case "any":
      // Leave it untyped in v2: kubectl validates List items against v2, and defaults and enums can be any type.
      return dialect === "v2" ? {} : { type: "object" };
  }
}

/** Returns the sorted names of `roots` and of all types that they transitively reference. */
export function typeClosure(roots: readonly string[], at: SchemaVersion): string[] {
  const found = new Set<string>();
  const pendingTypes = [...roots];
  for (let type = pendingTypes.pop(); type !== undefined; type = pendingTypes.pop()) {
    if (found.has(type) || findSchema(type) === undefined) continue;
    found.add(type);
    for (const field of schemaOf(type, at).fields.values()) {
      let inner = field.type;
      while (inner.kind === "list" || inner.kind === "map") inner = inner.of;
      if (inner.kind === "ref") pendingTypes.push(inner.type);
    }
  }
  return [...found].sort();
}
