import { apiVersionOf, listKindOf, type ResourceInfo } from "../../api/resources.ts";
import { isRecord, type Json } from "../../api/json_value.ts";
import type { Dialect } from "./openapi_schema.ts";

/** Built-in types that custom resource schemas reference. */
export const crdReferencedTypes: readonly string[] = [
  "io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta",
  "io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta",
];

export function customListSchema(info: ResourceInfo, dialect: Dialect): Json {
  const { group, version } = info;
  const at = dialect === "v3" ? "#/components/schemas/" : "#/definitions/";
  return {
    type: "object",
    description: `${listKindOf(info)} is a list of ${info.kind}`,
    required: ["items"],
    properties: {
      apiVersion: { type: "string" },
      kind: { type: "string" },
      metadata: { $ref: `${at}io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta` },
      items: {
        type: "array",
        description: `List of ${info.resource}. ${apiVersionOf(info)}`,
        items: { $ref: at + info.type },
      },
    },
    "x-kubernetes-group-version-kind": [{ group, version, kind: listKindOf(info) }],
  };
}

/** Converts a custom resource's OpenAPI v3 schema to the given dialect. */
export function toOpenApiDialect(schema: Json, dialect: Dialect): Json {
  if (dialect === "v3") return schema;
  if (schema["x-kubernetes-preserve-unknown-fields"] !== true) return toV2(schema);
  return { type: "object", "x-kubernetes-group-version-kind": schema["x-kubernetes-group-version-kind"] };
}

const unknownToV2: ReadonlySet<string> = new Set(["oneOf", "anyOf", "not", "nullable"]);

/** Converts a v3 schema to v2. OpenAPI v2 has no nullable or union types, so those lose their `type`. */
function toV2(schema: Json): Json {
  const v2: Json = {};
  const isUntyped = schema["nullable"] === true || schema["x-kubernetes-int-or-string"] === true ||
    schema["x-kubernetes-preserve-unknown-fields"] === true;
  for (const [key, value] of Object.entries(schema)) {
    if (unknownToV2.has(key)) continue;
    // Omit these keywords so that older clients, which validate locally, do not reject valid values.
    if (isUntyped && ["type", "items", "properties", "additionalProperties", "required"].includes(key)) continue;
    if (key === "allOf") {
      const [only] = Array.isArray(value) ? value : [];
      if (isRecord(only) && typeof only["$ref"] === "string") {
        v2["$ref"] = only["$ref"].replace("#/components/schemas/", "#/definitions/");
      }
      continue;
    }
    v2[key] = nested(key, value);
  }
  return v2;
}

function nested(key: string, value: unknown): unknown {
  if (key === "properties" && isRecord(value)) {
    return Object.fromEntries(Object.entries(value).map(([name, it]) => [name, isRecord(it) ? toV2(it) : it]));
  }
  return (key === "items" || key === "additionalProperties") && isRecord(value) ? toV2(value) : value;
}
