/** Kubernetes's own control plane with nodes, in which this process plays the kubelets and the storage drivers. */
import type { Deployment, PersistentVolumeClaim, Pod, VolumeAttachment } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { isPodTerminal, podCondition } from "../../../api/pods.ts";
import * as resources from "../../../api/resources.ts";
import { must } from "../../../base/assert.ts";
import {
  createInformer,
  type Informer,
  type InformerHandlers,
  isConflict,
  keyOf,
  nullIfNotFound,
  type RestClient,
} from "../../../client/mod.ts";
import { cliPlatform } from "../../../cluster/mod.ts";
import { resourceOfKind } from "../../../experiments/bench/input/workload.ts";
import { mapLimit } from "../../../platform/async/mod.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { startUpstream, type Upstream } from "../upstream.ts";
import { RealStorage } from "./real_storage.ts";

/** These are the kinds that the manual tells users to dump, without the admission policies, which a test adds. */
const dumpedKinds =
  "nodes,ns,pods,deploy,rs,sts,ds,rc,jobs,hpa,svc,sa,pdb,pvc,pv,sc,csinodes,csidrivers,csistoragecapacities,pc,runtimeclasses,limits,quota";

/** The kinds that `clear` deletes. Owners come first, so that they make nothing again. */
const clearedResources = [
  resources.deployments,
  resources.statefulSets,
  resources.daemonSets,
  resources.replicaSets,
  resources.podDisruptionBudgets,
  resources.persistentVolumeClaims,
  resources.persistentVolumes,
  resources.nodes,
];

/** The scheduler's back-off and its poll for bound volumes each take a second, in which nothing is written. */
const defaultQuietMs = 1_400;

const graceMs = 300;

/** A pod with this label succeeds as soon as it starts. */
export const finishesLabel = "example.com/finishes";

interface StartOptions {
  /** Whether ServiceAccounts, quotas, namespaces' node selectors and autoscalers are in force. */
  readonly admits?: boolean;
  /** Whether the attach-detach controller runs. */
  readonly attaches?: boolean;
  readonly apiServerFlags?: readonly string[];
}

export interface SettleOptions {
  /** In these namespaces, a pod may wait for its volume for good, and a Deployment for its ReplicaSet. */
  readonly mayStick?: ReadonlySet<string>;
  readonly quietMs?: number;
  /** Returns the state to which the kubelet brings a new pod. By default every pod becomes ready. */
  readonly stateOf?: (pod: Pod) => "ready" | "unready" | "pending";
  /** A further controller, which runs after each change. */
  readonly reconcile?: (pods: readonly Pod[]) => Promise<void>;
}

export class RealCluster implements AsyncDisposable {
  readonly client: RestClient;
  readonly #upstream: Upstream;
  readonly #storage: RealStorage;
  readonly #pods: Informer<Pod>;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #deployments: Informer<Deployment>;
  readonly #attachments: Informer<VolumeAttachment>;

  private constructor(upstream: Upstream) {
    this.#upstream = upstream;
    this.client = upstream.client;
    this.#storage = new RealStorage(this.client);
    this.#pods = this.#watch(resources.pods);
    this.#claims = this.#watch(resources.persistentVolumeClaims);
    this.#deployments = this.#watch(resources.deployments);
    this.#attachments = this.#watch(resources.volumeAttachments);
  }

  #watch<T extends KubeObject>(info: resources.ResourceInfo): Informer<T> {
    const informer = createInformer<T>(this.client, info, {}, cliPlatform());
    informer.start();
    return informer;
  }

  static async start(
    { admits = false, attaches = false, apiServerFlags = [] }: StartOptions = {},
  ): Promise<RealCluster> {
    const plugins = admits
      ? ["--disable-admission-plugins=TaintNodesByCondition", "--enable-admission-plugins=PodNodeSelector"]
      : ["--disable-admission-plugins=TaintNodesByCondition,ServiceAccount"];
    const upstream = await startUpstream({
      apiServerFlags: [...plugins, "--enable-priority-and-fairness=false", ...apiServerFlags],
    });
    const controllers = [
      "deployment,replicaset,replicationcontroller,statefulset,daemonset,disruption,persistentvolume-binder,pvc-protection,pv-protection",
      ...admits ? ["job,serviceaccount,resourcequota,ephemeral-volume,horizontalpodautoscaling,garbagecollector"] : [],
      ...attaches ? ["attachdetach"] : [],
    ];
    upstream.startControllerManager([
      `--controllers=${controllers}`,
      "--horizontal-pod-autoscaler-sync-period=500ms",
      // A binding that fails on a conflict is tried again only after this period, which is 15 s by default.
      "--pvclaimbinder-sync-period=2s",
      // The attach-detach controller creates this directory, by default under /usr.
      `--flex-volume-plugin-dir=${upstream.kubeconfig}.plugins`,
    ]);
    await upstream.startScheduler({ podMaxBackoffSeconds: 1 });
    return new RealCluster(upstream);
  }

  get kubeconfig(): string {
    return this.#upstream.kubeconfig;
  }

  async kubectl(...args: string[]): Promise<string> {
    const { kubeconfig } = this.#upstream;
    const flags = [`--kubeconfig=${kubeconfig}`, `--cache-dir=${kubeconfig}.cache`];
    const { success, stdout, stderr } = await new Deno.Command("kubectl", { args: [...flags, ...args] }).output();
    if (!success) throw new Error(`kubectl ${args.join(" ")}: ${new TextDecoder().decode(stderr)}`);
    return new TextDecoder().decode(stdout);
  }

  async create(objects: readonly KubeObject[]): Promise<void> {
    await Promise.all(
      objects.map((each) => this.client.create(must(resourceOfKind(each.kind), "it is built in"), each)),
    );
  }

  dump(format = "yaml", ...furtherKinds: string[]): Promise<string> {
    return this.kubectl("get", [dumpedKinds, ...furtherKinds].join(), "-A", "--show-managed-fields", "-o", format);
  }

  async pods(): Promise<readonly Pod[]> {
    return (await this.client.list<Pod>(resources.pods)).items;
  }

  subscribeToPods(handlers: InformerHandlers<Pod>): void {
    this.#pods.subscribe(handlers);
  }

  async scale(info: resources.ResourceInfo, { metadata }: KubeObject, replicas: number): Promise<void> {
    const { name = "", namespace = "" } = metadata ?? {};
    await this.client.patch(info, { name, namespace }, "merge", { spec: { replicas } });
  }

  /** Deletes nodes and then their pods, as the garbage collector of pods would after a minute. */
  async removeNodes(labelSelector: string): Promise<void> {
    const names = new Set((await this.client.list(resources.nodes, { labelSelector })).items.map(keyOf));
    await this.client.deleteCollection(resources.nodes, { labelSelector });
    const orphans = (await this.pods()).filter(({ spec }) => names.has(spec?.nodeName ?? ""));
    await Promise.all(orphans.map((pod) => this.#end(pod)));
  }

  /** Deletes all nodes, workloads and volumes. */
  async clear(): Promise<void> {
    await until(async () => {
      let found = 0;
      for (const info of [...clearedResources, resources.pods]) {
        const { items } = await this.client.list(info);
        found += items.length;
        await Promise.all(
          items.map(({ metadata }) =>
            this.client.delete(info, metadata?.name ?? "", metadata?.namespace, { gracePeriodSeconds: 0 }).catch(
              nullIfNotFound,
            )
          ),
        );
      }
      return found === 0;
    }, { description: "the cluster is empty", timeoutMs: 120_000, intervalMs: 200 });
  }

  /** Starts and ends pods and provisions volumes until nothing changes, and the scheduler has tried every pod. */
  async settle(
    { quietMs = defaultQuietMs, stateOf, reconcile, mayStick }: SettleOptions = {},
  ): Promise<readonly Pod[]> {
    await Promise.all([this.#pods, this.#claims, this.#deployments].map((informer) => informer.caughtUp()));
    let state = "";
    let changedAtMs = 0;
    let lastWriteAtMs = 0;
    const busy = () =>
      [...this.#pods.list().filter(isUndecided), ...this.#deployments.list().filter(isScaling)].filter(({ metadata }) =>
        !mayStick?.has(metadata?.namespace ?? "")
      );
    const description = () => {
      const [latest = {}] = [...this.#pods.list(), ...this.#claims.list()].sort((a, b) =>
        Number(b.metadata?.resourceVersion) - Number(a.metadata?.resourceVersion)
      );
      return `the cluster is quiet. The last change was of ${keyOf(latest)}. Undecided pods and scaling Deployments: ${
        busy().map(keyOf)
      }`;
    };
    return await until(async () => {
      const pods = this.#pods.list();
      const claims = this.#claims.list();
      const attachments = this.#attachments.list();
      const next = [...pods, ...claims, ...attachments].map(({ metadata }) => metadata?.resourceVersion).join();
      if (next !== state) {
        lastWriteAtMs = performance.now();
        await Promise.all([
          // Hundreds of writes at once would wait in a busy apiserver until they time out.
          mapLimit(pods, 64, (pod) => this.#runPod(pod, stateOf)),
          this.#storage.provision(claims),
          this.#storage.attach(attachments),
          reconcile?.(pods),
        ]);
      }
      if (next !== state || busy().length > 0) changedAtMs = performance.now();
      state = next;
      const terminating = pods.filter(({ metadata }) => metadata?.deletionTimestamp !== undefined);
      // A grace period outlasts the attempts of all pods that arrive together.
      if (terminating.length > 0 && performance.now() - lastWriteAtMs > graceMs) {
        await Promise.all(terminating.map((pod) => this.#end(pod)));
      }
      if (terminating.length > 0) changedAtMs = performance.now();
      return performance.now() - changedAtMs > quietMs ? pods : undefined;
    }, { description, timeoutMs: 180_000, intervalMs: 30 });
  }

  async #end({ metadata: { name = "", namespace = "", uid = "" } = {} }: Pod): Promise<void> {
    const options = { gracePeriodSeconds: 0, preconditions: { uid } };
    await this.client.delete(resources.pods, name, namespace, options).catch((error) => {
      if (!isConflict(error)) nullIfNotFound(error);
    });
  }

  /** A kubelet starts no container before the Secrets and ConfigMaps of its `envFrom` exist. */
  async hasConfiguration({ metadata, spec }: Pod): Promise<boolean> {
    for (const { secretRef, configMapRef } of spec?.containers.flatMap(({ envFrom = [] }) => envFrom) ?? []) {
      const info = secretRef === undefined ? resources.configMaps : resources.secrets;
      const { name = "" } = secretRef ?? configMapRef ?? {};
      if (await this.client.get(info, name, metadata?.namespace).catch(nullIfNotFound) === null) return false;
    }
    return true;
  }

  awaitsAttachment(pod: Pod): Promise<boolean> {
    return this.#storage.awaitsAttachment(pod, this.#attachments.list());
  }

  async #runPod(pod: Pod, stateOf: SettleOptions["stateOf"]): Promise<void> {
    const { name = "", namespace = "", deletionTimestamp, resourceVersion } = pod.metadata ?? {};
    if (deletionTimestamp !== undefined || !pod.spec?.nodeName || pod.status?.phase !== "Pending") return;
    const state = stateOf?.(pod) ?? "ready";
    if (state === "pending" || !await this.hasConfiguration(pod)) return;
    if (await this.awaitsAttachment(pod)) return;
    const startTime = new Date().toISOString().replace(/\.\d+/, "");
    const status = pod.metadata?.labels?.[finishesLabel]
      ? { phase: "Succeeded", startTime }
      : { phase: "Running", startTime, conditions: [{ type: "Ready", status: state === "ready" ? "True" : "False" }] };
    const patch = { metadata: { resourceVersion }, status };
    await this.client.patch(resources.pods, { name, namespace, subresource: "status" }, "strategic", patch).catch(
      (error) => {
        if (!isConflict(error)) nullIfNotFound(error);
      },
    );
  }

  [Symbol.asyncDispose](): PromiseLike<void> {
    for (const informer of [this.#pods, this.#claims, this.#deployments, this.#attachments]) informer.stop();
    return this.#upstream[Symbol.asyncDispose]();
  }
}

function isScaling({ metadata, spec, status }: Deployment): boolean {
  if (status?.conditions?.some(({ type, reason }) => type === "ReplicaFailure" || reason === "ReplicaSetCreateError")) {
    return false;
  }
  const { observedGeneration, replicas = 0, updatedReplicas = 0, unavailableReplicas = 0 } = status ?? {};
  // A rollout whose extra pod finds no node keeps that pod and the old ones for good.
  const awaitsExtraPod = replicas > (spec?.replicas ?? 1) && updatedReplicas < replicas && unavailableReplicas > 0;
  return observedGeneration !== metadata?.generation || replicas !== spec?.replicas && !awaitsExtraPod;
}

function isUndecided(pod: Pod): boolean {
  if (pod.spec?.nodeName || isPodTerminal(pod) || pod.spec?.schedulerName !== "default-scheduler") return false;
  return podCondition(pod, "PodScheduled") === undefined || Boolean(pod.status?.nominatedNodeName);
}
