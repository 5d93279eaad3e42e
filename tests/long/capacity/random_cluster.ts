/** Generates the nodes and workloads of a cluster, and an application to add to it. */
import type { Node, PodSpec } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import type { Prng } from "../../../base/prng.ts";
import { apart, hostLabel, zoneLabel } from "../../kit/objects.ts";
import { pick } from "../../kit/random.ts";

export const poolLabel = "eks.amazonaws.com/nodegroup";
export const namespaces = ["shop", "staging"] as const;
export const priorities = { low: -10, high: 1_000 } as const;

const zones = ["zone-a", "zone-b", "zone-c"];
const pools: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  general: { cpu: "3920m", memory: "15000Mi" },
  large: { cpu: "7910m", memory: "30500Mi" },
  gpu: { cpu: "7910m", memory: "30500Mi", "nvidia.com/gpu": "2" },
};

export function nodeOf(name: string, pool: string, zone: string): Node {
  const labels = { [hostLabel]: name, [zoneLabel]: zone, [poolLabel]: pool, "kubernetes.io/os": "linux" };
  const allocatable = { pods: "29", ...pools[pool] };
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name, labels },
    spec: { taints: pool === "gpu" ? [{ key: "nvidia.com/gpu", effect: "NoSchedule" }] : [] },
    status: { capacity: allocatable, allocatable, conditions: [{ type: "Ready", status: "True" }] },
  };
}

/** @param spare further general nodes, for workloads that are not generated */
export function randomNodes(random: Prng, spare: number): Node[] {
  const counts = { general: spare + 4 + random.int(6), large: 1 + random.int(3), gpu: 1 + random.int(3) };
  return Object.entries(counts).flatMap(([pool, count]) =>
    Array.from({ length: count }, (_, i) => nodeOf(`${pool}-${i}`, pool, zones[i % zones.length] ?? ""))
  );
}

function randomPodSpec(random: Prng, app: string, priorityClassName: string): PodSpec {
  const labelSelector = { matchLabels: { app } };
  const spread = { maxSkew: 1, topologyKey: zoneLabel, whenUnsatisfiable: "DoNotSchedule", labelSelector };
  const requests = {
    cpu: pick(random, ["250m", "500m", "1", "1500m", "2"]),
    memory: pick(random, ["256Mi", "1Gi", "4Gi"]),
  };
  const container = { name: "c", image: "app", resources: { requests } };
  const withGpu = { ...container, resources: { requests, limits: { "nvidia.com/gpu": "1" } } };
  const constraints = pick<Partial<PodSpec>>(random, [
    {},
    {},
    {},
    apart(app, hostLabel),
    apart(app, zoneLabel),
    { topologySpreadConstraints: [spread] },
    { topologySpreadConstraints: [{ ...spread, nodeTaintsPolicy: "Honor", minDomains: 3 }] },
    { nodeSelector: { [poolLabel]: "large" } },
    { nodeSelector: { [zoneLabel]: pick(random, zones) } },
    { hostNetwork: true, containers: [{ ...container, ports: [{ containerPort: 8_443 }] }] },
    { tolerations: [{ key: "nvidia.com/gpu", operator: "Exists" }], containers: [withGpu] },
  ]);
  return { containers: [container], ...priorityClassName && { priorityClassName }, ...constraints };
}

function workloadOf(kind: string, namespace: string, name: string, pod: PodSpec, more: object): KubeObject {
  const template = { metadata: { labels: { app: name } }, spec: pod };
  const spec = { selector: { matchLabels: { app: name } }, template, ...more };
  const workload = { apiVersion: "apps/v1", kind, metadata: { namespace, name }, spec };
  return workload;
}

function randomWorkload(random: Prng, namespace: string, name: string, priority: string): KubeObject {
  const pod = randomPodSpec(random, name, priority);
  if (random.int(4) > 0) return workloadOf("Deployment", namespace, name, pod, { replicas: 1 + random.int(6) });
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  return workloadOf("StatefulSet", namespace, name, pod, {
    replicas: 1 + random.int(3),
    podManagementPolicy: pick(random, ["OrderedReady", "Parallel"]),
    volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
  });
}

/** The same names occur in both namespaces. */
export function randomWorkloads(random: Prng): KubeObject[] {
  const containers = [{ name: "c", image: "agent", resources: { requests: { cpu: "200m", memory: "200Mi" } } }];
  const agent = { containers, priorityClassName: "system-node-critical", tolerations: [{ operator: "Exists" }] };
  return [
    workloadOf("DaemonSet", "shop", "agent", agent, {}),
    ...namespaces.flatMap((namespace) =>
      Array.from(
        { length: 3 + random.int(4) },
        (_, i) => randomWorkload(random, namespace, `app${i}`, pick(random, ["", "", "low"])),
      )
    ),
  ];
}

export function randomApplication(random: Prng): KubeObject[] {
  const priority = pick(random, ["", "high"]);
  return Array.from({ length: 1 + random.int(3) }, (_, i) => randomWorkload(random, "shop", `new${i}`, priority));
}

/** Returns a label selector, as kubectl takes it. */
export function randomLoss(random: Prng): string {
  return pick(random, [
    ...zones.map((zone) => `${zoneLabel}=${zone}`),
    `${poolLabel}=large`,
    `${hostLabel} in (general-0,general-1)`,
  ]);
}

/** Returns a node that holds `count` pods, and by default has more CPU and memory than they need. */
export function nodeForPods(name: string, count: number, cpu = 9_999): KubeObject {
  const allocatable = { cpu: `${cpu}`, memory: "9999Gi", pods: `${count}` };
  const node = nodeOf(name, "general", "a");
  node.status = { ...node.status, allocatable, capacity: allocatable };
  return node;
}
