import { badRequest, pathNotFound } from "../../../api/status.ts";
import { formatTime, parseTime } from "../../../api/time.ts";
import type { MetricsView, Query } from "../types.ts";
import { sumContainerUsage, type Usage } from "./usage.ts";

/** Heapster's model API, for the tools that still read it. @see docs/model.md of kubernetes-retired/heapster */

export const modelPath = "/api/v1/model/";

const metrics = new Map<string, (usage: Usage) => number>([
  ["cpu/usage_rate", ({ cores }) => cores * 1000],
  ["memory/usage", ({ memoryBytes }) => memoryBytes],
  ["memory/working_set", ({ memoryBytes }) => memoryBytes],
]);

/** Returns the metrics.k8s.io resource against which a path is authorized. */
export function modelAuthorizationScope(path: string): { resource: string; namespace: string } {
  const [kind, namespace = ""] = partsOf(path);
  return kind === "namespaces" ? { resource: "pods", namespace } : { resource: "nodes", namespace: "" };
}

/** @throws ApiError */
export function handleModelRequest(
  path: string,
  query: Query,
  view: MetricsView,
  nowMs: number,
): object {
  // Path segments alternate between kinds and names, and a name may itself be "metrics".
  const parts = partsOf(path);
  const end = parts.findIndex((part, at) => at % 2 === 0 && part === "metrics");
  const subject = end < 0 ? parts : parts.slice(0, end);
  const shape = subject.map((part, at) => at % 2 === 0 ? part : "*").join("/");
  const [, first = "", , pod = "", , container = ""] = subject;
  const nodes = () => view.nodes().map(({ metadata }) => metadata?.name ?? "");
  const pods = new Map(view.pods(first).map(({ metadata, spec }) => [metadata?.name ?? "", spec?.nodeName ?? ""]));
  const containersOf = (name: string) =>
    view.metersOf(pods.get(name) ?? "")?.pods.get(`${first}/${name}`) ?? new Map<never, never>();

  const names = new Map<string, () => Iterable<string>>([
    ["nodes", nodes],
    ["namespaces", () => view.pods("").map(({ metadata }) => metadata?.namespace ?? "")],
    ["namespaces/*/pods", () => pods.keys()],
    ["namespaces/*/pods/*/containers", () => containersOf(pod).keys()],
  ]).get(shape);
  if (names !== undefined) return [...new Set(names())].sort();

  /** Containers and simulated objects have no history, so they get only their current usage. */
  function historyOf(key: string, now: Usage | undefined): Usage[] {
    return [...view.history.of(key, nowMs).filter(({ atMs }) => atMs < nowMs), ...now ? [{ ...now, atMs: nowMs }] : []];
  }
  const ofNode = (name: string) => historyOf(name, view.metersOf(name)?.node.usage);
  const ofPod = (name: string) => historyOf(`${first}/${name}`, sumContainerUsage(containersOf(name)));
  const series = new Map<string, () => Usage[][]>([
    ["", () => [nodes().flatMap(ofNode)]],
    ["nodes/*", () => [ofNode(first)]],
    ["namespaces/*", () => [[...pods.keys()].flatMap(ofPod)]],
    ["namespaces/*/pods/*", () => [ofPod(pod)]],
    ["namespaces/*/pod-list/*", () => pod.split(/,|%2C/i).map(ofPod)],
    ["namespaces/*/pods/*/containers/*", () => [historyOf("", containersOf(pod).get(container)?.usage)]],
  ]).get(shape);
  if (series === undefined || end < 0) throw pathNotFound();
  const metric = parts.slice(end + 1).join("/");
  if (metric === "") return [...metrics.keys()];
  const fromMs = timeOf(query, "start", 0);
  const toMs = timeOf(query, "end", Infinity);
  const items = series().map((points) => resultOf(points.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs), metric));
  return shape.includes("pod-list") ? { items } : { ...items[0] };
}

/** Sums the points per timestamp. An unknown metric yields no points. */
function resultOf(points: readonly Usage[], metric: string): object {
  const read = metrics.get(metric);
  const times = [...Map.groupBy(points, ({ atMs }) => atMs)].sort(([a], [b]) => a - b);
  const values = read === undefined ? [] : times.map(([atMs, all]) => ({
    timestamp: formatTime(atMs),
    value: Math.round(all.reduce((sum, each) => sum + read(each), 0)),
  }));
  return { metrics: values, latestTimestamp: values.at(-1)?.timestamp ?? "0001-01-01T00:00:00Z" };
}

function timeOf(query: Query, name: "start" | "end", absent: number): number {
  const ms = query[name] ? parseTime(query[name]) : absent;
  if (typeof ms !== "number") throw badRequest(`${name} must be a time such as 2026-01-01T10:00:00Z`);
  return ms;
}

function partsOf(path: string): string[] {
  return path.slice(modelPath.length).split("/").filter((each) => each !== "");
}
