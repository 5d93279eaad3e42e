import type { Node, Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { canonicalQuantity, formatQuantity, quantityFromInteger } from "../../../api/quantity.ts";
import { notFound, pathNotFound } from "../../../api/status.ts";
import { formatTime } from "../../../api/time.ts";
import type { MetricsRequest, MetricsView } from "../types.ts";
import { selectObjects } from "./select.ts";
import { sumContainerUsage, type Usage } from "./usage.ts";

/** metrics.k8s.io, whose v1 and v1beta1 have the same fields: the current usage of nodes and pods. */

export const usageResources = [
  { name: "nodes", singularName: "", namespaced: false, kind: "NodeMetrics", verbs: ["get", "list"] },
  { name: "pods", singularName: "", namespaced: true, kind: "PodMetrics", verbs: ["get", "list"] },
];

interface ObjectUsage {
  readonly of: KubeObject;
  readonly total: Usage;
  readonly fields: object;
}

/** @throws ApiError, SelectorError */
export function handleUsageRequest(question: MetricsRequest, view: MetricsView, nowMs: number): object {
  const { resource, namespace, name } = question;
  const apiResource = usageResources.find((each) => each.name === resource);
  if (apiResource === undefined || !["", "history"].includes(question.subresource)) throw pathNotFound();
  if (apiResource.namespaced ? name !== "" && namespace === "" : namespace !== "") throw pathNotFound();
  if (question.subresource === "history") return answerHistory(question, view, nowMs);
  const usages = apiResource.namespaced
    ? selectObjects(view.pods(namespace), question).flatMap((pod) => ofPod(pod, view))
    : selectObjects(view.nodes(), question).flatMap((node) => ofNode(node, view));
  const { kind } = apiResource;
  const apiVersion = `${question.group}/${question.version}`;
  if (name !== "" && usages.length === 0) {
    const what = { group: question.group, resource: kind.toLowerCase() };
    throw notFound(what, namespace === "" ? name : `${namespace}/${name}`);
  }
  if (question.wantsTable) return tableOf(usages, nowMs);
  const items = usages.map((each) => objectOf(each, nowMs));
  return name === "" ? { kind: `${kind}List`, apiVersion, metadata: {}, items } : { kind, apiVersion, ...items[0] };
}

function ofNode(node: Readonly<Node>, view: MetricsView): ObjectUsage[] {
  const total = view.metersOf(node.metadata?.name ?? "")?.node.usage;
  return total === undefined ? [] : [{ of: node, total, fields: { usage: quantities(total) } }];
}

/** Returns a pod's usage, trusting only the report of the node that it runs on. */
function ofPod(pod: Readonly<Pod>, view: MetricsView): ObjectUsage[] {
  const { metadata, spec } = pod;
  const meters = view.metersOf(spec?.nodeName ?? "")?.pods.get(`${metadata?.namespace}/${metadata?.name}`);
  const total = meters && sumContainerUsage(meters);
  const containers = [...meters ?? []].map(([name, { usage }]) => ({ name, usage: usage && quantities(usage) }));
  return total === undefined ? [] : [{ of: pod, total, fields: { containers } }];
}

/** Serves usage history. This route is a Sauropod extension, so discovery does not list it. */
function answerHistory(question: MetricsRequest, view: MetricsView, nowMs: number): object {
  const { namespace, name } = question;
  // A user who may read nodes must not get a pod by `namespace%2Fname`.
  const points = name.includes("/") ? [] : view.history.of(namespace === "" ? name : `${namespace}/${name}`, nowMs);
  if (points.length === 0) throw notFound(question, name);
  return { points: points.map((each) => ({ timestamp: formatTime(each.atMs), usage: quantities(each) })) };
}

function quantities({ cores, memoryBytes }: Usage): { cpu: string; memory: string } {
  return {
    cpu: canonicalQuantity(`${BigInt(Math.round(cores * 1e9))}n`),
    memory: formatQuantity(quantityFromInteger(BigInt(Math.round(memoryBytes)), "BinarySI")),
  };
}

function objectOf({ of, total, fields }: ObjectUsage, nowMs: number) {
  const { name, namespace, labels } = of.metadata ?? {};
  return {
    metadata: { name, namespace, creationTimestamp: formatTime(nowMs), labels },
    timestamp: formatTime(total.atMs),
    window: `${total.windowMs / 1000}s`,
    ...fields,
  };
}

function tableOf(measured: readonly ObjectUsage[], nowMs: number): object {
  const columns = [
    ["Name", "name", "The name of the node or pod."],
    ["cpu", "quantity", "The CPU used, averaged over the window."],
    ["memory", "quantity", "The memory in the working set."],
    ["Window", "duration", "The time over which the usage was measured."],
  ];
  return {
    kind: "Table",
    apiVersion: "meta.k8s.io/v1",
    metadata: {},
    columnDefinitions: columns.map(([name, format, description]) => ({ name, type: "string", format, description })),
    rows: measured.map((each) => {
      const { metadata, window } = objectOf(each, nowMs);
      const { cpu, memory } = quantities(each.total);
      const object = { kind: "PartialObjectMetadata", apiVersion: "meta.k8s.io/v1", metadata };
      return { cells: [metadata.name, cpu, memory, window], object };
    }),
  };
}
