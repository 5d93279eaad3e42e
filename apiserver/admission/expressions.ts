/** The CEL of policies and webhook configurations is compiled before it is stored. */
import type { Environment } from "../../api/cel/check.ts";
import { compile } from "../../api/cel/compile.ts";
import { ExpressionCache, type ExpressionEngine } from "../../api/cel/expressions.ts";
import { bool, dyn, fullNameOf, listOf, nullType, sameType, string, type Type } from "../../api/cel/types.ts";
import { type FieldError, internalError, invalid, required } from "../../api/field_errors.ts";
import type {
  MatchCondition,
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicySpec,
  MutatingWebhookConfiguration,
  ValidatingAdmissionPolicy,
} from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { validateEach } from "../../api/rules/common.ts";
import { must } from "../../base/assert.ts";
import type { Strategy } from "../registry/strategy.ts";
import {
  applyConfigurationType,
  authorizerVariables,
  jsonPatchType,
  mutationTypes,
  requestVariables,
  variablesType,
} from "./policies/environment.ts";
import type { Features } from "../../api/versions/mod.ts";

/** Adds `check` to a kind's validation. Decoding has already ensured that the object is a `T`. */
export function withExpressionValidation<T extends KubeObject>(
  check: (object: T, engine: ExpressionEngine) => FieldError[],
): (base: Strategy, features: Features) => Strategy {
  return (base, features) => {
    const expressions = new ExpressionCache(features);
    let engine: ExpressionEngine | null = null;
    const errors = (object: KubeObject) => check(object as T, must(engine, "a strategy is prepared before a write"));
    return {
      ...base,
      prepare: async () => void (engine ??= await expressions.engine()),
      validateCreate: (object) => [...base.validateCreate(object), ...errors(object)],
      validateUpdate: (object, old) => [...base.validateUpdate(object, old), ...errors(object)],
    };
  };
}

/**
 * @param missing the error detail for an empty expression
 * @param shown the expression as quoted in error messages
 */
type Check = (expression: string | undefined, path: string, missing: string, shown?: string) => FieldError[];

/** @param results the allowed result types; empty allows any. `dyn` does not match another type. */
function checker(environment: Environment, results: readonly Type[], engine: ExpressionEngine): Check {
  return (expression = "", path, missing, shown = expression) => {
    if (expression.trim() === "") return [required(path, missing)];
    const { issues, constantProblem, type } = compile(expression, environment, engine);
    if (issues !== undefined) return [invalid(path, shown, `compilation failed: ${issues}`)];
    if (results.length > 0 && !results.some((result) => sameType(result, type))) {
      const names = results.map(fullNameOf).join(" ");
      const expectedTypes = results.length === 1 ? names : `one of [${names}]`;
      return [invalid(path, shown, `must evaluate to ${expectedTypes} but got ${fullNameOf(type)}`)];
    }
    if (constantProblem === undefined) return [];
    return [internalError(path, `program instantiation failed: ${constantProblem}`)];
  };
}

/** Match conditions cannot use a policy's variables. */
function conditionErrors(
  conditions: readonly MatchCondition[] | undefined,
  path: string,
  given: Environment["variables"],
  engine: ExpressionEngine,
): FieldError[] {
  const check = checker({ variables: { ...given, ...authorizerVariables } }, [bool], engine);
  return validateEach(conditions, path, ({ expression }, at) => check(expression.trim(), `${at}.expression`, ""));
}

export const webhookStrategy = withExpressionValidation<MutatingWebhookConfiguration>(({ webhooks }, engine) =>
  validateEach(
    webhooks,
    "webhooks",
    (hook, at) => conditionErrors(hook.matchConditions, `${at}.matchConditions`, requestVariables, engine),
  )
);

const unspecified = "expression is not specified";

/**
 * Checks the expressions common to validating and mutating policies.
 * @returns the errors, and the variables (besides `authorizer`) in scope for the remaining expressions
 */
function checkCommon(
  spec: Pick<MutatingAdmissionPolicySpec, "paramKind" | "matchConditions" | "variables">,
  engine: ExpressionEngine,
): { errors: FieldError[]; declared: Environment["variables"] } {
  const baseVariables = spec.paramKind === undefined ? requestVariables : { ...requestVariables, params: dyn };
  const errors = conditionErrors(spec.matchConditions, "spec.matchConditions", baseVariables, engine);
  if (spec.variables === undefined) return { errors, declared: baseVariables };
  const variables = variablesType(spec.variables, baseVariables, engine, (expression, environment, index) => {
    errors.push(...checker(environment, [], engine)(expression, `spec.variables[${index}].expression`, unspecified));
  });
  return { errors, declared: { ...baseVariables, variables } };
}

export const validatingPolicyStrategy = withExpressionValidation<ValidatingAdmissionPolicy>(({ spec = {} }, engine) => {
  const { errors, declared } = checkCommon(spec, engine);
  const environment = { variables: { ...declared, ...authorizerVariables } };
  const condition = checker(environment, [bool], engine);
  const message = checker({ variables: declared }, [string], engine);
  const annotation = checker(environment, [string, nullType], engine);
  return [
    ...errors,
    ...validateEach(spec.validations, "spec.validations", ({ expression, messageExpression: text = "" }, at) => [
      ...condition(expression, `${at}.expression`, unspecified),
      ...text.trim() !== "" ? message(text, `${at}.messageExpression`, "") : [],
      ...text !== "" && text.trim() === ""
        ? [invalid(`${at}.messageExpression`, text, "must be non-empty if specified")]
        : [],
    ]),
    ...validateEach(
      spec.auditAnnotations,
      "spec.auditAnnotations",
      ({ valueExpression: text }, at) =>
        annotation(text.trim(), `${at}.valueExpression`, "valueExpression is not specified", text),
    ),
  ];
});

export const mutatingPolicyStrategy = withExpressionValidation<MutatingAdmissionPolicy>(({ spec = {} }, engine) => {
  const { errors, declared } = checkCommon(spec, engine);
  const environment = { variables: { ...declared, ...authorizerVariables }, ...mutationTypes };
  return errors.concat(validateEach(spec.mutations, "spec.mutations", (mutation, at) => {
    const { patchType } = mutation;
    if (patchType !== "JSONPatch" && patchType !== "ApplyConfiguration") return [];
    const field = patchType === "JSONPatch" ? "jsonPatch" : "applyConfiguration";
    const patch = mutation[field];
    if (patch === undefined) return [required(`${at}.${field}`, `must be specified when patchType is ${patchType}`)];
    const check = checker(
      environment,
      [patchType === "JSONPatch" ? listOf(jsonPatchType) : applyConfigurationType],
      engine,
    );
    return check(patch.expression?.trim(), `${at}.${field}.expression`, "");
  }));
});
