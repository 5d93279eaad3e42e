/** HorizontalPodAutoscalers. @see kubernetes pkg/apis/autoscaling/v2/defaults.go, pkg/apis/autoscaling/validation */
import { defaultCpuPercent, toV1Autoscaler, toV2Autoscaler, withoutRoundTripAnnotations } from "../autoscalers.ts";
import { type FieldError, forbidden, invalid, notSupported, required } from "../field_errors.ts";
import type {
  HorizontalPodAutoscaler,
  V2HorizontalPodAutoscaler,
  V2HPAScalingPolicy,
  V2HPAScalingRules,
} from "../gen/types.ts";
import type { KubeObject } from "../meta.ts";
import { parseQuantity } from "../quantity.ts";
import { type Reference, validateMetrics, validateReference, type VersionCheck } from "./autoscaler_metrics.ts";
import { nonNegativeText, validateNonNegative } from "./common.ts";
import { bumpGeneration, ensureSpec, fieldsOf, initGeneration } from "./generic.ts";
import type { SchemaRuleOptions } from "./schema_rules.ts";
import type { Rules } from "./types.ts";

const podsPolicy = { type: "Pods", value: 4, periodSeconds: 15 } as const;
const percentPolicy = { type: "Percent", value: 100, periodSeconds: 15 } as const;

export const autoscalerRuleOptions: SchemaRuleOptions<V2HorizontalPodAutoscaler> = {
  anyGenerateName: true,
  prepareForCreate(object, { features }) {
    if (features.has("HPAGeneration")) initGeneration(object);
  },
  prepareForUpdate(next, old, { features }) {
    if (features.has("HPAGeneration")) bumpGeneration(next, old, "spec");
  },
  setDefaults(object) {
    const metadata = withoutRoundTripAnnotations(object.metadata);
    if (metadata !== undefined) object.metadata = metadata;
    const spec = ensureSpec(object);
    spec.minReplicas ??= 1;
    if ((spec.metrics ?? []).length === 0) {
      const target = { type: "Utilization", averageUtilization: defaultCpuPercent };
      spec.metrics = [{ type: "Resource", resource: { name: "cpu", target } }];
    }
    if (spec.behavior === undefined) return;
    const up = spec.behavior.scaleUp ??= {};
    up.stabilizationWindowSeconds ??= 0;
    up.selectPolicy ??= "Max";
    up.policies ??= [{ ...podsPolicy }, { ...percentPolicy }];
    const down = spec.behavior.scaleDown ??= {};
    down.selectPolicy ??= "Max";
    down.policies ??= [{ ...percentPolicy }];
  },
  checkStatus: ({ status }) =>
    (["currentReplicas", "desiredReplicas"] as const).flatMap((name) =>
      validateNonNegative(status?.[name], `status.${name}`)
    ),
  check(object, old, { features }) {
    const spec = ensureSpec(object);
    const before = old === undefined ? undefined : old.spec;
    const { minReplicas, maxReplicas = 0, scaleTargetRef: target, metrics = [], behavior } = spec;
    const errors: FieldError[] = [];
    const lowest = features.has("HPAScaleToZero") || before?.minReplicas === 0 ? 0 : 1;
    if (minReplicas !== undefined && minReplicas < lowest) {
      errors.push(invalid("spec.minReplicas", minReplicas, `must be greater than or equal to ${lowest}`));
    }
    if (maxReplicas < 1 && !features.has("autoscalerReplicasAreDeclarative")) {
      errors.push(invalid("spec.maxReplicas", maxReplicas, "must be greater than 0"));
    } else if (maxReplicas === 0) errors.push(required("spec.maxReplicas", "must be set and greater than 0"));
    else if (maxReplicas < 0) {
      errors.push(invalid("spec.maxReplicas", maxReplicas, "must be greater than or equal to 1"));
    }
    if (minReplicas !== undefined && maxReplicas < minReplicas) {
      const text = "must be greater than or equal to `minReplicas`";
      errors.push(invalid("spec.maxReplicas", maxReplicas, text));
    }
    if (minReplicas === 0 && !metrics.some(({ type }) => type === "Object" || type === "External")) {
      errors.push(
        forbidden(
          "spec.metrics",
          "must specify at least one Object or External metric to support scaling to zero replicas",
        ),
      );
    }
    const checks = features.has("autoscalerTargetNeedsGroup") ? checksOfTarget(target, before?.scaleTargetRef) : "none";
    errors.push(...validateReference(target, "spec.scaleTargetRef", checks));
    errors.push(...validateMetrics(metrics, "spec.metrics", before?.metrics));
    errors.push(...validateRules(behavior?.scaleUp, "spec.behavior.scaleUp"));
    errors.push(...validateRules(behavior?.scaleDown, "spec.behavior.scaleDown"));
    return errors;
  },
};

function checksOfTarget(target: Reference, before: Reference): VersionCheck {
  if (before !== undefined && before.apiVersion === target?.apiVersion && before.kind === target?.kind) return "none";
  return target?.kind === "ReplicationController" ? "readable" : "grouped";
}

const windowSecondsMax = 3600;
const periodSecondsMax = 1800;
const selections = ["Disabled", "Max", "Min"];
const policyTypes = ["Percent", "Pods"];

function validateRules(rules: V2HPAScalingRules | undefined, path: string): FieldError[] {
  if (rules === undefined) return [];
  const { stabilizationWindowSeconds: window, selectPolicy, policies = [], tolerance } = rules;
  const errors: FieldError[] = [];
  if (window !== undefined && window < 0) {
    errors.push(invalid(`${path}.stabilizationWindowSeconds`, window, "must be greater than or equal to zero"));
  }
  if (window !== undefined && window > windowSecondsMax) {
    const text = `must be less than or equal to ${windowSecondsMax}`;
    errors.push(invalid(`${path}.stabilizationWindowSeconds`, window, text));
  }
  if (selectPolicy !== undefined && !selections.includes(selectPolicy)) {
    errors.push(notSupported(`${path}.selectPolicy`, selectPolicy, selections));
  }
  if (policies.length === 0) errors.push(required(`${path}.policies`, "must specify at least one Policy"));
  for (const [index, policy] of policies.entries()) {
    errors.push(...validatePolicy(policy, `${path}.policies[${index}]`));
  }
  if (tolerance !== undefined && parseQuantity(tolerance).nanos < 0n) {
    errors.push(invalid(`${path}.tolerance`, tolerance, nonNegativeText));
  }
  return errors;
}

function validatePolicy(policy: Partial<V2HPAScalingPolicy>, path: string): FieldError[] {
  const { type = "", value = 0, periodSeconds = 0 } = policy;
  const errors: FieldError[] = [];
  if (!policyTypes.includes(type)) errors.push(notSupported(`${path}.type`, type, policyTypes));
  if (value <= 0) errors.push(invalid(`${path}.value`, value, "must be greater than zero"));
  if (periodSeconds <= 0) errors.push(invalid(`${path}.periodSeconds`, periodSeconds, "must be greater than zero"));
  if (periodSeconds > periodSecondsMax) {
    const text = `must be less than or equal to ${periodSecondsMax}`;
    errors.push(invalid(`${path}.periodSeconds`, periodSeconds, text));
  }
  return errors;
}

const stored = (object: KubeObject): KubeObject => toV2Autoscaler(object as HorizontalPodAutoscaler);

/** Converts an autoscaling/v1 object to v2, applies `change`, and writes the result back in place. */
function mutateAsStored(object: KubeObject, change: (converted: KubeObject) => void): void {
  const converted = stored(object);
  change(converted);
  const fields = fieldsOf(object);
  for (const name of Object.keys(fields)) delete fields[name];
  Object.assign(fields, toV1Autoscaler(converted as V2HorizontalPodAutoscaler));
}

/** Adapts the autoscaling/v2 rules to v1. Errors use v2 field paths, as upstream's do. */
export function autoscalerV1Rules(rules: Rules): Rules {
  return {
    hasGeneration: rules.hasGeneration,
    setDefaults: (object, features) => mutateAsStored(object, (converted) => rules.setDefaults(converted, features)),
    prepareForCreate: (object, context) =>
      mutateAsStored(object, (converted) => rules.prepareForCreate(converted, context)),
    prepareForUpdate: (next, old, context) =>
      mutateAsStored(next, (converted) => rules.prepareForUpdate(converted, stored(old), context)),
    prepareForStatusUpdate: (next, old, context) =>
      mutateAsStored(next, (converted) => rules.prepareForStatusUpdate(converted, stored(old), context)),
    validate: (object, context) => rules.validate(stored(object), context),
    validateUpdate: (next, old, context) => rules.validateUpdate(stored(next), stored(old), context),
    validateStatusUpdate: (next, old, context) => rules.validateStatusUpdate(stored(next), stored(old), context),
  };
}
