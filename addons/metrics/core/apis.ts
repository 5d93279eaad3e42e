import { matchesSelector, parseSelector, SelectorError } from "../../../api/labels.ts";
import { formatQuantity, quantityFromMilli } from "../../../api/quantity.ts";
import { ApiError, badRequest, failure, methodNotAllowed, pathNotFound } from "../../../api/status.ts";
import { formatTime } from "../../../api/time.ts";
import type { MetricsRequest, MetricsView } from "../types.ts";
import { handleUsageRequest, usageResources } from "./resource_api.ts";
import { selectObjects } from "./select.ts";

/** custom.metrics.k8s.io/v1beta2: metrics scraped from pods, summed over each pod's series. */

export const apis = [
  { group: "metrics.k8s.io", version: "v1beta1", resources: () => usageResources, answer: handleUsageRequest },
  { group: "metrics.k8s.io", version: "v1", resources: () => usageResources, answer: handleUsageRequest },
  { group: "custom.metrics.k8s.io", version: "v1beta2", resources: customResources, answer: answerCustom },
];

/** @throws ApiError if the path is not under an API group version */
export function parseMetricsPath(path: string): Omit<MetricsRequest, "query" | "wantsTable"> {
  let segments: string[];
  try {
    segments = path.split("/").filter((each) => each !== "").map(decodeURIComponent);
  } catch {
    throw badRequest("the path is not percent-encoded UTF-8");
  }
  const [root, group = "", version = "", ...rest] = segments;
  const [, namespace = ""] = rest[0] === "namespaces" && rest.length > 2 ? rest.splice(0, 2) : [];
  if (root !== "apis" || version === "" || rest.length > 3) throw pathNotFound();
  const [resource = "", name = "", subresource = ""] = rest;
  return { group, version, namespace, resource, name, subresource };
}

/** Returns the response body for a GET request. @throws ApiError */
export function handleRequest(question: MetricsRequest, view: MetricsView, nowMs: number): object {
  const api = apis.find(({ group, version }) => group === question.group && version === question.version);
  if (api === undefined) throw pathNotFound();
  if (question.resource === "") {
    const groupVersion = `${api.group}/${api.version}`;
    return { kind: "APIResourceList", apiVersion: "v1", groupVersion, resources: api.resources(view) };
  }
  if (["true", "1"].includes(question.query.watch ?? "")) throw methodNotAllowed(question, "watch");
  try {
    return api.answer(question, view, nowMs);
  } catch (error) {
    throw error instanceof SelectorError ? badRequest(error.message) : error;
  }
}

/** Lists the custom metrics. It always includes `up`, because clients treat an empty group as broken. */
function customResources(view: MetricsView): object[] {
  const names = new Set(["up", ...view.series.values().flatMap((series) => series.keys())]);
  return [...names].sort().map((name) => {
    return { name: `pods/${name}`, singularName: "", namespaced: true, kind: "MetricValueList", verbs: ["get"] };
  });
}

/** Serves `namespaces/NAMESPACE/pods/NAME/METRIC`. `*` means all selected pods. @throws ApiError, SelectorError */
function answerCustom(question: MetricsRequest, view: MetricsView): object {
  const { namespace, resource, name, subresource: metric } = question;
  if (namespace === "" || metric === "") throw pathNotFound();
  const labelSelector = parseSelector(question.query.metricLabelSelector ?? "");
  const pods = resource === "pods"
    ? selectObjects(view.pods(namespace), { ...question, name: name === "*" ? "" : name })
    : [];
  const items = pods.flatMap(({ metadata }) => {
    const series = [...view.series.get(metadata?.uid ?? "")?.get(metric)?.values() ?? []]
      .filter(({ sample, value }) => value !== undefined && matchesSelector(labelSelector, sample.labels));
    const milli = Math.round(series.reduce((sum, { value = 0 }) => sum + value, 0) * 1000);
    const [first] = series;
    if (first === undefined || !Number.isFinite(milli)) return [];
    return [{
      describedObject: { kind: "Pod", namespace, name: metadata?.name, apiVersion: "v1" },
      metric: { name: metric, selector: null },
      timestamp: formatTime(first.sample.atMs),
      windowSeconds: Math.round(first.windowMs / 1000),
      value: formatQuantity(quantityFromMilli(BigInt(milli))),
    }];
  });
  if (items.length === 0) {
    const subject = name === "*" ? resource : `${resource} ${name}`;
    throw new ApiError(failure("NotFound", `the server could not find the metric ${metric} for ${subject}`));
  }
  return { kind: "MetricValueList", apiVersion: "custom.metrics.k8s.io/v1beta2", metadata: {}, items };
}
