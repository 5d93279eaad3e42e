import type { ConfigMap, Node, Pod } from "../../api/gen/types.ts";
import { texts } from "../../api/json_value.ts";
import * as kinds from "../../api/resources.ts";
import { hollowNodeLabel } from "../../api/simulated.ts";
import { createDelegatedAuth, createInformer, type RestClient } from "../../client/mod.ts";
import { urlHost } from "../../platform/address.ts";
import type { Address, Component, HttpListener, KeyPair, Platform } from "../../platform/mod.ts";
import { metricsUrlOf, readSeries } from "./core/pod_series.ts";
import { readMeters } from "./core/usage.ts";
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
  const nodes = createInformer<Node>(client, kinds.nodes, { labelSelector: `!${hollowNodeLabel}` }, deps);
  const pods = createInformer<Pod>(client, kinds.pods, {
    fieldSelector: "status.phase=Running",
    transform: slim,
    indexers: {
      namespace: ({ metadata }) => [metadata?.namespace ?? ""],
      scraped: (pod) => metricsUrlOf(pod) === null ? [] : [pod.metadata?.uid ?? ""],
    },
  }, deps);
  const kubelets = startScraper({
    intervalMs: config.resolutionMs ?? limits.resolutionMs,
    http: http.client({ tls: { ca: config.kubelets.ca }, direct: true }),
    headers: () => ({ authorization: `Bearer ${config.kubelets.token()}` }),
    urlOf: (name) => kubeletUrlOf(nodes.get(name)),
    read: readMeters,
  }, deps);
  const programs = startScraper({
    intervalMs: limits.podResolutionMs,
    http: http.client({ http2: false, direct: true }),
    headers: () => ({ accept: "text/plain;version=0.0.4" }),
    urlOf(uid) {
      const [pod] = pods.byIndex("scraped", uid);
      // The address of a pod on a hollow node is made up, and may be somebody else's.
      return pod === undefined || nodes.get(pod.spec?.nodeName ?? "") === undefined ? null : metricsUrlOf(pod);
    },
    read: readSeries,
  }, deps);
  const view: MetricsView = {
    nodes: () => nodes.list(),
    pods: (namespace) => namespace === "" ? pods.list() : pods.byIndex("namespace", namespace),
    meters: kubelets.states,
    series: programs.states,
  };
  let listener: HttpListener | null = null;

  async function start(): Promise<void> {
    nodes.start();
    pods.start();
    await Promise.all([nodes.synced, pods.synced]);
    const onNode = ({ metadata }: Readonly<Node>) => kubelets.follow(metadata?.name ?? "");
    const onPod = ({ metadata }: Readonly<Pod>) => programs.follow(metadata?.uid ?? "");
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
        isReady: () => view.meters.values().some(({ node }) => node.usage !== undefined),
      }),
    });
  }

  return {
    ready: start(),
    async stop() {
      nodes.stop();
      pods.stop();
      await Promise.all([kubelets.stop(), programs.stop(), listener?.close()]);
    },
  };
}

function kubeletUrlOf(node: Readonly<Node> | undefined): string | null {
  const address = node?.status?.addresses?.find(({ type }) => type === "InternalIP")?.address;
  const port = node?.status?.daemonEndpoints?.kubeletEndpoint?.Port;
  return address === undefined || !port ? null : `https://${urlHost(address)}:${port}/metrics/resource`;
}

/** Every pod of the cluster is held. */
function slim({ metadata, spec, status }: Pod): Pod {
  const { managedFields: _managed, ownerReferences: _owners, annotations = {}, ...kept } = metadata ?? {};
  const ours = Object.entries(annotations).filter(([key]) => key.startsWith("prometheus.io/"));
  const containers = ours.length === 0 ? [] : spec?.containers.map(({ name, ports = [] }) => ({ name, ports })) ?? [];
  return {
    metadata: { ...kept, annotations: Object.fromEntries(ours) },
    spec: { nodeName: spec?.nodeName ?? "", containers },
    status: { phase: status?.phase ?? "", podIP: status?.podIP ?? "" },
  };
}
