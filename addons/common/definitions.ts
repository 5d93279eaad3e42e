/** Builders of structural schemas and of CustomResourceDefinitions. */
import { customResourceDefinitions, type ResourceInfo } from "../../api/resources.ts";
import { type Manifest, manifest } from "./manifests.ts";

export type Schema = Readonly<Record<string, unknown>>;
export type CelRule = readonly [cel: string, message: string];

/** Builds an object schema. A field whose name ends with `!` is required. */
export function object(fields: Readonly<Record<string, Schema>>, ...checks: CelRule[]): Schema {
  const required = Object.keys(fields).filter((name) => name.endsWith("!")).map((name) => name.slice(0, -1));
  const properties = Object.fromEntries(Object.entries(fields).map(([name, each]) => [name.replace("!", ""), each]));
  return withCelRules({ type: "object", properties, ...(required.length > 0 ? { required } : {}) }, ...checks);
}

export function withCelRules(schema: Schema, ...checks: CelRule[]): Schema {
  if (checks.length === 0) return schema;
  return { ...schema, "x-kubernetes-validations": checks.map(([rule, message]) => ({ rule, message })) };
}

/** @param key the field that uniquely identifies an item */
export function list(items: Schema, maxItems: number, key?: string): Schema {
  const listMapFields = key === undefined
    ? {}
    : { "x-kubernetes-list-type": "map", "x-kubernetes-list-map-keys": [key] };
  return { type: "array", items, maxItems, ...listMapFields };
}

export function text(maxLength: number, pattern?: string): Schema {
  return { type: "string", minLength: 1, maxLength, ...(pattern === undefined ? {} : { pattern: `^${pattern}$` }) };
}

export function allowEmpty(schema: Schema): Schema {
  return { ...schema, minLength: 0 };
}

export function oneOf(...values: string[]): Schema {
  return { type: "string", enum: values };
}

export function integer(minimum: number, maximum = 2 ** 31 - 1): Schema {
  return { type: "integer", format: "int32", minimum, maximum };
}

export function withDefault(value: unknown, schema: Schema): Schema {
  return { ...schema, default: value };
}

/** Adds the description that `kubectl explain` shows. */
export function withDescription(description: string, schema: Schema): Schema {
  return { ...schema, description };
}

/** Builds a union in which `type` selects the one field to set. @param members field name and schema by type */
export function union(members: Readonly<Record<string, readonly [string, Schema]>>): Schema {
  const checks = Object.entries(members).map(([type, [field]]): CelRule => [
    `has(self.${field}) == (self.type == '${type}')`,
    `${field} must be specified if type is ${type}, and only then`,
  ]);
  return object({ "type!": oneOf(...Object.keys(members)), ...Object.fromEntries(Object.values(members)) }, ...checks);
}

/** Returns a CEL expression for an optional field that falls back to `zero`. */
export function celFieldOrZero(field: string, zero = "''"): string {
  return `(has(${field}) ? ${field} : ${zero})`;
}

export const string: Schema = { type: "string" };

/** Returns a builder of single-version CRDs with JSONPath columns. @param approvalUrl required for k8s.io groups */
export function crdBuilder(
  approvalUrl?: string,
): (info: ResourceInfo, schema: Schema, columns: Readonly<Record<string, string>>) => Manifest {
  return (info, openAPIV3Schema, columns) => {
    const { group, version: name, kind, resource: plural, singular, shortNames, categories } = info;
    const annotations = approvalUrl === undefined ? {} : { "api-approved.kubernetes.io": approvalUrl };
    const additionalPrinterColumns = Object.entries({ ...columns, Age: ".metadata.creationTimestamp" })
      .map(([name, jsonPath]) => ({ name, type: jsonPath.includes("creationTime") ? "date" : "string", jsonPath }));
    const subresources = Object.fromEntries(info.subresources.map((each) => [each, {}]));
    const versions = [{
      name,
      served: true,
      storage: true,
      schema: { openAPIV3Schema },
      subresources,
      additionalPrinterColumns,
    }];
    return manifest(customResourceDefinitions, { name: `${plural}.${group}`, annotations }, {
      spec: {
        group,
        scope: info.namespaced ? "Namespaced" : "Cluster",
        names: { kind, plural, singular, shortNames, ...(categories.length > 0 ? { categories } : {}) },
        versions,
      },
    });
  };
}
