/** Queries metrics.k8s.io, custom.metrics.k8s.io and external.metrics.k8s.io. Their responses are untrusted. */
import { joinFieldErrors } from "../api/field_errors.ts";
import type { V2CrossVersionObjectReference, V2MetricSpec } from "../api/gen/types.ts";
import { getPath, items, text } from "../api/json_value.ts";
import { validateLabelSelector } from "../api/labels.ts";
import { parseMilli } from "../api/quantity.ts";
import { namespaces, type ResourceInfo } from "../api/resources.ts";
import { parseTime } from "../api/time.ts";
import { errorMessage } from "../base/errors.ts";
import { goDurationMs } from "../base/go_duration.ts";
import { isNotFound, type RestClient } from "../client/mod.ts";
import { type MetricReading, metricSelectorText } from "./core/autoscaler_metrics.ts";
import type { MetricSample, Problem } from "./core/autoscaler_replicas.ts";
import type { UsageSample } from "./core/container_usage.ts";
import { readJson } from "./look_up.ts";

/** Returns the JSON at a path of a metrics API. @throws ApiError */
export type MetricsReader = (path: string) => Promise<unknown>;

export interface MetricScope {
  readonly namespace: string;
  /** The label selector of the target's pods. */
  readonly selector: string;
  /** @throws if the kind is not served */
  resourceOf(reference: V2CrossVersionObjectReference): ResourceInfo;
}

/** Reads one metric. Never rejects: an error is returned as the reading's `problem`. */
export async function readMetric(read: MetricsReader, spec: V2MetricSpec, scope: MetricScope): Promise<MetricReading> {
  const resource = (spec.resource ?? spec.containerResource)?.name;
  const api = `${
    resource !== undefined ? "resource" : spec.external !== undefined ? "external" : "custom"
  } metrics API`;
  try {
    const found = items(getPath(await fetchMetric(read, spec, scope), "items"));
    if (found.length === 0) return { problem: `no metrics returned from ${api}` };
    if (resource !== undefined) {
      return found.flatMap((pod) => usageOf(pod, resource, spec.containerResource?.container));
    }
    return found.map((item) => ({
      name: text(getPath(item, "describedObject", "name")),
      milli: milliOf(getPath(item, "value")),
      since: 0,
    }));
  } catch (error) {
    // Use upstream's exact message for a missing metrics server, because users search for it.
    const why = resource !== undefined && isNotFound(error)
      ? "the server could not find the requested resource (get pods.metrics.k8s.io)"
      : errorMessage(error);
    return { problem: `unable to fetch metrics from ${api}: ${why}` };
  }
}

/** Reads the usage of each container of the selected pods. Never rejects. */
export async function readUsage(
  client: RestClient,
  namespace: string,
  labelSelector: string,
): Promise<UsageSample[] | Problem> {
  try {
    const path = `/apis/metrics.k8s.io/v1beta1/namespaces/${namespace}/pods?${new URLSearchParams({ labelSelector })}`;
    return items(getPath(await readJson(client, path), "items")).flatMap((pod) =>
      items(getPath(pod, "containers")).map((container) => ({
        pod: text(getPath(pod, "metadata", "name")),
        container: text(getPath(container, "name")),
        timestamp: text(getPath(pod, "timestamp")),
        cpu: milliOf(getPath(container, "usage", "cpu")),
        memory: milliOf(getPath(container, "usage", "memory")) / 1_000,
      }))
    );
  } catch (error) {
    return { problem: `unable to fetch metrics from resource metrics API: ${errorMessage(error)}` };
  }
}

async function fetchMetric(
  read: MetricsReader,
  { pods, object, external }: V2MetricSpec,
  scope: MetricScope,
): Promise<unknown> {
  function get(groupVersion: string, segments: readonly string[], query: Record<string, string>): Promise<unknown> {
    const path = [scope.namespace, ...segments].map(encodeURIComponent).join("/");
    const searchParams = new URLSearchParams(Object.entries(query).filter(([, value]) => value !== ""));
    return read(
      `/apis/${groupVersion}/namespaces/${path}${searchParams.size === 0 ? "" : `?${searchParams}`}`,
    );
  }
  const metric = (pods ?? object ?? external)?.metric;
  if (metric === undefined) return await get("metrics.k8s.io/v1beta1", ["pods"], { labelSelector: scope.selector });
  const faults = validateLabelSelector(metric.selector, "selector");
  if (faults.length > 0) throw new Error(joinFieldErrors(faults));
  const series = metricSelectorText(metric) ?? "";
  if (external !== undefined) {
    return await get("external.metrics.k8s.io/v1beta1", [metric.name], { labelSelector: series });
  }
  const segments = [
    ...(object === undefined ? ["pods", "*"] : objectPathOf(object.describedObject, scope)),
    metric.name,
  ];
  const query = { labelSelector: object === undefined ? scope.selector : "", metricLabelSelector: series };
  try {
    return await get("custom.metrics.k8s.io/v1beta2", segments, query);
  } catch (error) {
    if (!isNotFound(error)) throw error;
    // Many adapters serve only v1beta1, which is identical in the fields that are read here.
    return await get("custom.metrics.k8s.io/v1beta1", segments, query).catch((older) =>
      Promise.reject(isNotFound(older) ? error : older)
    );
  }
}

/** Returns the path segments for a described object. A Namespace always means the autoscaler's own. */
function objectPathOf(reference: V2CrossVersionObjectReference, scope: MetricScope): string[] {
  const info = scope.resourceOf(reference);
  if (info === namespaces) return ["metrics"];
  return [info.group === "" ? info.resource : `${info.resource}.${info.group}`, reference.name];
}

/** Returns a pod's sample, or none if a container has no measurement. */
function usageOf(pod: unknown, resource: string, container: string | undefined): MetricSample[] {
  const usages = items(getPath(pod, "containers")).filter((each) =>
    container === undefined || getPath(each, "name") === container
  ).map((each) => getPath(each, "usage", resource));
  if (usages.length === 0 || usages.includes(undefined)) return [];
  return [{
    name: text(getPath(pod, "metadata", "name")),
    milli: usages.map(milliOf).reduce((a, b) => a + b),
    since: (parseTime(text(getPath(pod, "timestamp"))) ?? 0) - goDurationMs(text(getPath(pod, "window")) || "0s"),
  }];
}

/** Parses a quantity into milli-units, clamped to int64 as upstream. @throws QuantityError */
function milliOf(quantity: unknown): number {
  return Math.max(-(2 ** 63), Math.min(parseMilli(String(quantity)), 2 ** 63));
}
