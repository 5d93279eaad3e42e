import type { Node, Pod } from "../../api/gen/types.ts";
import * as kinds from "../../api/resources.ts";
import { hollowNodeLabel } from "../../api/simulated.ts";
import { urlHost } from "../../base/ip.ts";
import { createEventRecorder, createInformer, referenceTo, type RestClient } from "../../client/mod.ts";
import type { Address, Component, HttpListener, Platform, TlsIdentity } from "../../platform/mod.ts";
import { type ExtensionOptions, serveExtension } from "../common/extension_server.ts";
import { UsageHistory } from "./core/history.ts";
import { metricsUrlOf, readSeries, scrapeAnnotationProblem } from "./core/pod_series.ts";
import { guardUsageFunction, simulateMeters, usageAnnotationError } from "./core/simulated.ts";
import { type NodeMeters, updateMeters } from "./core/usage.ts";
import { createAnonymousModelHandler, createHandler } from "./handler.ts";
import * as limits from "./limits.ts";
import { startScraper } from "./scraper.ts";
import type { MetricsView, UsageFunction } from "./types.ts";

export interface MetricsConfig extends ExtensionOptions {
  /** The kubelets' CA, and the credential to present to them: a client certificate or a non-empty token. */
  readonly kubelets: Partial<TlsIdentity> & { readonly token: () => string };
  readonly resolutionMs?: number | undefined;
  /** The address for Heapster's model API, served without TLS or authentication as Heapster did. */
  readonly heapsterAddress?: Address | undefined;
  readonly simulatedUsage?: UsageFunction | undefined;
}

export type MetricsDeps = Pick<Platform, "clock" | "timers" | "random" | "network" | "log"> & {
  readonly client: RestClient;
};

/** The extension apiserver behind `kubectl top` and HorizontalPodAutoscalers. */
export function startMetricsServer(config: MetricsConfig, deps: MetricsDeps): Component {
  const { client, clock, network: { http } } = deps;
  const nodes = createInformer<Node>(client, kinds.nodes, { transform: slimNode }, deps);
  function realNode(name = ""): Readonly<Node> | undefined {
    const node = nodes.get(name);
    return node === undefined || isHollow(node) ? undefined : node;
  }
  const events = createEventRecorder({ component: "metrics-server" }, deps);
  const history = new UsageHistory();
  const pods = createInformer<Pod>(client, kinds.pods, {
    fieldSelector: "status.phase=Running",
    transform: slimPod,
    indexers: {
      namespace: ({ metadata }) => [metadata?.namespace ?? ""],
      scraped: (pod) => metricsUrlOf(pod) === null ? [] : [pod.metadata?.uid ?? ""],
    },
  }, deps);
  const { token, ...tls } = config.kubelets;
  const kubeletScraper = startScraper<NodeMeters>({
    intervalMs: config.resolutionMs ?? limits.kubeletScrapeIntervalMs,
    http: http.client({ tls, direct: true }),
    headers: () => token() === "" ? {} : { authorization: `Bearer ${token()}` },
    urlOf: (name) => kubeletUrlOf(realNode(name)),
    read(samples, before, nowMs, node) {
      const meters = updateMeters(samples, before);
      history.record(node, meters, nowMs);
      return meters;
    },
  }, deps);
  const podScraper = startScraper({
    intervalMs: limits.podScrapeIntervalMs,
    http: http.client({ http2: false, direct: true }),
    headers: () => ({ accept: "text/plain;version=0.0.4" }),
    urlOf(uid) {
      const [pod] = pods.byIndex("scraped", uid);
      // Never dial a pod on a hollow node: its address is fake and may belong to a real host.
      return pod === undefined || realNode(pod.spec?.nodeName) === undefined ? null : metricsUrlOf(pod);
    },
    read: readSeries,
  }, deps);
  const usageOf = config.simulatedUsage && guardUsageFunction(config.simulatedUsage, (pod, mistake) => {
    events.event(referenceTo(kinds.pods, pod), "Warning", "InvalidUsage", mistake);
  });
  let simulated = { untilMs: -Infinity, meters: new Map<string, NodeMeters>() };

  /** Returns a node's meters. Those of hollow nodes are computed lazily, since there may be thousands. */
  function metersOf(node: string): NodeMeters | undefined {
    if (realNode(node) !== undefined) return kubeletScraper.states.get(node);
    if (clock.monotonic() >= simulated.untilMs) {
      const hollowNodes = nodes.list().filter(isHollow).map(({ metadata }) => metadata?.name ?? "");
      simulated = {
        meters: simulateMeters(hollowNodes, pods.list(), clock.now(), usageOf),
        untilMs: clock.monotonic() + limits.kubeletScrapeIntervalMs,
      };
    }
    return simulated.meters.get(node);
  }

  function onPod(pod: Readonly<Pod>, old?: Readonly<Pod>): void {
    podScraper.follow(pod.metadata?.uid ?? "");
    const problem = usageAnnotationError(pod);
    if (problem !== undefined) events.event(referenceTo(kinds.pods, pod), "Warning", "InvalidAnnotation", problem);
    // This is no warning, because the annotations may be meant for a Prometheus.
    const note = scrapeAnnotationProblem(pod);
    if (note !== undefined && note !== (old && scrapeAnnotationProblem(old))) {
      events.event(referenceTo(kinds.pods, pod), "Normal", "IgnoredAnnotation", note);
    }
  }

  const view: MetricsView = {
    nodes: () => nodes.list(),
    pods: (namespace) => namespace === "" ? pods.list() : pods.byIndex("namespace", namespace),
    metersOf,
    history,
    series: podScraper.states,
  };
  const listeners: HttpListener[] = [];

  async function start(): Promise<void> {
    nodes.start();
    pods.start();
    await Promise.all([nodes.synced, pods.synced]);
    const onNode = ({ metadata }: Readonly<Node>) => kubeletScraper.follow(metadata?.name ?? "");
    nodes.subscribe({ added: onNode, updated: (_, node) => onNode(node) });
    pods.subscribe({ added: (pod) => onPod(pod), updated: (old, pod) => onPod(pod, old) });
    const isReady = () => kubeletScraper.states.values().some(({ node }) => node.usage !== undefined);
    listeners.push(
      await serveExtension(config, (requestAuth) => createHandler({ ...requestAuth, view, clock, isReady }), deps),
    );
    const address = config.heapsterAddress;
    if (address !== undefined) {
      listeners.push(await http.serve({ address, handler: createAnonymousModelHandler(view, clock) }));
    }
  }

  return {
    ready: start(),
    async stop() {
      nodes.stop();
      pods.stop();
      events.stop();
      await Promise.all([kubeletScraper.stop(), podScraper.stop(), ...listeners.map((each) => each.close())]);
    },
  };
}

function kubeletUrlOf(node: Readonly<Node> | undefined): string | null {
  const address = node?.status?.addresses?.find(({ type }) => type === "InternalIP")?.address;
  const port = node?.status?.daemonEndpoints?.kubeletEndpoint?.Port;
  return address === undefined || !port ? null : `https://${urlHost(address)}:${port}/metrics/resource`;
}

function isHollow({ metadata }: Readonly<Node>): boolean {
  return metadata?.labels?.[hollowNodeLabel] !== undefined;
}

function slimNode({ metadata, status }: Node): Node {
  const { managedFields: _managed, ...kept } = metadata ?? {};
  return {
    metadata: kept,
    status: { addresses: status?.addresses ?? [], daemonEndpoints: status?.daemonEndpoints ?? {} },
  };
}

/** Strips a pod to the fields that are needed, because every running pod is cached. */
function slimPod({ metadata, spec, status }: Pod): Pod {
  const { managedFields: _managed, annotations = {}, ...kept } = metadata ?? {};
  const relevantAnnotations = Object.entries(annotations).filter(([key]) =>
    /^(prometheus\.io|sauropod\.dev)\//.test(key)
  );
  const sidecars = spec?.initContainers?.filter(({ restartPolicy }) => restartPolicy === "Always") ?? [];
  const containers = [...spec?.containers ?? [], ...sidecars].map(({ name, ports = [] }) => ({ name, ports }));
  return {
    metadata: { ...kept, annotations: Object.fromEntries(relevantAnnotations) },
    spec: { nodeName: spec?.nodeName ?? "", containers },
    status: { phase: status?.phase ?? "", podIP: status?.podIP ?? "" },
  };
}
