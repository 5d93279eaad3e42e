import type {
  ContainerStatus,
  DaemonSet,
  Deployment,
  Endpoint,
  EndpointSlice,
  Ingress,
  Node,
  Pod,
  ReplicaSet,
  Service,
} from "../../../api/gen/types.ts";
import { matchesSelector, selectorFromLabels } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { controllerOf, isMirrorPod, isPodReady, isPodTerminal, podCondition } from "../../../api/pods.ts";
import * as resources from "../../../api/resources.ts";
import { parseTime } from "../../../api/time.ts";
import { createInformer, type Informer, type LeaseObject } from "../../../client/mod.ts";
import { delaysPackets, type FaultTable, noFaults, outagesOf, selectsPods } from "../../../cluster/host/faults/mod.ts";
import { zoneOfLabels } from "../../../cluster/model/mod.ts";
import { labelKeysOf } from "../../../controllers/informers.ts";
import type { Timer } from "../../../platform/mod.ts";
import { serviceOf } from "../../../proxy/mod.ts";
import type { ObjectName } from "../experiment_file/types.ts";
import type { PodRow } from "../recording/rows.ts";
import type { ProgramModel, Subject } from "../subjects/subject.ts";

/** The Service of the cluster's DNS. */
export const dnsService = { resource: "services", namespace: "kube-system", name: "kube-dns" } as const;

export function isDnsPod({ metadata }: Readonly<Pod>): boolean {
  return metadata?.namespace === dnsService.namespace && metadata.labels?.["k8s-app"] === dnsService.name;
}

/** This is less than the time that a new pod needs to get requests. */
const faultPollMs = 100;

/** A run's view of its cluster: a cache of its objects, and the table of faults. */
export class ClusterView implements Disposable {
  readonly nodes: Informer<Node>;
  readonly pods: Informer<Pod>;
  readonly services: Informer<Service>;
  readonly slices: Informer<EndpointSlice>;
  readonly ingresses: Informer<Ingress>;
  readonly leases: Informer<LeaseObject>;
  /** Is called when the table has changed without a step. */
  onFaultsRead: (before: FaultTable, after: FaultTable) => void = () => {};
  /** A sentence for each fault that at some time could not follow its targets. */
  readonly faultProblems = new Set<string>();
  readonly #changeListeners = new Set<() => void>();
  #faults = noFaults;
  #faultPoll: Timer | null = null;
  readonly #disposal = new AbortController();
  /** Is aborted when the view stops following the cluster. */
  readonly disposed: AbortSignal = this.#disposal.signal;
  readonly #replicaSets: Informer<ReplicaSet>;
  readonly #subject: Subject;
  readonly #informers = new Map<string, Pick<Informer<KubeObject>, "get" | "list" | "start" | "stop" | "synced">>();
  /** When each container was first seen running, by its ID, on the wall clock. */
  readonly #startedAt = new Map<string, number>();

  constructor(subject: Subject) {
    this.#subject = subject;
    this.nodes = this.#inform(resources.nodes);
    this.pods = this.#inform<Pod>(resources.pods, {
      label: ({ metadata }) => labelKeysOf(metadata?.namespace, metadata?.labels),
      controller: controllerUidsOf,
      ip: (pod) => pod.status?.podIP && !pod.spec?.hostNetwork && !isPodTerminal(pod) ? [pod.status.podIP] : [],
    });
    this.services = this.#inform(resources.services);
    this.slices = this.#inform<EndpointSlice>(resources.endpointSlices, { service: (slice) => [serviceOf(slice)] });
    this.ingresses = this.#inform(resources.ingresses);
    this.leases = this.#inform(resources.leases);
    for (const info of [resources.deployments, resources.statefulSets, resources.daemonSets]) {
      this.#inform(info);
    }
    this.#replicaSets = this.#inform<ReplicaSet>(resources.replicaSets, { controller: controllerUidsOf });
    this.pods.subscribe({
      added: (pod) => this.#noteStarts(pod),
      updated: (old, pod) => (this.#forgetStarts(old, pod), this.#noteStarts(pod)),
      deleted: (pod) => this.#forgetStarts(pod, {}),
    });
  }

  /** Calls `listener` before anything but a Lease changes, until the returned function is called. */
  beforeChange(listener: () => void): () => void {
    this.#changeListeners.add(listener);
    return () => void this.#changeListeners.delete(listener);
  }

  /** Announces a change of the view, or of something that is derived from it. */
  willChange(): void {
    for (const listener of this.#changeListeners) listener();
  }

  get programs(): ProgramModel | undefined {
    return this.#subject.simulation?.programs;
  }

  get faults(): FaultTable {
    return this.#faults;
  }

  /** A fault that selects pods changes with them, and a delay of packets may lapse, so such a table is read again. */
  set faults(table: FaultTable) {
    if (table.version !== this.#faults.version) {
      this.willChange();
      this.#faults = table;
    }
    for (const { verb, targets, intent, problem, lapse } of table.faults) {
      const words = `${verb} ${(intent?.targets ?? targets).join(" ")}`;
      if (problem !== undefined) {
        this.faultProblems.add(`${words}: It may have missed targets that changed while it lasted: ${problem}`);
      }
      if (lapse !== undefined) this.faultProblems.add(`${words}: It did not hold throughout: ${lapse}.`);
    }
    if (this.disposed.aborted || !selectsPods(table) && !table.faults.some(delaysPackets)) return;
    this.#faultPoll ??= this.#subject.platform.timers.schedule(faultPollMs, async () => {
      const read = await this.#subject.changeFaults(null).catch(() => null);
      this.#faultPoll = null;
      const before = this.#faults;
      this.faults = read !== null && read.table.version > before.version ? read.table : before;
      if (this.#faults !== before) this.onFaultsRead(before, this.#faults);
    });
  }

  #inform<T extends KubeObject>(
    info: resources.ResourceInfo,
    indexers: Record<string, (object: Readonly<T>) => string[]> = {},
  ): Informer<T> {
    // A transform is the only hook that runs before the cache changes.
    const transform = (object: T) => {
      if (info !== resources.leases) this.willChange();
      return object;
    };
    const informer = createInformer<T>(this.#subject.client, info, { indexers, transform }, this.#subject.platform);
    this.#informers.set(info.resource, informer);
    return informer;
  }

  async start(): Promise<void> {
    for (const informer of this.#informers.values()) informer.start();
    await Promise.all([...this.#informers.values()].map(({ synced }) => synced));
  }

  [Symbol.dispose](): void {
    this.#disposal.abort();
    this.#faultPoll?.cancel();
    for (const informer of this.#informers.values()) informer.stop();
  }

  #forgetStarts(old: Readonly<Pod>, now: Readonly<Pod>): void {
    for (const { containerID = "" } of statusesOf(old)) {
      if (!statusesOf(now).some((each) => each.containerID === containerID)) this.#startedAt.delete(containerID);
    }
  }

  #noteStarts(pod: Readonly<Pod>): void {
    for (const { containerID = "", state } of statusesOf(pod)) {
      if (state?.running === undefined || this.#startedAt.has(containerID)) continue;
      // A status has only whole seconds, so a start that happens during the run is timed when it is seen.
      const reported = this.pods.hasSynced ? undefined : parseTime(state.running.startedAt ?? "");
      this.#startedAt.set(containerID, reported ?? this.#subject.platform.clock.now());
    }
  }

  /** Returns since when a container has been running. A status from before its node lost power does not count. */
  runningSince(pod: Readonly<Pod>, container: string): number | undefined {
    const status = statusesOf(pod).find(({ name }) => name === container);
    const since = status?.state?.running && this.#startedAt.get(status.containerID ?? "");
    return since !== undefined && since > (this.faults.powerLostAtMs[pod.spec?.nodeName ?? ""] ?? -1)
      ? since
      : undefined;
  }

  /** Whether a node is off or paused, whatever its status still says. */
  isStopped(node: string): boolean {
    return outagesOf(this.faults, "node", "off", "paused").some(({ name }) => name === node);
  }

  get({ resource, namespace, name }: ObjectName): Readonly<KubeObject> | undefined {
    return this.#informers.get(resource)?.get(resource === "nodes" ? name : `${namespace}/${name}`);
  }

  workloads(): ObjectName[] {
    return (["deployments", "statefulsets", "daemonsets"] as const).flatMap((resource) =>
      (this.#informers.get(resource)?.list() ?? []).map(({ metadata: { namespace = "", name = "" } = {} }) => ({
        resource,
        namespace,
        name,
      }))
    );
  }

  /** Returns the endpoints in all EndpointSlices of a Service. @param key `NAMESPACE/NAME` */
  endpointsOf(key: string): Endpoint[] {
    return this.slices.byIndex("service", key).flatMap(({ endpoints }) => endpoints ?? []);
  }

  /** Returns the pod that an endpoint names, or else the one that has its address. */
  podOfEndpoint({ targetRef, addresses }: Endpoint, namespace: string): Readonly<Pod> | undefined {
    return targetRef?.name && (targetRef.kind ?? "Pod") === "Pod"
      ? this.pods.get(`${targetRef.namespace ?? namespace}/${targetRef.name}`)
      : this.pods.byIndex("ip", addresses[0] ?? "")[0];
  }

  /** Whether a Service chooses its pods itself. Otherwise a program such as Patroni writes its endpoints. */
  hasSelector(key: string): boolean {
    return Object.keys(this.services.get(key)?.spec?.selector ?? {}).length > 0;
  }

  /** Returns the pods of a Service's ready endpoints, or of all its endpoints if none is ready. */
  #podsOfEndpoints({ namespace, name }: ObjectName): Readonly<Pod>[] {
    const all = this.endpointsOf(`${namespace}/${name}`);
    const ready = all.filter(({ conditions }) => conditions?.ready !== false);
    const pods = (ready.length > 0 ? ready : all).flatMap((each) => this.podOfEndpoint(each, namespace) ?? []);
    return [...new Set(pods)].filter(({ metadata }) => metadata?.deletionTimestamp === undefined);
  }

  /** Returns a pod itself, or the pods that a Service selects or a workload controls, without terminating ones. */
  podsOf(name: ObjectName): Readonly<Pod>[] {
    const key = `${name.namespace}/${name.name}`;
    if (name.resource === "nodes") return [];
    if (name.resource === "pods") return [this.pods.get(key) ?? []].flat();
    if (name.resource === "services" && !this.hasSelector(key)) return this.#podsOfEndpoints(name);
    const pods = name.resource === "services" ? this.#selectedPodsOf(name) : this.controlledPodsOf(name);
    return pods.filter(({ metadata }) => metadata?.deletionTimestamp === undefined);
  }

  /** Returns the UIDs of a workload and of the ReplicaSets that it controls. */
  ownerUidsOf(workload: ObjectName): string[] {
    const uid = this.get(workload)?.metadata?.uid;
    if (uid === undefined) return [];
    return [uid, ...this.#replicaSets.byIndex("controller", uid).flatMap(({ metadata }) => metadata?.uid ?? [])];
  }

  /** Returns all pods of a workload, including those that are terminating. */
  controlledPodsOf(workload: ObjectName): Readonly<Pod>[] {
    return this.ownerUidsOf(workload).flatMap((uid) => this.pods.byIndex("controller", uid));
  }

  /** Returns how many pods a workload asks for. The cast is safe, because other kinds lack these fields. */
  replicasOf(name: ObjectName): number {
    const { spec, status } = (this.get(name) ?? {}) as Deployment & DaemonSet;
    return spec?.replicas ?? status?.desiredNumberScheduled ?? 0;
  }

  /** Tests only the pods with the selector's rarest label, so that a look at every Service is not quadratic. */
  #selectedPodsOf({ namespace, name }: ObjectName): Readonly<Pod>[] {
    const labels = this.services.get(`${namespace}/${name}`)?.spec?.selector ?? {};
    const selector = selectorFromLabels(labels);
    const buckets = labelKeysOf(namespace, labels).map((key) => this.pods.byIndex("label", key));
    const [candidates = []] = buckets.sort((a, b) => a.length - b.length);
    return candidates.filter(({ metadata }) => matchesSelector(selector, metadata?.labels));
  }

  zoneOf(node: string): string {
    return zoneOfLabels(this.nodes.get(node)?.metadata?.labels);
  }

  podRows(): PodRow[] {
    return this.pods.list().filter((pod) => !isMirrorPod(pod)).map((pod) => {
      const { namespace = "", name = "", labels = {}, deletionTimestamp } = pod.metadata ?? {};
      const node = pod.spec?.nodeName ?? "";
      const unschedulable = node === "" ? podCondition(pod, "PodScheduled")?.message ?? "" : "";
      const isTerminating = deletionTimestamp !== undefined;
      return {
        namespace,
        name,
        labels,
        node,
        zone: this.zoneOf(node),
        isReady: isPodReady(pod),
        isTerminating,
        unschedulable,
      };
    });
  }
}

export function statusesOf({ status }: Readonly<Pod>): ContainerStatus[] {
  return [...status?.containerStatuses ?? [], ...status?.initContainerStatuses ?? []];
}

function controllerUidsOf({ metadata }: Readonly<KubeObject>): string[] {
  const uid = controllerOf(metadata)?.uid;
  return uid === undefined ? [] : [uid];
}

export const clientLabel = "sauropod.dev/client";

export function isClientPod({ metadata }: Readonly<Pod>): boolean {
  return metadata?.labels?.[clientLabel] !== undefined;
}
