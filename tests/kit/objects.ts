/** Builds small objects for dumps and manifests. They have only the fields that most tests need. */
import { stringify } from "yaml";
import type { Node, Pod, PodSpec } from "../../api/gen/types.ts";
import { asRecord, getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";

export const hostLabel = "kubernetes.io/hostname";
export const zoneLabel = "topology.kubernetes.io/zone";

/** The object is not validated, so that it needs only the fields that a test is about. */
export function objectOf(apiVersion: string, kind: string, name: string, fields: object = {}): KubeObject {
  return { apiVersion, kind, ...fields, metadata: { name, ...asRecord(getPath(fields, "metadata")) } };
}

export interface NodeShape {
  readonly zone?: string;
  readonly pool?: string;
  readonly cpu?: number;
  readonly spec?: Node["spec"];
}

export function node(name: string, { zone = "a", pool = "main", cpu = 8, spec = {} }: NodeShape = {}): Node {
  const labels = { [hostLabel]: name, [zoneLabel]: zone, "example.com/pool": pool };
  const allocatable = { cpu: `${cpu}`, memory: "32Gi", pods: "110" };
  return { apiVersion: "v1", kind: "Node", metadata: { name, labels }, spec, status: { allocatable } };
}

/** Returns `count` nodes named n0, n1 and so on, which are dealt to the zones a, b and c in turn. */
export function zonedNodes(count: number): Node[] {
  return Array.from({ length: count }, (_, i) => node(`n${i}`, { zone: "abc".charAt(i % 3) }));
}

export function requesting(cpu: number, more: Partial<PodSpec> = {}): PodSpec {
  return { containers: [{ name: "c", image: "app", resources: { requests: { cpu: `${cpu}` } } }], ...more };
}

export function apart(app: string, topologyKey: string): Partial<PodSpec> {
  const term = { labelSelector: { matchLabels: { app } }, topologyKey };
  return { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } };
}

/** @param key `name` or `namespace/name` @param more fields of its `spec` */
export function workload(kind: string, key: string, replicas: number, spec: PodSpec, more: object = {}): KubeObject {
  const [name = "", namespace = "default"] = key.split("/").reverse();
  const template = { metadata: { labels: { app: name } }, spec };
  const count = kind === "DaemonSet" ? {} : { replicas };
  const object = {
    apiVersion: "apps/v1",
    kind,
    metadata: { name, namespace },
    spec: { ...count, selector: { matchLabels: { app: name } }, template, ...more },
  };
  return object;
}

/** Returns a pod for each of the nodes, where "" is a pending one, as a dump shows those of a workload. */
export function podsOf(kind: string, name: string, nodeNames: readonly string[], spec: PodSpec): Pod[] {
  const isDeployment = kind === "Deployment";
  const owner = {
    apiVersion: "apps/v1",
    kind: isDeployment ? "ReplicaSet" : kind,
    name: isDeployment ? `${name}-abc` : name,
    uid: `uid-${name}`,
    controller: true,
  };
  const labels = { app: name, ...isDeployment && { "pod-template-hash": "abc" } };
  return nodeNames.map((nodeName, i) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: `${name}-${i}`, namespace: "default", labels, ...kind !== "Pod" && { ownerReferences: [owner] } },
    spec: { ...spec, ...nodeName && { nodeName } },
    status: nodeName ? { phase: "Running", conditions: [{ type: "Ready", status: "True" }] } : { phase: "Pending" },
  }));
}

/** Returns a claim and its volume, which only the nodes of a zone can use. */
export function zonalClaim(name: string, zone: string): object[] {
  const required = { nodeSelectorTerms: [{ matchExpressions: [{ key: zoneLabel, operator: "In", values: [zone] }] }] };
  return [
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name }, spec: { volumeName: name } },
    { apiVersion: "v1", kind: "PersistentVolume", metadata: { name }, spec: { nodeAffinity: { required } } },
  ];
}

/** @param pod fields of the pod's spec */
export function deployment(
  name: string,
  pod: object = {},
  { namespace, replicas }: { readonly namespace?: string; readonly replicas?: number } = {},
): Record<string, unknown> {
  const labels = { app: name };
  const spec = { containers: [{ name: "c", image: "sauropod.dev/echo:1" }], ...pod };
  return {
    apiVersion: "apps/v1",
    kind: "Deployment",
    metadata: { name, namespace },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

/** Kubernetes reads YAML 1.1, so a string such as `yes` gets quotes. */
export function manifestText(objects: readonly object[]): string {
  return objects.map((each) => stringify(each, { aliasDuplicateObjects: false, compat: "yaml-1.1" })).join("---\n");
}
