import { transitionTime } from "../../api/conditions.ts";
import type { CustomResourceDefinitionCondition } from "../../api/gen/types.ts";

export interface Condition {
  readonly type: "NamesAccepted" | "Established" | "Terminating" | "KubernetesAPIApprovalPolicyConformant";
  readonly status: "True" | "False";
  readonly reason: string;
  readonly message: string;
}

/** Sets a condition, updating lastTransitionTime only if its status changes. @param now unix ms */
export function withCondition(
  conditions: readonly CustomResourceDefinitionCondition[],
  condition: Condition,
  now: number,
): CustomResourceDefinitionCondition[] {
  const before = conditions.find((it) => it.type === condition.type);
  const next = { lastTransitionTime: transitionTime(before, condition.status, now), ...condition };
  return before === undefined ? [...conditions, next] : conditions.map((it) => it.type === condition.type ? next : it);
}
