/** Evaluates the CEL rules in `x-kubernetes-validations`. */
import { CostBudget } from "../../api/cel/budget.ts";
import { evaluate, type Scope, scopeOf } from "../../api/cel/evaluate.ts";
import { PatternError } from "../../api/cel/patterns.ts";
import { BudgetError, CelError, Optional, type Value } from "../../api/cel/values.ts";
import {
  duplicate,
  type FieldError,
  fieldErrorText,
  forbidden,
  invalid,
  invalidWithoutValue,
  required,
} from "../../api/field_errors.ts";
import type { ValidationRule } from "../../api/gen/types.ts";
import { byteLength } from "../../api/go_text.ts";
import { isRecord } from "../../api/json_value.ts";
import { limits } from "../limits.ts";
import { celValue } from "./cel_values.ts";
import type { CompiledRule, CompiledRules } from "./compile_rules.ts";
import { isUnchanged, oldFieldValue, oldItemLookup } from "./correlate.ts";
import { childPath, pathOrNil, resolveFieldPath } from "./field_path.ts";
import type { Schema } from "./schema.ts";

export interface RuleOptions {
  readonly path?: string;
  /** The value's previous version. */
  readonly old?: unknown;
  /** Enables ratcheting: a non-transition rule that fails on an unchanged value only produces a warning. */
  readonly warn?: ((warning: string) => void) | undefined;
  /** Reports a rule that fails type checking as an error instead of running it. */
  readonly strict?: boolean;
}

export function checkRules(
  value: unknown,
  schema: Schema,
  rules: CompiledRules,
  options: RuleOptions = {},
): FieldError[] {
  const run = new RuleEvaluator(rules, options);
  run.visit({ value, old: options.old, schema, path: options.path ?? "" });
  return run.errors;
}

interface ValueAtPath {
  readonly value: unknown;
  readonly old: unknown;
  readonly schema: Schema;
  readonly path: string;
  /** For a value with no old value, the nearest ancestor that has one. */
  readonly anchor?: ValueAtPath | undefined;
}

const messageBytesMax = 5 * 1024;

class RuleEvaluator {
  readonly errors: FieldError[] = [];
  readonly #rules: CompiledRules;
  readonly #options: RuleOptions;
  readonly #unchanged = new Map<ValueAtPath, boolean>();
  #remainingCost: number = limits.celObjectBudget;
  #stopped = false;

  constructor(rules: CompiledRules, options: RuleOptions) {
    this.#rules = rules;
    this.#options = options;
  }

  visit(place: ValueAtPath): void {
    const { value, old, schema, path } = place;
    if (value === null || value === undefined || this.#stopped) return;
    if (schema.rules.length > 0) this.#checkAll(place);
    const anchor = old === undefined ? place.anchor : place;
    if (Array.isArray(value) && schema.items?.hasRules) {
      const before = oldItemLookup(schema, old);
      for (const [index, item] of value.entries()) {
        this.visit({ value: item, old: before(item), schema: schema.items, path: `${path}[${index}]`, anchor });
      }
    } else if (isRecord(value)) {
      for (const key of Object.keys(value)) {
        const property = schema.properties.get(key);
        const inner = property ?? schema.additional;
        if (inner === null || inner === true || !inner.hasRules) continue;
        const at = property === undefined ? `${path}[${key}]` : childPath(path, key);
        this.visit({ value: value[key], old: oldFieldValue(old, key), schema: inner, path: at, anchor });
      }
    }
  }

  #checkAll(place: ValueAtPath): void {
    const { value, old = null, schema, path } = place;
    const self = converter(value, schema);
    const oldSelf = converter(old, schema);
    for (const compiled of this.#rules.at(schema)) {
      const { rule, problem, isTransition } = compiled;
      if (this.#stopped) return;
      if (rule.rule.trim() === "") continue;
      if (problem !== undefined && this.#options.strict) {
        this.errors.push(invalid(pathOrNil(path), schema.type, `rule compile error: ${problem}`));
      } else if (!isTransition || old !== null || rule.optionalOldSelf === true) {
        const typed = problem === undefined;
        const get = (name: string) => {
          if (name !== "oldSelf") return undefined;
          const before = old === null ? undefined : oldSelf(typed);
          return rule.optionalOldSelf === true ? new Optional(before) : before;
        };
        this.#check(compiled, scopeOf({ self: self(typed) }, { get }), place);
      }
    }
  }

  #check({ rule, isTransition }: CompiledRule, scope: Scope, place: ValueAtPath): void {
    const result = this.#evaluate(rule.rule, scope);
    if (result === true) return;
    if (result instanceof Error) {
      this.errors.push(invalid(pathOrNil(place.path), place.schema.type, this.#failureText(result, rule)));
      return;
    }
    const showsValues = this.#rules.engine.features.has("crdRuleErrorsShowValues");
    const shown = showsValues ? place : { ...place, value: place.schema.type };
    const error = errorFor(rule, shown, this.#message(rule, scope));
    const { warn } = this.#options;
    if (warn !== undefined && !isTransition && this.#isUnchanged(place)) warn(fieldErrorText(error));
    else this.errors.push(error);
  }

  #isUnchanged(place: ValueAtPath): boolean {
    const compared = place.old === undefined ? place.anchor : place;
    if (compared === undefined) return false;
    return this.#unchanged.getOrInsertComputed(
      compared,
      () => isUnchanged(compared.value, compared.old, compared.schema),
    );
  }

  /** Evaluates an expression under the per-call cost limit, and deducts its cost from the object's budget. */
  #evaluate(expression: string, scope: Scope): Value | Error {
    const callBudget = Math.min(limits.celCallBudget, this.#remainingCost);
    const budget = new CostBudget(callBudget);
    const { engine } = this.#rules;
    try {
      return evaluate(engine.parse(expression), scope, budget, engine);
    } catch (error) {
      if (error instanceof CelError || error instanceof PatternError) return error;
      throw error;
    } finally {
      this.#remainingCost -= callBudget - Math.max(0, budget.left);
    }
  }

  #failureText(error: Error, rule: ValidationRule): string {
    const name = (rule.message ?? rule.rule).trim();
    if (error instanceof BudgetError) {
      this.#stopped = true;
      return this.#remainingCost <= 0
        ? "validation failed due to running out of cost budget, no further validation rules will be run"
        : `'${error.message}': no further validation rules will be run due to call cost exceeds limit for rule: ${name}`;
    }
    if (!error.message.startsWith("no such overload")) return `${error.message} evaluating rule: ${name}`;
    const mismatch = "call arguments did not match a supported operator, function or macro signature";
    return `'${error.message}': ${mismatch} for rule: ${name}`;
  }

  #message({ rule, message, messageExpression }: ValidationRule, scope: Scope): string {
    const evaluatedMessage = messageExpression === undefined ? null : this.#evaluate(messageExpression, scope);
    const text = typeof evaluatedMessage === "string" ? evaluatedMessage.trim() : "";
    if (text !== "" && !text.includes("\n") && byteLength(text) <= messageBytesMax) return text;
    return message?.trim() ?? `failed rule: ${rule.trim()}`;
  }
}

/** Returns a function that lazily converts `value` to CEL and caches the result. */
function converter(value: unknown, schema: Schema): (typed: boolean) => Value {
  const made: Value[] = [];
  return (typed) => made[Number(typed)] ??= celValue(value, schema, typed);
}

function errorFor(
  { reason, fieldPath = "" }: ValidationRule,
  { value, schema, path }: ValueAtPath,
  text: string,
): FieldError {
  const inner = resolveFieldPath(fieldPath, schema, true);
  const field = pathOrNil(childPath(path, "path" in inner ? inner.path : ""));
  // Omit objects and lists from the message, because they may be large.
  const showsValue = typeof value !== "object";
  switch (reason) {
    case "FieldValueForbidden":
      return forbidden(field, text);
    case "FieldValueRequired":
      return required(field, text);
    case "FieldValueDuplicate":
      return showsValue ? duplicate(field, value) : { reason, field, message: "Duplicate value" };
    default:
      return showsValue ? invalid(field, value, text) : invalidWithoutValue(field, text);
  }
}
