/** Draws the changes that users, kubelets and the volume controller make while a scheduler works. */
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod, PodSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import * as resources from "../../../api/resources.ts";
import type { Prng } from "../../../base/prng.ts";
import type { FakeApi } from "../../../client/testing.ts";
import { choose, node, pod, withRandomTerms } from "../../../scheduler/testing.ts";

export const hostLabel = "kubernetes.io/hostname";
/** No node has this many CPUs. */
export const infeasibleCpu = "9";
const zones = ["a", "b"] as const;
const nodeCounts = { mixed: [1, 2, 3], contended: [1, 1, 2], stalled: [2, 3] } as const;
const storageClassName = "local";

/**
 * A `mixed` history has every kind of change. In a `contended` one, pods of rising priority compete for one or two nodes
 * while their victims are slow to end, so that pods wait for what only a nomination holds. It is short, because a later
 * event may wake a pod and so hide that an earlier one did not. A `stalled` one is contended on more nodes, which are
 * tainted, cordoned and moved between zones, and its victims never end. Its nodes are not shrunk or deleted, because
 * kube-scheduler too then waits for the victims.
 */
export type HistoryKind = "mixed" | "contended" | "stalled";

export class Events {
  /** The number of times that `next` is to be called. */
  readonly count: number;
  readonly #kind: HistoryKind;
  readonly #api: FakeApi;
  readonly #random: Prng;
  readonly #note: (line: string) => void;
  #names = 0;
  #topPriority = 0;
  /** This constraint keeps contenders apart. Each has a plugin of its own that decides which events wake a pod. */
  #exclusive: "port" | "anti-affinity" | undefined;

  constructor(kind: HistoryKind, api: FakeApi, random: Prng, note: (line: string) => void) {
    this.count = kind === "mixed" ? 40 : 4 + random.int(7);
    this.#kind = kind;
    this.#api = api;
    this.#random = random;
    this.#note = note;
  }

  async begin(): Promise<void> {
    const fields = { provisioner: "kubernetes.io/no-provisioner", volumeBindingMode: "WaitForFirstConsumer" };
    await this.#create(resources.storageClasses, { metadata: { name: storageClassName }, ...fields });
    for (const name of ["default", "other"]) await this.#create(resources.namespaces, { metadata: { name } });
    const nodeCount = choose(this.#random, nodeCounts[this.#kind]);
    for (let i = 0; i < nodeCount; i++) await this.#addNode();
    if (this.#kind === "mixed") return;
    // The nodes start full, so that the first large contender already has to preempt.
    for (const { metadata: { name: nodeName = "" } = {}, status } of this.#api.objects<Node>(resources.nodes)) {
      const requests = { cpu: `${status?.allocatable?.["cpu"]}` };
      await this.#create(resources.pods, pod(`p${this.#names++}`, { requests, spec: { nodeName, priority: 0 } }));
    }
  }

  async next(): Promise<void> {
    if (this.#kind === "stalled") return await (this.#random.int(2) === 0 ? this.#changeNode() : this.#addContender());
    if (this.#kind === "contended" && this.#random.int(8) > 0) return await this.#addContender();
    const draw = this.#random.int(20);
    if (draw < 10) await this.#addPod();
    else if (draw < 15) await this.#changePod();
    else if (draw < 18) await this.#changeNode();
    else if (draw < 19) await this.#addVolume();
    else await this.#addNode();
  }

  /** Ends some terminating pods, and binds some reserved volumes. Returns whether any were waiting. */
  async catchUp(): Promise<boolean> {
    const ending = this.#api.objects<Pod>(resources.pods)
      .filter(({ metadata }) => metadata?.deletionTimestamp && this.#kind !== "stalled");
    const reserved = this.#api.objects<PersistentVolume>(resources.persistentVolumes)
      .filter(({ spec, status }) => spec?.claimRef !== undefined && status?.phase !== "Bound");
    for (const each of ending) if (this.#random.int(3) === 0) await this.#delete(resources.pods, each, 0);
    for (const volume of reserved.filter(() => this.#random.int(3) === 0)) {
      const { namespace = "", name = "" } = volume.spec?.claimRef ?? {};
      const bound = { status: { phase: "Bound" } };
      await this.#patch(resources.persistentVolumes, volume, bound, "status");
      const claim = { metadata: { namespace, name } };
      await this.#patch(resources.persistentVolumeClaims, claim, { spec: { volumeName: volume.metadata?.name } });
      await this.#patch(resources.persistentVolumeClaims, claim, bound, "status");
    }
    return ending.length + reserved.length > 0;
  }

  #any<T extends KubeObject>(info: resources.ResourceInfo): T | undefined {
    const all = this.#api.objects<T>(info);
    return all[this.#random.int(Math.max(1, all.length))];
  }

  async #create(info: resources.ResourceInfo, object: KubeObject): Promise<void> {
    this.#note(`create ${info.kind} ${JSON.stringify(object)}`);
    await this.#api.client.create(info, object);
  }

  async #patch(info: resources.ResourceInfo, { metadata }: KubeObject, patch: object, subresource = ""): Promise<void> {
    const { name = "", namespace = "" } = metadata ?? {};
    this.#note(`patch ${info.kind} ${name} ${JSON.stringify(patch)}`);
    await this.#api.client.patch(info, { name, namespace, ...subresource && { subresource } }, "merge", patch);
  }

  async #delete(info: resources.ResourceInfo, { metadata }: KubeObject, gracePeriodSeconds: number): Promise<void> {
    this.#note(`delete ${info.kind} ${metadata?.name} in ${gracePeriodSeconds} s`);
    await this.#api.client.delete(info, metadata?.name ?? "", metadata?.namespace, { gracePeriodSeconds });
  }

  #addNode(): Promise<void> {
    const options = {
      allocatable: { cpu: choose(this.#random, ["2", "4"]) },
      labels: { zone: choose(this.#random, zones) },
    };
    return this.#create(resources.nodes, node(`n${this.#names++}`, options));
  }

  async #changeNode(): Promise<void> {
    const random = this.#random;
    const chosen = this.#any<Node>(resources.nodes);
    if (chosen === undefined) return;
    const draw = this.#kind === "stalled" ? 2 : random.int(6);
    if (draw === 0) return await this.#delete(resources.nodes, chosen, 0);
    if (draw === 1) {
      return await this.#patch(
        resources.nodes,
        chosen,
        { status: { allocatable: { cpu: `${2 + random.int(4)}` } } },
        "status",
      );
    }
    const patch = choose<object>(random, [
      { spec: { taints: chosen.spec?.taints === undefined ? [{ key: "t", effect: "NoSchedule" }] : null } },
      { spec: { unschedulable: !chosen.spec?.unschedulable } },
      { metadata: { labels: { zone: choose(random, zones) } } },
    ]);
    await this.#patch(resources.nodes, chosen, patch);
  }

  /** @param claimRef the claim for which an administrator has reserved it */
  async #addVolume(claimRef?: object): Promise<void> {
    const values = [this.#any(resources.nodes)?.metadata?.name ?? "none"];
    const volume: PersistentVolume = {
      metadata: { name: `v${this.#names++}` },
      spec: {
        storageClassName,
        capacity: { storage: "1Gi" },
        accessModes: ["ReadWriteOnce", "ReadWriteOncePod"],
        nodeAffinity: {
          required: { nodeSelectorTerms: [{ matchExpressions: [{ key: hostLabel, operator: "In", values }] }] },
        },
        ...claimRef && { claimRef },
      },
      status: { phase: "Available" },
    };
    await this.#create(resources.persistentVolumes, volume);
  }

  async #claimIn(namespace: string): Promise<string> {
    const present = this.#any(resources.persistentVolumeClaims)?.metadata;
    if (present?.namespace === namespace && this.#random.int(2) === 0) return present.name ?? "";
    const name = `c${this.#names++}`;
    const accessModes = [choose(this.#random, ["ReadWriteOnce", "ReadWriteOncePod"])];
    const claim: PersistentVolumeClaim = {
      metadata: { namespace, name },
      spec: { storageClassName, accessModes, resources: { requests: { storage: "1Gi" } } },
    };
    await this.#create(resources.persistentVolumeClaims, claim);
    const draw = this.#random.int(3);
    if (draw > 0) await this.#addVolume(draw === 1 ? { namespace, name } : undefined);
    return name;
  }

  async #addPod(): Promise<void> {
    const random = this.#random;
    const ports = random.int(4) === 0 ? [{ containerPort: 80, hostPort: 80 }] : [];
    const spec: Partial<PodSpec> = {
      priority: random.int(4),
      containers: [{ name: "c", ports, resources: { requests: { cpu: `${1 + random.int(3)}` } } }],
      ...random.int(6) === 0 && { nodeSelector: { zone: choose(random, zones) } },
      ...random.int(4) === 0 && { tolerations: [{ operator: "Exists" }] },
      ...random.int(8) === 0 && { preemptionPolicy: "Never" },
    };
    const plain = pod(`p${this.#names++}`, { spec, labels: { app: `app${random.int(3)}` } });
    const made = random.int(2) === 0 ? plain : withRandomTerms(random, plain);
    delete made.metadata?.deletionTimestamp;
    if (random.int(5) === 0 && made.spec !== undefined) {
      const claimName = await this.#claimIn(made.metadata?.namespace ?? "");
      made.spec.volumes = [{ name: "v", persistentVolumeClaim: { claimName } }];
    }
    await this.#create(resources.pods, made);
  }

  /** Adds a pod that needs a whole node and outranks all before it, or one that needs no CPU and mostly outranks few. */
  async #addContender(): Promise<void> {
    const random = this.#random;
    const isLarge = random.int(3) > 0;
    const nodeCpu = Number(this.#any<Node>(resources.nodes)?.status?.allocatable?.["cpu"] ?? 1);
    const requests = { cpu: `${isLarge ? nodeCpu : 0}` };
    this.#exclusive ??= choose(random, ["port", "anti-affinity"] as const);
    const exclusive = isLarge && random.int(2) === 0 ? "nothing" : this.#exclusive;
    const ports = exclusive === "port" ? [{ containerPort: 80, hostPort: 80 }] : [];
    const labels = { app: exclusive };
    const apart = [{ labelSelector: { matchLabels: labels }, topologyKey: hostLabel }];
    const spec: Partial<PodSpec> = {
      priority: isLarge || random.int(4) === 0 ? ++this.#topPriority : random.int(2),
      containers: [{ name: "c", ports, resources: { requests } }],
      ...exclusive === "anti-affinity" &&
        { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart } } },
    };
    await this.#create(resources.pods, pod(`p${this.#names++}`, { spec, labels }));
  }

  async #changePod(): Promise<void> {
    const random = this.#random;
    const chosen = this.#any<Pod>(resources.pods);
    const draw = random.int(6);
    if (chosen === undefined) return;
    if (draw === 0) {
      return await this.#patch(resources.pods, chosen, { metadata: { labels: { app: `app${random.int(3)}` } } });
    }
    if (draw < 3) return await this.#delete(resources.pods, chosen, choose(random, [0, 30]));
    if (!chosen.spec?.nodeName) return;
    if (draw === 3) return await this.#patch(resources.pods, chosen, { status: { phase: "Succeeded" } }, "status");
    await this.#resize(chosen);
  }

  /** Asks for a smaller or an impossible size, or else lets the kubelet finish the last resize. */
  async #resize(chosen: Pod): Promise<void> {
    const [container] = chosen.spec?.containers ?? [];
    const statusWith = (requests: object = {}, conditions: object[] = []) => (
      {
        status: {
          conditions,
          containerStatuses: [{ name: "c", resources: { requests }, allocatedResources: requests }],
        },
      }
    );
    if (container?.resources?.requests?.["cpu"] === infeasibleCpu) return;
    if (chosen.status?.conditions?.some(({ type }) => type === "PodResizeInProgress")) {
      return await this.#patch(resources.pods, chosen, statusWith(container?.resources?.requests), "status");
    }
    const isInfeasible = this.#random.int(3) === 0;
    const condition = isInfeasible
      ? { type: "PodResizePending", reason: "Infeasible" }
      : { type: "PodResizeInProgress" };
    const status = statusWith(container?.resources?.requests, [{ ...condition, status: "True" }]);
    await this.#patch(resources.pods, chosen, status, "status");
    const containers = [{ ...container, resources: { requests: { cpu: isInfeasible ? infeasibleCpu : "0" } } }];
    await this.#patch(resources.pods, chosen, { spec: { containers } });
  }
}
