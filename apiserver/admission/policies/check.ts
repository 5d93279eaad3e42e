import type { ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding } from "../../../api/gen/types.ts";
import {
  type ResourceInfo,
  validatingAdmissionPolicies,
  validatingAdmissionPolicyBindings,
} from "../../../api/resources.ts";
import { ApiError, forbidden, statusCodes } from "../../../api/status.ts";
import type { WriteContext } from "../../registry/context.ts";
import type { AdmissionAttributes, AdmissionDeps } from "../plugin.ts";
import { evaluatePolicy, type PolicyViolation } from "./evaluate.ts";
import { celInputsOf } from "./scope.ts";
import { matchBindings } from "./select.ts";

const kinds = { policies: validatingAdmissionPolicies, bindings: validatingAdmissionPolicyBindings };

/** Evaluates ValidatingAdmissionPolicies in name order, once per binding. @throws ApiError on the first denial */
export async function checkPolicies(
  needs: AdmissionDeps,
  context: WriteContext,
  it: AdmissionAttributes,
): Promise<void> {
  const matchedBindings = await matchBindings<ValidatingAdmissionPolicy, ValidatingAdmissionPolicyBinding>(
    needs,
    kinds,
    it,
  );
  if (matchedBindings.length === 0) return;
  const sources = celInputsOf(needs, context, it);
  for (const { policy, binding, owner, params, problem } of matchedBindings) {
    const { spec } = policy;
    if (spec === undefined) continue;
    if (problem !== "" && spec.failurePolicy !== "Ignore") {
      const message = `failed to configure binding: ${problem}`;
      applyActions(context, policy, binding, it, { message, reason: "", index: -1 });
    }
    const engine = await needs.expressions.of(owner);
    for (const each of params) {
      const { complaints, annotations } = evaluatePolicy(spec, sources, each, engine);
      for (const [key, value] of annotations) context.annotate?.(`${policy.metadata?.name ?? ""}/${key}`, value);
      for (const violation of complaints) applyActions(context, policy, binding, it, violation);
    }
  }
}

function applyActions(
  context: WriteContext,
  policy: ValidatingAdmissionPolicy,
  binding: ValidatingAdmissionPolicyBinding,
  it: AdmissionAttributes,
  complaint: PolicyViolation,
): void {
  const policyLabel = `ValidatingAdmissionPolicy '${policy.metadata?.name ?? ""}' with binding '${
    binding.metadata?.name ?? ""
  }'`;
  const actions = binding.spec?.validationActions ?? [];
  if (actions.includes("Warn")) context.warnings.push(`Validation failed for ${policyLabel}: ${complaint.message}`);
  if (actions.includes("Audit")) {
    const note = {
      message: complaint.message,
      policy: policy.metadata?.name ?? "",
      binding: binding.metadata?.name ?? "",
      expressionIndex: complaint.index,
      validationActions: actions,
    };
    context.annotate?.("validation.policy.admission.k8s.io/validation_failure", JSON.stringify([note]));
  }
  if (actions.includes("Deny")) {
    throw denied(it.info, it.name, `${policyLabel} denied request: ${complaint.message}`, complaint);
  }
}

function denied(info: ResourceInfo, name: string, message: string, { reason }: PolicyViolation): ApiError {
  const statusReason = reason === "" ? "Invalid" : reason;
  const code = Object.entries(statusCodes).find(([each]) => each === statusReason)?.[1] ?? 422;
  const { status } = forbidden(info, name, message, [{ message }]);
  return new ApiError({ ...status, reason: statusReason, code });
}
