import { type ApplyType, applyTypeOf, type ListKey, untyped } from "../../api/apply/mod.ts";
import type { Schema } from "./schema.ts";
import { objectMetaTypeName } from "./validate_extensions.ts";

const scalar: ApplyType = { kind: "scalar" };

/**
 * Derives the server-side apply topology from the schema's `x-kubernetes-list-type`, `-list-map-keys` and `-map-type`.
 * Fields without a schema are owned leaf by leaf. @see KEP-555, topologies
 */
export function applyTypeOfSchema(schema: Schema): ApplyType {
  const root = nodeType(schema);
  const fixed = resourceFields();
  const field = (name: string): ApplyType | undefined =>
    fixed.get(name) ?? (root.kind === "struct" ? root.field(name) : root.kind === "map" ? root.of : untyped);
  return { kind: "struct", atomic: false, field };
}

const scalars = new Map<string, ApplyType>([
  ["string", { kind: "scalar", of: "string" }],
  ["integer", { kind: "scalar", of: "number" }],
  ["number", { kind: "scalar", of: "number" }],
  ["boolean", { kind: "scalar", of: "boolean" }],
]);

/** @param ancestorPreserves an ancestor preserves unknown fields, so apply accepts them here before pruning */
function nodeType(schema: Schema, ancestorPreserves = false): ApplyType {
  const preservesUnknown = ancestorPreserves || schema.preserveUnknown;
  if (schema.intOrString) return scalar;
  if (schema.type === "object") return objectType(schema, preservesUnknown);
  if (schema.type === "array") return listType(schema, preservesUnknown);
  // A string with a format may be any scalar.
  const isFormatted = schema.type === "string" && (schema.props.format ?? "byte") !== "byte";
  return isFormatted ? { kind: "scalar", of: "any" } : scalars.get(schema.type) ?? untyped;
}

function objectType({ properties, additional, closed, embedded, props }: Schema, open: boolean): ApplyType {
  const atomic = props["x-kubernetes-map-type"] === "atomic";
  if (properties.size === 0 && !embedded && !closed) {
    return {
      kind: "map",
      atomic,
      of: additional === null || additional === true ? untyped : nodeType(additional, open),
    };
  }
  const fields = new Map([...properties].map(([name, inner]) => [name, nodeType(inner, open)]));
  if (embedded) { for (const [name, type] of resourceFields()) fields.set(name, type); }
  const other = open || (additional === true && !closed) ? untyped : undefined;
  return { kind: "struct", atomic, field: (name) => fields.get(name) ?? other };
}

function resourceFields(): ReadonlyMap<string, ApplyType> {
  const text = scalars.get("string") ?? scalar;
  return new Map([["apiVersion", text], ["kind", text], ["metadata", applyTypeOf(objectMetaTypeName)]]);
}

function listType({ items, listType, listKeys }: Schema, open: boolean): ApplyType {
  const of = items === null ? untyped : nodeType(items, open);
  if (listType !== "map") return { kind: "list", listType, of };
  const keys = listKeys.map((name): ListKey => {
    const fallback = items?.properties.get(name)?.fallback;
    return typeof fallback === "string" || typeof fallback === "number" ? { name, default: fallback } : { name };
  });
  return { kind: "list", listType, of, keys };
}
