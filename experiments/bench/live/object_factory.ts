import type { Node, Pod, PriorityClass } from "../../../api/gen/types.ts";
import type { Labels } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import {
  apiVersionOf,
  namespaces,
  nodes,
  pods,
  priorityClasses,
  type ResourceInfo,
  serviceAccounts,
} from "../../../api/resources.ts";
import { servedResource } from "../../../api/versions/apis.ts";
import { defaultFeatures, type Features } from "../../../api/versions/mod.ts";
import { isAlreadyExists, nullIfNotFound, type RestClient } from "../../../client/mod.ts";
import { inParallel } from "../../../platform/async/mod.ts";
import { resourceOfKind } from "../input/workload.ts";

/** Says why a run cannot go on. The run fails, and the benchmark continues. */
export class WorkloadError extends Error {}

const runLabel = "sauropod.dev/bench";
const hostLabel = "kubernetes.io/hostname";
/** A generated name is also a node's label, whose value has at most 63 characters. */
const maxPrefixLength = 40;

/** Creates a run's objects from templates and labels them, so that cleanup in an external cluster removes only them. */
export class ObjectFactory {
  readonly selector: string;
  readonly #client: RestClient;
  readonly #features: Features;
  readonly #id = `bench-${crypto.randomUUID().slice(0, 8)}`;
  readonly #prerequisites = new Map<string, Promise<void>>();
  /** The kinds that `create` has made. */
  readonly #kinds = new Set<ResourceInfo>();
  #createdCount = 0;

  constructor(client: RestClient, features: Features = defaultFeatures) {
    this.#features = features;
    this.#client = client;
    this.selector = `${runLabel}=${this.#id}`;
  }

  /** Returns a copy of the template with a name and the run's label, without creating it. */
  named<T extends KubeObject>(
    template: T,
    more: { readonly namespace?: string; readonly labels?: Labels | undefined } = {},
  ): T {
    const prefix = template.metadata?.generateName?.slice(0, maxPrefixLength) ?? "";
    const { name = `${prefix}${this.#id}-${this.#createdCount++}`, labels } = template.metadata ?? {};
    const host = template.kind === "Node" ? { [hostLabel]: name } : {};
    const all = { ...host, ...labels, ...more.labels, [runLabel]: this.#id };
    return { ...template, metadata: { ...template.metadata, ...more, name, labels: all } };
  }

  /** Creates the namespace if needed, and its default service account, which a bare apiserver does not create. */
  async namespace(name: string, labels?: Labels): Promise<void> {
    await this.#createOnce(namespaces, this.named({ metadata: { name } }, { labels }));
    await this.#createOnce(serviceAccounts, { metadata: { name: "default", namespace: name } });
  }

  /** Creates the PriorityClass that admission requires of a pod with `spec.priority`; scheduler_perf skips admission. */
  async priorityClassOf(pod: Pod): Promise<void> {
    const { priority: value = 0, priorityClassName: name } = this.admissible(pod).spec ?? {};
    if (name === undefined || name === pod.spec?.priorityClassName) return;
    const { preemptionPolicy } = pod.spec ?? {};
    const priorityClass = { metadata: { name }, value, ...preemptionPolicy && { preemptionPolicy } };
    await this.#createOnce(priorityClasses, this.named<PriorityClass>(priorityClass));
  }

  /** Names that class in the pod. */
  admissible(pod: Pod): Pod {
    if (!pod.spec?.priority || pod.spec.priorityClassName) return pod;
    const name = `${this.#id}-priority${pod.spec.priority}${pod.spec.preemptionPolicy === "Never" ? "-never" : ""}`;
    return { ...pod, spec: { ...pod.spec, priorityClassName: name } };
  }

  /** Creates an object of any built-in kind, in `namespace` if the kind has namespaces. */
  async create(template: KubeObject, namespace: string): Promise<readonly [ResourceInfo, KubeObject]> {
    const info = this.#resourceOf(template);
    this.#kinds.add(info);
    if (info.namespaced) await this.namespace(namespace);
    if (info === pods) await this.priorityClassOf(template);
    const object = this.named(
      info === pods ? this.admissible(template) : template,
      info.namespaced ? { namespace } : {},
    );
    return [info, await this.#client.create(info, { ...object, apiVersion: apiVersionOf(info) })];
  }

  /** Returns an object of this run by the template's name, so that no operation changes somebody else's. */
  async find(template: KubeObject, namespace: string): Promise<readonly [ResourceInfo, KubeObject]> {
    const info = this.#resourceOf(template);
    const name = template.metadata?.name ?? "";
    const found = await this.#client.get(info, name, info.namespaced ? namespace : undefined).catch(nullIfNotFound);
    if (found?.metadata?.labels?.[runLabel] === this.#id) return [info, found];
    throw new WorkloadError(`the workload has created no ${info.kind} ${name} that it could update`);
  }

  /** Creates a node and removes the not-ready taint that admission adds, because no kubelet will clear it. */
  async node(node: Node): Promise<void> {
    const { metadata: { name = "" } = {}, spec } = await this.#client.create(nodes, node);
    const taints = node.spec?.taints ?? [];
    if ((spec?.taints?.length ?? 0) > taints.length) {
      await this.#client.patch(nodes, { name }, "merge", { spec: { taints } });
    }
  }

  async remove(info: ResourceInfo, { metadata: { name = "", namespace } = {} }: KubeObject): Promise<void> {
    await this.#client.delete(info, name, namespace, { gracePeriodSeconds: 0 }).catch(nullIfNotFound);
  }

  /** Deletes the run's objects and returns how many still existed. Namespaces take a while to disappear. */
  async removeAll(width: number): Promise<number> {
    let found = 0;
    for (const info of new Set([pods, ...this.#kinds, nodes, priorityClasses, namespaces])) {
      const { items } = await this.#client.list(info, { labelSelector: this.selector });
      const left = items.filter(({ metadata }) => info === pods || metadata?.deletionTimestamp === undefined);
      await inParallel(left.length, width, async (i) => {
        const { name = "", namespace = "", finalizers = [] } = left[i]?.metadata ?? {};
        // A template's finalizer has no controller that would remove it.
        if (info === pods && finalizers.length > 0) {
          await this.#client.patch(pods, { name, namespace }, "merge", { metadata: { finalizers: null } })
            .catch(nullIfNotFound);
        }
        await this.remove(info, left[i] ?? {});
      });
      found += items.length;
    }
    return found;
  }

  #resourceOf({ kind }: KubeObject): ResourceInfo {
    const known = resourceOfKind(kind);
    const info = known && servedResource(this.#features, known);
    if (!info) throw new WorkloadError(`the cluster serves no ${kind}`);
    return info;
  }

  #createOnce(info: ResourceInfo, object: KubeObject): Promise<void> {
    const key = `${info.kind} ${object.metadata?.namespace}/${object.metadata?.name}`;
    const creation = this.#prerequisites.get(key) ?? this.#client.create(info, object).then(() => {}, (error) => {
      if (!isAlreadyExists(error)) throw error;
    });
    this.#prerequisites.set(key, creation);
    return creation;
  }
}
