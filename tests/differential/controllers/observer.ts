import type { Node, Pod } from "../../../api/gen/types.ts";
import { getPath, text } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { controllerOf, podCondition } from "../../../api/pods.ts";
import { events, nodes, pods, preferred, type ResourceInfo } from "../../../api/resources.ts";
import type { Features } from "../../../api/versions/mod.ts";
import { isServed } from "../../../api/versions/apis.ts";
import { must } from "../../../base/assert.ts";
import { atLeast, createInformer, type Informer, type InformerDeps, type RestClient } from "../../../client/mod.ts";
import type { Clock } from "../../../platform/mod.ts";

const comparedKinds = `CertificateSigningRequest ClusterRole ConfigMap ControllerRevision CronJob DaemonSet
  Deployment DeviceClass Endpoints EndpointSlice HorizontalPodAutoscaler Job Namespace PersistentVolume
  PersistentVolumeClaim PodDisruptionBudget ReplicaSet ReplicationController ResourceClaim ResourceQuota ResourceSlice
  Secret Service ServiceAccount ServiceCIDR StatefulSet StorageClass VolumeAttachment VolumeAttributesClass`.split(
  /\s+/,
);

export function infoOf(kind: string): ResourceInfo {
  return must(preferred.find((info) => info.kind === kind), `there is no kind ${kind}`);
}

/** The objects of one scenario on one side. */
export class Scope {
  /** The objects by `Kind/name`, each with its `kind`. */
  readonly objects = new Map<string, KubeObject>();
  /** The Events by their distinguishing fields. Repetitions are not compared, since their number depends on timing. */
  readonly events = new Map<string, KubeObject>();
  /** Template hashes, which the two sides compute differently, and their placeholders in order of appearance. */
  readonly hashes = new Map<string, string>();
  /** Each pod that has had the condition DisruptionTarget, by UID, as it was when it got its first. */
  readonly disrupted = new Map<string, Readonly<Pod>>();
  readonly #revisions = new Map<string, number>();
  readonly #clock: Clock;
  /** The monotonic time of the last change of an object, and of the last new Event. */
  changedAt = 0;
  announcedAt = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  set(kind: string, object: Readonly<KubeObject>): void {
    const { managedFields: _, ...metadata } = object.metadata ?? {};
    const key = `${kind}/${metadata.name}`;
    const stored = { ...object, kind, metadata };
    if (kind !== "Node" || !isRetaintedOnly(this.objects.get(key), stored)) this.changedAt = this.#clock.monotonic();
    this.objects.set(key, stored);
    if (kind === "Pod" && podCondition(object as Pod, "DisruptionTarget")?.status === "True") {
      this.disrupted.getOrInsert(metadata.uid ?? "", object as Pod);
    }
    const owner = controllerOf(metadata)?.name;
    if (owner === undefined || (kind !== "ReplicaSet" && kind !== "ControllerRevision")) return;
    const hash = text(text(metadata.name).split("-").at(-1));
    if (this.hashes.has(hash) || !Object.values(metadata.labels ?? {}).includes(hash)) return;
    this.#revisions.set(owner, (this.#revisions.get(owner) ?? 0) + 1);
    this.hashes.set(hash, `HASH${this.#revisions.get(owner)}`);
  }

  delete(kind: string, { metadata }: Readonly<KubeObject>): void {
    this.objects.delete(`${kind}/${metadata?.name}`);
    this.changedAt = this.#clock.monotonic();
  }

  addEvent(event: Readonly<KubeObject>): void {
    const key = [getPath(event, "involvedObject", "name"), getPath(event, "reason"), getPath(event, "message")].join();
    if (!this.events.has(key)) this.announcedAt = this.#clock.monotonic();
    this.events.set(key, event);
  }
}

/** Watches a cluster and sorts its objects by scenario: by namespace, or by the namespace that begins their name. */
export class Observer implements Disposable {
  readonly pods: Informer<Pod>;
  readonly nodes: Informer<Node>;
  readonly synced: Promise<unknown>;
  readonly #informers = new Map<string, Informer<KubeObject>>();
  readonly #scopes = new Map<string, Scope>();
  readonly #clock: Clock;

  constructor(client: RestClient, features: Features, deps: InformerDeps) {
    this.#clock = deps.clock;
    this.nodes = createInformer<Node>(client, nodes, {}, deps);
    this.#follow("Node", this.nodes);
    this.pods = createInformer<Pod>(client, pods, {}, deps);
    this.#follow("Pod", this.pods);
    for (const info of comparedKinds.map(infoOf).filter((each) => isServed(features, each))) {
      this.#follow(info.kind, createInformer(client, info, {}, deps));
    }
    const eventInformer = createInformer(client, events, {}, deps);
    const added = (event: Readonly<KubeObject>) => this.#scopeOf(getPath(event, "involvedObject")).addEvent(event);
    eventInformer.subscribe({ added, updated: (_, event) => added(event) });
    this.#informers.set("Event", eventInformer);
    for (const informer of this.#informers.values()) informer.start();
    this.synced = Promise.all(this.#informers.values().map(({ synced }) => synced));
  }

  /** True also of kinds that are not compared. */
  hasSeen(kind: string, resourceVersion: string): boolean {
    return atLeast(this.#informers.get(kind)?.resourceVersion ?? resourceVersion, resourceVersion);
  }

  scope(namespace: string): Scope {
    const scope = this.#scopes.get(namespace) ?? new Scope(this.#clock);
    this.#scopes.set(namespace, scope);
    return scope;
  }

  #scopeOf(metadata: unknown): Scope {
    return this.scope(text(getPath(metadata, "namespace")) || text(text(getPath(metadata, "name")).split("-")[0]));
  }

  #follow(kind: string, informer: Informer<KubeObject>): void {
    // An attachment is named by a hash.
    const scopeOf = (object: Readonly<KubeObject>) =>
      this.#scopeOf(kind === "VolumeAttachment" ? { name: getPath(object, "spec", "nodeName") } : object.metadata);
    const set = (object: Readonly<KubeObject>) => scopeOf(object).set(kind, object);
    informer.subscribe({
      added: set,
      updated: (_, object) => set(object),
      deleted: (object) => scopeOf(object).delete(kind, object),
    });
    this.#informers.set(kind, informer);
  }

  [Symbol.dispose](): void {
    for (const informer of this.#informers.values()) informer.stop();
  }
}

/** If all nodes of a zone are excluded from disruption, Kubernetes renews their NoExecute taints in every pass. */
function isRetaintedOnly(before: Readonly<KubeObject> | undefined, after: Readonly<KubeObject>): boolean {
  const textOf = (node: unknown) =>
    JSON.stringify(node, (key, value) => key === "timeAdded" || key === "resourceVersion" ? undefined : value);
  return textOf(before) === textOf(after);
}
