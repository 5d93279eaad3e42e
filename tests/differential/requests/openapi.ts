/** These cases compare OpenAPI: paths, operations, kinds and fields. Descriptions, defaults and enums are left out. */
import { asRecord, asStrings, getPath, items, type Json, text } from "../../../api/json_value.ts";
import type { Server } from "../servers.ts";
import { type Case, only, request, single } from "./case.ts";

const gvkKey = "x-kubernetes-group-version-kind";
const schemaKeys = ["type", "format", "$ref", "oneOf"].concat(
  ["list-map-keys", "map-type", "patch-strategy", "patch-merge-key"].map((key) => `x-kubernetes-${key}`),
);

/** Other suites define groups of their own, whose names do not end in k8s.io. */
function isBuiltIn(path: string): boolean {
  const [, group = "core"] = /^\/?apis\/([^/]+)/.exec(path) ?? [];
  return /^[a-z]+$|\.k8s\.io$/.test(group);
}

function mapValues(object: unknown, map: (value: Json, key: string) => unknown, keep = (_: string) => true): Json {
  const entries = Object.entries(asRecord(object)).filter(([key]) => keep(key));
  return Object.fromEntries(entries.map(([key, value]) => [key, map(asRecord(value), key)]));
}

function kindName(gvk: unknown): string {
  return ["group", "version", "kind"].map((part) => text(getPath(gvk, part))).join("/");
}

function schemaOutline(given: Json): Json {
  const schema = { ...given, ...asRecord(items(given["allOf"])[0]) };
  const inner = (key: string) => schema[key] === undefined ? undefined : schemaOutline(asRecord(schema[key]));
  return {
    ...Object.fromEntries(schemaKeys.map((key) => [key, schema[key]])),
    // Before 1.35, three fields that are no lists carry a list type.
    "x-kubernetes-list-type": schema["type"] === "array" ? schema["x-kubernetes-list-type"] : undefined,
    items: inner("items"),
    values: inner("additionalProperties"),
    required: asStrings(schema["required"]).sort().join(" "),
    // DeleteOptions and WatchEvent are listed for every group version that the binary knows, served or not.
    kinds: items(schema[gvkKey]).map(kindName).filter((it) => !/^.+\/.+\/(DeleteOptions|WatchEvent)$/.test(it)).join(),
    fields: mapValues(schema["properties"], schemaOutline),
  };
}

function outline(document: unknown): Json {
  const parameterName = ({ $ref, name }: Json) =>
    text(name ?? getPath(document, ...text($ref).split("/").slice(1), "name"));
  const pathOutline = (path: Json) =>
    mapValues(path, (operation) => ({
      action: operation["x-kubernetes-action"],
      kind: kindName(operation[gvkKey]),
      parameters: [...items(path["parameters"]), ...items(operation["parameters"])].map(asRecord).map(parameterName)
        .sort().join(" "),
    }), (key) => key !== "parameters");
  const schemas = getPath(document, "definitions") ?? getPath(document, "components", "schemas");
  return {
    paths: mapValues(getPath(document, "paths"), pathOutline, isBuiltIn),
    schemas: mapValues(schemas, schemaOutline, (name) => /^io\.k8s\./.test(name)),
  };
}

export async function openApi(kubernetes: Server): Promise<Case[]> {
  const documentsOf = (index: unknown) => Object.keys(asRecord(getPath(index, "paths"))).filter(isBuiltIn).sort();
  const { body: index } = await kubernetes.send(request("GET", "/openapi/v3"));
  const { name, run } = only(documentsOf, single("GET", "/openapi/v3"));
  return [
    only(outline, single("GET", "/openapi/v2")),
    // Upstream labels the index as plain text.
    { name, run: async (server) => ({ ...await run(server), contentType: "" }) },
    ...documentsOf(index).map((name) => only(outline, single("GET", `/openapi/v3/${name}`))),
  ];
}
