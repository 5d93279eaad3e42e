/** Generates the dump of a cluster in three zones, whose workloads differ in kind, size and probes. A few are weak. */
import type { PodSpec } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { type Prng, prng } from "../../base/prng.ts";
import { pick } from "../../tests/kit/random.ts";
import { digest, metadataOf, node, pod, podSpec } from "./dump.ts";

export interface ClusterSize {
  readonly nodes: number;
  readonly pods: number;
}

const zoneLabel = "topology.kubernetes.io/zone";
const driver = "ebs.csi.aws.com";
const daemonSets = ["logs", "proxy", "metrics"];
const weaknesses = ["one replica", "one node", "budget of zero", "one zone", "no probe"] as const;
const claimSpec = {
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage: "8Gi" } },
  storageClassName: "disk",
};

interface Workload {
  readonly kind: "DaemonSet" | "Deployment" | "StatefulSet";
  readonly app: string;
  readonly namespace: string;
  readonly number: number;
  /** The index of each pod's node. */
  readonly places: readonly number[];
  readonly weakness?: typeof weaknesses[number] | undefined;
}

/** @param weakPeriod one in this many workloads has a weakness */
export function variedDump({ nodes, pods }: ClusterSize, { seed = 1, weakPeriod = 25 } = {}): KubeObject[] {
  const random = prng(seed);
  const dump = new Dump(nodes, random);
  const everywhere = Array.from({ length: nodes }, (_, i) => i);
  dump.add("storage.k8s.io/v1 StorageClass", "disk", {}, {
    provisioner: driver,
    volumeBindingMode: "WaitForFirstConsumer",
  });
  dump.add("v1 Namespace", "kube-system", {}, {});
  for (const app of daemonSets) {
    dump.addWorkload({ kind: "DaemonSet", app, namespace: "kube-system", number: 0, places: everywhere });
  }
  const placement = new Placement(nodes, random);
  for (let number = 0, left = pods - nodes * daemonSets.length; left > 0; number++) {
    const namespace = `team-${Math.floor(number / 20)}`;
    if (number % 20 === 0) dump.add("v1 Namespace", namespace, {}, {});
    const weakness = number % weakPeriod === 0
      ? weaknesses[(seed + number / weakPeriod) % weaknesses.length]
      : undefined;
    const kind = random.int(7) === 0 ? "StatefulSet" : "Deployment";
    const usual = pick(random, kind === "StatefulSet" ? [3, 3, 5] : [2, 2, 3, 3, 3, 4, 6, 9, 12, 30]);
    const replicas = Math.min(left, nodes - 1, weakness === undefined ? usual : weakness === "one replica" ? 1 : 2);
    dump.addWorkload({
      kind,
      app: `app-${number}`,
      namespace,
      number,
      weakness,
      places: placement.place(replicas, weakness),
    });
    left -= replicas;
  }
  return dump.objects;
}

/** Fills the nodes evenly, but at random, so that no two have the same workloads. */
class Placement {
  readonly #nodes: { index: number; pods: number }[];
  readonly #random: Prng;

  constructor(nodes: number, random: Prng) {
    this.#nodes = Array.from({ length: nodes }, (_, index) => ({ index, pods: 0 }));
    this.#random = random;
  }

  place(replicas: number, weakness: Workload["weakness"]): number[] {
    const places: number[] = [];
    const firstZone = this.#random.int(3);
    for (let i = 0; i < replicas; i++) {
      const zone = (firstZone + (weakness === "one zone" ? 0 : i)) % 3;
      const allowed = this.#nodes.filter(({ index }) => places.includes(index) === (weakness === "one node" && i > 0));
      const inZone = allowed.filter(({ index }) => index % 3 === zone);
      const emptiest = Array.from({ length: 3 }, () => pick(this.#random, inZone.length > 0 ? inZone : allowed))
        .reduce((a, b) => b.pods < a.pods ? b : a);
      emptiest.pods++;
      places.push(emptiest.index);
    }
    return places;
  }
}

class Dump {
  readonly objects: KubeObject[];
  readonly #random: Prng;

  constructor(nodes: number, random: Prng) {
    this.objects = Array.from({ length: nodes }, (_, i) => node(i));
    this.#random = random;
  }

  /** Returns the metadata by which another object names this one as its controller. @param type such as `v1 Service` */
  add(type: string, name: string, more: object, fields: object): object {
    const [apiVersion = "", kind = ""] = type.split(" ");
    const metadata = metadataOf(name, this.objects.length, more);
    this.objects.push({ apiVersion, kind, metadata, ...fields });
    return { ownerReferences: [{ apiVersion, kind, name, uid: metadata.uid, controller: true }] };
  }

  addWorkload(workload: Workload): void {
    const { kind, app, namespace, number, places } = workload;
    const change = randomChange(this.#random, workload);
    const replicas = places.length;
    const fieldsOf = (labels: object) => ({
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec: change(podSpec(app, number)) },
        ...kind !== "DaemonSet" && { replicas },
        ...kind === "StatefulSet" &&
          { serviceName: app, volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claimSpec }] },
      },
      status: kind === "DaemonSet"
        ? { desiredNumberScheduled: replicas, numberReady: replicas }
        : { replicas, readyReplicas: replicas },
    });
    const labels = { app, ...kind === "Deployment" && { "pod-template-hash": digest(number) } };
    const outermost = this.add(`apps/v1 ${kind}`, app, { namespace }, fieldsOf({ app }));
    const owner = kind === "Deployment"
      ? this.add(
        "apps/v1 ReplicaSet",
        `${app}-${digest(number)}`,
        { namespace, labels, ...outermost },
        fieldsOf(labels),
      )
      : outermost;
    places.forEach((place, i) => {
      const name = kind === "StatefulSet" ? `${app}-${i}` : undefined;
      const disks = name === undefined ? [] : [{ name: "data", persistentVolumeClaim: { claimName: `data-${name}` } }];
      for (const disk of disks) this.#addDisk(workload, disk.persistentVolumeClaim.claimName, place);
      const vary = (spec: PodSpec) => ({ ...change(spec), volumes: [...disks, ...spec.volumes ?? []] });
      this.objects.push(pod({ ...workload, labels, owner, vary }, this.objects.length, `node-${place}`, name));
    });
    if (kind === "DaemonSet") return;
    const ports = [{ port: 80, protocol: "TCP", targetPort: 8080 }];
    const spec = { ports, selector: { app }, ...kind === "StatefulSet" && { clusterIP: "None" } };
    if (kind === "StatefulSet" || number % 7 < 6) this.add("v1 Service", app, { namespace }, { spec });
    if (workload.weakness !== "one node") this.#addBudget(workload);
  }

  #addBudget({ app, namespace, places: { length }, weakness }: Workload): void {
    const allowed = weakness === "budget of zero" ? 0 : Math.ceil(length / 5);
    this.add("policy/v1 PodDisruptionBudget", app, { namespace, generation: 1 }, {
      spec: { maxUnavailable: allowed, selector: { matchLabels: { app } } },
      status: {
        currentHealthy: length,
        desiredHealthy: length - allowed,
        disruptionsAllowed: allowed,
        expectedPods: length,
        observedGeneration: 1,
      },
    });
  }

  #addDisk({ namespace }: Workload, name: string, place: number): void {
    const volumeName = `pvc-${digest(this.objects.length)}`;
    const matchExpressions = [{
      key: zoneLabel,
      operator: "In",
      values: [this.objects[place]?.metadata?.labels?.[zoneLabel]],
    }];
    const status = { phase: "Bound" };
    const annotations = { "pv.kubernetes.io/bind-completed": "yes" };
    this.add("v1 PersistentVolumeClaim", name, { namespace, annotations }, {
      spec: { ...claimSpec, volumeName },
      status,
    });
    const { resources, ...shared } = claimSpec;
    const spec = {
      ...shared,
      capacity: resources.requests,
      claimRef: { kind: "PersistentVolumeClaim", name, namespace, uid: this.objects.at(-1)?.metadata?.uid },
      csi: { driver, volumeHandle: volumeName },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    };
    this.add("v1 PersistentVolume", volumeName, {}, { spec, status });
  }
}

/** Returns a function that gives a pod the workload's own probes, hook, requests and spread. */
function randomChange(random: Prng, { kind, app, weakness }: Workload): (spec: PodSpec) => PodSpec {
  const handler = pick(random, [{ httpGet: { path: "/healthz", port: 8080 } }, { tcpSocket: { port: 8080 } }]);
  const times = { periodSeconds: pick(random, [2, 5, 10, 15]), initialDelaySeconds: pick(random, [0, 0, 5, 10, 30]) };
  const own = {
    ...weakness !== "no probe" && { readinessProbe: { ...handler, ...times } },
    ...random.int(5) === 0 && { startupProbe: { ...handler, periodSeconds: 5, failureThreshold: 30 } },
    lifecycle: { preStop: { sleep: { seconds: pick(random, [3, 5, 10]) } } },
    resources: { requests: { cpu: `${50 + 50 * random.int(9)}m`, memory: `${128 << random.int(5)}Mi` } },
  };
  const labelSelector = { matchLabels: { app } };
  const topologySpreadConstraints = [zoneLabel, "kubernetes.io/hostname"]
    .map((topologyKey) => ({ labelSelector, maxSkew: 1, topologyKey, whenUnsatisfiable: "ScheduleAnyway" }));
  const isSpread = kind !== "DaemonSet" && weakness !== "one node" && weakness !== "one zone";
  return ({ affinity, containers, ...spec }) => ({
    ...spec,
    ...isSpread && { topologySpreadConstraints, ...affinity && { affinity } },
    containers: containers.map(({ readinessProbe: _probe, ...container }) => ({ ...container, ...own })),
  });
}
