/** Validates the keywords of each node in a CRD schema, rejecting unsupported ones and combinations. */
import { type FieldError, forbidden, invalid, notSupported, required } from "../../api/field_errors.ts";
import type { JSONSchemaProps, ValidationRule } from "../../api/gen/types.ts";
import { isRecord } from "../../api/json_value.ts";
import { duplicateDetector, validateEach, validateOptionalOneOf } from "../../api/rules/common.ts";
import { resolveFieldPath } from "./field_path.ts";
import { metaFields } from "./prune.ts";
import { allSchemas, compileSchema, type Schema } from "./schema.ts";
import { wasGiven } from "../../api/empty_fields.ts";

type Props = Readonly<JSONSchemaProps>;

const unsupported = ["$ref", "additionalItems", "definitions", "dependencies", "id", "patternProperties"] as const;
const types = ["array", "boolean", "integer", "number", "object", "string"];

/** Returns whether a node uses a feature that structural schemas do not support. */
export function usesUnsupportedFeature(props: Props): boolean {
  return unsupported.some((name) => props[name] !== undefined && props[name] !== "") || props.$schema !== undefined ||
    isTuple(props) || props["x-kubernetes-preserve-unknown-fields"] === false;
}

function isTuple({ items }: Props): boolean {
  return Array.isArray(items) && items.length > 0;
}

export function keywordErrors(props: Props, path: string): FieldError[] {
  const errors = unsupported.filter((name) =>
    name === "dependencies" ? wasGiven(props, name) : props[name] !== undefined
  )
    .map((name) => forbidden(`${path}.${name}`, `${name} is not supported`));
  const refuse = (name: string, text: string) => errors.push(forbidden(`${path}.${name}`, text));
  errors.push(...validateOptionalOneOf(props.type, `${path}.type`, types));
  if (props.type === "null") refuse("type", "type cannot be set to null, use nullable as an alternative");
  if (isTuple(props)) refuse("items", "items must be a schema object and not an array");
  if (props.uniqueItems === true) {
    refuse("uniqueItems", "uniqueItems cannot be set to true since the runtime complexity becomes quadratic");
  }
  if ((props.additionalProperties ?? true) !== true && props.properties !== undefined) {
    refuse("additionalProperties", "additionalProperties and properties are mutual exclusive");
  }
  if (props["x-kubernetes-preserve-unknown-fields"] === false) {
    errors.push(invalid(`${path}.x-kubernetes-preserve-unknown-fields`, false, "must be true or undefined"));
  }
  let compiled: Schema | undefined;
  const schema = () => compiled ??= compileSchema(props, null);
  return errors.concat(
    topologyErrors(props, path, "x-kubernetes-map-type", "object", ["atomic", "granular"]),
    topologyErrors(props, path, "x-kubernetes-list-type", "array", ["atomic", "set", "map"]),
    listErrors(props, path),
    props["x-kubernetes-embedded-resource"] === true ? metaFieldErrors(props, path, false) : [],
    validateEach(
      props["x-kubernetes-validations"],
      `${path}.x-kubernetes-validations`,
      (it, at) => ruleErrors(it, at, schema),
    ),
  );
}

function wrongValue(path: string, value: string | undefined, text: string): FieldError {
  return value === undefined ? required(path, text) : invalid(path, value, text);
}

function topologyErrors(
  props: Props,
  path: string,
  name: "x-kubernetes-map-type" | "x-kubernetes-list-type",
  type: string,
  values: readonly string[],
): FieldError[] {
  const given = props[name];
  if (given === undefined) return [];
  return [
    ...props.type === type ? [] : [wrongValue(`${path}.type`, props.type, `must be ${type} if ${name} is specified`)],
    ...values.includes(given) ? [] : [notSupported(`${path}.${name}`, given, values)],
  ];
}

function listErrors(props: Props, path: string): FieldError[] {
  const { "x-kubernetes-list-type": listType, "x-kubernetes-list-map-keys": keys } = props;
  const items: Props | undefined = isRecord(props.items) ? props.items : undefined;
  const errors = listType === "map" ? mapListErrors(props, items, path) : [];
  if (keys !== undefined && listType !== "map") {
    const text = "must be map if x-kubernetes-list-map-keys is non-empty";
    errors.push(wrongValue(`${path}.x-kubernetes-list-type`, listType, text));
  }
  if (items?.nullable === true && (listType === "set" || listType === "map")) {
    errors.push(forbidden(`${path}.items.nullable`, `cannot be nullable when x-kubernetes-list-type is ${listType}`));
  }
  if (listType !== "set" || props.type !== "array" || items === undefined) return errors;
  const itemListType = items["x-kubernetes-list-type"];
  const notAtomic = (name: string) =>
    invalid(`${path}.items.${name}`, itemListType, "must be atomic as item of a list with x-kubernetes-list-type=set");
  if (items.type === "array" && (itemListType ?? "atomic") !== "atomic") {
    errors.push(notAtomic("x-kubernetes-list-type"));
  }
  if (items.type === "object" && items["x-kubernetes-map-type"] !== "atomic") {
    errors.push(notAtomic("x-kubernetes-map-type"));
  }
  return errors;
}

function mapListErrors(props: Props, items: Props | undefined, path: string): FieldError[] {
  const { "x-kubernetes-list-map-keys": keys = [] } = props;
  const keysPath = `${path}.x-kubernetes-list-map-keys`;
  const ifMap = "x-kubernetes-list-type is map";
  const errors = keys.length === 0 ? [required(keysPath, `must not be empty if ${ifMap}`)] : [];
  if (props.items === undefined) return [...errors, required(`${path}.items`, `must have a schema if ${ifMap}`)];
  if (items === undefined) {
    return [...errors, invalid(`${path}.items`, props.items, `must only have a single schema if ${ifMap}`)];
  }
  const { type = "", properties = {} } = items;
  if (type !== "object") errors.push(invalid(`${path}.items.type`, type, `must be object if parent array's ${ifMap}`));
  else if (keys.some((key) => !Object.hasOwn(properties, key))) {
    errors.push(invalid(keysPath, keys, "entries must all be names of item properties"));
  }
  if (type === "object" && keys.some(duplicateDetector())) {
    errors.push(invalid(keysPath, keys, "must not contain duplicate entries"));
  }
  const requiredNames = new Set(items.required);
  for (const key of new Set(keys)) {
    const property = Object.hasOwn(properties, key) ? properties[key] : undefined;
    if (property === undefined) continue;
    const at = `${path}.items.properties[${key}]`;
    const isKey = "this property is in x-kubernetes-list-map-keys, so it";
    if (type === "object" && (property.type === "array" || property.type === "object")) {
      errors.push(invalid(`${at}.type`, type, `must be a scalar type if parent array's ${ifMap}`));
    }
    if (!requiredNames.has(key) && property.default === undefined) {
      errors.push(required(`${at}.default`, `${isKey} must have a default or be a required property`));
    }
    if (property.nullable === true) errors.push(forbidden(`${at}.nullable`, `${isKey} cannot be nullable`));
  }
  return errors;
}

/** Reports keywords that are forbidden under a resource's apiVersion, kind and metadata. */
export function metaFieldErrors({ properties = {} }: Props, path: string, isRoot: boolean): FieldError[] {
  return Object.entries(properties).filter(([name]) => metaFields.has(name)).flatMap(([name, field]) => {
    const start = `${path}.properties[${name}]`;
    return allSchemas(field, start).flatMap(({ props, path: at }) => {
      const isInMap = at.includes(".additionalProperties", start.length);
      const where = isInMap ? "inside additionalProperties applying to object metadata" : `in top-level ${name}`;
      return [
        ...props.default !== undefined && (isInMap || isRoot)
          ? [forbidden(`${at}.default`, `must not be set ${where}`)]
          : [],
        ...props["x-kubernetes-embedded-resource"] === true
          ? [forbidden(`${at}.x-kubernetes-embedded-resource`, "must not be used inside of resource meta")]
          : [],
      ];
    });
  });
}

const reasons = ["FieldValueDuplicate", "FieldValueForbidden", "FieldValueInvalid", "FieldValueRequired"];
const lineBreak = /[\n\r]/;

function isBlank(text: string | undefined): boolean {
  return text?.trim() === "";
}

function ruleErrors(given: ValidationRule, path: string, schema: () => Schema): FieldError[] {
  const { rule, message, messageExpression, reason, fieldPath } = given;
  const blank = "must be non-empty if specified";
  const broken = "must not contain line breaks";
  const errors = validateOptionalOneOf(reason, `${path}.reason`, reasons);
  if (isBlank(rule)) errors.push(required(`${path}.rule`, "rule is not specified"));
  else if (isBlank(message)) errors.push(invalid(`${path}.message`, message, blank));
  else if (lineBreak.test(message?.trim() ?? "")) errors.push(invalid(`${path}.message`, message, broken));
  else if (message === undefined && lineBreak.test(rule.trim())) {
    errors.push(required(`${path}.message`, "message must be specified if rule contains line breaks"));
  }
  if (isBlank(messageExpression)) errors.push(required(`${path}.messageExpression`, `messageExpression ${blank}`));
  if (fieldPath === undefined) return errors;
  const wrongPath = (text: string) => errors.push(invalid(`${path}.fieldPath`, fieldPath, text));
  if (isBlank(fieldPath)) wrongPath(blank);
  if (lineBreak.test(fieldPath)) wrongPath(broken);
  if ("problem" in resolveFieldPath(fieldPath, schema(), true)) wrongPath("must be a valid path");
  return errors;
}
