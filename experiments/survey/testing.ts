/** Builds small dumps, and evidence about them by hand, for the tests that need no simulated cluster. */
import type { Container, Pod, PodSpec, ServiceSpec } from "../../api/gen/types.ts";
import { asRecord, getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { must } from "../../base/assert.ts";
import {
  manifestText,
  objectOf,
  podsOf,
  requesting,
  workload as workloadObject,
  zonedNodes,
  zoneLabel,
} from "../../tests/kit/objects.ts";
import { VirtualPool } from "../engine/run/virtual_pool.ts";
import { type Input, readCluster } from "../input/mod.ts";
import { objectsOfText } from "../input/portable.ts";
import { applyTo, type Damage, type DamageKind } from "./damage.ts";
import type { Evidence, RefusedEviction } from "./evidence.ts";
import { type Examination, type ExaminationOptions, examine } from "./examination.ts";
import type { Workload } from "./input/application.ts";
import type { ReadInput } from "./input/experiment_input.ts";
import { type SurveyInput, surveyInputOf, type SurveySubject } from "./input/input.ts";
import type { Loss } from "./losses.ts";
import type { Obstacle } from "./obstacles.ts";
import { plainCluster } from "./of_files.ts";
import { ClusterAtRest } from "./placement/model.ts";
import { Placer } from "./placement/placer.ts";
import type { Scene } from "./scene.ts";
import { selectionOf } from "./selection.ts";
import { standingDamagesOf } from "./standing_damage.ts";
import type { Cause, Diagnosis } from "./weakness.ts";

export interface AppShape {
  readonly name?: string;
  /** A kind other than Deployment, StatefulSet and DaemonSet is known only from its pods. */
  readonly kind?: string;
  /** The node of each pod. */
  readonly on?: readonly string[];
  /** The number of its last pods that are not ready. */
  readonly unready?: number;
  readonly cpu?: number;
  readonly spec?: object;
  readonly pod?: Partial<PodSpec>;
  readonly container?: Partial<Container>;
  readonly labels?: Record<string, string>;
  readonly annotations?: Record<string, string>;
}

export const threeNodes = ["n0", "n1", "n2"];
export const quorum: AppShape = { kind: "StatefulSet", on: threeNodes, annotations: { "sauropod.dev/quorum": "true" } };
export const probed: AppShape = { container: { readinessProbe: { tcpSocket: { port: 80 } } } };
export const withDisk: AppShape = {
  pod: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] },
};
export const metricsOnly: ServiceSpec = { ports: [{ name: "metrics", port: 80 }] };
/** These make a fixture count as manifests on stand-in nodes. */
export const asManifests: Partial<SurveySubject> = { isRunning: false, hasRealNodes: false };
export const podNameLabel = "statefulset.kubernetes.io/pod-name";

/** Returns a workload and its pods: by default the Deployment `web`, on n0 and n1. */
export function app(shape: AppShape = {}): KubeObject[] {
  const { name = "web", kind = "Deployment", on = ["n0", "n1"], unready = 0, cpu = 1, annotations = {} } = shape;
  const containers = requesting(cpu).containers.map((each) => ({
    ...each,
    ports: [{ containerPort: 80 }],
    ...shape.container,
  }));
  const spec = { containers, ...shape.pod };
  const labels = { app: name, ...shape.labels };
  const pods = podsOf(kind, name, on, spec).map((pod, i): Pod => ({
    ...pod,
    metadata: {
      ...pod.metadata,
      annotations,
      labels: { ...pod.metadata?.labels, ...labels, ...kind === "StatefulSet" && { [podNameLabel]: `${name}-${i}` } },
    },
    ...i >= on.length - unready && { status: { phase: "Running", conditions: [{ type: "Ready", status: "False" }] } },
  }));
  if (!/^(Deployment|StatefulSet|DaemonSet)$/.test(kind)) {
    const apiVersion = kind === "Job" ? "batch/v1" : "example.com/v1";
    for (const owner of pods.flatMap(({ metadata }) => metadata?.ownerReferences ?? [])) owner.apiVersion = apiVersion;
    return pods;
  }
  const template = { metadata: { labels, annotations }, spec };
  return [workloadObject(kind, name, on.length, spec, { template, ...shape.spec }), ...pods];
}

export function service(spec: ServiceSpec = {}, name = "web"): KubeObject {
  return objectOf("v1", "Service", name, { spec: { selector: { app: "web" }, ports: [{ port: 80 }], ...spec } });
}

export function budget(spec: object = { maxUnavailable: 1 }, name = "web", status: object = {}): KubeObject {
  return objectOf("policy/v1", "PodDisruptionBudget", name, {
    spec: { selector: { matchLabels: { app: "web" } }, ...spec },
    status,
  });
}

export function autoscaler(maxReplicas: number, kind = "Deployment", name = "web"): KubeObject {
  const scaleTargetRef = { apiVersion: "apps/v1", kind, name };
  return objectOf("autoscaling/v2", "HorizontalPodAutoscaler", name, { spec: { scaleTargetRef, maxReplicas } });
}

/** Returns a quota on one resource, with its status. */
export function quotaOn(resource: string, limit: number | string, used: number | string): KubeObject {
  const hard = { [resource]: `${limit}` };
  return objectOf("v1", "ResourceQuota", "quota", {
    spec: { hard },
    status: { hard, used: { [resource]: `${used}` } },
  });
}

/** Returns the default StorageClass `fast`. */
export function defaultClass(): KubeObject {
  const metadata = { name: "fast", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } };
  return { ...objectOf("storage.k8s.io/v1", "StorageClass", "fast", { provisioner: "disk.example.com" }), metadata };
}

/** Returns a claim and its volume. */
export function disk(mode = "ReadWriteOnce", volume: object = {}, name = "data"): KubeObject[] {
  const size = { storage: "1Gi" };
  const claimRef = { namespace: "default", name };
  const csi = { driver: "disk.example.com", volumeHandle: name };
  return [
    objectOf("v1", "PersistentVolumeClaim", name, {
      spec: { accessModes: [mode], volumeName: name, resources: { requests: size } },
    }),
    objectOf("v1", "PersistentVolume", name, {
      spec: { accessModes: [mode], capacity: size, claimRef, csi, ...volume },
    }),
  ];
}

/** Gives each pod of the StatefulSet `web` the claim `data-web-N`, from a volumeClaimTemplate. */
export function withOwnDisks([set = {}, ...pods]: readonly KubeObject[]): KubeObject[] {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  const withFields = (object: KubeObject, fields: object) => ({
    ...object,
    spec: { ...asRecord(getPath(object, "spec")), ...fields },
  });
  return [
    withFields(set, { volumeClaimTemplates: [{ metadata: { name: "data" }, spec }] }),
    ...pods.map((pod, i) =>
      withFields(pod, { volumes: [{ name: "data", persistentVolumeClaim: { claimName: `data-web-${i}` } }] })
    ),
  ];
}

/** Returns the claims of `withOwnDisks`, each with a volume in its zone. */
export function disksInZones(zones: readonly string[]): KubeObject[] {
  return zones.flatMap((zone, i) => {
    const term = { matchExpressions: [{ key: zoneLabel, operator: "In", values: [zone] }] };
    return disk("ReadWriteOnce", { nodeAffinity: { required: { nodeSelectorTerms: [term] } } }, `data-web-${i}`);
  });
}

export function ingress(name: string, port: object): KubeObject {
  return objectOf("networking.k8s.io/v1", "Ingress", "front", {
    spec: { defaultBackend: { service: { name, port } } },
  });
}

/** Returns a webhook for all pods, which the Service `web` serves. */
export function webhook(failurePolicy = "Fail"): KubeObject {
  const rules = [{ operations: ["*"], apiGroups: [""], apiVersions: ["v1"], resources: ["pods"] }];
  const clientConfig = { service: { namespace: "default", name: "web" } };
  return objectOf("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", "policy", {
    webhooks: [{
      name: "pods.example.com",
      rules,
      clientConfig,
      failurePolicy,
      sideEffects: "None",
      admissionReviewVersions: ["v1"],
    }],
  });
}

export function lossOf(kind: Loss["kind"], more: Partial<Loss> = {}): Loss {
  return { name: kind, kind, place: kind === "zone" ? "a" : kind === "node" || kind === "drain" ? "n0" : "", ...more };
}

/** Returns the facts of a loss after which an obstacle of this kind keeps a pod from starting. */
export function blocked(kind: Obstacle["kind"], loss: Loss["kind"] = "node"): Partial<Evidence> {
  return { loss: lossOf(loss), after: 1, obstacle: { kind, text: `${kind}.` } };
}

export const allDown: Partial<Evidence> = { spared: 0, lowest: 0, isServed: false };

export type Objects = readonly (KubeObject | readonly KubeObject[])[];

/** Reads a dump. One without nodes gets n0, n1 and n2 in the zones a, b and c, with 8 CPUs each. */
export async function inputOf(objects: Objects, changes: Partial<ReadInput> = {}): Promise<SurveyInput> {
  const own = objects.flat();
  const all = own.some(({ kind }) => kind === "Node") ? own : [...zonedNodes(3), ...own];
  const fields = { controlPlanes: 1 };
  return surveyInputOf({
    paths: [],
    read: { objects: [], assumptions: [] },
    dump: await objectsOfText(all.map((each) => JSON.stringify(each)).join("\n---\n"), "dump.yaml"),
    source: { file: "dump.yaml" },
    plain: await plainCluster({ ...fields, workers: 3, zones: 3 }),
    fields,
    pathOf: (path) => path,
    ...changes,
  });
}

/** Reads the objects of `manifests` other than pods, to be applied to the cluster of a dump. */
export async function updateInputOf(dump: Objects, manifests: Objects): Promise<SurveyInput> {
  // Only the status of a finished rollout shows that the pods come from the present template.
  const rolledOut = dump.flat().map((each) => {
    const replicas = getPath(each, "spec", "replicas");
    return replicas === undefined ? each : { ...each, status: { replicas, updatedReplicas: replicas } };
  });
  return await inputOf([], {
    dump: await clusterOf(rolledOut),
    paths: ["app.yaml"],
    read: await manifestsOf(manifests),
  });
}

/** Reads the objects and three nodes as the command does, so that the dump shows whether a template changes. */
export async function clusterOf(objects: Objects): Promise<Input> {
  const file = await Deno.makeTempFile({ suffix: ".yaml" });
  try {
    await Deno.writeTextFile(file, manifestText([...zonedNodes(3), ...objects.flat()]));
    return await readCluster({ file });
  } finally {
    await Deno.remove(file);
  }
}

async function manifestsOf(objects: Objects): Promise<Input> {
  return await objectsOfText(manifestText(objects.flat().filter(({ kind }) => kind !== "Pod")), "app.yaml");
}

/** Reads the objects other than pods as manifests for three stand-in nodes. */
export async function manifestInputOf(objects: Objects): Promise<SurveyInput> {
  const fields = { controlPlanes: 3, workers: 3, zones: 3 };
  const read = await manifestsOf(objects);
  return surveyInputOf({
    paths: ["app.yaml"],
    read,
    plain: await plainCluster(fields),
    fields,
    pathOf: (path) => path,
  });
}

/** @param changes what the scene says about its subject instead of the truth */
export async function fixture(objects: Objects = [app()], changes: Partial<SurveySubject> = {}): Promise<Fixture> {
  const input = await inputOf(objects);
  const model = await ClusterAtRest.create(input, must(input.contents, "the dump has pods"), { seed: 1 });
  return new Fixture({ ...input, ...changes }, model);
}

/** A cluster at rest. Its methods are about its first workload. */
export class Fixture {
  readonly input: SurveyInput;
  readonly model: ClusterAtRest;
  readonly scene: Scene;
  readonly workload: Workload;

  constructor(input: SurveyInput, model: ClusterAtRest) {
    this.input = input;
    this.model = model;
    this.scene = { ...model.scene, subject: input };
    this.workload = must(model.workloads[0], "the dump has a workload");
  }

  /** The default evidence says that the loss of n0 takes one pod, which returns. */
  evidence(facts: Partial<Evidence> = {}): Evidence {
    const { workload } = this;
    const before = this.model.readyCountOf(workload);
    const counts = { before, spared: before - 1, lowest: before - 1, after: before };
    return { loss: lossOf("node"), workload, ...counts, isServed: before > 1, obstacle: null, refusals: [], ...facts };
  }

  damage<K extends DamageKind>(kind: K, facts: Partial<Evidence> = {}, details: Partial<Damage<K>> = {}): Damage {
    const evidence = this.evidence(facts);
    const { workload, after, obstacle } = evidence;
    // The caller gives the further details that its kind needs.
    return {
      kind,
      object: workload,
      workload,
      evidence,
      after,
      obstacle,
      service: workload.services[0],
      ...details,
    } as Damage;
  }

  refusal(reason: RefusedEviction["reason"], isReady = true): { refusal: RefusedEviction } {
    return {
      refusal: { pod: "pod/web-0", node: "n0", isReady, reason, budgets: this.workload.budgets, detail: "why" },
    };
  }

  /** Returns a cause's diagnosis of a damage as one line, or "" if it does not claim that. */
  claim<K extends DamageKind>(
    { explains = {} }: Cause,
    kind: K,
    facts: Partial<Evidence> = {},
    details: Partial<Damage<K>> = {},
  ): string {
    return lineOf(applyTo(explains, this.damage(kind, facts, details), this.scene));
  }

  /** Returns a line for each diagnosis that a cause makes without any loss, its doubts included. */
  atRest({ explains = {}, doubts }: Cause): string {
    const claims = standingDamagesOf(this.scene).flatMap((each) => applyTo(explains, each, this.scene) ?? []);
    return [...claims, ...doubts?.(this.scene) ?? []].map(lineOf).join("\n");
  }

  /** Returns the evidence of placement by the short names of the workloads. */
  async place(loss: Loss = lossOf("node")): Promise<Record<string, Evidence>> {
    const all = await new Placer(this.model, 1).evidenceOf(loss);
    return Object.fromEntries(all.map((each) => [each.workload.object.metadata?.name, each]));
  }
}

/** The form is `SEVERITY [BLAMED]: EXPLANATION ADVICE [PATCHES]`, with the patches as JSON without quotes. */
function lineOf(diagnosis: Diagnosis | undefined): string {
  if (diagnosis === undefined) return "";
  const { severity, blamed, explanation, remedy: { advice, patches } } = diagnosis;
  const json = patches.length === 0 ? "" : ` ${JSON.stringify(patches).replaceAll('"', "")}`;
  return `${severity}${blamed ? ` ${blamed.name}` : ""}: ${explanation} ${advice}${json}`;
}

/** Examines a dump by placement alone. Its pool skips every run, so that no evidence has times. */
export async function examined(
  objects: Objects,
  only: readonly string[] = [],
): Promise<{ input: SurveyInput; examination: Examination; options: ExaminationOptions }> {
  const input = await inputOf(objects);
  const options = {
    seed: 1,
    signal: new AbortController().signal,
    selection: selectionOf(only, input),
    pool: Object.assign(new VirtualPool(), { run: async () => null }),
    copyResults: new Map(),
    onProgress() {},
  };
  return { input, options, examination: must(await examine(input, options), "nothing interrupts it") };
}
