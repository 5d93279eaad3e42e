import type { JSONSchemaProps, ValidationRule } from "../../api/gen/types.ts";
import { isRecord } from "../../api/json_value.ts";
import type { Matcher, RegexEngine } from "../../api/cel/patterns.ts";

/** One node of a structural schema, in the form that pruning, defaulting and validation walk. */
export interface Schema {
  /** The JSON type, or "" if any type is allowed. */
  readonly type: string;
  readonly nullable: boolean;
  readonly intOrString: boolean;
  readonly preserveUnknown: boolean;
  readonly embedded: boolean;
  readonly properties: ReadonlyMap<string, Schema>;
  /** The schema of additional properties; true allows any value, and null means unspecified. */
  readonly additional: Schema | true | null;
  /** Set for `additionalProperties: false`, which rejects unknown keys instead of pruning them. */
  readonly closed: boolean;
  readonly items: Schema | null;
  readonly listType: "atomic" | "set" | "map";
  readonly listKeys: readonly string[];
  /** The default value, or undefined if there is none. */
  readonly fallback: unknown;
  /** Whether this node or a descendant has a default. Defaulting skips subtrees without one. */
  readonly hasDefaults: boolean;
  readonly matches: Matcher | null;
  readonly required: readonly string[];
  readonly allOf: readonly Schema[];
  readonly anyOf: readonly Schema[];
  readonly oneOf: readonly Schema[];
  readonly not: Schema | null;
  readonly rules: readonly ValidationRule[];
  readonly hasRules: boolean;
  /** The validation keywords, copied unchanged from the CRD. */
  readonly props: Bounds;
}

const bounds = [
  "enum",
  "exclusiveMaximum",
  "exclusiveMinimum",
  "format",
  "maxItems",
  "maxLength",
  "maxProperties",
  "maximum",
  "minItems",
  "minLength",
  "minProperties",
  "minimum",
  "multipleOf",
  "pattern",
  "x-kubernetes-map-type",
] as const;

type Bounds = Readonly<Pick<JSONSchemaProps, typeof bounds[number]>>;

// Shared empty values, which save memory because a CRD may have thousands of leaf nodes.
const emptyList: readonly never[] = [];
const noProperties: ReadonlyMap<string, Schema> = new Map();
const noBounds: Bounds = {};

/** Compiles the `pattern` expressions, each on first use. */
export type PatternCompiler = Pick<RegexEngine, "compile">;

/** @param matchers null to skip `pattern` checks, if the schema is not used to validate or has bad patterns */
export function compileSchema(props: Readonly<JSONSchemaProps>, matchers: PatternCompiler | null): Schema {
  const compile = (inner: Readonly<JSONSchemaProps>) => compileSchema(inner, matchers);
  const properties = propertiesOf(props.properties, compile);
  const additional = additionalOf(props.additionalProperties, compile);
  const items = isRecord(props.items) ? compile(props.items) : null;
  const { default: fallback, pattern } = props;
  const rules = props["x-kubernetes-validations"] ?? emptyList;
  const children = [...properties.values(), additional === true ? null : additional, items];
  return {
    type: props.type ?? "",
    nullable: props.nullable === true,
    intOrString: props["x-kubernetes-int-or-string"] === true,
    preserveUnknown: props["x-kubernetes-preserve-unknown-fields"] === true,
    embedded: props["x-kubernetes-embedded-resource"] === true,
    properties,
    additional,
    closed: props.additionalProperties === false,
    items,
    listType: listTypeOf(props),
    listKeys: props["x-kubernetes-list-map-keys"] ?? emptyList,
    fallback,
    hasDefaults: fallback !== undefined || children.some((inner) => inner?.hasDefaults),
    matches: pattern === undefined || matchers === null ? null : (text) => matchers.compile(pattern)(text),
    required: props.required ?? emptyList,
    allOf: props.allOf?.map(compile) ?? emptyList,
    anyOf: props.anyOf?.map(compile) ?? emptyList,
    oneOf: props.oneOf?.map(compile) ?? emptyList,
    not: props.not === undefined ? null : compile(props.not),
    rules,
    hasRules: rules.length > 0 || children.some((inner) => inner?.hasRules),
    props: boundsOf(props),
  };
}

/** Copies only the validation keywords, so that large descriptions are not retained. */
function boundsOf(props: Readonly<JSONSchemaProps>): Bounds {
  if (!bounds.some((name) => props[name] !== undefined)) return noBounds;
  // Length limits may be bigints. Rounding is safe, because no real length is that large.
  const rounded = (value: unknown) => typeof value === "bigint" ? Number(value) : value;
  return Object.fromEntries(
    bounds.filter((name) => props[name] !== undefined).map((name) => [name, rounded(props[name])]),
  );
}

type Compile = (props: Readonly<JSONSchemaProps>) => Schema;

function propertiesOf(given: JSONSchemaProps["properties"], compile: Compile): ReadonlyMap<string, Schema> {
  if (given === undefined) return noProperties;
  return new Map(Object.entries(given).map(([name, inner]) => [name, compile(inner)]));
}

function additionalOf(given: unknown, compile: Compile): Schema | true | null {
  if (typeof given === "boolean") return true;
  return isRecord(given) ? compile(given) : null;
}

function listTypeOf(props: Readonly<JSONSchemaProps>): Schema["listType"] {
  const given = props["x-kubernetes-list-type"];
  return given === "set" || given === "map" ? given : "atomic";
}

interface SchemaAtPath {
  readonly props: Readonly<JSONSchemaProps>;
  /** The path in upstream's format, such as `properties[spec].items`. */
  readonly path: string;
}

/** Returns `props` and all its nested schemas in preorder. */
export function allSchemas(
  props: Readonly<JSONSchemaProps>,
  path: string,
  found: SchemaAtPath[] = [],
): readonly SchemaAtPath[] {
  found.push({ props, path });
  for (const name of ["properties", "patternProperties", "definitions"] as const) {
    const given = props[name];
    if (given === undefined) continue;
    for (const key of Object.keys(given)) allSchemas(given[key] ?? {}, `${path}.${name}[${key}]`, found);
  }
  for (const name of ["additionalProperties", "additionalItems", "items"] as const) {
    const inner = props[name];
    if (isRecord(inner)) allSchemas(inner, `${path}.${name}`, found);
  }
  for (const name of ["allOf", "anyOf", "oneOf"] as const) {
    props[name]?.forEach((inner, index) => allSchemas(inner, `${path}.${name}[${index}]`, found));
  }
  if (props.not !== undefined) allSchemas(props.not, `${path}.not`, found);
  return found;
}
