/**
 * This module converts the fields that autoscaling/v1 keeps in annotations. It writes them as Go would: in the order of
 * the fields, with zero quantities where a field cannot be omitted, and with the rules' names without JSON tags.
 * Annotations may hold anything, so the reader checks their types.
 * @see kubernetes staging/src/k8s.io/api/autoscaling/v1/types.go, pkg/apis/autoscaling/types.go
 */
import type {
  V2CrossVersionObjectReference,
  V2HorizontalPodAutoscalerBehavior,
  V2HorizontalPodAutoscalerCondition,
  V2HPAScalingRules,
  V2MetricIdentifier,
  V2MetricSpec,
  V2MetricStatus,
  V2MetricTarget,
  V2MetricValueStatus,
} from "./gen/types.ts";
import { isRecord } from "./json_value.ts";
import { tryParseQuantity } from "./quantity.ts";

type Json = Readonly<Record<string, unknown>>;
type MutableJson = Record<string, unknown>;

const zero = "0";

function mapRecord(value: unknown, make: (value: Json) => MutableJson): unknown {
  return isRecord(value) ? make(value) : value;
}

function mapDefined<T>(value: T | undefined, make: (value: T) => MutableJson): MutableJson | undefined {
  return value === undefined ? undefined : make(value);
}

function reference(it: Partial<V2CrossVersionObjectReference> = {}): MutableJson {
  return { kind: it.kind ?? "", name: it.name ?? "", apiVersion: it.apiVersion };
}

// Objects need not have been validated: any field may be missing, whatever its type says.
const identifierOrEmpty = (it: Partial<V2MetricIdentifier> | undefined): Partial<V2MetricIdentifier> => it ?? {};
const targetOrEmpty = (it: Partial<V2MetricTarget> | undefined): Partial<V2MetricTarget> => it ?? {};
const valueOrEmpty = (it: Partial<V2MetricValueStatus> | undefined): Partial<V2MetricValueStatus> => it ?? {};

export function toV1Metric({ type, object, pods, resource, containerResource, external }: V2MetricSpec): MutableJson {
  return {
    type,
    object: mapDefined(object, ({ describedObject, metric, target }) => ({
      target: reference(describedObject),
      metricName: identifierOrEmpty(metric).name ?? "",
      targetValue: targetOrEmpty(target).value ?? zero,
      selector: identifierOrEmpty(metric).selector,
      averageValue: targetOrEmpty(target).averageValue,
    })),
    pods: mapDefined(pods, ({ metric, target }) => ({
      metricName: identifierOrEmpty(metric).name ?? "",
      targetAverageValue: targetOrEmpty(target).averageValue ?? zero,
      selector: identifierOrEmpty(metric).selector,
    })),
    resource: mapDefined(resource, (it) => ({ name: it.name ?? "", ...toV1Target(it.target) })),
    containerResource: mapDefined(containerResource, (it) => ({
      name: it.name ?? "",
      ...toV1Target(it.target),
      container: it.container ?? "",
    })),
    external: mapDefined(external, ({ metric, target }) => ({
      metricName: identifierOrEmpty(metric).name ?? "",
      metricSelector: identifierOrEmpty(metric).selector,
      targetValue: targetOrEmpty(target).value,
      targetAverageValue: targetOrEmpty(target).averageValue,
    })),
  };
}

function toV1Target(target: V2MetricTarget | undefined): MutableJson {
  const { averageUtilization, averageValue } = targetOrEmpty(target);
  return { targetAverageUtilization: averageUtilization, targetAverageValue: averageValue };
}

export function toV2Metric(metric: Json): MutableJson {
  return {
    type: metric["type"],
    object: mapRecord(metric["object"], (it) => ({
      describedObject: it["target"] ?? {},
      metric: { name: it["metricName"], selector: it["selector"] },
      target: objectTarget(it["targetValue"], it["averageValue"]),
    })),
    pods: mapRecord(metric["pods"], (it) => ({
      metric: { name: it["metricName"], selector: it["selector"] },
      target: { type: "AverageValue", averageValue: it["targetAverageValue"] ?? zero },
    })),
    resource: mapRecord(metric["resource"], (it) => ({ name: it["name"], target: toV2Target(it) })),
    containerResource: mapRecord(metric["containerResource"], (it) => ({
      name: it["name"],
      container: it["container"],
      target: toV2Target(it),
    })),
    external: mapRecord(metric["external"], (it) => ({
      metric: { name: it["metricName"], selector: it["metricSelector"] },
      target: {
        type: isSet(it["targetValue"]) ? "Value" : "AverageValue",
        value: it["targetValue"],
        averageValue: it["targetAverageValue"],
      },
    })),
  };
}

/**
 * Converts an object metric's target. For an average-only target the annotation holds a placeholder value of 0, which
 * is dropped here. Upstream keeps it, and then rejects writes through autoscaling/v1.
 */
function objectTarget(value: unknown, averageValue: unknown): MutableJson {
  if (!isSet(averageValue)) return { type: "Value", value: value ?? zero };
  const isZero = typeof value === "string" && tryParseQuantity(value)?.nanos === 0n;
  return { type: "AverageValue", averageValue, value: isZero ? undefined : value };
}

function toV2Target(it: Json): MutableJson {
  const averageUtilization = it["targetAverageUtilization"];
  const type = isSet(averageUtilization) ? "Utilization" : "AverageValue";
  return { type, averageUtilization, averageValue: it["targetAverageValue"] };
}

function isSet(value: unknown): boolean {
  return value !== undefined && value !== null;
}

export function toV1MetricStatus(status: V2MetricStatus): MutableJson {
  const { type, object, pods, resource, containerResource, external } = status;
  return {
    type,
    object: mapDefined(object, ({ describedObject, metric, current }) => ({
      target: reference(describedObject),
      metricName: identifierOrEmpty(metric).name ?? "",
      currentValue: valueOrEmpty(current).value ?? zero,
      selector: identifierOrEmpty(metric).selector,
      averageValue: valueOrEmpty(current).averageValue,
    })),
    pods: mapDefined(pods, ({ metric, current }) => ({
      metricName: identifierOrEmpty(metric).name ?? "",
      currentAverageValue: valueOrEmpty(current).averageValue ?? zero,
      selector: identifierOrEmpty(metric).selector,
    })),
    resource: mapDefined(resource, (it) => ({ name: it.name ?? "", ...toV1Current(it.current) })),
    containerResource: mapDefined(containerResource, (it) => ({
      name: it.name ?? "",
      ...toV1Current(it.current),
      container: it.container ?? "",
    })),
    external: mapDefined(external, ({ metric, current }) => ({
      metricName: identifierOrEmpty(metric).name ?? "",
      metricSelector: identifierOrEmpty(metric).selector,
      currentValue: valueOrEmpty(current).value ?? zero,
      currentAverageValue: valueOrEmpty(current).averageValue,
    })),
  };
}

function toV1Current(current: V2MetricValueStatus | undefined): MutableJson {
  const { averageUtilization, averageValue = zero } = valueOrEmpty(current);
  return { currentAverageUtilization: averageUtilization, currentAverageValue: averageValue };
}

export function toV2MetricStatus(status: Json): MutableJson {
  return {
    type: status["type"],
    object: mapRecord(status["object"], (it) => ({
      describedObject: it["target"] ?? {},
      metric: { name: it["metricName"], selector: it["selector"] },
      current: { value: it["currentValue"] ?? zero, averageValue: it["averageValue"] },
    })),
    pods: mapRecord(status["pods"], (it) => ({
      metric: { name: it["metricName"], selector: it["selector"] },
      current: { averageValue: it["currentAverageValue"] ?? zero },
    })),
    resource: mapRecord(status["resource"], (it) => ({ name: it["name"], current: toV2Current(it) })),
    containerResource: mapRecord(status["containerResource"], (it) => ({
      name: it["name"],
      container: it["container"],
      current: toV2Current(it),
    })),
    external: mapRecord(status["external"], (it) => ({
      metric: { name: it["metricName"], selector: it["metricSelector"] },
      current: { value: it["currentValue"] ?? zero, averageValue: it["currentAverageValue"] },
    })),
  };
}

function toV2Current(it: Json): MutableJson {
  return { averageUtilization: it["currentAverageUtilization"], averageValue: it["currentAverageValue"] ?? zero };
}

export function toV1Conditions(conditions: readonly V2HorizontalPodAutoscalerCondition[]): MutableJson[] {
  return conditions.map(({ type, status, lastTransitionTime, reason, message }) => ({
    type,
    status,
    lastTransitionTime: lastTransitionTime ?? null,
    reason: reason === "" ? undefined : reason,
    message: message === "" ? undefined : message,
  }));
}

export function toV1Behavior({ scaleUp, scaleDown }: V2HorizontalPodAutoscalerBehavior): MutableJson {
  return { ScaleUp: toV1Rules(scaleUp), ScaleDown: toV1Rules(scaleDown) };
}

function toV1Rules(rules: V2HPAScalingRules | undefined): MutableJson | null {
  if (rules === undefined) return null;
  return {
    StabilizationWindowSeconds: rules.stabilizationWindowSeconds ?? null,
    SelectPolicy: rules.selectPolicy ?? null,
    Policies: rules.policies?.map((it) => ({ Type: it.type, Value: it.value, PeriodSeconds: it.periodSeconds })) ??
      null,
    Tolerance: rules.tolerance ?? null,
  };
}

export function toV2Behavior(behavior: Json): MutableJson {
  return {
    scaleUp: mapRecord(field(behavior, "scaleUp"), toV2Rules),
    scaleDown: mapRecord(field(behavior, "scaleDown"), toV2Rules),
  };
}

function toV2Rules(rules: Json): MutableJson {
  const policies = field(rules, "policies");
  return {
    stabilizationWindowSeconds: field(rules, "stabilizationWindowSeconds"),
    selectPolicy: field(rules, "selectPolicy"),
    policies: Array.isArray(policies) ? policies.map((policy: unknown) => mapRecord(policy, toV2Policy)) : policies,
    tolerance: field(rules, "tolerance"),
  };
}

function toV2Policy(policy: Json): MutableJson {
  return {
    type: field(policy, "type"),
    value: field(policy, "value"),
    periodSeconds: field(policy, "periodSeconds"),
  };
}

/** Reads a field under either capitalization (`ScaleUp` or `scaleUp`), as Go's JSON decoder does. */
function field(from: Json, name: string): unknown {
  return from[name.charAt(0).toUpperCase() + name.slice(1)] ?? from[name];
}
