/**
 * The writes that make up most of a cluster's work: renewals, statuses, endpoints and bindings. When one of Sauropod's own
 * components makes them in an abridged simulation, only the part that changes is decoded, and it is not validated.
 */
import { asRecord, equalJson, type Json } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { applyMergePatch, applyStrategicMergePatch } from "../../api/patch/mod.ts";
import * as resources from "../../api/resources.ts";
import { fieldsOf } from "../../api/rules/generic.ts";
import { formatTime } from "../../api/time.ts";
import { invariant } from "../../base/assert.ts";
import { podTopologyLabels, withTopologyLabels } from "../admission/pod_topology.ts";
import type { ServerComponents } from "../parts.ts";
import { placeholder } from "./placeholders.ts";
import type { Strategy } from "../registry/strategy.ts";
import { keyOf } from "../registry/write.ts";
import { bindPod } from "../subresources/binding.ts";
import { type ParsedObjects, UnencodedEntry } from "./parsed_objects.ts";

export interface WriteTarget {
  readonly strategy: Strategy;
  readonly namespace: string;
  readonly name: string;
  readonly subresource: string;
}

export interface ObjectPatch {
  readonly type: "json" | "merge" | "strategic";
  readonly body: unknown;
}

/** The kinds whose status is prepared without a look at their spec. */
const withPlainStatus: ReadonlySet<resources.ResourceInfo> = new Set([
  resources.pods,
  resources.deployments,
  resources.replicaSets,
  resources.statefulSets,
  resources.daemonSets,
  resources.podDisruptionBudgets,
]);

/** With an object of these resources, admission may change or refuse any write. */
const admissionResources = /^(mutating|validating)(webhookconfigurations|admissionpolicybindings)$/;

/** Each method returns the stored object, or null if the write is not routine and must go through the registry. */
export class RoutineWrites {
  readonly #parts: ServerComponents;
  readonly #parsed: ParsedObjects;
  readonly #admission: readonly Strategy[];

  constructor(parts: ServerComponents, parsed: ParsedObjects) {
    this.#parts = parts;
    this.#parsed = parsed;
    this.#admission = resources.resources.filter(({ resource }) => admissionResources.test(resource))
      .flatMap((info) => parts.catalog.strategy(info) ?? []);
  }

  update(target: WriteTarget, object: KubeObject): KubeObject | null {
    const { strategy, subresource } = target;
    return this.#write(target, object, (old) => {
      if (object.metadata !== old.metadata && !equalJson(object.metadata, old.metadata)) return null;
      if (strategy.info === resources.leases) return { ...old, spec: { ...asRecord(fieldsOf(object)["spec"]) } };
      const isStatus = subresource === "status" && withPlainStatus.has(strategy.info);
      return isStatus ? withStatus(strategy, old, fieldsOf(object)["status"]) : null;
    });
  }

  patch(target: WriteTarget, { type, body }: ObjectPatch): KubeObject | null {
    const { strategy, subresource } = target;
    const { info } = strategy;
    if (type === "json") return null;
    const { metadata, status, ...others } = asRecord(body);
    const { uid: _uid, resourceVersion: _resourceVersion, ...otherMetadata } = asRecord(metadata);
    return this.#write(target, asRecord(body), (old) => {
      if (type === "merge" && (info === resources.endpointSlices || info === resources.endpoints)) {
        if (old.metadata?.deletionTimestamp !== undefined) return null;
        const { object } = strategy.codec.decodeValue(applyMergePatch(old, body), "Ignore");
        strategy.setDefaults(object);
        strategy.prepareForUpdate(object, old);
        return object;
      }
      const hasOthers = Object.keys(others).length + Object.keys(otherMetadata).length > 0;
      if (subresource !== "status" || !withPlainStatus.has(info) || hasOthers) return null;
      const before = { status: fieldsOf(old)["status"] };
      const patched = type === "merge"
        ? applyMergePatch(before, { status })
        : applyStrategicMergePatch(before, { status }, info.type);
      return withStatus(strategy, old, asRecord(patched)["status"]);
    });
  }

  /** @throws ApiError 409 if the pod cannot be bound */
  bind(target: WriteTarget, uid: string, node: string): KubeObject | null {
    const parts = this.#parts;
    if (parts.config.admissionPlugins?.disable?.includes(podTopologyLabels.name)) return null;
    return this.#write(target, { metadata: { uid } }, (old) => {
      const pod = bindPod(old, {}, node, formatTime(parts.clock.now()), parts.features);
      const bound = withStatus(target.strategy, pod, fieldsOf(pod)["status"]);
      return { ...bound, metadata: withTopologyLabels(parts, pod.metadata ?? {}, node) };
    });
  }

  /** @param given holds the write's preconditions. The registry reports their failure. */
  #write(
    { strategy, namespace, name }: WriteTarget,
    given: KubeObject,
    change: (old: KubeObject) => (KubeObject & Json) | KubeObject | null,
  ): KubeObject | null {
    const { cache } = strategy;
    const cached = cache.get(namespace, name);
    if (cached === undefined || this.#admission.some((each) => each.cache.size > 0)) return null;
    const { object: old, managedFields } = this.#parsed.of(cached);
    const { uid, resourceVersion } = given.metadata ?? {};
    if (uid && uid !== old.metadata?.uid || resourceVersion && resourceVersion !== old.metadata?.resourceVersion) {
      return null;
    }
    const next = change(old);
    if (next === null) return null;
    if (equalJson(next, old)) return old;
    const { feed, store } = this.#parts;
    const revision = feed.revision + 1;
    const object = { ...next, metadata: { ...next.metadata, resourceVersion: String(revision) } };
    cache.announce(new UnencodedEntry(cache.resource, cached, revision, { object, managedFields }));
    const put = { kind: "put", key: keyOf(strategy, namespace, name), value: placeholder } as const;
    void store.store.txn({ compare: [], success: [put], failure: [] });
    const stored = cache.get(namespace, name);
    invariant(stored?.revision === revision, "a local store without a quota applies every write at once");
    return this.#parsed.of(stored).object;
  }
}

/** Returns the object with another status, which is decoded, defaulted and prepared as the registry would do it. */
function withStatus(strategy: Strategy, old: KubeObject, status: unknown): KubeObject {
  const { object: part } = strategy.codec.decodeValue({ status }, "Ignore");
  const before: Json = { status: fieldsOf(old)["status"] };
  strategy.setDefaults(part);
  strategy.prepareForStatusUpdate(part, before);
  strategy.dropGatedStatus?.(part, old);
  const next: Json = { ...old, status: fieldsOf(part)["status"] };
  return next;
}
