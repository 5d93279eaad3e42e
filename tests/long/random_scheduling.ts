/** Random clusters, pods, devices and claims that a real apiserver takes. */
import type { Device, DeviceClaim, ExactDeviceRequest, Node, Pod, PodSpec } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import type { Prng } from "../../base/prng.ts";
import { tieBreakAnnotation } from "../../scheduler/core/placement.ts";
import { choose, randomNode, randomPod, withRandomTerms } from "../../scheduler/testing.ts";
import { nameLabel } from "./scheduling_clusters.ts";
import type { UpstreamVersion } from "./upstream.ts";

const driver = "gpu.example.com";

/** The objects that exist before the scheduler starts, and the pods that it then gets one by one. */
export interface RandomCluster {
  readonly objects: readonly KubeObject[];
  readonly pods: readonly Pod[];
}

const namespaces = ["default", "other", "team"] as const;
const apps = ["app0", "app1", "app2"] as const;
const images = ["small:1", "medium:1", "large:latest"] as const;
const ownerKinds = { app0: "ReplicaSet", app1: "StatefulSet", app2: "ReplicationController" } as const;

/** Returns a cluster that becomes full, so that the later pods preempt others or fit nowhere. */
export function clusterWithWorkloads(random: Prng, version: UpstreamVersion): RandomCluster {
  const priorityClass = (name: string, value: number, preemptionPolicy = "PreemptLowerPriority") => ({
    apiVersion: "scheduling.k8s.io/v1",
    kind: "PriorityClass",
    metadata: { name },
    value,
    preemptionPolicy,
  });
  const objects = [
    ...namespaces.slice(1).map(namespaceNamed),
    priorityClass("low", -10),
    priorityClass("medium", 100),
    priorityClass("high", 1_000),
    priorityClass("patient", 500, "Never"),
    ...Array.from({ length: 8 + random.int(10) }, (_, i) => nodeWithImages(random, `n${i}`)),
    ...namespaces.flatMap((namespace) => apps.flatMap((app) => objectsOfApp(random, namespace, app))),
  ];
  return { objects, pods: Array.from({ length: 200 }, (_, i) => workloadPod(random, i, version)) };
}

/** Returns a cluster in which a third of the pods claim devices. */
export function clusterWithDevices(random: Prng): RandomCluster {
  const apiVersion = "resource.k8s.io/v1";
  const objects: KubeObject[] = [namespaceNamed("other")];
  const add = (kind: string, metadata: object, spec: object) => {
    const object = { apiVersion, kind, metadata, spec };
    objects.push(object);
  };
  add("DeviceClass", { name: "gpu" }, {});
  for (let i = 0; i < 24; i++) {
    const name = `n${i}`;
    objects.push(validNode(random, name));
    const sharedCounters = [{ name: "chip", counters: { cores: { value: "4" } } }];
    const pool = { name, generation: 1, resourceSliceCount: 1 };
    add("ResourceSlice", { name }, { driver, nodeName: name, pool, sharedCounters, devices: randomDevices(random) });
  }
  const pods = Array.from({ length: 300 }, (_, i) => validPod(random, `p${i}`));
  for (const { metadata = {}, spec } of pods.filter(() => random.int(3) === 0)) {
    add("ResourceClaim", metadata, { devices: randomClaim(random) });
    Object.assign(spec ?? {}, { resourceClaims: [{ name: "c", resourceClaimName: metadata.name }] });
  }
  return { objects, pods };
}

function namespaceNamed(name: string): KubeObject {
  return { apiVersion: "v1", kind: "Namespace", metadata: { name, labels: { tenant: name } } };
}

function validNode(random: Prng, name: string): Node {
  const node = randomNode(random, name);
  return { ...node, spec: { ...node.spec, taints: node.spec?.taints?.slice(0, 1) ?? [] } };
}

function nodeWithImages(random: Prng, name: string): Node {
  const node = validNode(random, name);
  const labels = { ...node.metadata?.labels };
  if (random.int(8) > 0) labels["topology.kubernetes.io/zone"] = labels["zone"] ?? "";
  if (random.int(2) === 0) labels["rack"] = `r${random.int(4)}`;
  const present = images.map((image, i) => ({ names: [image], sizeBytes: 60_000_000 * 5 ** i }))
    .filter(() => random.int(3) === 0);
  return { ...node, metadata: { name, labels }, status: { ...node.status, images: present } };
}

/** Returns an application's controller, and sometimes its Service and disruption budget. */
function objectsOfApp(random: Prng, namespace: string, app: typeof apps[number]): KubeObject[] {
  const metadata = { name: app, namespace };
  const kind = ownerKinds[app];
  const matchLabels = { app };
  const template = { metadata: { labels: matchLabels }, spec: { containers: [{ name: "c", image: "i" }] } };
  const selector = kind === "ReplicationController" ? matchLabels : { matchLabels };
  const owner = { apiVersion: apiVersionOfOwner(kind), kind, metadata, spec: { selector, template } };
  const service = { apiVersion: "v1", kind: "Service", metadata, spec: { clusterIP: "None", selector: { tier: app } } };
  const budget = {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata,
    spec: { selector: { matchLabels }, maxUnavailable: 1 },
    status: { disruptionsAllowed: random.int(2), currentHealthy: 2, desiredHealthy: 1, expectedPods: 2 },
  };
  return [owner, ...[service, budget].filter(() => random.int(2) === 0)];
}

function apiVersionOfOwner(kind: string): string {
  return kind === "ReplicationController" ? "v1" : "apps/v1";
}

function workloadPod(random: Prng, number: number, version: UpstreamVersion): Pod {
  const name = `p${number}`;
  const namespace = choose(random, ["default", ...namespaces]);
  const { spec = { containers: [] } } = validPod(random, name);
  const app = choose(random, apps);
  const kind = ownerKinds[app];
  const owner = { apiVersion: apiVersionOfOwner(kind), kind, name: app, uid: app, controller: true };
  for (const container of spec.containers) container.image = choose(random, ["i", "large", ...images]);
  // Priorities rise, so that the later pods find victims.
  const classes = random.int(200) > number
    ? ["low", "low", "medium"] as const
    : ["medium", "high", "high", "patient"] as const;
  if (random.int(4) > 0) spec.priorityClassName = choose(random, classes);
  if (random.int(4) === 0) addPodLevelRequests(random, spec, version);
  else if (random.int(6) === 0) addInitContainers(random, spec);
  for (const { podAffinityTerm } of spec.affinity?.podAffinity?.preferredDuringSchedulingIgnoredDuringExecution ?? []) {
    if (random.int(4) === 0) podAffinityTerm.namespaceSelector = { matchLabels: { tenant: "team" } };
  }
  return {
    metadata: {
      name,
      namespace,
      labels: { app, tier: choose(random, apps), [nameLabel]: name },
      annotations: { [tieBreakAnnotation]: name },
      ownerReferences: random.int(2) === 0 ? [owner] : [],
    },
    spec,
  };
}

/** Requests CPU, memory or both for the whole pod. Its two containers request less, or nothing. */
function addPodLevelRequests(random: Prng, spec: PodSpec, version: UpstreamVersion): void {
  const cpu = choose(random, ["200m", "700m", "1500m"]);
  const memory = choose(random, ["256Mi", "900Mi", "3Gi"]);
  const podLevel = choose<Record<string, string>>(random, [{ cpu }, { memory }, { cpu, memory }]);
  spec.resources = { requests: podLevel };
  spec.containers.push({ name: "second", image: "i" });
  for (const container of spec.containers) {
    const requests = choose<Record<string, string>>(random, [{}, { cpu: "50m" }, { cpu: "50m", memory: "64Mi" }]);
    // In 1.33 a container may request only the resources that its pod does.
    for (const name in requests) if (version === "1.33" && !(name in podLevel)) delete requests[name];
    container.resources = { requests };
  }
}

function addInitContainers(random: Prng, spec: PodSpec): void {
  spec.initContainers = ["first", "second"].map((name) => ({
    name,
    image: choose(random, images),
    resources: { requests: choose<Record<string, string>>(random, [{}, { cpu: "400m" }, { memory: "500Mi" }]) },
    ...random.int(2) === 0 && { restartPolicy: "Always" },
  }));
}

function validPod(random: Prng, name: string): Pod {
  const { metadata: { namespace = "", labels = {} } = {}, spec = { containers: [] } } = withRandomTerms(
    random,
    randomPod(random, name),
  );
  delete spec.priority;
  for (const { resources = {} } of spec.containers) resources.limits = resources.requests ?? {};
  const distinct = new Map(spec.topologySpreadConstraints?.map((each) => [each.topologyKey, each]));
  for (const each of distinct.values()) if (each.whenUnsatisfiable === "ScheduleAnyway") delete each.minDomains;
  if (random.int(5) === 0) {
    const iscsi = {
      targetPortal: "127.0.0.1",
      iqn: "iqn.2001-04.com.example:disk",
      lun: 0,
      readOnly: random.int(2) === 0,
    };
    spec.volumes = [{ name: "disk", iscsi }];
  }
  return {
    metadata: { name, namespace, labels },
    spec: { ...spec, topologySpreadConstraints: [...distinct.values()] },
  };
}

const requestPolicy = { default: "2Gi", validRange: { min: "2Gi", step: "2Gi" } };

/**
 * Shared devices come last, after at least one other. For the nth device of a request, 1.34.3 also checks the capacity
 * of the slice's nth device, so a shared device that is used up would block the whole node from the front of its slice.
 */
function randomDevices(random: Prng): Device[] {
  const devices = Array.from({ length: 4 + random.int(12) }, (_, i): Device => {
    const sorts = {
      whole: random.int(6) === 0 ? { taints: [{ key: "hot", effect: "NoSchedule" }] } : {},
      shared: { allowMultipleAllocations: true, capacity: { memory: { value: "8Gi", requestPolicy } } },
      partition: { consumesCounters: [{ counterSet: "chip", counters: { cores: { value: `${1 + random.int(3)}` } } }] },
    };
    const drawn = randomSort(random);
    const sort = i === 0 && drawn === "shared" ? "whole" : drawn;
    const version = `1.${random.int(12)}.0`;
    const attributes = { sort: { string: sort }, bus: { int: random.int(3) }, [`${driver}/version`]: { version } };
    return { name: `d${i}`, attributes, capacity: { memory: { value: `${8 << random.int(2)}Gi` } }, ...sorts[sort] };
  });
  return devices.sort((a, b) => Number(a.allowMultipleAllocations ?? 0) - Number(b.allowMultipleAllocations ?? 0));
}

function randomSort(random: Prng) {
  return (["shared", "partition"] as const)[random.int(4)] ?? "whole";
}

/**
 * Shared devices and partitions are alpha in 1.34, which misses allocations that exist when they meet constraints, or a
 * device is too small for the capacity that is asked for; unlike later versions it gives one request the same shared
 * device twice. So only whole devices are asked for in intricate ways.
 */
function randomClaim(random: Prng): DeviceClaim {
  const sort = randomSort(random);
  // Where all devices are wanted and those of one node break a constraint, upstream tries no other node.
  // As a second choice, 1.34 does not find "all" where that is one device which the first choice has tried.
  const isConstrained = random.int(3) === 0;
  const expressions = [
    `device.attributes["${driver}"].sort == "${sort}"`,
    `device.attributes["${driver}"].bus != 1`,
    `device.attributes["${driver}"].version.isGreaterThan(semver("1.3.0"))`,
    `device.capacity["${driver}"].memory.compareTo(quantity("16Gi")) >= 0`,
    `!("bus" in device.attributes["other.example.com"])`,
  ];
  const way = (isAlone = true): ExactDeviceRequest => ({
    deviceClassName: "gpu",
    selectors: expressions.filter((_, i) => i === 0 || random.int(4) === 0).map((expression) => ({
      cel: { expression },
    })),
    ...sort === "whole" && isAlone && !isConstrained && random.int(8) === 0
      ? { allocationMode: "All" }
      : { count: sort === "shared" ? 1 : 1 + random.int(2) },
    ...sort === "shared" && random.int(3) > 0 && { capacity: { requests: { memory: `${1 + random.int(6)}Gi` } } },
    ...random.int(3) === 0 && { tolerations: [{ key: "hot", operator: "Exists" }] },
  });
  if (sort !== "whole") return { requests: [{ name: "a", exactly: way() }] };
  return {
    requests: ["a", "b"].slice(random.int(2)).map((name) =>
      random.int(3) === 0
        ? { name, firstAvailable: ["x", "y"].map((name) => ({ name, ...way(false) })) }
        : { name, exactly: way() }
    ),
    constraints: isConstrained ? [{ matchAttribute: `${driver}/bus` }] : [],
  };
}
