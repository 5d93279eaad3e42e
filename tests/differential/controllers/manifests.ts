/** Short manifests, without `apiVersion` and namespace. Each takes fields that are laid over its spec. */
import type { Json } from "../../../api/json_value.ts";
import { type Behaviour, slowToStopSeconds } from "./kubelet.ts";

export const slowToStop = { terminationGracePeriodSeconds: slowToStopSeconds };
export const labels = { app: "web" };
export const selector = { matchLabels: labels };
export const hold = { finalizers: ["example.com/hold"] };
export const release = { metadata: { finalizers: null } };
export const terminating = { metadata: { deletionTimestamp: true } };
export const running = { status: { phase: "Running" } };
export const staying = { ...running, metadata: { deletionTimestamp: null } };
export const zoneLabel = "topology.kubernetes.io/zone";

/** The tag makes templates differ. */
export type Image = Behaviour | `${Behaviour}:${number}`;

/** On one node unless `fields` say otherwise: among equal nodes a scheduler chooses at random. */
export function podSpec(image: Image = "ready", fields: Json = {}, container: Json = {}): Json {
  return { containers: [{ name: "main", image, ...container }], ...on("a"), ...fields };
}

export function on(zone: string): Json {
  return { nodeSelector: { [zoneLabel]: zone } };
}

export function template(image: Image = "ready", fields: Json = {}, container: Json = {}): Json {
  return { metadata: { labels }, spec: podSpec(image, fields, container) };
}

/** A patch that gives a workload another template. */
export function withImage(image: Image, spec: Json = {}): Json {
  return { spec: { template: { spec: { containers: [{ name: "main", image }] } }, ...spec } };
}

export function object(kind: string, name: string, fields: Json = {}, metadata: Json = {}): Json {
  return { kind, metadata: { name, ...metadata }, ...fields };
}

export function pod(name: string, spec: Json = podSpec(), metadata: Json = {}): Json {
  return object("Pod", name, { spec }, { labels, ...metadata });
}

function workload(kind: string, defaults: Json = {}): (spec?: Json, metadata?: Json) => Json {
  return (spec, metadata) =>
    object(kind, "web", { spec: { selector, template: template(), ...defaults, ...spec } }, metadata);
}

export const deployment = workload("Deployment");
export const replicaSet = workload("ReplicaSet");
export const replicationController = workload("ReplicationController", { selector: labels });
export const statefulSet = workload("StatefulSet", { serviceName: "web" });
export const daemonSet = workload("DaemonSet");

export function jobSpec(image: Image, spec: Json = {}, podFields: Json = {}): Json {
  return { template: template(image, { restartPolicy: "Never", ...podFields }), ...spec };
}

export function job(image: Image, spec: Json = {}, podFields: Json = {}): Json {
  return object("Job", "work", { spec: jobSpec(image, spec, podFields) });
}

export function service(spec: Json = {}, metadata: Json = {}): Json {
  return object("Service", "web", { spec: { selector: labels, ports: [{ port: 80 }], ...spec } }, metadata);
}

export function quota(hard: Json, spec: Json = {}, name = "quota"): Json {
  return object("ResourceQuota", name, { spec: { hard, ...spec } });
}

export function claimSpec(spec: Json = {}): Json {
  const resources = { requests: { storage: "1Gi" } };
  return { accessModes: ["ReadWriteOnce"], storageClassName: "$NS-class", resources, ...spec };
}

export function claim(name: string, spec: Json = {}): Json {
  return object("PersistentVolumeClaim", name, { spec: claimSpec(spec) });
}

export function volume(name: string, storage = "1Gi", fields: Json = {}): Json {
  const spec = { accessModes: ["ReadWriteOnce"], storageClassName: "$NS-class", capacity: { storage } };
  const csi = { driver: "example.com", volumeHandle: `$NS-${name}` };
  return object("PersistentVolume", `$NS-${name}`, { spec: { ...spec, csi, ...fields } });
}

export function ownedBy(kind: string, name: string, fields: Json = {}): Json {
  return { apiVersion: "v1", kind, name, uid: `$UID(${kind}/${name})`, ...fields };
}

export function node(name: string, nodeLabels: Json, spec: Json = {}, resources: Json = {}): Json {
  const capacity = { cpu: "1000", memory: "1000Gi", "ephemeral-storage": "1Ti", pods: "1000", ...resources };
  const status = { capacity, allocatable: capacity, conditions: [{ type: "Ready", status: "True" }] };
  return object("Node", name, { spec, status }, { labels: { "kubernetes.io/hostname": name, ...nodeLabels } });
}

/** A node for this scenario's pods alone: those with `onOwnNodes`. In a zone of its own, since zones limit evictions. */
export function ownNode(name: string, nodeLabels: Json = {}, spec: Json = {}): Json {
  return node(`$NS-${name}`, { scenario: "$NS", [zoneLabel]: `$NS-${name}`, ...nodeLabels }, spec);
}

export const onOwnNodes = { nodeSelector: { scenario: "$NS" } };

/** One node in each of the zones a, b and c; c's is tainted. Each has two `example.com/NAMESPACE` for each scenario. */
export function sharedNodes(namespaces: readonly string[]): Json[] {
  const resources = Object.fromEntries(namespaces.map((namespace) => [`example.com/${namespace}`, "2"]));
  const taints = [{ key: "dedicated", value: "db", effect: "NoSchedule" }];
  return ["a", "b", "c"].map((zone) =>
    node(`node-${zone}`, { [zoneLabel]: zone }, zone === "c" ? { taints } : {}, resources)
  );
}
