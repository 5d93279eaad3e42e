/** Builds sound manifests, into which the survey's tests plant one weakness each. */
import { survey, type SurveyOptions } from "../../../experiments/survey/of_files.ts";
import type { SurveyResult } from "../../../experiments/survey/survey.ts";
import { hostLabel, manifestText, zoneLabel } from "../../kit/objects.ts";

export const labelSelector = { matchLabels: { app: "web" } };

export function spreadOver(topologyKey: string, fields: object = {}): object {
  return { topologyKey, maxSkew: 1, whenUnsatisfiable: "ScheduleAnyway", labelSelector, ...fields };
}

export interface Changes {
  readonly kind?: "Deployment" | "StatefulSet" | "DaemonSet";
  readonly spec?: object;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly pod?: object;
  readonly container?: object;
}

/** Returns two replicas that are spread over zones, with a probe and a preStop hook. */
export function web({ kind = "Deployment", spec, labels, annotations, pod, container }: Changes = {}): object {
  const server = {
    name: "server",
    image: "sauropod.dev/echo:1",
    ports: [{ name: "http", containerPort: 8080 }],
    readinessProbe: { httpGet: { path: "/healthz", port: "http" }, periodSeconds: 2 },
    lifecycle: { preStop: { sleep: { seconds: 2 } } },
    ...container,
  };
  const template = {
    metadata: { labels: labels ?? labelSelector.matchLabels, annotations },
    spec: { topologySpreadConstraints: [spreadOver(zoneLabel)], containers: [server], ...pod },
  };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name: "web" },
    spec: { ...kind !== "DaemonSet" && { replicas: 2 }, selector: labelSelector, template, ...spec },
  };
}

export function service(spec: object = {}, name = "web"): object {
  const defaults = { selector: labelSelector.matchLabels, ports: [{ name: "http", port: 8080 }] };
  return { apiVersion: "v1", kind: "Service", metadata: { name }, spec: { ...defaults, ...spec } };
}

export function budget(spec: object = { maxUnavailable: 1 }, name = "web"): object {
  return {
    apiVersion: "policy/v1",
    kind: "PodDisruptionBudget",
    metadata: { name },
    spec: { selector: labelSelector, ...spec },
  };
}

export function inNamespace(namespace: string, objects: readonly object[]): object[] {
  const text = JSON.stringify(objects).replaceAll("NAMESPACE", namespace);
  return JSON.parse(text).map((each: { metadata: object }) => ({ ...each, metadata: { ...each.metadata, namespace } }));
}

export function node(name: string, zone: string, cpu: string): object {
  const allocatable = { cpu, memory: "16Gi", pods: "110" };
  const labels = { [hostLabel]: name, [zoneLabel]: zone };
  return { apiVersion: "v1", kind: "Node", metadata: { name, labels }, status: { allocatable, capacity: allocatable } };
}

export interface TestOptions extends Partial<SurveyOptions> {
  /** The objects of a dump. */
  readonly dump?: readonly object[] | undefined;
}

/** Surveys the objects with the command's defaults. Without any, it surveys the dump. */
export async function surveyOf(
  objects: readonly object[],
  { dump, ...options }: TestOptions = {},
): Promise<SurveyResult> {
  const directory = await Deno.makeTempDir();
  try {
    await Deno.writeTextFile(`${directory}/app.yaml`, manifestText(objects));
    await Deno.writeTextFile(`${directory}/cluster.yaml`, manifestText(dump ?? []));
    return await survey({
      paths: objects.length > 0 ? [`${directory}/app.yaml`] : [],
      cluster: dump && { file: `${directory}/cluster.yaml` },
      controlPlanes: 3,
      workers: 6,
      zones: 3,
      timers: "upstream",
      seed: 1,
      out: directory,
      signal: new AbortController().signal,
      onProgress: () => {},
      ...options,
    });
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}
