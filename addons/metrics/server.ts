import type { ConfigMap, Node, Pod } from "../../api/gen/types.ts";
import { texts } from "../../api/json_value.ts";
import * as kinds from "../../api/resources.ts";
import { hollowNodeLabel } from "../../api/simulated.ts";
import {
  createDelegatedAuth,
  createEventRecorder,
  createInformer,
  referenceTo,
  type RestClient,
} from "../../client/mod.ts";
import { urlHost } from "../../platform/address.ts";
import type { Address, Component, HttpListener, KeyPair, Platform } from "../../platform/mod.ts";
import { History } from "./core/history.ts";
import { metricsUrlOf, readSeries } from "./core/pod_series.ts";
import { simulateMeters, usageMistake } from "./core/simulated.ts";
import { type NodeMeters, readMeters } from "./core/usage.ts";
import { createHandler } from "./handler.ts";
import * as limits from "./limits.ts";
import { startScraper } from "./scraper.ts";
import type { MetricsView } from "./types.ts";

export interface MetricsConfig {
  readonly address: Address;
  readonly serving: KeyPair;
  /** Who has signed the kubelets' certificates, and the bearer token that they are shown. */
  readonly kubelets: { readonly ca: string; readonly token: () => string };
  readonly resolutionMs?: number;
}

export type MetricsDeps = Pick<Platform, "clock" | "timers" | "random" | "network" | "log"> & {
  readonly client: RestClient;
};

/** The extension apiserver behind `kubectl top` and HorizontalPodAutoscalers. */
export function startMetrics(config: MetricsConfig, deps: MetricsDeps): Component {
  const { client, clock, network: { http } } = deps;
  const nodes = createInformer<Node>(client, kinds.nodes, { transform: slimNode }, deps);
  function realNode(name = ""): Readonly<Node> | undefined {
    const node = nodes.get(name);
    return node === undefined || isHollow(node) ? undefined : node;
  }
  const events = createEventRecorder({ component: "metrics-server" }, deps);
  const history = new History();
  const pods = createInformer<Pod>(client, kinds.pods, {
    fieldSelector: "status.phase=Running",
    transform: slim,
    indexers: {
      namespace: ({ metadata }) => [metadata?.namespace ?? ""],
      scraped: (pod) => metricsUrlOf(pod) === null ? [] : [pod.metadata?.uid ?? ""],
    },
  }, deps);
  const kubelets = startScraper<NodeMeters>({
    intervalMs: config.resolutionMs ?? limits.resolutionMs,
    http: http.client({ tls: { ca: config.kubelets.ca }, direct: true }),
    headers: () => ({ authorization: `Bearer ${config.kubelets.token()}` }),
    urlOf: (name) => kubeletUrlOf(realNode(name)),
    read(samples, before, nowMs, node) {
      const meters = readMeters(samples, before);
      history.record(node, meters, nowMs);
      return meters;
    },
  }, deps);
  const programs = startScraper({
    intervalMs: limits.podResolutionMs,
    http: http.client({ http2: false, direct: true }),
    headers: () => ({ accept: "text/plain;version=0.0.4" }),
    urlOf(uid) {
      const [pod] = pods.byIndex("scraped", uid);
      // The address of a pod on a hollow node is made up, and may be somebody else's.
      return pod === undefined || realNode(pod.spec?.nodeName) === undefined ? null : metricsUrlOf(pod);
    },
    read: readSeries,
  }, deps);
  let simulated = { untilMs: -Infinity, meters: new Map<string, NodeMeters>() };

  /** Of hollow nodes they are worked out when somebody asks: thousands of them cost nothing until then. */
  function metersOf(node: string): NodeMeters | undefined {
    if (realNode(node) !== undefined) return kubelets.states.get(node);
    if (clock.monotonic() >= simulated.untilMs) {
      const hollow = nodes.list().filter(isHollow).map(({ metadata }) => metadata?.name ?? "");
      simulated = {
        meters: simulateMeters(hollow, pods.list(), clock.now()),
        untilMs: clock.monotonic() + limits.resolutionMs,
      };
    }
    return simulated.meters.get(node);
  }

  function onPod(pod: Readonly<Pod>): void {
    programs.follow(pod.metadata?.uid ?? "");
    const mistake = usageMistake(pod);
    if (mistake !== undefined) events.event(referenceTo(kinds.pods, pod), "Warning", "InvalidAnnotation", mistake);
  }

  const view: MetricsView = {
    nodes: () => nodes.list(),
    pods: (namespace) => namespace === "" ? pods.list() : pods.byIndex("namespace", namespace),
    metersOf,
    history,
    series: programs.states,
  };
  let listener: HttpListener | null = null;

  async function start(): Promise<void> {
    nodes.start();
    pods.start();
    await Promise.all([nodes.synced, pods.synced]);
    const onNode = ({ metadata }: Readonly<Node>) => kubelets.follow(metadata?.name ?? "");
    nodes.subscribe({ added: onNode, updated: (_, node) => onNode(node) });
    pods.subscribe({ added: onPod, updated: (_, pod) => onPod(pod) });
    const trust = await client.get<ConfigMap>(kinds.configMaps, "extension-apiserver-authentication", "kube-system");
    const { "client-ca-file": ca, "requestheader-client-ca-file": proxyCa } = trust.data ?? {};
    if (!ca || !proxyCa) throw new Error("The API server names no front proxy in extension-apiserver-authentication");
    listener = await http.serve({
      address: config.address,
      tls: { ...config.serving, ca, proxyCa, clientCertificates: true },
      handler: createHandler({
        view,
        clock,
        auth: createDelegatedAuth({ anonymous: false }, deps),
        proxyNames: texts(JSON.parse(trust.data?.["requestheader-allowed-names"] ?? "[]")),
        isReady: () => kubelets.states.values().some(({ node }) => node.usage !== undefined),
      }),
    });
  }

  return {
    ready: start(),
    async stop() {
      nodes.stop();
      pods.stop();
      events.stop();
      await Promise.all([kubelets.stop(), programs.stop(), listener?.close()]);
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

/** Every pod of the cluster is held. */
function slim({ metadata, spec, status }: Pod): Pod {
  const { managedFields: _managed, annotations = {}, ...kept } = metadata ?? {};
  const ours = Object.entries(annotations).filter(([key]) => /^(prometheus\.io|sauropod\.dev)\//.test(key));
  const sidecars = spec?.initContainers?.filter(({ restartPolicy }) => restartPolicy === "Always") ?? [];
  const containers = [...spec?.containers ?? [], ...sidecars].map(({ name, ports = [] }) => ({ name, ports }));
  return {
    metadata: { ...kept, annotations: Object.fromEntries(ours) },
    spec: { nodeName: spec?.nodeName ?? "", containers },
    status: { phase: status?.phase ?? "", podIP: status?.podIP ?? "" },
  };
}
