/** Validates values against a schema's types and bounds, with kube-openapi's behavior and messages. */
import {
  type FieldError,
  invalid,
  notSupported,
  required,
  tooLong,
  tooMany,
  typeInvalid,
} from "../../api/field_errors.ts";
import { quote, stringifyWithBigints } from "../../api/go_text.ts";
import { equalJson, isRecord, type Json } from "../../api/json_value.ts";
import { isStringFormat, matchesFormat } from "../../api/string_formats.ts";
import { limits } from "../limits.ts";
import { isUnchanged, oldFieldValue, oldItemLookup } from "./correlate.ts";
import { childPath, pathOrNil } from "./field_path.ts";
import type { Schema } from "./schema.ts";
import type { Features } from "../../api/versions/mod.ts";

/**
 * @param base the value's path, which prefixes each error's field but not its message
 * @param old the previous value; unchanged parts are not validated (KEP-4008)
 */
export function validateValue(
  value: unknown,
  schema: Schema,
  base: string,
  features: Features,
  old?: unknown,
): FieldError[] {
  const run = new Validator(base, features);
  run.check(value, schema, "", old);
  return run.errors;
}

/** Returns whether the format is validated for this type. Unknown formats are ignored. */
export function isKnownFormat(type: string, format: string, features: Features): boolean {
  const checksNumbers = features.has("crdChecksNumberFormats");
  if (type === "integer") return checksNumbers && (format === "int32" || format === "int64");
  if (type === "number") return checksNumbers && (format === "float" || format === "double");
  if (format.startsWith("k8s") && !features.has("crdHasNameFormats")) return false;
  return (type === "string" || type === "") && isStringFormat(format);
}

function formatOf({ type, intOrString, props: { format } }: Schema, features: Features): string {
  return format !== undefined && isKnownFormat(intOrString ? "" : type, format, features) ? format : "";
}

function isInteger(value: unknown): value is number | bigint {
  return typeof value === "bigint" || (Number.isInteger(value) && Math.abs(Number(value)) < 2 ** 63);
}

function typeOf(value: unknown): string {
  if (value === null || value === undefined) return "null";
  return Array.isArray(value) ? "array" : isInteger(value) ? "integer" : typeof value;
}

function isInRange(value: number | bigint, type: string, format: string): boolean {
  if (type !== "integer") return format !== "float" || Number.isFinite(Math.fround(Number(value)));
  return isInteger(value) && (format !== "int32" || (value >= -(2 ** 31) && value < 2 ** 31));
}

function isMultiple(value: number | bigint, factor: number): boolean {
  if (isInteger(value) && Number.isInteger(factor)) return BigInt(value) % BigInt(factor) === 0n;
  const quotient = Number(value) / factor;
  return Math.abs(quotient) < 2 ** 53 && Math.abs(quotient - Math.round(quotient)) <= 1e-9 * Math.abs(quotient);
}

class Validator {
  readonly errors: FieldError[] = [];
  readonly #base: string;
  readonly #features: Features;
  /** Counts the values checked. If all branches fail, the one that checked the most is reported. */
  #visited = 0;

  constructor(base: string, features: Features) {
    this.#features = features;
    this.#base = base;
  }

  check(value: unknown, schema: Schema, path: string, old: unknown): void {
    if (this.errors.length >= limits.schemaErrors || isUnchanged(value, old, schema)) return;
    this.#visited++;
    this.#type(value, schema, path);
    if (value !== null) this.#branches(value, schema, path);
    if (typeof value === "string") this.#string(value, schema, path);
    else if (typeof value === "number" || typeof value === "bigint") this.#number(value, schema, path);
    else if (Array.isArray(value)) this.#list(value, schema, path, old);
    else if (isRecord(value)) this.#object(value, schema, path, old);
    const allowed = schema.props.enum;
    if (allowed !== undefined && (value === null || !allowed.some((each) => equalJson(each, value)))) {
      const names = allowed.map((each) => typeof each === "string" ? each : stringifyWithBigints(each));
      this.errors.push(notSupported(this.#field(path), value, names));
    }
  }

  #field(path: string): string {
    return pathOrNil(childPath(this.#base, path.replace(/^\./, "")));
  }

  #invalid(path: string, shown: unknown, text: string): void {
    this.errors.push(invalid(this.#field(path), shown, `${path} in body should ${text}`));
  }

  /** Adds an error without a field path, as Kubernetes does for these checks. */
  #fail(text: string): void {
    this.errors.push(invalid(this.#field(""), "", text));
  }

  #wrongType(path: string, wanted: string, found: string): void {
    this.errors.push(
      typeInvalid(this.#field(path), found, `${path} in body must be of type ${wanted}: ${quote(found)}`),
    );
  }

  #type(value: unknown, schema: Schema, path: string): void {
    const expectedType = schema.intOrString ? "integer,string" : schema.type;
    const found = typeOf(value);
    if (expectedType.includes(found) || (expectedType === "number" && found === "integer")) return;
    const format = found === "null" || found === "string" ? "" : formatOf(schema, this.#features);
    if (format !== "" && found !== "array") {
      this.#wrongType(path, format, found === "integer" ? "int64" : found === "number" ? "float64" : "");
    } else if (
      expectedType !== "" && !(found === "null" && schema.nullable) && !(format !== "" && expectedType === "string")
    ) {
      // The last condition mirrors Kubernetes, which accepts a list for a string that has a format.
      this.#wrongType(path, expectedType, found);
    }
  }

  #string(value: string, schema: Schema, path: string): void {
    const { maxLength, minLength, pattern } = schema.props;
    const length = (maxLength ?? minLength) === undefined ? 0 : [...value].length;
    if (maxLength !== undefined && length > maxLength) this.errors.push(tooLong(this.#field(path), maxLength));
    else if (length < (minLength ?? 0)) this.#invalid(path, value, `be at least ${minLength} chars long`);
    else if (schema.matches?.(value) === false) this.#invalid(path, value, `match '${pattern}'`);
    const format = formatOf(schema, this.#features);
    if (format !== "" && !matchesFormat(format, value)) this.#wrongType(path, format, value);
  }

  #number(value: number | bigint, schema: Schema, path: string): void {
    const { maximum, minimum, exclusiveMaximum, exclusiveMinimum, multipleOf } = schema.props;
    const type = schema.intOrString ? "" : schema.type;
    const format = formatOf(schema, this.#features);
    const fits = (number: number | bigint, what: string) => {
      if (isInRange(number, type, format)) return true;
      if (!this.#features.has("crdChecksNumberFormats")) return true;
      const form = format === "" ? "(default format)" : `with format ${format}`;
      this.#fail(`${what} value must be of type ${type} ${form} in ${path}`);
      return false;
    };
    // Kubernetes truncates a fractional bound when the value is an integer.
    const bound = (limit: number, what: string) => fits(limit, what) && isInteger(value) ? Math.trunc(limit) : limit;
    fits(value, "Checked");
    if (multipleOf !== undefined) {
      const factor = bound(multipleOf, "MultipleOf");
      const problem = `factor MultipleOf declared for ${path} must be positive: ${factor}`;
      if (factor <= 0) this.errors.push(invalid(this.#field(path), factor, problem));
      else if (!isMultiple(value, factor)) this.#invalid(path, value, `be a multiple of ${factor}`);
    }
    const lowerBound = minimum === undefined ? NaN : bound(minimum, "Minimum boundary");
    if (exclusiveMinimum ? value <= lowerBound : value < lowerBound) {
      this.#invalid(path, value, `be greater than ${exclusiveMinimum ? "" : "or equal to "}${lowerBound}`);
    }
    const upperBound = maximum === undefined ? NaN : bound(maximum, "Maximum boundary");
    if (exclusiveMaximum ? value >= upperBound : value > upperBound) {
      this.#invalid(path, value, `be less than ${exclusiveMaximum ? "" : "or equal to "}${upperBound}`);
    }
  }

  #list(value: readonly unknown[], schema: Schema, path: string, old: unknown): void {
    const { items, props: { maxItems = Infinity, minItems = 0 } } = schema;
    if (value.length > maxItems) this.errors.push(tooMany(this.#field(path), value.length, maxItems));
    if (value.length < minItems) this.#invalid(path, value.length, `have at least ${minItems} items`);
    if (items === null) return;
    const before = oldItemLookup(schema, old);
    for (const [index, item] of value.entries()) this.check(item, items, `${path}[${index}]`, before(item));
  }

  #object(value: Json, schema: Schema, path: string, old: unknown): void {
    const keys = Object.keys(value);
    const { maxProperties = Infinity, minProperties = 0 } = schema.props;
    if (keys.length > maxProperties) this.errors.push(tooMany(this.#field(path), keys.length, maxProperties));
    if (keys.length < minProperties) this.#invalid(path, keys.length, `have at least ${minProperties} properties`);
    for (const name of schema.required) {
      if (!Object.hasOwn(value, name)) this.errors.push(required(this.#field(childPath(path, name))));
    }
    for (const key of keys) {
      const inner = schema.properties.get(key) ?? schema.additional;
      const at = schema.properties.has(key) ? childPath(path, key) : `${path}.${key}`;
      if (inner !== null && inner !== true) this.check(value[key], inner, at, oldFieldValue(old, key));
      if (inner !== true || !schema.closed || this.errors.length >= limits.schemaErrors) continue;
      this.errors.push(invalid(this.#field(path), key, `${at} in body is a forbidden property`));
    }
  }

  #branches(value: unknown, { allOf, anyOf, oneOf, not }: Schema, path: string): void {
    if (allOf.length + anyOf.length + oneOf.length === 0 && not === null) return;
    const validateBranch = (branch: Schema) => {
      const run = new Validator(this.#base, this.#features);
      run.check(value, branch, path, undefined);
      return run;
    };
    const failedBranches = (branches: readonly Schema[]) =>
      branches.map(validateBranch).filter(({ errors }) => errors.length > 0);
    const closest = (runs: readonly Validator[]) =>
      runs.reduce((best, run) => run.#visited > best.#visited ? run : best).errors;
    const must = (text: string) => this.#fail(`${quote(path)} must ${text}`);

    const failedAnyOf = failedBranches(anyOf);
    if (anyOf.length > 0 && failedAnyOf.length === anyOf.length) {
      must("validate at least one schema (anyOf)");
      this.errors.push(...closest(failedAnyOf));
    }
    const failedOneOf = failedBranches(oneOf);
    const valid = oneOf.length - failedOneOf.length;
    if (oneOf.length > 0 && valid !== 1) {
      must(
        `validate one and only one schema (oneOf). Found ${valid === 0 ? "none valid" : `${valid} valid alternatives`}`,
      );
      if (valid === 0) this.errors.push(...closest(failedOneOf));
    }
    const failedAllOf = failedBranches(allOf);
    if (failedAllOf.length > 0) {
      this.errors.push(...failedAllOf.flatMap(({ errors }) => errors).slice(0, limits.schemaErrors));
      must(`validate all the schemas (allOf)${failedAllOf.length === allOf.length ? ". None validated" : ""}`);
    }
    if (not !== null && validateBranch(not).errors.length === 0) must("not validate the schema (not)");
  }
}
