import { matchesSelector, parseSelector } from "../../../api/labels.ts";
import { formatQuantity, quantityFromMilli } from "../../../api/quantity.ts";
import { ApiError, failure, pathNotFound } from "../../../api/status.ts";
import { formatTime } from "../../../api/time.ts";
import type { MetricsRequest, MetricsView } from "../types.ts";
import { select } from "./select.ts";

/** custom.metrics.k8s.io/v1beta2: metrics scraped from pods, summed over each pod's series. */

/** Lists the custom metrics. It always includes `up`, because clients treat an empty group as broken. */
export function customResources(view: MetricsView): object[] {
  const names = new Set(["up", ...view.series.values().flatMap((series) => series.keys())]);
  return [...names].sort().map((name) => {
    return { name: `pods/${name}`, singularName: "", namespaced: true, kind: "MetricValueList", verbs: ["get"] };
  });
}

/** Serves `namespaces/NAMESPACE/pods/NAME/METRIC`. `*` means all selected pods. @throws ApiError, SelectorError */
export function answerCustom(question: MetricsRequest, view: MetricsView): object {
  const { namespace, resource, name, subresource: metric } = question;
  if (namespace === "" || metric === "") throw pathNotFound();
  const labelSelector = parseSelector(question.query.metricLabelSelector ?? "");
  const pods = resource === "pods" ? select(view.pods(namespace), { ...question, name: name === "*" ? "" : name }) : [];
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
