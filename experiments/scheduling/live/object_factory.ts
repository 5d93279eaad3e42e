import type { Node, Pod, PriorityClass } from "../../../api/gen/types.ts";
import type { Labels } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import {
  apiVersionOf,
  namespaces,
  nodes,
  podGroups,
  pods,
  priorityClasses,
  type ResourceInfo,
  resources,
  serviceAccounts,
  services,
} from "../../../api/resources.ts";
import { servedResource } from "../../../api/versions/apis.ts";
import { defaultFeatures, type Features } from "../../../api/versions/mod.ts";
import { isAlreadyExists, nullIfNotFound, type RestClient } from "../../../client/mod.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import { inParallel } from "../../../platform/async/mod.ts";

/** Creates a run's objects from templates and labels them, so that cleanup in an external cluster removes only them. */
export class ObjectFactory {
  readonly selector: string;
  readonly #client: RestClient;
  readonly #features: Features;
  readonly #id = `bench-${crypto.randomUUID().slice(0, 8)}`;
  readonly #prerequisites = new Map<string, Promise<void>>();
  #createdCount = 0;

  constructor(client: RestClient, features: Features = defaultFeatures) {
    this.#features = features;
    this.#client = client;
    this.selector = `sauropod.dev/bench=${this.#id}`;
  }

  /** Returns a copy of the template with a name and the run's label, without creating it. */
  named<T extends KubeObject>(
    template: T,
    more: { readonly namespace?: string; readonly labels?: Labels | undefined } = {},
  ): T {
    const { name = `${this.#id}-${this.#createdCount++}`, labels } = template.metadata ?? {};
    const host = template.kind === "Node" ? { "kubernetes.io/hostname": name } : {};
    const all = { ...host, ...labels, ...more.labels, "sauropod.dev/bench": this.#id };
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
    const known = [...resources, podGroups].find(({ kind }) => kind === template.kind);
    const info = known && servedResource(this.#features, known);
    if (!info) throw usageError(`A workload cannot create a ${template.kind}`);
    if (info.namespaced) await this.namespace(namespace);
    if (known === pods) await this.priorityClassOf(template);
    const object = this.named(
      known === pods ? this.admissible(template) : template,
      info.namespaced ? { namespace } : {},
    );
    return [info, await this.#client.create(info, { ...object, apiVersion: apiVersionOf(info) })];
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
    for (const info of [pods, services, nodes, priorityClasses, namespaces]) {
      const { items } = await this.#client.list(info, { labelSelector: this.selector });
      const left = items.filter(({ metadata }) => info === pods || metadata?.deletionTimestamp === undefined);
      await inParallel(left.length, width, (i) => this.remove(info, left[i] ?? {}));
      found += items.length;
    }
    return found;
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
