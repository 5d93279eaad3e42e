import { alignedDelayMs } from "../base/aligned_delay.ts";
import type { KubeObject } from "../api/meta.ts";
import type { Node, Pod, Service, Taint } from "../api/gen/types.ts";
import { nodes, pods, services } from "../api/resources.ts";
import { defaultFeatures, type Features } from "../api/versions/mod.ts";
import { createDelegatedAuth, createInformer, type Informer, type RestClient } from "../client/mod.ts";
import type { Certificates, Component, HttpHandler, Timer, TlsIdentity } from "../platform/mod.ts";
import { configzOf } from "./configz.ts";
import type { NodeDescription } from "./core/node.ts";
import type { NodeMount } from "./core/node_mounts.ts";
import { hasSizeLimit, type NodeSize, quantitiesOf, sizedNodeSignals, sizedNodeUsage } from "./core/node_size.ts";
import { defaultThresholds, parseThresholds, simulatedThresholds } from "./core/eviction/thresholds.ts";
import type { LifecycleTimings } from "./core/types.ts";
import { type ConnectCsi, openCsi } from "./volumes/csi/mod.ts";
import type { EvictionConfig } from "./eviction/eviction_manager.ts";
import { measureStorage } from "./eviction/pod_storage.ts";
import { defaultPidsLimit, readSignals } from "./eviction/signals.ts";
import type { HandlerDeps } from "./handlers.ts";
import { allocatableOf, type MachineFacts, nodeVersions, readHostFacts, userNamespaceInfo } from "./host_facts.ts";
import * as limits from "./limits.ts";
import { kubeletMetrics } from "./metrics.ts";
import type { ShutdownRequests } from "./node_shutdown.ts";
import { NodeAgent, type PodObject } from "./node_agent.ts";
import type { NodeStatusTimers } from "./node_status_manager.ts";
import { createPodFiles } from "./pod_files.ts";
import { followPods } from "./pod_handlers.ts";
import { HollowRuntime } from "./runtime/hollow.ts";
import { measuredRuntime } from "./runtime/measured.ts";
import { openRuntime, type RuntimeConfig, type RuntimeDeps } from "./runtime/open.ts";
import type { ContainerRuntime } from "./runtime/types.ts";
import { createKubeletHandler } from "./server/server.ts";
import type { CopyImage } from "./image_puller.ts";
import { UnreadLogs } from "./server/unread_logs.ts";
import { componentLogSource } from "./static_pods/component_log.ts";
import type { ComponentSource } from "./static_pods/component_pods.ts";
import { ManifestWatcher } from "./static_pods/manifests.ts";
import { createUsageReporter } from "./usage.ts";
import { type CrashTestServers, NodeDisks } from "./volumes/disks.ts";
import { openNodeRoot } from "./volumes/node_root.ts";
import { PodCertificates } from "./volumes/pod_certificates.ts";
import { createSimulatedVolumes } from "./volumes/simulated.ts";
import { SimulatedDisks } from "./volumes/simulated_disks.ts";
import { VolumeMetrics } from "./volumes/volume_metrics.ts";
import { createVolumes } from "./volumes/volumes.ts";
import { CredentialClock } from "./volumes/credential_clock.ts";
import { withModelledContent } from "./volumes/modelled.ts";
import type { Volumes } from "./volumes/types.ts";

/** The kubelet's intervals and timeouts. Optional ones default to upstream's values. */
export interface KubeletTimers {
  /** The node's Lease is renewed at this interval. */
  readonly heartbeatMs: number;
  /** Aligns the heartbeats of one host's workers, so that they share a store write. Simulated nodes ignore it. */
  readonly alignsHeartbeats?: boolean;
  /** Sends the second heartbeat after a random part of the interval, so that nodes that start together drift apart. */
  readonly hasRandomPhase?: boolean;
  /** The node monitor grace period. The Lease duration is 80% of it. */
  readonly monitorGraceMs: number;
  readonly restartBackoffMs?: number;
  readonly restartBackoffMaxMs?: number;
  readonly configRetryMs?: number;
  /** How long a pressure condition persists after it was last observed. */
  readonly pressureTransitionMs?: number;
}

export interface KubeletConfig extends RuntimeConfig {
  /** Defaults to those of Kubernetes 1.36. */
  readonly features?: Features | undefined;
  /** The port of the server, which listens on the node's InternalIP; 0 picks a free one. */
  readonly port: number;
  /** The node's server certificate. `ca` verifies client certificates. */
  readonly tls: TlsIdentity;
  readonly timers: KubeletTimers;
  /** Overrides of the detected capacity, such as `cpu`, `memory` or `pods`. */
  readonly capacity?: Readonly<Record<string, string>>;
  /** The facts that the Node shows where /proc does not have them. */
  readonly machine?: MachineFacts;
  /** The part of the capacity that pods cannot request. */
  readonly reserved?: NodeSize | undefined;
  readonly labels?: Readonly<Record<string, string>>;
  /** The annotations of the Node, if this kubelet creates it. */
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  /** The common names of the allowed clients. The default is kube-apiserver. */
  readonly allowedPeers?: readonly string[];
  /** The cluster DNS addresses. If there are none, ClusterFirst pods use the node's DNS and get a warning event. */
  readonly clusterDns?: readonly string[];
  /** Default: `cluster.local`. */
  readonly clusterDomain?: string;
  /** The PID limit of each isolated pod. The default is a quarter of the host's PIDs. */
  readonly podPidsLimit?: number | undefined;
  /** Whether containers without a seccomp profile get RuntimeDefault. */
  readonly seccompDefault?: boolean | undefined;
  /** Whether only one UID is mapped (rootless without subordinate IDs), so that volumes are never chowned. */
  readonly hasOneUser?: boolean;
  /** Whether the kubelet runs in a user namespace. */
  readonly isRootless?: boolean;
  /** Whether hostPath volumes resolve under `root/` in the kubelet's directory instead of the host's `/`. */
  readonly hasOwnRoot?: boolean;
  /** The host directories and files that appear under the node's own root (see `hasOwnRoot`). */
  readonly mounts?: readonly NodeMount[] | undefined;
  /** The absolute directory of default-class volumes. It overrides the paths in their PersistentVolumes. */
  readonly localVolumesDirectory?: string;
  readonly taints?: readonly Taint[];
  /** The absolute directory of static pod manifests, if any. */
  readonly manifestsDirectory?: string;
  /** The hard eviction thresholds, such as `memory.available<100Mi`. The default is upstream's. */
  readonly evictionHard?: string;
  /** The absolute path of a lock file that serializes evictions among the kubelets of one host, if several. */
  readonly evictionTurnFile?: string;
}

export interface KubeletDeps extends RuntimeDeps {
  readonly client: RestClient;
  /** The client for the Node and its Lease, which should not wait long for one apiserver. Defaults to `client`. */
  readonly heartbeatClient?: RestClient;
  /** Connects to a CSI driver's socket. If absent, the node does not support CSI. */
  readonly connectCsi?: ConnectCsi;
  /** Serves crash-test volumes. If absent, their pods do not start. */
  readonly crashTestServers?: CrashTestServers | undefined;
  /** Generates the keys of podCertificate volumes. */
  readonly certificates?: Certificates;
  /** The clients for probes and hooks. They are required if the runtime's pods are reachable. */
  readonly probes?: Pick<HandlerDeps, "callHttps" | "dialHttp2">;
  /** The start of each container waits for this. The pod's status has the address of its present sandbox. */
  readonly beforeContainerStart?: ((pod: Readonly<Pod>) => Promise<void>) | undefined;
  /** Serves the paths below `/machine/`, and authorizes their requests itself. */
  readonly machineHandler?: HttpHandler;
  /** The processes of the cluster that this node shows as mirror pods. */
  readonly components?: ComponentSource;
  /** Copies images between hosts. Absent in a single-host cluster. */
  readonly copyImage?: CopyImage | undefined;
  readonly shutdownRequests?: ShutdownRequests;
  /** Returns whether the cluster now has a log collector, for which the logs of removed pods are kept. */
  readonly hasCollector?: () => boolean;
}

export const defaultAllowedPeers: readonly string[] = ["kube-apiserver"];

export function timingsOf(timers: KubeletTimers): LifecycleTimings {
  return {
    restartBackoffMs: timers.restartBackoffMs ?? limits.restartBackoffMs,
    restartBackoffMaxMs: timers.restartBackoffMaxMs ?? limits.restartBackoffMaxMs,
    configRetryMs: timers.configRetryMs ?? limits.configRetryMs,
  };
}

export function statusTimersOf(
  { heartbeatMs, monitorGraceMs, hasRandomPhase = false }: KubeletTimers,
): NodeStatusTimers {
  return { heartbeatMs, leaseDurationMs: monitorGraceMs * 0.8, hasRandomPhase };
}

/** Starts a kubelet, which registers its node, reconciles pods and serves logs and exec. Containers survive `stop`. */
export function startKubelet(config: KubeletConfig, deps: KubeletDeps): Component {
  const kubelet = new Kubelet(config, deps);
  return { ready: kubelet.start(), stop: () => kubelet.stop() };
}

class Kubelet {
  readonly #config: KubeletConfig;
  readonly #deps: KubeletDeps;
  readonly #features: Features;
  readonly #closers: (() => void | Promise<void>)[] = [];
  #stopped = false;

  constructor(config: KubeletConfig, deps: KubeletDeps) {
    this.#config = config;
    this.#deps = deps;
    this.#features = config.features ?? defaultFeatures;
  }

  async start(): Promise<void> {
    const { client, disk, network, clock, timers, metrics } = this.#deps;
    await disk.mkdir(this.#config.dataDirectory);
    const runtime = measuredRuntime(await openRuntime(this.#config, this.#deps), this.#deps);
    await runtime.start();
    this.#closers.push(() => runtime.stop());
    this.#followSimulatedFaults(runtime);
    const { dataDirectory, clusterDns = [], clusterDomain = "cluster.local" } = this.#config;
    const { isolates, mounts, model } = runtime;
    const runsPrograms = runtime.reachable || model !== undefined;
    const podPidsLimit = this.#config.podPidsLimit ??
      (isolates ? await defaultPidsLimit(disk, dataDirectory) : undefined);
    const hasOwners = isolates && this.#config.hasOneUser !== true;
    const agents: NodeAgent[] = [];
    const { connectCsi, certificates } = this.#deps;
    const disks: NodeDisks = new NodeDisks(dataDirectory, {
      ...this.#deps,
      nodeName: this.#config.nodeName,
      mounts,
      reportInUse: async () => await csi?.volumes.reportInUse(),
    });
    if (runtime.reachable) await disks.load();
    const csi = connectCsi === undefined || !runtime.reachable ? undefined : await openCsi(dataDirectory, {
      ...this.#deps,
      nodeName: this.#config.nodeName,
      hasOwners,
      connect: connectCsi,
      othersInUse: () => disks.inUse(),
      warn: (reason, message) => agents[0]?.warn(reason, message),
      recordEvent: (...event) => agents[0]?.recordEvent(...event),
    });
    this.#closers.push(() => csi?.stop());
    const warn = (pod: Readonly<Pod>, reason: string, text: string) =>
      agents[0]?.recordEvent(pod, "Warning", reason, text);
    const podCertificates = certificates &&
      new PodCertificates({ client, clock, timers, certificates, warn, features: this.#features });
    const nodeRoot = this.#config.hasOwnRoot === true
      ? await openNodeRoot(disk, `${dataDirectory}/root`, this.#config)
      : undefined;
    const { size = {} } = this.#config;
    const nodeStats = async () => (hasSizeLimit(size) ? await runtime.nodeStats?.() : undefined) ?? {};
    const roots = { nodeRoot, localVolumesDirectory: this.#config.localVolumesDirectory };
    const volumeMetrics = new VolumeMetrics(this.#deps);
    const simulatedDisks = new SimulatedDisks(client, this.#config.nodeName);
    const volumes = runtime.reachable
      ? createVolumes(dataDirectory, {
        client,
        disk,
        clock,
        mounts,
        hasOwners,
        csi,
        disks,
        podCertificates,
        warn,
        volumeMetrics,
        features: this.#features,
        ...roots,
      })
      : this.#simulatedVolumes(runtime, simulatedDisks);
    const serviceInformer = this.#informer<Service & KubeObject>(services, {});
    const config = this.#config;
    const { hasCollector } = this.#deps;
    const unreadLogs = hasCollector && new UnreadLogs({ ...this.#deps, runtime, hasCollector });
    const server = await network.http.serve({
      address: `tcp:${this.#config.nodeAddress}:${this.#config.port}`,
      tls: { ...this.#config.tls, clientCertificates: true },
      handler: createKubeletHandler({
        clock,
        timers,
        metrics,
        nodeName: this.#config.nodeName,
        auth: createDelegatedAuth({ anonymous: false }, this.#deps),
        streams: network.streams,
        machineHandler: this.#deps.machineHandler,
        unreadLogs,
        usage: runtime.stats === undefined ? null : createUsageReporter({
          nodeName: this.#config.nodeName,
          clock,
          disk,
          storage: this.#config.dataDirectory,
          stats: () => runtime.stats?.() ?? Promise.reject(new Error("the runtime has no statistics")),
          ofNode: async (machine) => sizedNodeUsage(machine, size, await nodeStats()),
          pods: () => agents[0]?.running() ?? [],
          storageOf: (pod) => measureStorage(pod, { runtime, volumes }),
        }),
        beforeScrape: () => volumeMetrics.refresh(),
        probeMetrics: () => agents[0]?.probeMetrics() ?? "",
        configz() {
          const { capacity, daemonEndpoints } = agents[0]?.node.status ?? {};
          const port = daemonEndpoints?.kubeletEndpoint?.Port ?? config.port;
          return configzOf(config, { port, maxPods: Number(capacity?.pods ?? limits.maxPods), podPidsLimit });
        },
        allowedPeers: this.#config.allowedPeers ?? defaultAllowedPeers,
        view: {
          find(namespace, name) {
            const pod = agents[0]?.findPod(namespace, name);
            return pod === undefined ? undefined : { pod, runtime };
          },
          findComponent(namespace, name) {
            const { pod, component } = agents[0]?.components?.find(namespace, name) ?? {};
            return pod && component && { pod, openLog: (span) => componentLogSource(component.log, span, disk) };
          },
          list: () => agents[0]?.pods() ?? [],
        },
      }),
    });
    this.#closers.push(() => server.close());
    const agent = new NodeAgent({
      features: this.#features,
      node: await this.#describe(runtime, Number(new URL(server.url).port || 443)),
      statusManager: {
        ...statusTimersOf(this.#config.timers),
        alignsHeartbeats: this.#config.timers.alignsHeartbeats === true,
      },
      timings: timingsOf(this.#config.timers),
      clusterDomain,
      seccompDirectory: `${dataDirectory}/seccomp`,
      seccompDefault: this.#config.seccompDefault,
      nodeMounts: nodeRoot?.mounts,
      podPidsLimit,
      eviction: runtime.reachable ? this.#eviction() : null,
    }, {
      ...this.#deps,
      metrics: kubeletMetrics(metrics, () => agents[0]?.observed() ?? []),
      runtime,
      handlers: this.#handlers(runtime),
      unreadLogs,
      beforeContainerStart: this.#deps.beforeContainerStart,
      volumes,
      observe: async () => sizedNodeSignals(await readSignals(disk, dataDirectory), size, await nodeStats()),
      space: runtime.reachable ? () => disk.space(dataDirectory) : null,
      files: runtime.reachable ? createPodFiles({ dataDirectory, clusterDns, clusterDomain }, disk) : null,
      services: () => runsPrograms ? serviceInformer.list() : [],
    });
    agents.push(agent);
    metrics.gauge("kubelet_node_name", "1, by the node's name.").set(1, { node: agent.name });
    this.#closers.push(() => agent.stop());
    if (this.#stopped) return await this.stop();
    agent.start();
    await this.#readManifests(agent);
    await agent.registered;
    const listedVolumes = () => agent.node.status?.volumesInUse ?? [];
    const hasInheritedDisks = listedVolumes().length > 0;
    simulatedDisks.inherit(listedVolumes());
    await csi?.start();
    if (runsPrograms) serviceInformer.start();
    this.#watchNode(agent);
    if (runsPrograms) await serviceInformer.synced;
    const fieldSelector = `spec.nodeName=${this.#config.nodeName}`;
    const podInformer = this.#informer<PodObject>(pods, { fieldSelector });
    await followPods(podInformer, () => this.#stopped ? undefined : agent);
    await agent.untilAdmitted();
    if (this.#stopped) return;
    this.#followShutdownRequests(agent);
    await agent.removeLeftovers();
    if (this.#stopped) return;
    const { configRetryMs } = timingsOf(this.#config.timers);
    if (model !== undefined) {
      // An earlier kubelet may have left containers that no pod's status names.
      model.keepOnly(agent.name, new Set((await runtime.listContainers()).map(({ id }) => id)));
      this.#every(configRetryMs, async () => agent.refreshVolumes(false));
    }
    if (!runtime.reachable) {
      const maintain = () => simulatedDisks.maintain(listedVolumes(), podInformer.list());
      if (hasInheritedDisks) this.#every(configRetryMs, maintain);
      return;
    }
    if (runtime.isolates) this.#every(limits.hostDnsCheckMs, () => agent.followHostDns());
    // Clocks can diverge only in a multi-host cluster, which is also the only kind with a machine handler.
    const credentialClock = new CredentialClock(clock, this.#deps.machineHandler === undefined ? null : client);
    this.#every(configRetryMs, async () => {
      agent.refreshVolumes(credentialClock.hasStepped());
      await disks.releaseOrphans((uid) => agent.hasPod(uid));
      await csi?.volumes.maintain((uid) => agent.hasPod(uid), listedVolumes());
    });
  }

  async stop(): Promise<void> {
    this.#stopped = true;
    // Close in reverse order, so that pod workers stop before the runtime does.
    for (const close of this.#closers.splice(0).reverse()) await close();
  }

  #simulatedVolumes({ model }: ContainerRuntime, disks: SimulatedDisks): Volumes {
    const volumes = createSimulatedVolumes(this.#deps.client, disks);
    return model === undefined ? volumes : withModelledContent(volumes, model.storage, this.#deps);
  }

  #followSimulatedFaults(runtime: ContainerRuntime): void {
    const { simulatedFaults } = this.#deps;
    if (!(runtime instanceof HollowRuntime) || simulatedFaults === undefined) return;
    const { nodeName } = this.#config;
    this.#closers.push(simulatedFaults.follow(({ killedPods, nodesWithoutPower }) => {
      for (const uid of killedPods) runtime.killContainers(uid);
      if (nodesWithoutPower.has(nodeName)) runtime.model?.keepOnly(nodeName, new Set());
    }));
  }

  /** Is called once the agent has all its pods, which a shutdown would otherwise miss. */
  #followShutdownRequests({ name, runtime, shutdown }: NodeAgent): void {
    const { shutdownRequests } = this.#deps;
    if (shutdownRequests === undefined) return;
    this.#closers.push(shutdownRequests.follow(async (nodes, podStop) => {
      shutdown.set(nodes.get(name), () => shutdownRequests.reportShutDown(name));
      // Simulated containers outlast a stop of the cluster.
      if (runtime.reachable) await shutdown.stopPods(podStop);
    }));
  }

  #eviction(): EvictionConfig {
    const { evictionHard = defaultThresholds, evictionTurnFile = null, timers } = this.#config;
    return {
      thresholds: parseThresholds(evictionHard),
      transitionMs: timers.pressureTransitionMs ?? limits.pressureTransitionMs,
      turnFile: evictionTurnFile,
    };
  }

  #handlers(runtime: ContainerRuntime): HandlerDeps | null {
    const { timers, network: { streams }, probes } = this.#deps;
    const { model } = runtime;
    if (model !== undefined) {
      const dialHttp2 = () => Promise.reject(new Error("gRPC is not modelled"));
      return {
        timers,
        streams: model,
        runtime,
        model,
        features: this.#features,
        callHttps: model.callHttps,
        dialHttp2,
      };
    }
    if (!runtime.reachable) return null;
    if (probes === undefined) throw new TypeError(`the ${runtime.name} runtime needs a way to probe pods`);
    return { timers, streams, runtime, features: this.#features, ...probes };
  }

  async #describe(runtime: ContainerRuntime, port: number): Promise<NodeDescription> {
    const { nodeName, nodeAddress, labels = {}, podCidr, dataDirectory, taints = [] } = this.#config;
    const facts = await readHostFacts(this.#deps.disk, dataDirectory, this.#config.machine);
    const capacity = {
      ...facts.capacity,
      pods: String(limits.maxPods),
      ...quantitiesOf(this.#config.size),
      ...this.#config.capacity,
    };
    const thresholds = runtime.reachable ? this.#eviction().thresholds : parseThresholds(simulatedThresholds);
    return {
      name: nodeName,
      address: nodeAddress,
      port,
      labels,
      annotations: this.#config.annotations,
      capacity,
      allocatable: allocatableOf(capacity, thresholds, this.#config.reserved),
      podCidr,
      taints,
      powerLostAtMs: this.#deps.simulatedFaults?.powerLostAtMs(nodeName),
      info: {
        ...facts.info,
        ...nodeVersions(this.#features, runtime),
        ...userNamespaceInfo(this.#features, this.#config.isRootless === true),
      },
    };
  }

  #informer<T extends KubeObject>(
    info: typeof pods,
    options: { fieldSelector?: string },
  ): Informer<T> {
    const informer = createInformer<T>(this.#deps.client, info, options, this.#deps);
    this.#closers.push(() => informer.stop());
    return informer;
  }

  /** Starts static pods. This must not wait for the API server, which may itself be a static pod. */
  async #readManifests(agent: NodeAgent): Promise<void> {
    const { manifestsDirectory: directory, nodeName } = this.#config;
    if (directory === undefined) return;
    const { log } = this.#deps;
    const manifests = new ManifestWatcher({ directory, nodeName, features: this.#features }, {
      ...this.#deps,
      onPods: (pods) => agent.staticPodsChanged(pods),
      onRefused(path, reason) {
        log.error("could not process manifest file", { path, error: reason });
        agent.warn("InvalidStaticPod", `Could not process manifest file ${path}: ${reason}`);
      },
    });
    this.#closers.push(() => manifests.stop());
    await manifests.start();
  }

  #watchNode(agent: NodeAgent): void {
    const fieldSelector = `metadata.name=${this.#config.nodeName}`;
    const informer = this.#informer<Node & KubeObject>(nodes, { fieldSelector });
    informer.subscribe({
      added: (node) => agent.nodeChanged(node),
      updated: (_, node) => agent.nodeChanged(node),
      deleted: () => agent.nodeDeleted(),
    });
    informer.start();
  }

  /** Runs `work` periodically until the kubelet stops. Runs never overlap. */
  #every(periodMs: number, work: () => Promise<void>): void {
    let timer: Timer | null = null;
    const { clock, timers, log } = this.#deps;
    const next = () => {
      timer = timers.schedule(alignedDelayMs(clock.now(), periodMs), () => {
        void work().catch((error) => log.warn("periodic task failed, will retry", { error: String(error) })).finally(
          () => {
            if (!this.#stopped) next();
          },
        );
      });
    };
    next();
    this.#closers.push(() => timer?.cancel());
  }
}
