/** Writes OpenAPI's path items and operations in either dialect. */
import type { Json } from "../../api/json_value.ts";
import type { GroupVersionKind } from "../../api/schema.ts";
import { type Dialect, referenceTo } from "./openapi_schema.ts";

export interface Operation {
  /** The value of x-kubernetes-action. Discovery paths have no action and no kind. */
  readonly action?: string;
  readonly on?: GroupVersionKind;
  /** The query parameters, separated by spaces. The suffix `#` marks an integer and `?` a boolean. */
  readonly parameters?: string;
  /** The full type name of the request body. */
  readonly body?: string;
  readonly patchTypes?: readonly string[];
  /** The full type name of the response, which is otherwise text. */
  readonly response?: string | undefined;
}

export function metaType(name: string): string {
  return `io.k8s.apimachinery.pkg.apis.meta.v1.${name}`;
}

/** @param operations by HTTP method */
export function pathItem(path: string, operations: Readonly<Record<string, Operation>>, dialect: Dialect): Json {
  const item: Json = {};
  for (const [method, each] of Object.entries(operations)) item[method] = operation(each, dialect);
  const placeholders = [...path.matchAll(/\{(\w+)\}/g)]
    .map(([, name = ""]) => ({ ...parameter(name, "path", dialect), required: true }));
  return placeholders.length > 0 ? { ...item, parameters: placeholders } : item;
}

function operation({ action, on, parameters: names, body, patchTypes, response }: Operation, dialect: Dialect): Json {
  const parameters = names?.split(" ").map((name) => parameter(name, "query", dialect)) ?? [];
  const json: Json = { parameters };
  if (on !== undefined) {
    json["x-kubernetes-action"] = action;
    json["x-kubernetes-group-version-kind"] = { group: on.group, version: on.version, kind: on.kind };
  }
  const schema = response === undefined ? { type: "string" } : referenceTo(response, dialect);
  if (dialect === "v3") {
    if (body !== undefined) {
      json["requestBody"] = { content: contents(patchTypes ?? ["*/*"], referenceTo(body, dialect)) };
    }
    json["responses"] = { "200": { description: "OK", content: contents(["application/json"], schema) } };
  } else {
    if (body !== undefined) {
      parameters.push({ in: "body", name: "body", required: action !== "delete", schema: referenceTo(body, dialect) });
    }
    json["consumes"] = patchTypes ?? ["application/json", "application/yaml"];
    json["produces"] = ["application/json", "application/yaml"];
    json["responses"] = { "200": { description: "OK", schema } };
  }
  return json;
}

function contents(mediaTypes: readonly string[], schema: Json): Json {
  return Object.fromEntries(mediaTypes.map((mediaType) => [mediaType, { schema }]));
}

function parameter(marked: string, place: "path" | "query", dialect: Dialect): Json {
  const type = marked.endsWith("#") ? "integer" : marked.endsWith("?") ? "boolean" : "string";
  const name = type === "string" ? marked : marked.slice(0, -1);
  const schema = { type, uniqueItems: true };
  return dialect === "v3" ? { name, in: place, schema } : { name, in: place, ...schema };
}
