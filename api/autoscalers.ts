/**
 * Converts a HorizontalPodAutoscaler between autoscaling/v2 (the storage version) and autoscaling/v1, which has a field
 * only for CPU utilization and keeps the rest in annotations. Inputs are not modified, but results share parts with
 * them.
 * @see kubernetes pkg/apis/autoscaling/v1/conversion.go
 */
import { tryParseJson } from "../base/json.ts";
import {
  toV1Behavior,
  toV1Conditions,
  toV1Metric,
  toV1MetricStatus,
  toV2Behavior,
  toV2Metric,
  toV2MetricStatus,
} from "./autoscaler_annotations.ts";
import { decodeTyped, TypeMismatchError } from "./codec/typed.ts";
import type {
  HorizontalPodAutoscaler,
  HorizontalPodAutoscalerSpec,
  HorizontalPodAutoscalerStatus,
  V2HorizontalPodAutoscaler,
  V2HorizontalPodAutoscalerBehavior,
  V2HorizontalPodAutoscalerCondition,
  V2HorizontalPodAutoscalerSpec,
  V2HorizontalPodAutoscalerStatus,
  V2MetricSpec,
  V2MetricStatus,
} from "./gen/types.ts";
import { isRecord } from "./json_value.ts";
import type { ObjectMeta } from "./meta.ts";

/** An autoscaler without metrics targets this percentage of the requested CPU. */
export const defaultCpuPercent = 80;

const v2 = "io.k8s.api.autoscaling.v2.";
const prefix = "autoscaling.alpha.kubernetes.io/";
const v1Annotations = {
  metrics: `${prefix}metrics`,
  behavior: `${prefix}behavior`,
  currentMetrics: `${prefix}current-metrics`,
  conditions: `${prefix}conditions`,
} as const;
const v1AnnotationNames: ReadonlySet<string> = new Set(Object.values(v1Annotations));

type Annotations = Readonly<Record<string, string>>;

/** Converts an autoscaler from autoscaling/v1 to v2. Malformed annotations are ignored. */
export function toV2Autoscaler(scaler: Readonly<HorizontalPodAutoscaler>): V2HorizontalPodAutoscaler {
  const { metadata, spec, status } = scaler;
  const annotations = metadata?.annotations ?? {};
  const { targetCPUUtilizationPercentage: percent, ...common }: Partial<HorizontalPodAutoscalerSpec> = spec ?? {};
  const behavior = readBehavior(annotations);
  const metrics = [
    ...readList<V2MetricSpec>(annotations, v1Annotations.metrics, toV2Metric, "MetricSpec") ?? [],
    ...(percent === undefined ? [] : [cpuMetric(percent)]),
  ];
  const newStatus = storedStatus(status, annotations);
  return {
    apiVersion: "autoscaling/v2",
    kind: "HorizontalPodAutoscaler",
    ...withAnnotations(metadata, {}),
    // Validation reports any missing field.
    spec: {
      ...common as HorizontalPodAutoscalerSpec,
      metrics: metrics.length > 0 ? metrics : [cpuMetric(defaultCpuPercent)],
      ...(behavior === undefined ? {} : { behavior }),
    },
    ...(newStatus === undefined ? {} : { status: newStatus }),
  };
}

export function toV1Autoscaler(scaler: Readonly<V2HorizontalPodAutoscaler>): HorizontalPodAutoscaler {
  const { metadata, spec, status } = scaler;
  const { metrics = [], behavior, ...common }: Partial<V2HorizontalPodAutoscalerSpec> = spec ?? {};
  const percent = metrics.find(isCpu)?.resource?.target?.averageUtilization;
  const others = metrics.filter((metric) => !isCpu(metric));
  const { currentMetrics = [], conditions = [] }: Partial<V2HorizontalPodAutoscalerStatus> = status ?? {};
  const added: Record<string, string> = {};
  if (others.length > 0) added[v1Annotations.metrics] = JSON.stringify(others.map(toV1Metric));
  if (currentMetrics.length > 0) {
    added[v1Annotations.currentMetrics] = JSON.stringify(currentMetrics.map(toV1MetricStatus));
  }
  if (behavior !== undefined) added[v1Annotations.behavior] = JSON.stringify(toV1Behavior(behavior));
  if (conditions.length > 0) added[v1Annotations.conditions] = JSON.stringify(toV1Conditions(conditions));
  return {
    apiVersion: "autoscaling/v1",
    kind: "HorizontalPodAutoscaler",
    ...withAnnotations(metadata, added),
    // Validation reports any missing field.
    spec: {
      ...common as V2HorizontalPodAutoscalerSpec,
      ...(percent === undefined ? {} : { targetCPUUtilizationPercentage: percent }),
    },
    ...(status === undefined ? {} : { status: firstVersionStatus(status) }),
  };
}

/** Removes the annotations in which autoscaling/v1 carries v2 fields. */
export function withoutRoundTripAnnotations(metadata: ObjectMeta | undefined): ObjectMeta | undefined {
  return withAnnotations(metadata, {}).metadata;
}

function withAnnotations(metadata: ObjectMeta | undefined, added: Annotations): { metadata?: ObjectMeta } {
  const before = Object.entries(metadata?.annotations ?? {});
  const own = before.filter(([name]) => !v1AnnotationNames.has(name));
  const names = Object.keys(added);
  if (own.length === before.length && names.length === 0) return metadata === undefined ? {} : { metadata };
  const { annotations: _annotations, ...others } = metadata ?? {};
  if (own.length + names.length === 0) return { metadata: others };
  return { metadata: { ...others, annotations: { ...Object.fromEntries(own), ...added } } };
}

/** Returns whether the metric is CPU utilization, the only one with a field in autoscaling/v1. */
function isCpu({ type, resource }: V2MetricSpec): boolean {
  return type === "Resource" && resource?.name === "cpu" && resource.target?.averageUtilization !== undefined;
}

function cpuMetric(averageUtilization: number): V2MetricSpec {
  return { type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization } } };
}

function firstVersionStatus(status: V2HorizontalPodAutoscalerStatus): HorizontalPodAutoscalerStatus {
  const { currentMetrics = [], conditions: _conditions, currentReplicas = 0, desiredReplicas = 0, ...common } = status;
  const percent = currentMetrics
    .filter(({ type, resource }) => type === "Resource" && resource?.name === "cpu")
    .findLast(({ resource }) => resource?.current?.averageUtilization !== undefined)
    ?.resource?.current.averageUtilization;
  return {
    ...common,
    currentReplicas,
    desiredReplicas,
    ...(percent === undefined ? {} : { currentCPUUtilizationPercentage: percent }),
  };
}

function storedStatus(
  status: HorizontalPodAutoscalerStatus | undefined,
  annotations: Annotations,
): V2HorizontalPodAutoscalerStatus | undefined {
  // Prefer the annotation, which includes the raw value as well as the percentage.
  const currentMetrics =
    readList<V2MetricStatus>(annotations, v1Annotations.currentMetrics, toV2MetricStatus, "MetricStatus") ??
      usedCpu(status?.currentCPUUtilizationPercentage);
  const conditions = readList<V2HorizontalPodAutoscalerCondition>(
    annotations,
    v1Annotations.conditions,
    (condition) => condition,
    "HorizontalPodAutoscalerCondition",
  ) ?? [];
  if (status === undefined && currentMetrics.length + conditions.length === 0) return undefined;
  const given: Partial<HorizontalPodAutoscalerStatus> = status ?? {};
  const { currentCPUUtilizationPercentage: _percent, currentReplicas = 0, desiredReplicas = 0, ...common } = given;
  return {
    ...common,
    ...(currentReplicas === 0 ? {} : { currentReplicas }),
    desiredReplicas,
    ...(currentMetrics.length === 0 ? {} : { currentMetrics }),
    ...(conditions.length === 0 ? {} : { conditions }),
  };
}

function usedCpu(averageUtilization: number | undefined): V2MetricStatus[] {
  if (averageUtilization === undefined) return [];
  return [{ type: "Resource", resource: { name: "cpu", current: { averageUtilization } } }];
}

function readBehavior(annotations: Annotations): V2HorizontalPodAutoscalerBehavior | undefined {
  const value = parseAnnotation(annotations, v1Annotations.behavior);
  if (!isRecord(value)) return undefined;
  const behavior = tryDecode<V2HorizontalPodAutoscalerBehavior>(toV2Behavior(value), "HorizontalPodAutoscalerBehavior");
  return behavior === null || Object.keys(behavior).length === 0 ? undefined : behavior;
}

/** Parses a list annotation into autoscaling/v2 items. Returns undefined if it is missing or malformed. */
function readList<T>(
  annotations: Annotations,
  name: string,
  convert: (item: Readonly<Record<string, unknown>>) => Record<string, unknown>,
  type: string,
): T[] | undefined {
  const value = parseAnnotation(annotations, name);
  if (!Array.isArray(value)) return undefined;
  const items: T[] = [];
  for (const each of value) {
    const item = isRecord(each) ? tryDecode<T>(convert(each), type) : null;
    if (item === null) return undefined;
    items.push(item);
  }
  return items;
}

function parseAnnotation(annotations: Annotations, name: string): unknown {
  const text = annotations[name];
  return text === undefined ? undefined : tryParseJson(text);
}

/** Decodes `value` as the named autoscaling/v2 type, or returns null if it does not match. */
function tryDecode<T>(value: Record<string, unknown>, type: string): T | null {
  try {
    // decodeTyped has checked every field against the schema that T was generated from.
    return decodeTyped(value, v2 + type).object as T;
  } catch (error) {
    if (error instanceof TypeMismatchError) return null;
    throw error;
  }
}
