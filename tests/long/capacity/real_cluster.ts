/** Kubernetes's own control plane with nodes and zonal disks, in which this process plays the kubelets and the CSI driver. */
import type { Deployment, Node, PersistentVolume, PersistentVolumeClaim, Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { isPodTerminal, podCondition } from "../../../api/pods.ts";
import * as resources from "../../../api/resources.ts";
import { bindingAnnotations } from "../../../api/volume_binding.ts";
import { must } from "../../../base/assert.ts";
import {
  createInformer,
  type Informer,
  isAlreadyExists,
  isConflict,
  keyOf,
  nullIfNotFound,
  type RestClient,
} from "../../../client/mod.ts";
import { cliPlatform } from "../../../cluster/mod.ts";
import { resourceOfKind } from "../../../experiments/bench/input/workload.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { startUpstream, type Upstream } from "../upstream.ts";

export const zoneLabel = "topology.kubernetes.io/zone";
export const diskDriver = "disks.example.com";

/** These are the kinds that the manual tells users to dump. */
const dumpedKinds =
  "nodes,ns,pods,deploy,rs,sts,ds,jobs,svc,pdb,pvc,pv,sc,csinodes,csidrivers,csistoragecapacities,pc,runtimeclasses,limits,quota";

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

export class RealCluster implements AsyncDisposable {
  readonly client: RestClient;
  readonly #upstream: Upstream;
  readonly #pods: Informer<Pod>;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #deployments: Informer<Deployment>;

  private constructor(upstream: Upstream) {
    this.#upstream = upstream;
    this.client = upstream.client;
    this.#pods = this.#watch(resources.pods);
    this.#claims = this.#watch(resources.persistentVolumeClaims);
    this.#deployments = this.#watch(resources.deployments);
  }

  #watch<T extends KubeObject>(info: resources.ResourceInfo): Informer<T> {
    const informer = createInformer<T>(this.client, info, {}, cliPlatform());
    informer.start();
    return informer;
  }

  static async start(): Promise<RealCluster> {
    const disabled = "--disable-admission-plugins=TaintNodesByCondition,ServiceAccount";
    const upstream = await startUpstream({ apiServerFlags: [disabled, "--enable-priority-and-fairness=false"] });
    const controllers = "deployment,replicaset,statefulset,daemonset,disruption,persistentvolume-binder";
    upstream.startControllerManager([`--controllers=${controllers},pvc-protection,pv-protection`]);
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

  dump(): Promise<string> {
    return this.kubectl("get", dumpedKinds, "-A", "-o", "yaml");
  }

  async pods(): Promise<readonly Pod[]> {
    return (await this.client.list<Pod>(resources.pods)).items;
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
  async settle({ quietMs = defaultQuietMs } = {}): Promise<readonly Pod[]> {
    await Promise.all([this.#pods, this.#claims, this.#deployments].map((informer) => informer.caughtUp()));
    let state = "";
    let changedAtMs = 0;
    let lastWriteAtMs = 0;
    return await until(async () => {
      const pods = this.#pods.list();
      const claims = this.#claims.list();
      const next = [...pods, ...claims].map(({ metadata }) => metadata?.resourceVersion).join();
      if (next !== state) {
        lastWriteAtMs = performance.now();
        await Promise.all([...pods.map((pod) => this.#runPod(pod)), ...claims.map((claim) => this.#provision(claim))]);
      }
      if (next !== state || pods.some(isUndecided) || this.#deployments.list().some(isScaling)) {
        changedAtMs = performance.now();
      }
      state = next;
      const terminating = pods.filter(({ metadata }) => metadata?.deletionTimestamp !== undefined);
      // A grace period outlasts the attempts of all pods that arrive together.
      if (terminating.length > 0 && performance.now() - lastWriteAtMs > graceMs) {
        await Promise.all(terminating.map((pod) => this.#end(pod)));
      }
      if (terminating.length > 0) changedAtMs = performance.now();
      return performance.now() - changedAtMs > quietMs ? pods : undefined;
    }, { description: "the cluster is quiet", timeoutMs: 180_000, intervalMs: 30 });
  }

  async #end({ metadata: { name = "", namespace = "", uid = "" } = {} }: Pod): Promise<void> {
    const options = { gracePeriodSeconds: 0, preconditions: { uid } };
    await this.client.delete(resources.pods, name, namespace, options).catch((error) => {
      if (!isConflict(error)) nullIfNotFound(error);
    });
  }

  async #runPod(pod: Pod): Promise<void> {
    const { name = "", namespace = "", deletionTimestamp, resourceVersion } = pod.metadata ?? {};
    if (deletionTimestamp !== undefined || !pod.spec?.nodeName || pod.status?.phase !== "Pending") return;
    const startTime = new Date().toISOString().replace(/\.\d+/, "");
    const status = { phase: "Running", startTime, conditions: [{ type: "Ready", status: "True" }] };
    const patch = { metadata: { resourceVersion }, status };
    await this.client.patch(resources.pods, { name, namespace, subresource: "status" }, "strategic", patch).catch(
      (error) => {
        if (!isConflict(error)) nullIfNotFound(error);
      },
    );
  }

  async #provision({ metadata, spec }: PersistentVolumeClaim): Promise<void> {
    const { name = "", namespace = "", uid = "", annotations } = metadata ?? {};
    const selected = annotations?.[bindingAnnotations.selectedNode];
    if (selected === undefined || spec?.volumeName) return;
    const node = await this.client.get<Node>(resources.nodes, selected).catch(nullIfNotFound);
    if (node === null) return;
    const matchExpressions = [{ key: zoneLabel, operator: "In", values: [node.metadata?.labels?.[zoneLabel] ?? ""] }];
    await this.client.create<PersistentVolume>(resources.persistentVolumes, {
      metadata: { name: `pvc-${uid}` },
      spec: {
        accessModes: spec?.accessModes ?? [],
        capacity: spec?.resources?.requests ?? {},
        storageClassName: spec?.storageClassName ?? "",
        claimRef: { apiVersion: "v1", kind: "PersistentVolumeClaim", name, namespace, uid },
        csi: { driver: diskDriver, volumeHandle: uid },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
      },
    }).catch((error) => {
      if (!isAlreadyExists(error)) throw error;
    });
  }

  [Symbol.asyncDispose](): PromiseLike<void> {
    for (const informer of [this.#pods, this.#claims, this.#deployments]) informer.stop();
    return this.#upstream[Symbol.asyncDispose]();
  }
}

function isScaling({ metadata, spec, status }: Deployment): boolean {
  return status?.observedGeneration !== metadata?.generation || (status?.replicas ?? 0) !== spec?.replicas;
}

function isUndecided(pod: Pod): boolean {
  if (pod.spec?.nodeName || isPodTerminal(pod) || pod.spec?.schedulerName !== "default-scheduler") return false;
  return podCondition(pod, "PodScheduled") === undefined || Boolean(pod.status?.nominatedNodeName);
}
