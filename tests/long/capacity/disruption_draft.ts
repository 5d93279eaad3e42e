/** A small cluster, in a namespace and on nodes of its own, of which one node will be drained or lost. */
import type { Node, Pod, PodSpec, PodTemplateSpec } from "../../../api/gen/types.ts";
import type { KubeObject, OwnerReference } from "../../../api/meta.ts";
import * as resources from "../../../api/resources.ts";
import { type Prng, prng } from "../../../base/prng.ts";
import { hostLabel, zoneLabel } from "../../kit/objects.ts";
import { pick } from "../../kit/random.ts";
import { nodeOf } from "./random_cluster.ts";
import type { RealCluster } from "./real_cluster.ts";

const tenantLabel = "example.com/tenant";

/** Admission adds a sidecar to a pod with this label, whose value is the sidecar's CPU request. */
export const sidecarLabel = "example.com/sidecar";

/** A pod with this image runs, and never becomes ready. */
export const brokenImage = "example.com/server:broken";

/** This taint is also its own toleration. */
export const dedicatedTaint = { key: "example.com/dedicated", effect: "NoSchedule" };

export type Feature = (draft: DisruptionDraft, app: string) => void;

export interface Shape {
  readonly replicas?: number;
  readonly cpu?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly pod?: Partial<PodSpec>;
  readonly spec?: object;
  readonly ownerReferences?: OwnerReference[];
  /** Whether the pods start while only the first node exists. */
  readonly isEarly?: boolean;
}

export interface Stage {
  readonly objects: KubeObject[];
  /** The pods that the operator keeps in existence from this stage on. */
  readonly operated: Pod[];
}

export class DisruptionDraft {
  readonly seed: number;
  readonly random: Prng;
  readonly namespace: string;
  readonly nodes: readonly Node[];
  readonly features: string[] = [];
  readonly early: Stage = { objects: [], operated: [] };
  readonly late: Stage = { objects: [], operated: [] };
  /** These objects are created once all pods run. */
  readonly rules: KubeObject[] = [];
  /** These requests follow the creation of the rules. */
  readonly changes: ((cluster: Pick<RealCluster, "client" | "kubectl">) => Promise<unknown>)[] = [];
  /** Each entry makes one pod unready, if possible on the target or off it as stated. */
  readonly unreadyPods: { readonly app: string; readonly isOnTarget: boolean }[] = [];
  /** The last node, which is never the target, gets this state once all pods run. */
  lastNode: "ready" | "unready" | "cordoned" = "ready";
  loss: "drain" | "node";
  target: string;

  constructor(seed: number) {
    const random = this.random = prng(seed);
    this.seed = seed;
    this.namespace = `case-${seed}`;
    this.nodes = [...pick(random, ["abc", "aba", "abca", "abab", "abcab"])].map((zone, i) => {
      const node = nodeOf(this.nodeName(i), "general", `zone-${zone}`);
      const labels = { ...node.metadata?.labels, [tenantLabel]: this.namespace };
      return { ...node, metadata: { ...node.metadata, labels } };
    });
    this.loss = pick(random, ["drain", "node"] as const);
    this.target = this.nodeName(pick(random, [0, 0, 0, 0, 1]));
  }

  nodeName(index: number): string {
    return `${this.namespace}-${index}`;
  }

  removeZoneLabels(count: number): void {
    for (const { metadata } of this.nodes.slice(-count)) delete metadata?.labels?.[zoneLabel];
  }

  /** @param type such as `v1 Service` */
  object(type: string, name: string, fields: object, metadata: object = {}): KubeObject {
    const [apiVersion = "", kind = ""] = type.split(" ");
    return { apiVersion, kind, metadata: { namespace: this.namespace, name, ...metadata }, ...fields };
  }

  /** The custom resource itself is never created, because the manual's dump would not have it either. */
  customOwner(kind: string, name: string): OwnerReference[] {
    return [{ apiVersion: "example.com/v1", kind, name, uid: `${this.namespace}-${name}`, controller: true }];
  }

  /** The pod has a probe and a hook, so that no request fails for a reason that a control plane cannot show. */
  #template(app: string, { cpu = "50m", labels, pod }: Shape): Required<PodTemplateSpec> {
    const container = {
      name: "server",
      image: "example.com/server:1",
      ports: [{ containerPort: 8080 }],
      resources: { requests: { cpu } },
      readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 },
      lifecycle: { preStop: { sleep: { seconds: 3 } } },
    };
    const podAffinityTerm = { labelSelector: { matchLabels: { app } }, topologyKey: hostLabel };
    const podAntiAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] };
    const nodeSelector = { [tenantLabel]: this.namespace, ...pod?.nodeSelector };
    return {
      metadata: { labels: { app, ...labels } },
      spec: { containers: [container], affinity: { podAntiAffinity }, ...pod, nodeSelector },
    };
  }

  stageOf({ isEarly }: Shape): Stage {
    return isEarly ? this.early : this.late;
  }

  pod(name: string, app: string, shape: Shape): Pod {
    const { metadata, spec } = this.#template(app, shape);
    const { ownerReferences = [] } = shape;
    return {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { ...metadata, namespace: this.namespace, name, ownerReferences },
      spec,
    };
  }

  addWorkload(kind: "Deployment" | "StatefulSet" | "ReplicaSet" | "DaemonSet", app: string, shape: Shape): void {
    const { replicas, ownerReferences } = shape;
    const spec = { replicas, selector: { matchLabels: { app } }, template: this.#template(app, shape), ...shape.spec };
    this.stageOf(shape).objects.push(this.object(`apps/v1 ${kind}`, app, { spec }, { ownerReferences }));
  }

  addJob(app: string, shape: Shape): void {
    const spec = { template: this.#template(app, { ...shape, pod: { restartPolicy: "Never" } }), ...shape.spec };
    this.stageOf(shape).objects.push(this.object("batch/v1 Job", app, { spec }));
  }

  /** Applies a JSON patch to a workload's pods once they run, and leaves its template as it is. */
  editPods(app: string, patch: object[], subresource?: string): void {
    const { namespace } = this;
    const flags = [
      `--namespace=${namespace}`,
      `--subresource=${subresource ?? ""}`,
      `--patch=${JSON.stringify(patch)}`,
    ];
    this.changes.push(async (cluster) => {
      const { items } = await cluster.client.list(resources.pods, { namespace, labelSelector: `app=${app}` });
      const names = items.map(({ metadata }) => `pod/${metadata?.name}`);
      await cluster.kubectl("patch", ...names, "--type=json", ...flags);
    });
  }

  addService(name: string, selector: object = { app: name }): void {
    this.rules.push(this.object("v1 Service", name, { spec: { selector, ports: [{ port: 8080 }] } }));
  }

  /** Adds a budget with one of the limits, or none if null is drawn. */
  addBudget(name: string, limits: readonly (object | null)[], matchLabels: object = { app: name }): void {
    const limit = limits[this.random.int(limits.length)];
    if (!limit) return;
    this.rules.push(
      this.object("policy/v1 PodDisruptionBudget", name, { spec: { ...limit, selector: { matchLabels } } }),
    );
  }
}
