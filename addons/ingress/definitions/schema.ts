/** Builders of structural schemas, and the types that the Gateway API's kinds share. */

export type Schema = Readonly<Record<string, unknown>>;
export type Check = readonly [cel: string, message: string];

/** A name that ends with `!` is required. */
export function object(fields: Readonly<Record<string, Schema>>, ...checks: Check[]): Schema {
  const required = Object.keys(fields).filter((name) => name.endsWith("!")).map((name) => name.slice(0, -1));
  const properties = Object.fromEntries(Object.entries(fields).map(([name, each]) => [name.replace("!", ""), each]));
  return checked({ type: "object", properties, ...(required.length > 0 ? { required } : {}) }, ...checks);
}

export function checked(schema: Schema, ...checks: Check[]): Schema {
  if (checks.length === 0) return schema;
  return { ...schema, "x-kubernetes-validations": checks.map(([rule, message]) => ({ rule, message })) };
}

/** @param key the field that tells its items apart */
export function list(items: Schema, maxItems: number, key?: string): Schema {
  const keyed = key === undefined ? {} : { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": [key] };
  return { type: "array", items, maxItems, ...keyed };
}

export function text(maxLength: number, pattern?: string): Schema {
  return { type: "string", minLength: 1, maxLength, ...(pattern === undefined ? {} : { pattern: `^${pattern}$` }) };
}

export function orEmpty(schema: Schema): Schema {
  return { ...schema, minLength: 0 };
}

export function oneOf(...values: string[]): Schema {
  return { type: "string", enum: values };
}

export function integer(minimum: number, maximum = 2 ** 31 - 1): Schema {
  return { type: "integer", format: "int32", minimum, maximum };
}

export function usually(value: unknown, schema: Schema): Schema {
  return { ...schema, default: value };
}

/** For `kubectl explain`. */
export function about(description: string, schema: Schema): Schema {
  return { ...schema, description };
}

/** `type` names the one field that is there. @param members by type: the field's name and schema */
export function union(members: Readonly<Record<string, readonly [string, Schema]>>): Schema {
  const checks = Object.entries(members).map(([type, [field]]): Check => [
    `has(self.${field}) == (self.type == '${type}')`,
    `${field} must be specified if type is ${type}, and only then`,
  ]);
  return object({ "type!": oneOf(...Object.keys(members)), ...Object.fromEntries(Object.values(members)) }, ...checks);
}

/** In CEL: an optional field, or its zero. */
export function optional(field: string, zero = "''"): string {
  return `(has(${field}) ? ${field} : ${zero})`;
}

const label = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
const labels = `${label}(\\.${label})*`;

export const string: Schema = { type: "string" };
export const name = text(253);
export const namespace = text(63, label);
export const domain = text(253, labels);
export const hostname = text(253, `(\\*\\.)?${labels}`);
export const apiGroup = orEmpty(text(253, `(${labels})?`));
export const kind = text(63, "[a-zA-Z]([-a-zA-Z0-9]*[a-zA-Z0-9])?");
export const port = integer(1, 65_535);
export const controller = text(253, `${labels}/[-\\w/.~%!$&'()*+,;=:]+`);
export const localReference = { "group!": apiGroup, "kind!": kind, "name!": name };

/** The fields of a reference that is to this kind unless it says otherwise. */
export function referenceTo(usual: { group: string; kind: string }): Record<string, Schema> {
  return { group: usually(usual.group, apiGroup), kind: usually(usual.kind, kind), "name!": name, namespace };
}

const condition = object({
  "type!": text(316),
  "status!": oneOf("True", "False", "Unknown"),
  "reason!": text(1024, "[A-Za-z]([\\w,:]*\\w)?"),
  "message!": orEmpty(text(32_768)),
  "lastTransitionTime!": { type: "string", format: "date-time" },
  observedGeneration: { type: "integer", format: "int64", minimum: 0 },
});
export const conditions = list(condition, 8, "type");
