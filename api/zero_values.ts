/** In Go, "", 0 and false in a field that is no pointer are the absent field: `hostNetwork: false` says nothing. */
import { zeroCounts } from "./go_shape.ts";
import { isRecord, type Json } from "./json_value.ts";
import { type FieldSchema, type FieldType, findSchema } from "./schema.ts";

/** Fields without `omitempty`. */
const alwaysWritten: ReadonlySet<string> = new Set([
  "io.k8s.api.apps.v1.StatefulSetOrdinals.start",
  "io.k8s.api.scheduling.v1.PriorityClass.value",
]);

/** @param type full name of the value's structure */
export function dropZeros(value: unknown, type: string): void {
  forZeros(value, { kind: "ref", type }, (holder, name) => delete holder[name]);
}

export function hasZeros(value: unknown, type: string): boolean {
  let found = false;
  forZeros(value, { kind: "ref", type }, () => found = true);
  return found;
}

/** A status stays as it was written: whoever reports it compares what is stored with what he would write. */
function forZeros(value: unknown, type: FieldType, visit: (holder: Json, name: string) => void): void {
  if (typeof value !== "object" || value === null) return;
  if (type.kind === "list" || type.kind === "map") {
    for (const item of Object.values(value)) forZeros(item, type.of, visit);
  }
  if (type.kind !== "ref" || !isRecord(value)) return;
  const fields = findSchema(type.type)?.fields;
  for (const name of Object.keys(value)) {
    const field = fields?.get(name);
    if (field === undefined || name === "status") continue;
    const inner = value[name];
    if (inner !== "" && inner !== 0 && inner !== false) forZeros(inner, field.type, visit);
    else if (isOmitted(type.type, field, inner)) visit(value, name);
  }
}

function isOmitted(owner: string, { name, required, type }: FieldSchema, zero: unknown): boolean {
  return !required && ["string", "bool", "int32", "int64"].includes(type.kind) && !zeroCounts(owner, name, zero) &&
    !alwaysWritten.has(`${owner}.${name}`);
}
