/**
 * Writes bindings as witnesses, which record how their template was deleted (ADR 56). A witness has the hub's
 * finalizer, so that it outlives the template, and an owner reference to the template, which the garbage collector
 * removes on `--cascade=orphan`.
 */
import { equalJson } from "../api/json_value.ts";
import { isBeingDeleted, type KubeObject } from "../api/meta.ts";
import { namespaces } from "../api/resources.ts";
import { omitUndefined } from "../base/objects.ts";
import { keyOf, nullIfNotFound } from "../client/mod.ts";
import { canDetectOrphaning, type DesiredBinding, isOwned } from "./core/binding.ts";
import { bindingFinalizer, bindingName, isNamespaceOrCrd, referenceOf, uniqueName } from "./core/names.ts";
import { destinationsOf } from "./core/render.ts";
import type { Hub } from "./hub.ts";
import type { OwnWrites } from "./own_writes.ts";
import type { Kind, ResourceBinding, Template } from "./types.ts";

export interface BindingContext {
  readonly key: string;
  readonly kind: Kind;
  readonly template: Readonly<Template>;
  readonly binding: Readonly<ResourceBinding> | undefined;
}

export class BindingWriter {
  readonly #hub: Hub;
  readonly #writes: OwnWrites;

  constructor(hub: Hub, writes: OwnWrites) {
    this.#hub = hub;
    this.#writes = writes;
  }

  /**
   * Resolves with the binding, or undefined if it cannot be written yet.
   * @param isDispatched whether a member may already have the object
   */
  async write(
    bound: BindingContext,
    wanted: DesiredBinding,
    isDispatched: boolean,
  ): Promise<Readonly<ResourceBinding> | undefined> {
    const { key, binding } = bound;
    const isNew = binding === undefined && !isDispatched && !isNamespaceOrCrd(bound.template);
    if (isNew || (binding !== undefined && canDetectOrphaning(binding) && !isBeingDeleted(binding))) {
      const written = await this.#put(bound, wanted, true);
      // The template may have been orphaned before the binding was created, so re-read it before the first Work.
      const dispatchesFirst = !isDispatched && destinationsOf(written.spec).length > 0;
      return !dispatchesFirst || await this.#isAlive(bound) ? written : undefined;
    }
    // Bypass the cache: if the template was just orphaned, adding an owner reference would turn that into a deletion.
    if (!await this.#isAlive(bound)) return undefined;
    if (binding !== undefined && isBeingDeleted(binding)) {
      if (otherFinalizers(binding).length > 0) return undefined;
      await this.#setFinalizer(key, binding, false);
    }
    const kept = binding !== undefined && isBeingDeleted(binding) ? undefined : binding;
    const owned = await this.#put({ ...bound, binding: kept }, wanted, false);
    // Check again: the garbage collector orphans only dependents that existed when the template was deleted.
    return await this.#isAlive(bound) ? await this.#setFinalizer(key, owned, true) : undefined;
  }

  /** Removes the finalizer and deletes the binding. Fails with a conflict if it changed since it was read. */
  async drop(key: string, binding: Readonly<ResourceBinding>): Promise<void> {
    const { client, bindings } = this.#hub;
    const { namespace, name = "", uid = "" } = binding.metadata ?? {};
    if (await this.#setFinalizer(key, binding, false).catch(nullIfNotFound) === null || isBeingDeleted(binding)) return;
    await client.delete(bindings.info(namespace), name, namespace, { preconditions: { uid } }).catch(nullIfNotFound);
  }

  /** Checks with uncached reads that the template and its namespace exist and are not being deleted. */
  async #isAlive({ kind, template }: BindingContext): Promise<boolean> {
    const { client } = this.#hub;
    const { namespace, name = "", uid } = template.metadata ?? {};
    const isLive = (object: KubeObject | null) => object !== null && !isBeingDeleted(object);
    const live = await client.get(kind.info, name, namespace).catch(nullIfNotFound);
    return isLive(live) && live?.metadata?.uid === uid &&
      (namespace === undefined || isLive(await client.get(namespaces, namespace).catch(nullIfNotFound)));
  }

  async #put(
    { key, template, binding }: BindingContext,
    { annotations, spec }: DesiredBinding,
    hasFinalizer: boolean,
  ): Promise<Readonly<ResourceBinding>> {
    const { client, bindings } = this.#hub;
    const reference = referenceOf(template);
    const { namespace, apiVersion, kind, name } = reference;
    const info = bindings.info(namespace);
    const informer = bindings.informer(namespace);
    const ownerReferences = [{ apiVersion, kind, name, uid: template.metadata?.uid ?? "", controller: true }];
    const finalizers = [...otherFinalizers(binding), ...hasFinalizer ? [bindingFinalizer] : []];
    const metadata = { ...binding?.metadata, annotations, ownerReferences, finalizers };
    if (binding !== undefined) {
      const isCurrent = isOwned(binding) &&
        equalJson([binding.spec, binding.metadata?.annotations ?? {}], [spec, annotations]);
      if (isCurrent) return binding;
      return this.#writes.note(key, informer, await client.update(info, { ...binding, metadata, spec }));
    }
    const defaultName = bindingName(reference);
    const holder = defaultName === null
      ? undefined
      : informer.get(keyOf({ metadata: omitUndefined({ namespace, name: defaultName }) }));
    const isFree = defaultName !== null &&
      (holder === undefined || holder.spec.resource.uid === template.metadata?.uid);
    const identity = omitUndefined({ namespace, name: isFree ? defaultName : uniqueName(reference) });
    const created = await client.create<ResourceBinding>(info, { metadata: { ...metadata, ...identity }, spec });
    return this.#writes.note(key, informer, created);
  }

  async #setFinalizer(key: string, binding: Readonly<ResourceBinding>, isSet: boolean): Promise<ResourceBinding> {
    const { client, bindings } = this.#hub;
    const { namespace } = binding.metadata ?? {};
    const finalizers = [...otherFinalizers(binding), ...isSet ? [bindingFinalizer] : []];
    const written = await client.update(bindings.info(namespace), {
      ...binding,
      metadata: { ...binding.metadata, finalizers },
    });
    return this.#writes.note(key, bindings.informer(namespace), written);
  }
}

function otherFinalizers(binding: Readonly<ResourceBinding> | undefined): string[] {
  return (binding?.metadata?.finalizers ?? []).filter((each) => each !== bindingFinalizer);
}
