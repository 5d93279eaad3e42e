import type { ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding } from "../../../api/gen/types.ts";
import type { Json } from "../../../api/json_value.ts";
import {
  type ResourceInfo,
  validatingAdmissionPolicies,
  validatingAdmissionPolicyBindings,
} from "../../../api/resources.ts";
import { ApiError, statusCodes } from "../../../api/status.ts";
import type { WriteContext } from "../../registry/context.ts";
import { type AdmissionDeps, type DynamicWrite, refusal } from "../plugin.ts";
import { convertRequest } from "../webhooks/equivalents.ts";
import { evaluatePolicy } from "./evaluate.ts";
import { type CelInputs, celInputsOf } from "./scope.ts";
import { matchBindings } from "./select.ts";

const kinds = { policies: validatingAdmissionPolicies, bindings: validatingAdmissionPolicyBindings };

/** Matches upstream's maxValidationFailures. */
const auditedFailuresMax = 50;

/**
 * Evaluates all ValidatingAdmissionPolicies, once for each binding and parameter, so that a denial hides no warning.
 * @throws ApiError for the first denial
 */
export async function checkPolicies(needs: AdmissionDeps, context: WriteContext, it: DynamicWrite): Promise<void> {
  const inputs = new Map<ResourceInfo, CelInputs>();
  const audited: Json[] = [];
  let denial: ApiError | undefined;
  const matched = await matchBindings<ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding>(needs, kinds, it);
  for (const { policy: { spec = {} }, binding, owner, info, params, problem, isPolicyProblem } of matched) {
    const names = { policy: owner.name, binding: binding.metadata?.name ?? "" };
    const label = `ValidatingAdmissionPolicy '${names.policy}'${
      isPolicyProblem ? "" : ` with binding '${names.binding}'`
    }`;
    const deny = (why: string, reason = "") => denial ??= denied(it, `${label} denied request: ${why}`, reason);
    // An error in the configuration denies the write even under a binding that only warns.
    if (problem !== "" && spec.failurePolicy !== "Ignore") deny(problem);
    if (params.length === 0) continue;
    const sources = inputs.get(info) ?? celInputsOf(needs, context, await convertRequest(needs, it, info));
    inputs.set(info, sources);
    const engine = await needs.expressions.of(owner);
    const validationActions = binding.spec?.validationActions ?? [];
    for (const each of params) {
      const { complaints, annotationErrors, annotations } = evaluatePolicy(spec, sources, each, engine);
      for (const [key, value] of annotations) context.annotate?.(`${names.policy}/${key}`, value);
      for (const { message, reason, index } of complaints) {
        if (validationActions.includes("Deny")) deny(message, reason);
        if (validationActions.includes("Warn")) context.warnings.push(`Validation failed for ${label}: ${message}`);
        if (validationActions.includes("Audit")) {
          audited.push({ message, ...names, expressionIndex: index, validationActions });
        }
      }
      for (const message of annotationErrors) deny(message);
    }
  }
  if (audited.length > 0) {
    const failures = JSON.stringify(audited.slice(0, auditedFailuresMax));
    context.annotate?.("validation.policy.admission.k8s.io/validation_failure", failures);
  }
  if (denial !== undefined) throw denial;
}

function denied(it: DynamicWrite, message: string, reason: string): ApiError {
  const statusReason = reason === "" ? "Invalid" : reason;
  const code = Object.entries(statusCodes).find(([each]) => each === statusReason)?.[1] ?? 422;
  return new ApiError({ ...refusal(it, message, [{ message }]).status, reason: statusReason, code });
}
