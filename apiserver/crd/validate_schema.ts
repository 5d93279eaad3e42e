import type { ExpressionEngine } from "../../api/cel/expressions.ts";
import { PatternError, type RegexEngine } from "../../api/cel/patterns.ts";
import { type FieldError, forbidden, invalid } from "../../api/field_errors.ts";
import type { JSONSchemaProps } from "../../api/gen/types.ts";
import { limits } from "../limits.ts";
import { withStoredFunctions } from "../../api/cel/signatures.ts";
import { CompiledRules } from "./compile_rules.ts";
import { allSchemas, compileSchema } from "./schema.ts";
import { structuralErrors } from "./structural.ts";
import { defaultValueErrors } from "./validate_defaults.ts";
import { keywordErrors, metaFieldErrors, usesUnsupportedFeature } from "./validate_keywords.ts";
import { ruleErrors } from "./validate_rules.ts";
import { givenFields } from "../../api/empty_fields.ts";

/**
 * Returns keyword errors, plus the errors of the first failing stage among structure, defaults and rules.
 * @param isRefused whether the caller has already found an error in this schema
 */
export function schemaErrors(
  root: JSONSchemaProps,
  path: string,
  engine: ExpressionEngine,
  isRefused = false,
): FieldError[] {
  const all = allSchemas(root, path);
  const faults = all.flatMap((node) => keywordErrors(node.props, node.path).map((error) => ({ error, at: node.path })))
    .concat(metaFieldErrors(root, path, true).map((error) => ({ error, at: error.field })))
    .slice(0, limits.schemaErrors);
  const errors = root.nullable === true ? [forbidden(`${path}.nullable`, "nullable cannot be true at the root")] : [];
  errors.push(...faults.map(({ error }) => error));
  if (all.some(({ props }) => usesUnsupportedFeature(props))) {
    return errors.length > 0 || isRefused ? errors : [invalid(path, "", "OpenAPIV3Schema 'schema' is not supported")];
  }
  const schema = compileSchema(root, engine.patterns);
  const rules = new CompiledRules(schema, engine);
  let staged = structuralErrors(root, path)
    .concat(all.flatMap(({ props, path: at }) => patternErrors(props.pattern, `${at}.pattern`, engine.patterns)));
  // As upstream, defaults are checked with the functions of stored rules, so a later function is reported at its rule.
  const features = withStoredFunctions(engine.features);
  const storedRules = features === engine.features ? rules : new CompiledRules(schema, { ...engine, features });
  if (staged.length === 0) staged = defaultValueErrors(schema, path, storedRules);
  if (staged.length === 0) staged = ruleErrors(schema, path, rules, faults.map(({ at }) => at));
  return [...staged.slice(0, limits.schemaErrors), ...errors];
}

function patternErrors(pattern: string | undefined, path: string, patterns: RegexEngine): FieldError[] {
  try {
    if (pattern !== undefined) patterns.compile(pattern);
    return [];
  } catch (error) {
    if (!(error instanceof PatternError)) throw error;
    return [invalid(path, pattern, `must be a valid regular expression, but isn't: ${error.message}`)];
  }
}

/** The status subresource is validated on its own, so the root may have only these keywords (Go's field names). */
const allowedWithStatus =
  ("Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum MaxLength " +
    "MinLength Pattern MaxItems MinItems UniqueItems MultipleOf Required Items Properties ExternalDocs Example " +
    "XPreserveUnknownFields XValidations").split(" ");

export function validateRootForStatusSubresource(root: JSONSchemaProps, path: string): FieldError[] {
  const where = "at the root of the schema if the status subresource is enabled";
  if ((root.type ?? "object") !== "object") {
    return [invalid(`${path}.type`, root.type, `only "object" is allowed as the type ${where}`)];
  }
  const goName = (key: string) => key.replace("kubernetes-", "").replace(/(?:^|-)(.)/g, (_, it) => it.toUpperCase());
  const others = givenFields(root).filter((key) => !allowedWithStatus.includes(goName(key)));
  if (others.length === 0) return [];
  return [
    invalid(
      path,
      Object.fromEntries(Object.entries(root).filter(([key]) => others.includes(key))),
      `only [${allowedWithStatus.join(" ")}] fields are allowed ${where}`,
    ),
  ];
}
