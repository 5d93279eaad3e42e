/** The simulated nodes of a run on Kubernetes. Each has its own connections, which the faults of its kubelet's links hit. */
import { createHedgingTransport, createRestClient, createTransport, type Transport } from "../../../client/mod.ts";
import type { FaultFeed } from "../../../cluster/host/faults/mod.ts";
import {
  type ClusterSpec,
  heartbeatHedgeMs,
  type Instance,
  timersOf,
  zoneAt,
  zoneLabel,
} from "../../../cluster/model/mod.ts";
import { shutdownRequestsOf, simulatedFaultsOf } from "../../../cluster/wiring/mod.ts";
import { startHollowNodes } from "../../../kubelet/mod.ts";
import { createMetrics } from "../../../platform/deno/mod.ts";
import { faultyHttpClient, LinkFaults } from "../../../platform/faults/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { LaunchedKubernetes } from "./launcher.ts";

export interface NodesConfig {
  readonly spec: ClusterSpec;
  readonly instances: readonly Instance[];
  readonly directory: string;
  readonly capacity: Readonly<Record<string, string>>;
  readonly feed: FaultFeed;
}

/** Resolves when the nodes have registered. As in Sauropod's clusters, a kubelet knows all apiservers. */
export async function startNodes(
  { spec, instances, directory, capacity, feed }: NodesConfig,
  kubernetes: LaunchedKubernetes,
  platform: Platform,
): Promise<AsyncDisposable> {
  await using stack = new AsyncDisposableStack();
  const apiServers = instances.filter(({ kind }) => kind === "apiserver");
  const names = new Map(apiServers.map((each) => [kubernetes.localUrlOf(each), each.name]));
  const nameOf = (address: string) => names.get(address.replace("tcp:", "https://")) ?? null;
  const read = (file: string) => Deno.readTextFileSync(`${directory}/${file}`);
  const timers = timersOf(spec.timers, spec.timerOverrides);
  const started = instances.flatMap(({ name: self, kind, worker }) => {
    if (kind !== "kubelet" || worker === null) return [];
    const links = new LinkFaults({ self, nameOf }, platform);
    stack.defer(feed.follow((table) => links.set(table.links)));
    const { http } = platform.network;
    const client: typeof http.client = (options) => faultyHttpClient(http.client(options), links);
    const faulty = { ...platform, network: { ...platform.network, http: { ...http, client } } };
    const transport = createTransport({ endpoints: [...names.keys()], tls: kubernetes.access.tls }, faulty);
    stack.defer(transport.close);
    const clientOver = (each: Transport) => createRestClient(each, { encoding: "json", userAgent: "kubelet" });
    const zone = zoneAt(spec, worker.number - 1);
    const nodes = startHollowNodes({
      count: 1,
      prefix: "worker",
      firstNumber: worker.number,
      address: "127.0.0.1",
      port: 0,
      timers: timers.node,
      tls: { ca: read("ca.crt"), cert: read("server.crt"), key: read("server.key") },
      capacity,
      labels: zone === undefined ? {} : { [zoneLabel]: zone },
      podCidrOf: () => worker.podCidr,
    }, {
      ...platform,
      metrics: createMetrics(),
      client: clientOver(transport),
      heartbeatClient: clientOver(createHedgingTransport(transport, heartbeatHedgeMs(timers))),
      simulatedFaults: simulatedFaultsOf(feed),
      shutdownRequests: shutdownRequestsOf(feed),
    });
    stack.defer(() => nodes.stop());
    return [nodes.ready];
  });
  await Promise.all(started);
  return stack.move();
}
