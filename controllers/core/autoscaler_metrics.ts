/** Computes proposals, statuses and upstream-compatible messages for the five metric types. */
import type { V2MetricIdentifier, V2MetricSpec, V2MetricStatus, V2MetricValueStatus } from "../../api/gen/types.ts";
import { formatSelector, selectorFromObject, validateLabelSelector } from "../../api/labels.ts";
import { must } from "../../base/assert.ts";
import {
  estimateFromPodMetrics,
  estimateFromTotalMetric,
  type MetricSample,
  type Problem,
  type ReplicaEstimate,
  type Workload,
} from "./autoscaler_replicas.ts";

export type MetricReading = readonly MetricSample[] | Problem;

export interface ReplicaProposal {
  readonly replicas: number;
  /** The metric's description in events. */
  readonly title: string;
  readonly status: V2MetricStatus;
}

export interface MetricFailure extends Problem {
  readonly reason: string;
  /** The error text for the summary event that covers all metrics. */
  readonly summary: string;
}

interface Source {
  readonly title: string;
  readonly subject: string;
  /** Error prefixes: `failed` for any error, followed by `unread` for errors from the metrics API. */
  readonly failed: string;
  readonly unread: string;
  estimate(samples: readonly MetricSample[]): ReplicaEstimate;
  status(current: V2MetricValueStatus): V2MetricStatus;
}

export function proposeReplicas(
  spec: V2MetricSpec,
  reading: MetricReading,
  workload: Workload,
  namespace: string,
  now: number,
): ReplicaProposal | MetricFailure {
  const source = sourceOf(spec, workload, namespace, now);
  const estimate = "problem" in reading ? { problem: source.unread + reading.problem } : source.estimate(reading);
  if ("replicas" in estimate) {
    return { replicas: estimate.replicas, title: source.title, status: source.status(estimate.current) };
  }
  const problem = source.failed + estimate.problem;
  return {
    reason: `FailedGet${spec.type}Metric`,
    problem,
    summary: `failed to get ${source.subject} metric value: ${problem}`,
  };
}

function sourceOf(spec: V2MetricSpec, workload: Workload, namespace: string, now: number): Source {
  const { type } = spec;
  if (spec.pods !== undefined) {
    const { metric, target } = spec.pods;
    return {
      title: `pods metric ${metric.name}`,
      subject: "pods",
      failed: "",
      unread: `unable to get metric ${metric.name}: `,
      estimate: (samples) => estimateFromPodMetrics(workload, samples, { target, resource: "", container: "" }, now),
      status: (current) => ({ type, pods: { metric, current } }),
    };
  }
  if (spec.object !== undefined) {
    const { metric, target, describedObject } = spec.object;
    const { kind, name } = describedObject;
    return {
      title: target.type === "Value"
        ? `${kind} metric ${metric.name}`
        : `external metric ${metric.name}(${metricSelectorText(metric) ?? "nil"})`,
      subject: "object",
      failed: "",
      unread: `unable to get metric ${metric.name}: ${kind} on ${namespace} ${name}/`,
      estimate: (samples) => estimateFromTotalMetric(workload, samples, target),
      status: (current) => ({ type, object: { metric, describedObject, current } }),
    };
  }
  if (spec.external !== undefined) {
    const { metric, target } = spec.external;
    const series = metricSelectorText(metric) ?? "nil";
    return {
      title: `external metric ${metric.name}(${series})`,
      subject: `${metric.name} external`,
      failed: "",
      unread: `unable to get external metric ${namespace}/${metric.name}/${series}: `,
      estimate: (samples) => estimateFromTotalMetric(workload, samples, target),
      status: (current) => ({ type, external: { metric, current } }),
    };
  }
  const { name, target } = must(spec.containerResource ?? spec.resource, "a valid metric has one source");
  const container = spec.containerResource?.container ?? "";
  const relative = target.averageValue === undefined;
  return {
    title: relative
      ? `${name}${container === "" ? "" : " container"} resource utilization (percentage of request)`
      : `${name} resource`,
    subject: container === "" ? `${name} resource` : `${container} container`,
    failed: `failed to get ${name} ${relative ? "utilization" : "usage"}: `,
    unread: `unable to get metrics for resource ${name}: `,
    estimate: (samples) => estimateFromPodMetrics(workload, samples, { target, resource: name, container }, now),
    status: (current) =>
      container === ""
        ? { type, resource: { name, current } }
        : { type, containerResource: { name, container, current } },
  };
}

/** Returns the label selector for a metric's series, or undefined if none is given or it is invalid. */
export function metricSelectorText({ selector }: V2MetricIdentifier): string | undefined {
  const parsed = validateLabelSelector(selector, "").length > 0 ? undefined : selectorFromObject(selector);
  return parsed === undefined ? undefined : formatSelector(parsed);
}
