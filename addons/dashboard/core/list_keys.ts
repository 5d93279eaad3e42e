/** Reads from the cluster's OpenAPI document which lists have keys. Unlike a built-in table, that covers CRDs too. */
import { asRecord, asStrings, getPath, items, type Json, text } from "../../../api/json_value.ts";

/** The schema of one place in an object. A place that the document does not describe has no keys. */
export interface MergeSchema {
  /** The fields that identify a list's items, none for a set of scalars, or null for a list that is one value. */
  readonly keys: readonly string[] | null;
  field(name: string): MergeSchema;
  item(): MergeSchema;
}

/** @param document the OpenAPI v3 document of the kind's group and version */
export function mergeSchemaOf(document: unknown, apiVersion: string, kind: string): MergeSchema {
  const types = asRecord(getPath(document, "components", "schemas"));
  function at(own: Json): MergeSchema {
    const reference = text(getPath(items(own.allOf)[0] ?? own, "$ref")).split("/").at(-1) ?? "";
    const schema = { ...asRecord(getPath(types, reference)), ...own };
    return {
      keys: keysOf(schema),
      field: (name) => at(asRecord(getPath(schema, "properties", name) ?? schema.additionalProperties)),
      item: () => at(asRecord(schema.items)),
    };
  }
  const root = Object.values(types).find((type) =>
    items(getPath(type, "x-kubernetes-group-version-kind")).map(asRecord).some((each) =>
      each.kind === kind && [each.group, each.version].filter(Boolean).join("/") === apiVersion
    )
  );
  return at(asRecord(root));
}

/** The keys of server-side apply come first, because they also tell apart two ports that differ in their protocol. */
function keysOf(schema: Json): string[] | null {
  const keys = asStrings(schema["x-kubernetes-list-map-keys"] ?? [schema["x-kubernetes-patch-merge-key"] ?? []].flat());
  return keys.length > 0 || schema["x-kubernetes-list-type"] === "set" ? keys : null;
}
