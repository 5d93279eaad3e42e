/** Validates the default values in a schema. @see apiextensions-apiserver pkg/apiserver/schema/defaulting */
import { type FieldError, invalid, joinFieldErrors } from "../../api/field_errors.ts";
import { clone, sortKeys } from "../../api/json_value.ts";
import type { CompiledRules } from "./compile_rules.ts";
import { metaFields, pruneValue } from "./prune.ts";
import { checkRules } from "./rules.ts";
import type { Schema } from "./schema.ts";
import { validateValue } from "./validate.ts";
import { embeddedResourceErrors, typeAndObjectMetaErrors } from "./validate_extensions.ts";
import type { Features } from "../../api/versions/mod.ts";

/** Wraps a value from within apiVersion, kind or metadata in its enclosing resource object. */
type WrapValue = (value: unknown) => object;

export function defaultValueErrors(root: Schema, path: string, rules: CompiledRules): FieldError[] {
  // As in Kubernetes, defaults under additionalProperties are not checked.
  function visit(schema: Schema | null, at: string, surround?: WrapValue): FieldError[] {
    if (schema === null || !schema.hasDefaults) return [];
    const isResource = schema === root || schema.embedded;
    // Kubernetes does not check the type of an int-or-string default.
    const own = { ...schema, embedded: isResource, intOrString: false };
    return [
      ...schema.fallback === undefined
        ? []
        : valueErrors(own, `${at}.default`, surround, rules.engine.features, () => ruleErrors(schema, at, rules)),
      ...visit(schema.items, `${at}.items`, surround && ((item) => surround([item]))),
      ...[...schema.properties].flatMap(([name, inner]) => {
        const outer = isResource ? (metaFields.has(name) ? (fields: unknown) => Object(fields) : undefined) : surround;
        return visit(inner, `${at}.properties[${name}]`, outer && ((value) => outer({ [name]: value })));
      }),
    ];
  }
  return visit(root, path);
}

/** Validates a default's metadata, then its schema, then its CEL rules, stopping at the first failure. */
function valueErrors(
  schema: Schema,
  path: string,
  surround: WrapValue | undefined,
  features: Features,
  byRules: () => FieldError[],
): FieldError[] {
  const value = schema.fallback;
  const errors: FieldError[] = [];
  const refuse = (text: string) => invalid(path, sortKeys(value), text);
  let found: FieldError[];
  if (surround === undefined) {
    pruneValue(clone(value), schema, "", () => errors[0] ??= refuse("must not have unknown fields"));
    found = embeddedResourceErrors(value, schema, path, features);
  } else {
    const problems = typeAndObjectMetaErrors({ apiVersion: "v1", kind: "Example", ...surround(value) }, "", features);
    found = problems.length === 0 ? [] : [refuse(`must result in valid metadata: ${joinFieldErrors(problems)}`)];
  }
  if (found.length === 0) found = validateValue(value, schema, path, features);
  return [...errors, ...found.length === 0 ? byRules() : found];
}

/** Runs the CEL rules on a default twice: as an unchanged value and as a new one. */
function ruleErrors(schema: Schema, at: string, rules: CompiledRules): FieldError[] {
  const options = { path: `${at}.default`, strict: true };
  const errors = checkRules(schema.fallback, schema, rules, { ...options, old: schema.fallback });
  return errors.length > 0 ? errors : checkRules(schema.fallback, schema, rules, options);
}
