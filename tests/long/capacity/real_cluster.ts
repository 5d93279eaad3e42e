/** Kubernetes's own control plane with nodes and zonal disks, in which this process plays the kubelets and the CSI driver. */
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod } from "../../../api/gen/types.ts";
import { isPodTerminal, podCondition } from "../../../api/pods.ts";
import * as resources from "../../../api/resources.ts";
import { bindingAnnotations } from "../../../api/volume_binding.ts";
import { isAlreadyExists, nullIfNotFound, type RestClient } from "../../../client/mod.ts";
import { until } from "../../../platform/deno/test_wait.ts";
import { startUpstream, type Upstream } from "../upstream.ts";

export const zoneLabel = "topology.kubernetes.io/zone";
export const diskDriver = "disks.example.com";

/** The kinds that the manual tells users to dump. */
export const dumpedKinds = "nodes,namespaces,pods,deploy,rs,sts,ds,jobs,svc,pdb,pvc,pv,sc,csinodes,priorityclasses," +
  "runtimeclasses,limitranges,resourcequotas";

/** The scheduler's back-off and its poll for bound volumes each take a second, in which nothing is written. */
const quietMs = 1_600;

export class RealCluster implements AsyncDisposable {
  readonly client: RestClient;
  readonly kubeconfig: string;
  readonly #upstream: Upstream;

  private constructor(upstream: Upstream) {
    this.#upstream = upstream;
    this.client = upstream.client;
    this.kubeconfig = upstream.kubeconfig;
  }

  /** @param scheduler fields of the KubeSchedulerConfiguration */
  static async start(scheduler: object = {}): Promise<RealCluster> {
    const upstream = await startUpstream({ apiServerFlags: ["--disable-admission-plugins=TaintNodesByCondition"] });
    // No node sends heartbeats, and no driver attaches volumes.
    upstream.startControllerManager(["--controllers=*,-nodelifecycle,-attachdetach"]);
    await upstream.startScheduler({ podMaxBackoffSeconds: 1, percentageOfNodesToScore: 100, ...scheduler });
    return new RealCluster(upstream);
  }

  async kubectl(args: readonly string[], input = ""): Promise<string> {
    const cache = `--cache-dir=${this.kubeconfig}.cache`;
    const child = new Deno.Command("kubectl", {
      args: [`--kubeconfig=${this.kubeconfig}`, cache, ...args],
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    const [{ success, stdout, stderr }] = await Promise.all([
      child.output(),
      new Blob([input]).stream().pipeTo(child.stdin),
    ]);
    if (!success) throw new Error(`kubectl ${args.join(" ")}: ${new TextDecoder().decode(stderr)}`);
    return new TextDecoder().decode(stdout);
  }

  async create(objects: readonly object[]): Promise<void> {
    const list = JSON.stringify({ apiVersion: "v1", kind: "List", items: objects });
    await this.kubectl(["create", "--validate=false", "-f", "-"], list);
  }

  dump(): Promise<string> {
    return this.kubectl(["get", dumpedKinds, "-A", "-o", "yaml"]);
  }

  async pods(): Promise<readonly Pod[]> {
    return (await this.client.list<Pod>(resources.pods)).items;
  }

  /** Starts and ends pods and provisions volumes until nothing changes, and the scheduler has tried every pod. */
  async settle(): Promise<readonly Pod[]> {
    let state = "";
    let changedAtMs = 0;
    return await until(async () => {
      const pods = await this.pods();
      const claims = (await this.client.list<PersistentVolumeClaim>(resources.persistentVolumeClaims)).items;
      await Promise.all([...pods.map((pod) => this.#runPod(pod)), ...claims.map((claim) => this.#provision(claim))]);
      const next = [...pods, ...claims].map(({ metadata }) => metadata?.resourceVersion).join();
      if (next !== state || pods.some(isUndecided)) changedAtMs = performance.now();
      state = next;
      return performance.now() - changedAtMs > quietMs ? pods : undefined;
    }, { description: "the cluster is quiet", timeoutMs: 180_000, intervalMs: 150 });
  }

  async #runPod(pod: Pod): Promise<void> {
    const { name = "", namespace = "", deletionTimestamp, ownerReferences } = pod.metadata ?? {};
    if (deletionTimestamp !== undefined) {
      await this.client.delete(resources.pods, name, namespace, { gracePeriodSeconds: 0 }).catch(nullIfNotFound);
    } else if (pod.spec?.nodeName && pod.status?.phase === "Pending") {
      const isJob = ownerReferences?.[0]?.kind === "Job";
      const status = {
        phase: isJob ? "Succeeded" : "Running",
        startTime: new Date().toISOString().replace(/\.\d+/, ""),
        conditions: [{ type: "Ready", status: isJob ? "False" : "True" }],
      };
      await this.client.patch(resources.pods, { name, namespace, subresource: "status" }, "strategic", { status })
        .catch(nullIfNotFound);
    }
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
    return this.#upstream[Symbol.asyncDispose]();
  }
}

function isUndecided(pod: Pod): boolean {
  if (pod.spec?.nodeName || isPodTerminal(pod) || pod.spec?.schedulerName !== "default-scheduler") return false;
  return podCondition(pod, "PodScheduled") === undefined || Boolean(pod.status?.nominatedNodeName);
}
