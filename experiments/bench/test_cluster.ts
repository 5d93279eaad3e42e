/** Builds the objects of a cluster's dump, and runs `bench --virtual` on them. */
import type { Node, Pod, PodSpec } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { must } from "../../base/assert.ts";
import { runBench } from "../bench_command.ts";
import type { CapacityAnswer } from "../model/answer_types.ts";
import { hostLabel, zoneLabel } from "../objects/shapes.ts";
import type { BenchReport } from "./report/types.ts";
import type { BenchOptions } from "./setup.ts";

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

export function answerIn({ report }: BenchOutcome): CapacityAnswer {
  return must(report.capacity[0], "a question was answered");
}

export interface BenchOutcome {
  readonly report: BenchReport;
  /** The name and the node, or "", of each row of pods.csv. */
  readonly placed: readonly (readonly [name: string, node: string])[];
  readonly html: string;
}

/** @param files the other files, whose paths `options` gets */
export async function benchOn(
  objects: readonly object[],
  options: BenchOptions | ((directory: string) => BenchOptions) = {},
  files: Readonly<Record<string, string | readonly object[]>> = {},
): Promise<BenchOutcome> {
  const directory = await Deno.makeTempDir();
  try {
    for (const [name, content] of Object.entries({ "in.yaml": objects, ...files })) {
      const text = typeof content === "string" ? content : content.map((each) => JSON.stringify(each)).join("\n---\n");
      await Deno.writeTextFile(`${directory}/${name}`, text);
    }
    const own = typeof options === "function" ? options(directory) : options;
    const report = await runBench(
      { input: `${directory}/in.yaml`, virtual: true, out: `${directory}/out`, ...own },
      { signal: new AbortController().signal, onStatus() {}, onFinished() {} },
    );
    const rows = (await Deno.readTextFile(`${directory}/out/pods.csv`)).trim().split("\n").slice(1);
    const placed = rows.map((row) => row.split(",")).map((cells) => [cells[1] ?? "", cells[5] ?? ""] as const);
    return { report, placed, html: await Deno.readTextFile(`${directory}/out/report.html`) };
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}
