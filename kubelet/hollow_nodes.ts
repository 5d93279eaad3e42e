import type { KubeObject } from "../api/meta.ts";
import type { Node } from "../api/gen/types.ts";
import { nodes, pods } from "../api/resources.ts";
import { hollowNodeLabel } from "../api/simulated.ts";
import { defaultFeatures, type Features } from "../api/versions/mod.ts";
import { createDelegatedAuth, createInformer } from "../client/mod.ts";
import { mapLimit } from "../platform/async/mod.ts";
import type { Component, TlsIdentity } from "../platform/mod.ts";
import { parseThresholds, simulatedThresholds } from "./core/eviction/thresholds.ts";
import { quantitiesOf } from "./core/node_size.ts";
import { allocatableOf, nodeVersions, readHostFacts } from "./host_facts.ts";
import {
  defaultAllowedPeers,
  type KubeletConfig,
  type KubeletDeps,
  type KubeletTimers,
  statusTimersOf,
  timingsOf,
} from "./kubelet.ts";
import * as limits from "./limits.ts";
import { kubeletMetrics } from "./metrics.ts";
import { NodeAgent, type PodObject } from "./node_agent.ts";
import { admitAtStart, followPods, podHandlers } from "./pod_handlers.ts";
import { HollowRuntime } from "./runtime/hollow.ts";
import { createKubeletHandler } from "./server/server.ts";
import { createSimulatedVolumes } from "./volumes/simulated.ts";

export interface HollowNodesConfig {
  /** Defaults to those of Kubernetes 1.36. */
  readonly features?: Features | undefined;
  readonly count: number;
  /** Nodes are named PREFIX-1, PREFIX-2 and so on. */
  readonly prefix: string;
  /** The number in the first name. The default is 1. */
  readonly firstNumber?: number;
  /** The address of the server that all nodes share, which is also each node's InternalIP. */
  readonly address: string;
  readonly port: number;
  readonly tls: TlsIdentity;
  readonly timers: KubeletTimers;
  /** The capacity of each node. The default is 32 CPUs, 256 GiB of memory, 100 GiB of disk and 110 pods. */
  readonly capacity?: Readonly<Record<string, string>>;
  readonly labels?: Readonly<Record<string, string>>;
  /** Returns further labels for a 0-based node index. */
  readonly labelsOf?: (index: number) => Readonly<Record<string, string>>;
  /** Returns the resources in which a node differs from `capacity`, for a 0-based node index. */
  readonly resourcesOf?: (index: number) => Pick<KubeletConfig, "size" | "reserved" | "capacity">;
  /** Returns the pod CIDR for a 0-based node index. CIDRs may repeat, because simulated pods are never dialled. */
  readonly podCidrOf: (index: number) => string;
  /** Gives nodes and pods an IPv6 address beside their IPv4 one. */
  readonly isDualStack?: boolean;
  readonly startDelayMs?: number;
  readonly allowedPeers?: readonly string[];
}

interface SimulatedNode {
  readonly name: string;
  readonly index: number;
  readonly runtime: HollowRuntime;
}

/** The total number of Event series that all nodes cache, which is also their total Event queue size. */
const sharedEventSeries = 30_000;
/** The per-node minimum, which is enough for ten pods starting at once. */
const eventSeriesMin = 32;
/** More nodes than this record no Events of their start, which would more than double its writes. */
const nodesThatRecordStartMax = 100;
const registrationsAtOnce = 256;
const defaultCapacity = { cpu: "32", memory: "256Gi", "ephemeral-storage": "100Gi" };

/**
 * Runs thousands of simulated nodes in one process, each an agent whose pods are in-memory records. They share one pod
 * watch, one node watch and one server. Their heartbeats are spread over the period.
 */
export function startHollowNodes(config: HollowNodesConfig, deps: KubeletDeps): Component {
  const closers: (() => void | Promise<void>)[] = [];
  let stopped = false;
  const agents = new Map<string, NodeAgent>();
  const { client, network, clock, timers, metrics } = deps;
  const { features = defaultFeatures } = config;

  async function start(): Promise<void> {
    const podInformer = createInformer<PodObject>(client, pods, {
      fieldSelector: "spec.nodeName!=",
      indexers: { name: (pod) => [`${pod.metadata?.namespace}/${pod.metadata?.name}`] },
    }, deps);
    const server = await network.http.serve({
      address: `tcp:${config.address}:${config.port}`,
      tls: { ...config.tls, clientCertificates: true },
      handler: createKubeletHandler({
        clock,
        timers,
        metrics,
        // The server is shared by all nodes, so a client must be authorized for every node.
        nodeName: "",
        auth: createDelegatedAuth({ anonymous: false }, deps),
        streams: network.streams,
        usage: null,
        allowedPeers: config.allowedPeers ?? defaultAllowedPeers,
        view: {
          find(namespace, name) {
            const pod = podInformer.get(`${namespace}/${name}`);
            const agent = agents.get(pod?.spec?.nodeName ?? "");
            return pod === undefined || agent === undefined ? undefined : { pod, runtime: agent.runtime };
          },
          list: () => podInformer.list().filter((pod) => agents.has(pod.spec?.nodeName ?? "")),
        },
      }),
    });
    closers.push(() => server.close());
    const port = Number(new URL(server.url).port || 443);
    const sharedMetrics = kubeletMetrics(metrics, function* () {
      for (const agent of agents.values()) yield* agent.observed();
    });
    const facts = await readHostFacts(deps.disk, "/");
    const thresholds = parseThresholds(simulatedThresholds);
    function resourcesOf(index: number) {
      const { size, reserved, capacity: own } = config.resourcesOf?.(index) ?? {};
      const capacity = {
        ...defaultCapacity,
        pods: String(limits.maxPods),
        ...config.capacity,
        ...quantitiesOf(size),
        ...own,
      };
      return { capacity, allocatable: allocatableOf(capacity, thresholds, reserved) };
    }
    const volumes = createSimulatedVolumes(client);
    const simulated = new Map(Array.from({ length: config.count }, (_, index) => {
      const name = `${config.prefix}-${index + (config.firstNumber ?? 1)}`;
      const runtime = new HollowRuntime({
        podCidr: config.podCidrOf(index),
        nodeAddress: config.address,
        startDelayMs: config.startDelayMs ?? 50,
        powerLostAtMs: () => deps.simulatedFaults?.powerLostAtMs(name),
      }, deps);
      return [name, { name, index, runtime }];
    }));
    const createAgent = ({ name, index, runtime }: SimulatedNode, recordsStart: boolean) =>
      new NodeAgent({
        features,
        recordsStart,
        node: {
          name,
          address: config.address,
          port,
          labels: { [hollowNodeLabel]: "true", ...config.labels, ...config.labelsOf?.(index) },
          ...resourcesOf(index),
          podCidr: config.podCidrOf(index),
          isDualStack: config.isDualStack,
          powerLostAtMs: deps.simulatedFaults?.powerLostAtMs(name),
          info: { ...facts.info, ...nodeVersions(features, runtime) },
        },
        statusManager: {
          ...statusTimersOf(config.timers),
          firstBeatMs: config.timers.heartbeatMs * index / config.count,
        },
        eventSeries: Math.max(eventSeriesMin, Math.ceil(sharedEventSeries / config.count)),
        timings: timingsOf(config.timers),
        clusterDomain: "cluster.local",
        seccompDirectory: "",
        eviction: null,
      }, {
        ...deps,
        metrics: sharedMetrics,
        runtime,
        handlers: null,
        volumes,
        files: null,
        observe: () => Promise.resolve(new Map()),
        space: null,
        services: () => [],
      });
    let silentNodes: ReadonlySet<string> = new Set();
    deps.simulatedFaults?.follow((faults) => silentNodes = faults.silentNodes)();
    for (const node of simulated.values()) {
      if (!silentNodes.has(node.name)) {
        agents.set(node.name, createAgent(node, config.count <= nodesThatRecordStartMax));
      }
    }
    closers.push(async () => {
      for (const agent of agents.values()) agent.stop();
      for (const { runtime } of simulated.values()) await runtime.stop();
    });
    if (stopped) return;
    await startAgents();
    const nodeInformer = createInformer<Node & KubeObject>(client, nodes, {}, deps);
    nodeInformer.subscribe({
      added: (node) => agents.get(node.metadata?.name ?? "")?.nodeChanged(node),
      updated: (_, node) => agents.get(node.metadata?.name ?? "")?.nodeChanged(node),
      deleted: (node) => agents.get(node.metadata?.name ?? "")?.nodeDeleted(),
    });
    const agentOf = (pod: Readonly<PodObject>) => agents.get(pod.spec?.nodeName ?? "");
    closers.push(() => nodeInformer.stop(), () => podInformer.stop());
    nodeInformer.start();
    await Promise.all([nodeInformer.synced, followPods(podInformer, agentOf)]);
    /** The nodes that have lost power since they were last heard of. Only their kubelets really start again. */
    const rebooting = new Set<string>();

    /** A node that was silent has missed events, so it gets a new agent, which starts from the informers' state. */
    async function revive(node: SimulatedNode, own: readonly Readonly<PodObject>[]): Promise<void> {
      const agent = createAgent(node, false);
      agents.set(node.name, agent);
      agent.start();
      const object = nodeInformer.get(node.name);
      if (object !== undefined) agent.nodeChanged(object);
      if (rebooting.delete(node.name)) admitAtStart(own, agentOf);
      own.forEach(podHandlers(agentOf).added);
      await agent.removeLeftovers();
    }
    const unfollow = deps.simulatedFaults?.follow(({ silentNodes, nodesWithoutPower, killedPods }) => {
      for (const name of silentNodes) {
        agents.get(name)?.stop();
        agents.delete(name);
      }
      for (const name of nodesWithoutPower) {
        simulated.get(name)?.runtime.losePower();
        rebooting.add(name);
      }
      for (const uid of killedPods) for (const { runtime } of simulated.values()) runtime.killContainers(uid);
      const returning = [...simulated.values()].filter(({ name }) => !agents.has(name) && !silentNodes.has(name));
      const byNode = Map.groupBy(returning.length === 0 ? [] : podInformer.list(), (pod) => pod.spec?.nodeName);
      for (const node of returning) void revive(node, byNode.get(node.name) ?? []);
    });
    const unfollowShutdowns = deps.shutdownRequests?.follow((nodes) => {
      for (const { name, shutdown } of agents.values()) {
        shutdown.set(nodes.get(name), () => deps.shutdownRequests?.reportShutDown(name));
      }
    });
    function unfollowAll(): void {
      unfollow?.();
      unfollowShutdowns?.();
    }
    if (stopped) unfollowAll();
    else closers.push(unfollowAll);
  }

  async function startAgents(): Promise<void> {
    await mapLimit([...agents.values()], registrationsAtOnce, async (agent) => {
      if (stopped) return;
      agent.start();
      await agent.registered;
    });
  }

  return {
    ready: start(),
    async stop() {
      stopped = true;
      for (const close of closers.splice(0).reverse()) await close();
    },
  };
}
