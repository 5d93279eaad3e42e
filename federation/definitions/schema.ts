/** The schemas that several of Karmada's kinds share. */
import {
  integer,
  list,
  object,
  oneOf,
  type Schema,
  string,
  withCelRules,
  withDescription,
} from "../../addons/common/definitions.ts";
import { maxPolicyItems } from "../limits.ts";

export * from "../../addons/common/definitions.ts";

export const boolean: Schema = { type: "boolean" };
export const time: Schema = { type: "string", format: "date-time" };
export const anyValue: Schema = { "x-kubernetes-preserve-unknown-fields": true };
export const anyObject: Schema = { type: "object", ...anyValue };
export const stringMap: Schema = { type: "object", additionalProperties: string };
export const strings: Schema = listOf(string);

export function listOf(items: Schema, key?: string): Schema {
  return list(items, maxPolicyItems, key);
}

/**
 * Adds Karmada fields that are unsupported here to a schema, with a rule that rejects them. Unknown fields would be
 * pruned silently, unless the client asks for strict validation.
 */
export function withUnsupportedFields(refused: Readonly<Record<string, Schema>>, schema: Schema): Schema {
  const fields = Object.entries(refused).map(([name, type]) => [
    name,
    withDescription("Not supported.", withCelRules(type, ["false", `${name} is not supported by this federation`])),
  ]);
  return { ...schema, properties: { ...schema["properties"] as Schema, ...Object.fromEntries(fields) } };
}

export function atMostOneOf(first: string, second: string, schema: Schema): Schema {
  return withCelRules(schema, [
    `!(has(self.${first}) && has(self.${second}))`,
    `${first} and ${second} exclude each other`,
  ]);
}

export const labelSelector: Schema = object({
  matchLabels: stringMap,
  matchExpressions: listOf(
    object({ "key!": string, "operator!": oneOf("In", "NotIn", "Exists", "DoesNotExist"), values: strings }),
  ),
});

export const affinityFields: Readonly<Record<string, Schema>> = {
  clusterNames: strings,
  exclude: strings,
  labelSelector,
  fieldSelector: object({
    matchExpressions: listOf(
      object({ "key!": oneOf("provider", "region", "zone"), "operator!": oneOf("In", "NotIn"), values: strings }),
    ),
  }),
};

export const resourceSelector: Schema = object({
  "apiVersion!": string,
  "kind!": string,
  namespace: string,
  name: string,
  labelSelector,
});

export const conditions: Schema = listOf(
  object({
    "type!": string,
    "status!": oneOf("True", "False", "Unknown"),
    reason: string,
    message: string,
    lastTransitionTime: time,
    observedGeneration: { type: "integer", format: "int64" },
  }),
  "type",
);

export const count: Schema = integer(0);
export const taintEffect: Schema = oneOf("NoSchedule", "NoExecute");

export function conditionColumn(type: string): string {
  return `.status.conditions[?(@.type=="${type}")].status`;
}
