import type { ValidatingAdmissionPolicy, Validation } from "../../../api/gen/types.ts";
import type { ExpressionEngine } from "../../../api/cel/expressions.ts";
import { CelError, type Value } from "../../../api/cel/values.ts";
import { PatternError } from "../../../api/cel/patterns.ts";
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

const emptyResult: PolicyResult = { complaints: [], annotationErrors: [], annotations: [] };

/**
 * Evaluates a policy on a write. Its match conditions, validations, messages and annotations have a cost budget each.
 * An evaluation error counts as a violation unless `failurePolicy` is Ignore.
 */
export function evaluatePolicy(
  spec: NonNullable<ValidatingAdmissionPolicy["spec"]>,
  sources: CelInputs,
  params: unknown,
  engine: ExpressionEngine,
): PolicyResult {
  const failure = (message: string, index = 0): PolicyViolation[] =>
    spec.failurePolicy === "Ignore" ? [] : [{ message, reason: "", index }];
  const matches = evaluateConditions(spec, sources, params, engine);
  if (matches !== true) return { ...emptyResult, complaints: matches === false ? [] : failure(matches) };
  const run = createPolicyEvaluator(spec.variables, sources.ofExpressions, params, engine);
  // As upstream, messages and annotations have no authorizer, and neither have the variables that they use.
  const { authorizer: _, ...textSources } = sources.ofExpressions;
  const explain = createPolicyEvaluator(spec.variables, textSources, params, engine);
  const violations = (spec.validations ?? []).flatMap((validation, index) => {
    try {
      if (run(validation.expression) === true) return [];
      return [{ message: messageOf(validation, explain), reason: validation.reason ?? "", index }];
    } catch (error) {
      return failure(evaluationErrorText(error, validation.expression), index);
    }
  });
  const annotations: [string, string][] = [];
  const annotationErrors: string[] = [];
  const annotate = createPolicyEvaluator(spec.variables, textSources, params, engine);
  for (const { key, valueExpression } of spec.auditAnnotations ?? []) {
    try {
      const value = annotate(valueExpression);
      // A null or blank value produces no annotation.
      if (typeof value === "string" && value.trim() !== "") {
        annotations.push([key, value.trim().slice(0, annotationLengthMax)]);
      }
    } catch (error) {
      annotationErrors.push(...failure(evaluationErrorText(error, valueExpression)).map(({ message }) => message));
    }
  }
  return { complaints: violations, annotationErrors, annotations };
}

/** Matches upstream's maxAuditAnnotationValueLength. */
const annotationLengthMax = 10 * 1024;
/** Matches upstream's MaxEvaluatedMessageExpressionSizeBytes. */
const messageLengthMax = 5 * 1024;

function messageOf({ expression, message, messageExpression }: Validation, run: (text: string) => Value): string {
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
