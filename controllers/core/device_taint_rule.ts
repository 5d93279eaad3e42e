/** Reports on a DeviceTaintRule's evictions, which the ResourceClaim controller performs (KEP-5055). */
import { findCondition, type NewCondition, setConditions } from "../../api/conditions.ts";
import type { DeviceTaintRule, Pod, ResourceV1ResourceClaim } from "../../api/gen/types.ts";
import { isPodActive } from "../../api/pods.ts";
import { deviceTaintRules } from "../../api/resources.ts";
import { type Decision, makeDecision } from "./action.ts";
import { evictionTime } from "./resource_claim.ts";

const type = "EvictionInProgress";

export interface DeviceTaintRuleView {
  readonly rule: Readonly<DeviceTaintRule>;
  readonly claims: readonly Readonly<ResourceV1ResourceClaim>[];
  /** Returns the pods that a claim is reserved for. */
  usersOf(claim: Readonly<ResourceV1ResourceClaim>): readonly Readonly<Pod>[];
}

/** Keeps the rule's EvictionInProgress condition current. */
export function reportEvictions(view: DeviceTaintRuleView, now: number): Decision {
  const { rule } = view;
  const observedGeneration = rule.metadata?.generation;
  const before = findCondition(rule, type);
  const isCurrent = before !== undefined && before.observedGeneration === observedGeneration;
  // The effect None is a dry run, whose result is reported once for each generation.
  if (isCurrent && rule.spec.taint.effect !== "NoExecute") return makeDecision([]);
  const wanted = conditionOf(view, isCurrent && before.reason !== "NotStarted");
  if (isCurrent && before.reason === wanted.reason && (before.message ?? "") === wanted.message) {
    return makeDecision([]);
  }
  const conditions = setConditions(rule.status?.conditions, [wanted], now)
    .map((each) => each.type === type ? { ...each, observedGeneration } : each);
  const patch = { status: { conditions } };
  return makeDecision([{ kind: "patch", info: deviceTaintRules, object: rule, subresource: "status", patch }]);
}

function conditionOf(view: DeviceTaintRuleView, hasStarted: boolean): NewCondition {
  const { effect } = view.rule.spec.taint;
  const idle = (reason: string, message = "") => ({ type, status: "False", reason, message });
  if (effect !== "NoExecute" && effect !== "None") {
    return idle("OtherEffect", "Eviction only happens for the NoExecute effect.");
  }
  const pods = affectedPods(view);
  const namespaces = new Set(pods.map(({ metadata }) => metadata?.namespace)).size;
  const where = namespaces === 1 ? "1 namespace" : `${namespaces} different namespaces`;
  const count = pods.length === 1 ? "1 pod" : `${pods.length} pods`;
  if (effect === "None") return idle("NoEffect", `${count} would be evicted in ${where} if the effect was NoExecute.`);
  if (pods.length === 0) return idle(hasStarted ? "Completed" : "NotStarted");
  const message = `${count} ${pods.length === 1 ? "needs" : "need"} to be evicted in ${where}.`;
  return { type, status: "True", reason: "PodsPendingEviction", message };
}

/** Returns the pods that the rule evicts now or later, or would if its effect were NoExecute. */
function affectedPods({ rule, claims, usersOf }: DeviceTaintRuleView): Readonly<Pod>[] {
  const rules = [{ ...rule, spec: { ...rule.spec, taint: { ...rule.spec.taint, effect: "NoExecute" } } }];
  const tainted = claims.filter((claim) => evictionTime(claim, { rules, slicesOf: () => [] }) < Infinity);
  return [...new Set(tainted.flatMap(usersOf))].filter((pod) => isPodActive(pod) && pod.spec?.nodeName);
}
