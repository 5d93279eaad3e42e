/** Computes proposals, statuses and upstream-compatible messages for the five metric types. */
import type { V2MetricIdentifier, V2MetricSpec, V2MetricStatus, V2MetricValueStatus } from "../../api/gen/types.ts";
import { formatSelector, selectorFromObject, validateLabelSelector } from "../../api/labels.ts";
import { must } from "../../base/assert.ts";
import {
  type Estimate,
  estimateByPods,
  estimateByTotal,
  type Problem,
  type Sample,
  type Workload,
} from "./autoscaler_replicas.ts";

export type Reading = readonly Sample[] | Problem;

export interface Proposal {
  readonly replicas: number;
  /** The metric's description in events. */
  readonly title: string;
  readonly status: V2MetricStatus;
}

export interface Failure extends Problem {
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
  estimate(samples: readonly Sample[]): Estimate;
  status(current: V2MetricValueStatus): V2MetricStatus;
}

export function propose(
  spec: V2MetricSpec,
  reading: Reading,
  workload: Workload,
  namespace: string,
  now: number,
): Proposal | Failure {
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
      estimate: (samples) => estimateByPods(workload, samples, { target, resource: "", container: "" }, now),
      status: (current) => ({ type, pods: { metric, current } }),
    };
  }
  if (spec.object !== undefined) {
    const { metric, target, describedObject } = spec.object;
    const { kind, name } = describedObject;
    return {
      title: target.type === "Value"
        ? `${kind} metric ${metric.name}`
        : `external metric ${metric.name}(${seriesText(metric) ?? "nil"})`,
      subject: "object",
      failed: "",
      unread: `unable to get metric ${metric.name}: ${kind} on ${namespace} ${name}/`,
      estimate: (samples) => estimateByTotal(workload, samples, target),
      status: (current) => ({ type, object: { metric, describedObject, current } }),
    };
  }
  if (spec.external !== undefined) {
    const { metric, target } = spec.external;
    const series = seriesText(metric) ?? "nil";
    return {
      title: `external metric ${metric.name}(${series})`,
      subject: `${metric.name} external`,
      failed: "",
      unread: `unable to get external metric ${namespace}/${metric.name}/${series}: `,
      estimate: (samples) => estimateByTotal(workload, samples, target),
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
    estimate: (samples) => estimateByPods(workload, samples, { target, resource: name, container }, now),
    status: (current) =>
      container === ""
        ? { type, resource: { name, current } }
        : { type, containerResource: { name, container, current } },
  };
}

/** Returns the label selector for a metric's series, or undefined if none is given or it is invalid. */
export function seriesText({ selector }: V2MetricIdentifier): string | undefined {
  const parsed = validateLabelSelector(selector, "").length > 0 ? undefined : selectorFromObject(selector);
  return parsed === undefined ? undefined : formatSelector(parsed);
}
