import type { KubeObject } from "../api/meta.ts";
import type { Node, Pod, Service } from "../api/gen/types.ts";
import { nodes, pods } from "../api/resources.ts";
import { isMirrorPod, isPodTerminal, isStaticPod } from "../api/pods.ts";
import { parseInteger } from "../api/quantity.ts";
import type { Features } from "../api/versions/mod.ts";
import { createEventRecorder, type EventRecorder, referenceTo, type RestClient } from "../client/mod.ts";
import { Semaphore } from "../platform/async/mod.ts";
import type { DiskSpace, Platform } from "../platform/mod.ts";
import type { Rejection } from "./core/admission.ts";
import { claimsInUse } from "./claims_in_use.ts";
import { currentSandbox } from "./core/containers.ts";
import { minimumGraceSeconds } from "./core/lifecycle.ts";
import type { NodeDescription } from "./core/node.ts";
import type { SeccompSettings } from "./core/security.ts";
import { probeMetrics } from "./core/probe_metrics.ts";
import { podParseError } from "./core/readable.ts";
import { checkResize } from "./core/resize.ts";
import type { PodOnNode } from "./core/usage.ts";
import type { LifecycleTimings, ObservedPod } from "./core/types.ts";
import type { HandlerDeps } from "./handlers.ts";
import { ImageGcManager } from "./image_gc.ts";
import { type CopyImage, createImagePuller } from "./image_puller.ts";
import * as limits from "./limits.ts";
import type { KubeletMetrics } from "./metrics.ts";
import type { NodeContext } from "./node_context.ts";
import { NodeEvents } from "./node_events.ts";
import { NodeShutdown } from "./node_shutdown.ts";
import { NodeStatusManager, type NodeStatusTimers } from "./node_status_manager.ts";
import { admitPod, isNewPod, isRejectedByNode } from "./pod_admission.ts";
import type { PodFiles } from "./pod_files.ts";
import { PodWorker } from "./pod_worker.ts";
import type { Observations } from "./core/eviction/thresholds.ts";
import { podMeters } from "./eviction/eviction.ts";
import { type EvictablePod, type EvictionConfig, EvictionManager } from "./eviction/eviction_manager.ts";
import { removePod } from "./remove_pod.ts";
import { ComponentPods, type ComponentSource } from "./static_pods/component_pods.ts";
import { StaticPods } from "./static_pods/static_pods.ts";
import type { ContainerRuntime } from "./runtime/types.ts";
import type { Volumes } from "./volumes/types.ts";
import { ClockSteps } from "../platform/clock_steps.ts";

export type PodObject = Pod & KubeObject;

export interface NodeAgentConfig extends SeccompSettings {
  readonly features: Features;
  readonly node: NodeDescription;
  readonly statusManager: NodeStatusTimers;
  /** The size of the Event series cache and queue, which is reduced when many agents share a process. */
  readonly eventSeries?: number;
  /** False leaves out the Node's Events for the agent's start, unless the node has rebooted. */
  readonly recordsStart?: boolean;
  readonly timings: LifecycleTimings;
  readonly clusterDomain: string;
  /** The per-pod PID limit, if any. */
  readonly podPidsLimit?: number | undefined;
  /** Null disables eviction. */
  readonly eviction: EvictionConfig | null;
}

export interface NodeAgentDeps extends Pick<Platform, "clock" | "timers" | "random" | "log" | "disk"> {
  readonly client: RestClient;
  /** The client for the Node and its Lease, if they have one of their own. */
  readonly heartbeatClient?: RestClient | undefined;
  readonly metrics: KubeletMetrics;
  readonly runtime: ContainerRuntime;
  /** The dependencies of probes and hooks. If null, they are not run. */
  readonly handlers: HandlerDeps | null;
  readonly beforeContainerStart?: NodeContext["beforeContainerStart"];
  readonly volumes: Volumes;
  readonly files: PodFiles | null;
  readonly unreadLogs?: NodeContext["unreadLogs"];
  readonly copyImage?: CopyImage | undefined;
  readonly components?: ComponentSource | undefined;
  /** Measures the node's free resources. */
  readonly observe: () => Promise<Observations>;
  /** Returns the space of the image file system. Null if the runtime stores no images. */
  readonly space: (() => Promise<DiskSpace>) | null;
  /** Returns the Services that are exposed to a pod as environment variables. */
  readonly services: (pod: Readonly<Pod>) => readonly Readonly<Service>[];
}

/**
 * Manages one node's Node object, Lease and pods. The caller supplies the pods, from a dedicated informer or one shared
 * by many hollow nodes, and serves the logs.
 */
export class NodeAgent {
  readonly name: string;
  readonly runtime: ContainerRuntime;
  readonly registered: Promise<void>;
  /** The components that this node shows as mirror pods, if any. */
  readonly components: ComponentPods | undefined;
  readonly shutdown: NodeShutdown;
  readonly #context: NodeContext;
  readonly #statusManager: NodeStatusManager;
  /** The pods that a restore has brought back while their workers still remove them, by UID. */
  readonly #returnedPods = new Map<string, Readonly<PodObject>>();
  /** The pods whose admission waits for a read of the Node, and those that came after them, by UID. */
  readonly #waitingPods = new Map<string, { readonly pod: Readonly<PodObject>; readonly isAtStart: boolean }>();
  readonly #workers = new Map<string, PodWorker>();
  readonly #refreshing = new Set<string>();
  readonly #events: EventRecorder;
  readonly #nodeEvents: NodeEvents;
  readonly #images: ImageGcManager | null;
  readonly #static: StaticPods;
  readonly #eviction: EvictionManager | null;
  /** The admission of the waiting pods, while it lasts. */
  #admission: Promise<void> | null = null;
  #isStopped = false;
  #manifestPods: readonly Readonly<PodObject>[] = [];

  constructor(config: NodeAgentConfig, deps: NodeAgentDeps) {
    const { node } = config;
    const { client, clock, timers, random, runtime, handlers } = deps;
    const log = deps.log.with({ node: node.name });
    this.name = node.name;
    this.runtime = runtime;
    this.#events = createEventRecorder({ component: "kubelet", host: node.name }, {
      client,
      clock,
      timers,
      random,
      log,
    }, config.eventSeries);
    this.#nodeEvents = new NodeEvents(this.#events, config.recordsStart ?? true);
    const steps = new ClockSteps(clock);
    this.#context = {
      features: config.features,
      nodeName: node.name,
      hostIP: node.address,
      isDualStack: node.isDualStack,
      clusterDomain: config.clusterDomain,
      allocatable: node.allocatable,
      runtime,
      puller: createImagePuller(runtime, clock),
      copyImage: deps.copyImage,
      volumes: deps.volumes,
      files: deps.files,
      unreadLogs: deps.unreadLogs,
      facts: {
        seccompDirectory: config.seccompDirectory,
        seccompDefault: config.seccompDefault,
        nodeMounts: config.nodeMounts,
        memoryBytes: parseInteger(node.capacity.memory ?? "0") || Infinity,
      },
      ...(config.podPidsLimit === undefined ? {} : { podPidsLimit: config.podPidsLimit }),
      client,
      events: this.#events,
      steps,
      clock,
      timers,
      random,
      log,
      metrics: deps.metrics,
      timings: config.timings,
      starts: new Semaphore(limits.maxStartsAtOnce),
      beforeContainerStart: deps.beforeContainerStart,
      prober: { steps, clock, timers, log, handlers, semaphore: new Semaphore(limits.maxProbesAtOnce) },
      services: deps.services,
      claimsInUse: (pod) => claimsInUse(pod, this.#validWorkers(), runtime),
      refuseResize: (pod) => {
        const others = this.#admitted().filter((each) => each.metadata?.uid !== pod.metadata?.uid);
        return checkResize(pod, others, this.#statusManager.node);
      },
    };
    runtime.onChange = (podUid) => this.#workers.get(podUid)?.poke();
    this.#statusManager = new NodeStatusManager(node, config.statusManager, {
      onWritten: (before, written) => this.#nodeEvents.statusWritten(before, written),
      steps,
      client: deps.heartbeatClient ?? client,
      clock,
      timers,
      random,
      log,
    });
    this.registered = this.#statusManager.registered;
    this.shutdown = new NodeShutdown({
      clock,
      timers,
      workers: () => this.#workers.values(),
      onChange: (isShuttingDown) => {
        this.#nodeEvents.shutdownChanged(this.node, isShuttingDown);
        this.#statusManager.changed({ isShuttingDown });
      },
    });
    this.#static = new StaticPods({
      client,
      timers,
      random,
      log,
      node: () => this.#statusManager.registeredNode,
      run: (pod) => this.components?.run(pod) ?? this.#run(pod),
    });
    this.components = deps.components && new ComponentPods(deps.components, {
      ...this.#context,
      onPods: () => this.staticPodsChanged(this.#manifestPods),
      onEnded: (uid) => this.#static.ended(uid),
    });
    void this.registered.then(() => this.#static.nodeChanged());
    const { space } = deps;
    this.#images = space === null ? null : new ImageGcManager({
      runtime,
      clock,
      timers,
      log,
      space,
      wanted: () => this.#wantedImages(),
      onImages: (images) => this.#statusManager.changed({ images }),
      warn: (reason, message) => this.warn(reason, message),
    });
    this.#eviction = config.eviction === null ? null : new EvictionManager(config.eviction, {
      clock,
      timers,
      log,
      disk: deps.disk,
      observe: deps.observe,
      ...podMeters({ runtime, volumes: deps.volumes, pods: () => this.running() }),
      pods: () => this.#evictable(),
      onEvicted: deps.metrics.evicted,
      reclaimDisk: (isEnough) => this.#reclaimDisk(isEnough),
      onPressures: (pressures) => this.#statusManager.changed({ pressures }),
      warn: (reason, message) => this.warn(reason, message),
    });
  }

  start(): void {
    void this.#eviction?.start();
    this.#statusManager.start();
    this.components?.start();
    void this.registered.then(() => this.#images?.start());
  }

  /** Stops the agent, leaving containers running. */
  stop(): void {
    this.#isStopped = true;
    this.#statusManager.stop();
    this.#waitingPods.clear();
    this.shutdown.stop();
    this.#images?.stop();
    this.#static.stop();
    this.components?.stop();
    this.#eviction?.stop();
    for (const worker of this.#workers.values()) worker.stop();
    this.#events.stop();
  }

  nodeChanged(node: Readonly<Node & KubeObject>): void {
    const before = this.#statusManager.registeredNode?.metadata?.uid;
    this.#statusManager.nodeChanged(node);
    this.#nodeEvents.nodeChanged(node);
    if (before !== node.metadata?.uid) this.#static.nodeChanged();
  }

  nodeDeleted(): void {
    this.#statusManager.nodeDeleted();
  }

  /** @param isAtStart whether the kubelet has found the pod at its start, and so admits it even if it runs */
  podChanged(pod: Readonly<PodObject>, isAtStart = false): void {
    if (isMirrorPod(pod)) return this.#static.mirrorChanged(pod);
    const uid = pod.metadata?.uid ?? "";
    const known = this.#workers.get(uid);
    if (known?.isDeleted) this.#returnedPods.set(uid, pod);
    else if (known !== undefined) known.update(pod);
    else if (this.#admission !== null || isRejectedByNode(pod, this.node)) {
      this.#waitingPods.set(uid, { pod, isAtStart: isAtStart || this.#waitingPods.get(uid)?.isAtStart === true });
      this.#admission ??= this.#admitWaitingPods();
    } else this.#run(pod, isAtStart);
  }

  /** Reads the Node before it rejects a pod, because the Node's watch may lag behind the pods' (kubernetes#134445). */
  async #admitWaitingPods(): Promise<void> {
    while (this.#waitingPods.size > 0) {
      // A pod that arrives during the read may need a later one.
      const uids = [...this.#waitingPods.keys()];
      await this.#statusManager.refresh();
      for (const uid of uids) {
        const waiting = this.#waitingPods.get(uid);
        this.#waitingPods.delete(uid);
        try {
          if (waiting !== undefined) this.#run(waiting.pod, waiting.isAtStart);
        } catch (error) {
          this.#context.log.error("failed to admit a pod", { pod: uid, error: String(error) });
        }
      }
    }
    this.#admission = null;
  }

  /** Shows a pod's worker what a list has returned. Returns false if the pod needs a new one. */
  podRelisted(pod: Readonly<PodObject>, listVersion: string): boolean {
    const uid = pod.metadata?.uid ?? "";
    const worker = isMirrorPod(pod)
      ? this.#workers.values().find((each) => each.apiUid === uid)
      : this.#workers.get(uid);
    return worker?.relisted(pod, listVersion) ?? false;
  }

  /** Replaces the set of static pods. One that has the name of a component's pod takes its place. */
  staticPodsChanged(pods: readonly Readonly<PodObject>[]): void {
    this.#manifestPods = pods;
    this.#static.set([...this.components?.pods ?? [], ...pods]);
  }

  /** Emits a Warning event on the Node, for problems that do not belong to a pod. */
  warn(reason: string, message: string): void {
    this.#events.event(referenceTo(nodes, this.#statusManager.node), "Warning", reason, message);
  }

  #run(pod: Readonly<PodObject>, isAtStart = false): PodWorker {
    const worker = new PodWorker(this.#context, pod, (done) => {
      this.#workers.delete(done);
      this.#static.ended(done);
      const returned = this.#returnedPods.get(done);
      if (this.#returnedPods.delete(done) && returned !== undefined) this.#run(returned);
    });
    const rejection = isNewPod(pod) || isAtStart ? this.#checkAdmission(worker) : null;
    worker.startAfter([...this.#workers.values()].flatMap(({ preemption }) => preemption ?? []));
    this.#workers.set(worker.uid, worker);
    const parseError = podParseError(pod);
    if (rejection !== null) worker.reject(rejection.reason, rejection.message);
    else if (parseError !== null) {
      this.recordEvent(pod, "Warning", "FailedValidation", `cannot read the pod: ${parseError}`);
    }
    this.shutdown.added(worker);
    worker.poke();
    return worker;
  }

  podDeleted(pod: Readonly<PodObject>): void {
    this.#returnedPods.delete(pod.metadata?.uid ?? "");
    this.#waitingPods.delete(pod.metadata?.uid ?? "");
    if (isMirrorPod(pod)) return this.#static.mirrorDeleted(pod);
    this.#workers.get(pod.metadata?.uid ?? "")?.remove();
  }

  /** Removes orphaned pods left by an earlier kubelet. Call it only after the pod informer has synced. */
  async removeLeftovers(): Promise<void> {
    // A pod that waits for its admission has no worker yet, but may have containers.
    await this.untilAdmitted();
    if (this.#isStopped) return;
    const orphans = (await this.runtime.listPodSandboxes()).filter(({ podUid }) => !this.#workers.has(podUid));
    // Removing a pod kills whatever this fails to stop.
    await Promise.allSettled(orphans.map(async ({ podUid }) => {
      const running = (await this.runtime.listContainers(podUid)).filter(({ state }) => state === "running");
      await Promise.all(running.map(({ id }) => this.runtime.stopContainer(id, minimumGraceSeconds * 1000)));
    }));
    for (const sandbox of orphans) {
      if (this.#workers.has(sandbox.podUid)) continue;
      this.#context.log.info("cleaning up an orphaned pod", { pod: sandbox.name, uid: sandbox.podUid });
      await removePod(sandbox.podUid, this.#context).catch((error) => {
        this.warn("FailedKillPod", `failed to clean up orphaned pod ${sandbox.namespace}/${sandbox.name}: ${error}`);
      });
    }
  }

  /** Starts refreshing stale volumes, independently per pod, so that a hung driver cannot let others' tokens expire. */
  refreshVolumes(hasClockStepped: boolean): void {
    const { volumes, nodeName, hostIP, allocatable, log } = this.#context;
    if (hasClockStepped) volumes.expireCredentials();
    for (const { pod, uid, apiUid, observed } of this.#validWorkers()) {
      // A pod without a sandbox, as after a reboot, sets up its volumes itself.
      if (currentSandbox(observed) === undefined) continue;
      const ends = apiUid === null || isPodTerminal(pod) || pod.metadata?.deletionTimestamp !== undefined;
      if (ends || this.#refreshing.has(uid) || !volumes.isStale(pod)) continue;
      this.#refreshing.add(uid);
      volumes.setUp(pod, { podIP: pod.status?.podIP ?? "", nodeName, hostIP, allocatable })
        .catch((error) => log.warn("failed to refresh volume", { pod: uid, error: String(error) }))
        .finally(() => this.#refreshing.delete(uid));
    }
  }

  /** Brings the pods' resolv.conf files up to date with the host's. */
  async followHostDns(): Promise<void> {
    await this.#context.files?.followHostDns(() =>
      this.#validWorkers().flatMap(({ pod, observed }) =>
        observed.sandboxes.map(({ attempt }) => [pod, attempt] as const)
      )
    );
  }

  /** Resolves when no pod waits for a read of the Node any more, or the agent has stopped. */
  async untilAdmitted(): Promise<void> {
    await this.#admission;
  }

  hasPod(uid: string): boolean {
    return this.#workers.has(uid);
  }

  get node(): Readonly<Node> {
    return this.#statusManager.node;
  }

  recordEvent(pod: Readonly<Pod>, type: "Normal" | "Warning", reason: string, message: string): void {
    this.#events.event(referenceTo(pods, pod), type, reason, message);
  }

  #checkAdmission(worker: PodWorker): Rejection | null {
    const { pod } = worker;
    if (isPodTerminal(pod) || pod.metadata?.deletionTimestamp !== undefined) return null;
    const isNew = isNewPod(pod);
    const unexpected = (why: unknown) => ({
      reason: "UnexpectedAdmissionError",
      message: `cannot read the pod: ${why}`,
    });
    if (isNew && this.shutdown.rejection !== null && !isStaticPod(pod)) return this.shutdown.rejection;
    if (podParseError(pod) !== null) return isNew ? unexpected(podParseError(pod)) : null;
    try {
      return admitPod(worker.admitted ?? pod, {
        node: this.#statusManager.node,
        // Whether upstream's kubelet has seen a pressure when it admits its running pods is a race.
        pressures: isNew ? this.#eviction?.pressures ?? [] : [],
        others: this.#admitted(),
        evict: (victim, failure) => this.#workers.get(victim.metadata?.uid ?? "")?.preempt(failure),
      });
    } catch (error) {
      return unexpected(error);
    }
  }

  /** Returns the workers whose pod spec can be parsed, for operations that iterate over all pods. */
  #validWorkers(): PodWorker[] {
    return [...this.#workers.values()].filter(({ pod }) => podParseError(pod) === null);
  }

  #evictable(): EvictablePod[] {
    const isRunning = ({ containers }: ObservedPod) => containers.some(({ state }) => state === "running");
    const left = this.#validWorkers().filter(({ pod, observed }) =>
      !isPodTerminal(pod) && pod.metadata?.deletionTimestamp === undefined && isRunning(observed)
    );
    return left.map((worker) => ({
      pod: worker.pod,
      evict: (failure) => worker.evict(failure),
      isGone: () => !isRunning(worker.observed),
    }));
  }

  /** Frees disk space: first the files of pods that have ended, then unused images. */
  async #reclaimDisk(isEnough: () => Promise<boolean>): Promise<void> {
    for (const worker of [...this.#workers.values()]) {
      await worker.clear().catch((error) => {
        this.#context.log.warn("failed to clean up a terminated pod", { pod: worker.uid, error: String(error) });
      });
    }
    await this.#images?.reclaim(isEnough);
  }

  pods(): Readonly<PodObject>[] {
    return [...this.#workers.values()].map((worker) => worker.pod);
  }

  probeMetrics(): string {
    return probeMetrics(this.#workers.values());
  }

  /** Yields each pod as its last step observed it. */
  *observed(): Iterable<Readonly<ObservedPod>> {
    for (const worker of this.#workers.values()) yield worker.observed;
  }

  /** Returns the pods that have a ready sandbox. */
  running(): PodOnNode[] {
    return this.#validWorkers().flatMap(({ pod, observed }) => {
      const sandbox = currentSandbox(observed);
      return sandbox === undefined ? [] : [{ pod, sandbox, containers: observed.containers }];
    });
  }

  findPod(namespace: string, name: string): Readonly<PodObject> | undefined {
    return this.pods().find((pod) => pod.metadata?.namespace === namespace && pod.metadata.name === name);
  }

  /** Yields the images that pods need, also for containers that have not started yet and for image volumes. */
  *#wantedImages(): Iterable<string> {
    for (const { spec } of this.#admitted()) {
      for (const { image = "" } of [...spec?.initContainers ?? [], ...spec?.containers ?? []]) yield image;
      for (const { image } of spec?.volumes ?? []) if (image?.reference !== undefined) yield image.reference;
    }
  }

  #admitted(): Readonly<Pod>[] {
    return this.#validWorkers().flatMap(({ admitted }) => admitted ?? []);
  }
}
