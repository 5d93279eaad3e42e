import { decodeTyped, TypeMismatchError } from "../../api/codec/mod.ts";
import type { JSONSchemaProps } from "../../api/gen/types.ts";
import { jsonSchemaProps } from "../../api/go_shape.ts";
import { isRecord } from "../../api/json_value.ts";
import { normalizeZeros } from "../../api/zero_values.ts";

/**
 * Decodes in place the schemas in union fields (`items`, `additionalProperties`), which the codec leaves as raw JSON.
 * Invalid ones are kept, since an earlier release may have stored them.
 * @returns the first decoding error, if any
 */
export function decodeNestedSchemas(props: JSONSchemaProps): string | undefined {
  const problems: (string | undefined)[] = [];
  // Go's decoder ignores a scalar in `items`.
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
