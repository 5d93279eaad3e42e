import type { ValidatingAdmissionPolicy, Validation } from "../../../api/gen/types.ts";
import type { ExpressionEngine } from "../../../api/cel/expressions.ts";
import { CelError, type Value } from "../../../api/cel/values.ts";
import { PatternError } from "../../../api/cel/patterns.ts";
import { SharedBudget, SharedBudgetError } from "./budget.ts";
import { type CelInputs, createPolicyEvaluator, evaluateConditions, evaluationErrorText } from "./scope.ts";

/** A failed validation or an evaluation error, with the message for the client. */
export interface PolicyViolation {
  readonly message: string;
  /** A Status reason; "" for the default. */
  readonly reason: string;
  /** The index of the validation that failed; 0 for any other error. */
  readonly index: number;
}

export interface PolicyResult {
  readonly complaints: readonly PolicyViolation[];
  /** The errors of audit annotations, which deny the write whatever the binding's actions are. */
  readonly annotationErrors: readonly string[];
  readonly annotations: readonly (readonly [key: string, value: string])[];
}

type PolicySpec = NonNullable<ValidatingAdmissionPolicy["spec"]>;
type Evaluator = (expression: string) => Value;

const emptyResult: PolicyResult = { complaints: [], annotationErrors: [], annotations: [] };

/**
 * Evaluates a policy on a write. Its match conditions, its validations with their messages, and its annotations have a
 * cost budget each. An evaluation error counts as a violation unless `failurePolicy` is Ignore.
 */
export function evaluatePolicy(
  spec: PolicySpec,
  sources: CelInputs,
  params: unknown,
  engine: ExpressionEngine,
): PolicyResult {
  const matches = evaluateConditions(spec, sources, params, engine);
  if (matches !== true) return { ...emptyResult, complaints: matches === false ? [] : failure(spec, matches) };
  const total = new SharedBudget();
  const run = createPolicyEvaluator(spec.variables, sources.ofExpressions, params, engine, total);
  // As upstream, messages and annotations have no authorizer, and neither have the variables that they use.
  const { authorizer: _, ...textSources } = sources.ofExpressions;
  const explain = createPolicyEvaluator(spec.variables, textSources, params, engine, total);
  const annotate = createPolicyEvaluator(spec.variables, textSources, params, engine);
  try {
    return { complaints: violationsOf(spec, run, explain), ...annotationsOf(spec, annotate) };
  } catch (error) {
    if (!(error instanceof SharedBudgetError)) throw error;
    return { ...emptyResult, complaints: failure(spec, error.message) };
  }
}

function failure(spec: PolicySpec, message: string, index = 0): PolicyViolation[] {
  return spec.failurePolicy === "Ignore" ? [] : [{ message, reason: "", index }];
}

function violationsOf(spec: PolicySpec, run: Evaluator, explain: Evaluator): PolicyViolation[] {
  const results = (spec.validations ?? []).map((validation) => {
    try {
      return { validation, isValid: run(validation.expression) === true };
    } catch (error) {
      return { validation, errorText: evaluationErrorText(error, validation.expression) };
    }
  });
  try {
    return results.flatMap(({ validation, isValid, errorText }, index) => {
      // As upstream, a message is charged to the budget even if it is not needed.
      const message = messageOf(validation, explain);
      if (errorText !== undefined) return failure(spec, errorText, index);
      return isValid ? [] : [{ message, reason: validation.reason ?? "", index }];
    });
  } catch (error) {
    if (!(error instanceof SharedBudgetError)) throw error;
    const message = `failed messageExpression: ${error.message}`;
    return results.flatMap(({ errorText }, index) => failure(spec, errorText ?? message, index));
  }
}

function annotationsOf(spec: PolicySpec, annotate: Evaluator): Omit<PolicyResult, "complaints"> {
  const annotations: [string, string][] = [];
  const annotationErrors: string[] = [];
  for (const { key, valueExpression } of spec.auditAnnotations ?? []) {
    try {
      const value = annotate(valueExpression);
      // A null or blank value produces no annotation.
      if (typeof value === "string" && value.trim() !== "") {
        annotations.push([key, value.trim().slice(0, annotationLengthMax)]);
      }
    } catch (error) {
      annotationErrors.push(
        ...failure(spec, evaluationErrorText(error, valueExpression)).map(({ message }) => message),
      );
    }
  }
  return { annotationErrors, annotations };
}

/** Matches upstream's maxAuditAnnotationValueLength. */
const annotationLengthMax = 10 * 1024;
/** Matches upstream's MaxEvaluatedMessageExpressionSizeBytes. */
const messageLengthMax = 5 * 1024;

function messageOf({ expression = "", message, messageExpression }: Validation, run: Evaluator): string {
  if (messageExpression !== undefined) {
    try {
      const value = run(messageExpression);
      const text = typeof value === "string" ? value.trim() : "";
      if (text !== "" && text.length <= messageLengthMax && !text.includes("\n")) return text;
    } catch (error) {
      // If `messageExpression` fails, fall back to the static message; the write is still rejected.
      if (!(error instanceof CelError || error instanceof PatternError)) throw error;
    }
  }
  return message?.trim() || `failed expression: ${expression.trim()}`;
}
