import type { ValidatingAdmissionPolicy, Validation } from "../../../api/gen/types.ts";
import type { ExpressionEngine } from "../../../api/cel/expressions.ts";
import { CelError, type Value } from "../../../api/cel/values.ts";
import { PatternError } from "../../../api/cel/patterns.ts";
import { type CelInputs, createPolicyEvaluator, evaluationErrorText } from "./scope.ts";

/** A failed validation or an evaluation error, with the message for the client. */
export interface PolicyViolation {
  readonly message: string;
  /** A Status reason; "" for the default. */
  readonly reason: string;
  /** The index of the validation that failed; -1 for any other error. */
  readonly index: number;
}

export interface PolicyResult {
  readonly complaints: readonly PolicyViolation[];
  readonly annotations: readonly (readonly [key: string, value: string])[];
}

const emptyResult: PolicyResult = { complaints: [], annotations: [] };

/**
 * Evaluates a policy on a write. All its expressions share one cost budget. An evaluation error counts as a violation
 * unless `failurePolicy` is Ignore.
 */
export function evaluatePolicy(
  spec: NonNullable<ValidatingAdmissionPolicy["spec"]>,
  sources: CelInputs,
  params: unknown,
  engine: ExpressionEngine,
): PolicyResult {
  const run = createPolicyEvaluator(spec.variables, sources, params, engine);
  const failure = (error: unknown, expression: string, index = -1): PolicyViolation[] => {
    const message = evaluationErrorText(error, expression);
    return spec.failurePolicy === "Ignore" ? [] : [{ message, reason: "", index }];
  };
  for (const { expression } of spec.matchConditions ?? []) {
    try {
      if (run(expression) !== true) return emptyResult;
    } catch (error) {
      return { complaints: failure(error, expression), annotations: [] };
    }
  }
  const violations = (spec.validations ?? []).flatMap((validation, index) => {
    try {
      if (run(validation.expression) === true) return [];
      return [{ message: messageOf(validation, run), reason: validation.reason ?? "", index }];
    } catch (error) {
      return failure(error, validation.expression, index);
    }
  });
  const annotations: [string, string][] = [];
  for (const { key, valueExpression } of spec.auditAnnotations ?? []) {
    try {
      const value = run(valueExpression);
      // A null or blank value produces no annotation.
      if (typeof value === "string" && value.trim() !== "") {
        annotations.push([key, value.slice(0, annotationLengthMax)]);
      }
    } catch (error) {
      violations.push(...failure(error, valueExpression));
    }
  }
  return { complaints: violations, annotations };
}

/** Matches upstream's maxAuditAnnotationValueLength. */
const annotationLengthMax = 10 * 1024;

function messageOf({ expression, message, messageExpression }: Validation, run: (text: string) => Value): string {
  if (messageExpression !== undefined) {
    try {
      const evaluatedMessage = run(messageExpression);
      if (typeof evaluatedMessage === "string" && evaluatedMessage.trim() !== "" && !evaluatedMessage.includes("\n")) {
        return evaluatedMessage.trim();
      }
    } catch (error) {
      // If `messageExpression` fails, fall back to the static message; the write is still rejected.
      if (!(error instanceof CelError || error instanceof PatternError)) throw error;
    }
  }
  return message ?? `failed expression: ${expression.trim()}`;
}
