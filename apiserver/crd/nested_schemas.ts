import { decodeTyped, TypeMismatchError } from "../../api/codec/mod.ts";
import type { JSONSchemaProps } from "../../api/gen/types.ts";
import { jsonSchemaProps } from "../../api/go_shape.ts";
import { isRecord } from "../../api/json_value.ts";
import { normalizeZeros } from "../../api/zero_values.ts";

/**
 * The codec takes `items` and `additionalProperties` as any JSON, since they are unions. This decodes the schemas in
 * them, in place. One that cannot be decoded stays as it is, for an earlier release may have stored it.
 * @returns what is wrong with the first such one
 */
export function decodeNestedSchemas(props: JSONSchemaProps): string | undefined {
  const problems: (string | undefined)[] = [];
  // Go reads anything else in `items` as nothing.
  if (props.items !== undefined && typeof props.items !== "object") delete props.items;
  for (const name of ["items", "additionalItems", "additionalProperties"] as const) {
    const given = props[name];
    if (!isRecord(given)) {
      const isValid = name === "items" || given === undefined || typeof given === "boolean";
      if (!isValid) problems.push("boolean or JSON schema expected");
      continue;
    }
    try {
      const inner = decodeTyped(given, jsonSchemaProps).object;
      normalizeZeros(inner, jsonSchemaProps);
      props[name] = inner;
      problems.push(decodeNestedSchemas(inner));
    } catch (error) {
      if (!(error instanceof TypeMismatchError)) throw error;
      problems.push(error.message);
    }
  }
  const { properties = {}, patternProperties = {}, definitions = {}, allOf = [], anyOf = [], oneOf = [], not } = props;
  for (const group of [properties, patternProperties, definitions, allOf, anyOf, oneOf, not ? [not] : []]) {
    for (const inner of Object.values(group)) problems.push(decodeNestedSchemas(inner));
  }
  return problems.find((problem) => problem !== undefined);
}
