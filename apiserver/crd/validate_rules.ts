/** A definition's CEL rules must compile, and their estimated cost must be within Kubernetes's limits. */
import { saturatingMultiply } from "../../api/cel/call_costs.ts";
import { type FieldError, forbidden, internalError, invalid } from "../../api/field_errors.ts";
import type { ValidationRule } from "../../api/gen/types.ts";
import { limits } from "../limits.ts";
import { occurrencesMax } from "./cel_types.ts";
import type { CompiledRule, CompiledRules } from "./compile_rules.ts";
import type { Schema } from "./schema.ts";

interface SchemaNode {
  readonly schema: Schema;
  readonly path: string;
  /** The maximum occurrences of this node per object, or undefined under an unbounded list or map. */
  readonly count: number | undefined;
  /** The path of the outermost enclosing list whose items cannot be correlated with old values. */
  readonly uncorrelatable?: string | undefined;
}

interface Cost {
  readonly path: string;
  readonly cost: number;
}

/** @param faulty the paths of nodes with other errors; rules on them and their ancestors are skipped */
export function ruleErrors(
  root: Schema,
  path: string,
  rules: CompiledRules,
  faulty: readonly string[],
): FieldError[] {
  const costs: Cost[] = [];
  const errors = [...placesWithRules({ schema: root, path, count: 1 })].flatMap((place) => {
    if (faulty.some((each) => `${each}.`.startsWith(`${place.path}.`))) return [];
    const at = `${place.path}.x-kubernetes-validations`;
    if (!rules.hasType(place.schema)) {
      const text = "internal error: failed to construct type information for x-kubernetes-validations rules: " +
        "unable to convert structural schema to CEL declarations";
      return [internalError(at, text)];
    }
    return rules.at(place.schema).flatMap((rule, index) => errorsOf(rule, `${at}[${index}]`, place, costs));
  });
  return [...errors, ...totalErrors(costs, path)];
}

function* placesWithRules(place: SchemaNode): Generator<SchemaNode> {
  const { schema, path, count, uncorrelatable } = place;
  if (!schema.hasRules) return;
  const { items, additional, props } = schema;
  const each = schema.type === "array" ? props.maxItems : additional === null ? 1 : props.maxProperties;
  const inner = {
    count: count === undefined || each === undefined ? undefined : saturatingMultiply(count, Math.max(0, each)),
    uncorrelatable,
  };
  for (const [name, property] of schema.properties) {
    yield* placesWithRules({ ...inner, schema: property, path: `${path}.properties[${name}]` });
  }
  if (additional !== null && additional !== true) {
    yield* placesWithRules({ ...inner, schema: additional, path: `${path}.additionalProperties` });
  }
  if (items !== null) {
    const list = uncorrelatable ?? (schema.listType === "map" ? undefined : path);
    yield* placesWithRules({ ...inner, schema: items, path: `${path}.items`, uncorrelatable: list });
  }
  if (schema.rules.length > 0) yield place;
}

/** Returns one rule's errors, and appends its estimated costs to `costs`. */
function errorsOf(compiled: CompiledRule, path: string, place: SchemaNode, costs: Cost[]): FieldError[] {
  const { rule, problem, messageProblem } = compiled;
  const errors: FieldError[] = [];
  function recordCost(name: string, cost: number): void {
    costs.push({ path: `${path}.${name}`, cost });
    if (cost <= limits.celRuleEstimate) return;
    errors.push(forbidden(`${path}.${name}`, excessText(`estimated ${name} cost`, cost / limits.celRuleEstimate)));
  }
  recordCost("rule", saturatingMultiply(compiled.cost, place.count ?? occurrencesMax(place.schema)));
  if (problem !== undefined) errors.push(invalidRule(`${path}.rule`, rule, problem));
  if (messageProblem !== undefined) errors.push(invalidRule(`${path}.messageExpression`, rule, messageProblem));
  else recordCost("messageExpression", compiled.messageCost);

  const usesOldSelf = compiled.isTransition && problem === undefined;
  if (usesOldSelf && place.uncorrelatable !== undefined) {
    const text = `oldSelf cannot be used on the uncorrelatable portion of the schema within ${place.uncorrelatable}`;
    errors.push(invalid(`${path}.rule`, rule.rule, text));
  } else if (!usesOldSelf && rule.optionalOldSelf !== undefined) {
    errors.push(
      invalid(`${path}.optionalOldSelf`, rule.optionalOldSelf, "may not be set if oldSelf is not used in rule"),
    );
  }
  return errors;
}

/** Builds an Invalid error that prints the rule like upstream's internal Go type. */
function invalidRule(field: string, rule: ValidationRule, problem: string): FieldError {
  const ruleText = JSON.stringify({
    Rule: rule.rule,
    Message: rule.message ?? "",
    MessageExpression: rule.messageExpression ?? "",
    Reason: rule.reason ?? null,
    FieldPath: rule.fieldPath ?? "",
    OptionalOldSelf: rule.optionalOldSelf ?? null,
  }).replace(/[<>&]/g, (char) => `\\u00${char.charCodeAt(0).toString(16)}`);
  return { reason: "FieldValueInvalid", field, message: `Invalid value: ${ruleText}: ${problem}` };
}

/** Checks the total cost. If it is too high, also reports the four costliest rules at 1% of the limit or more. */
function totalErrors(costs: readonly Cost[], path: string): FieldError[] {
  const limit = limits.celSchemaEstimate;
  const total = costs.reduce((sum, { cost }) => sum + cost, 0);
  if (total <= limit) return [];
  const costliest = costs.filter(({ cost }) => cost >= limit / 100).sort((a, b) => b.cost - a.cost).slice(0, 4);
  const share = "contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema";
  const subject = "x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema";
  return [...costliest.map((each) => forbidden(each.path, share)), forbidden(path, excessText(subject, total / limit))];
}

function excessText(subject: string, factor: number): string {
  const shown = factor > 100 ? "more than 100" : factor.toFixed(factor < 1.5 ? 6 : 1);
  return `${subject} exceeds budget by factor of ${shown}x (try simplifying the rule, or adding maxItems, ` +
    "maxProperties, and maxLength where arrays, maps, and strings are declared)";
}
