/** Determines whether a template is gone, and whether its user meant to delete or orphan the copies (ADR 56). */
import { isBeingDeleted, type KubeObject } from "../api/meta.ts";
import { customResourceDefinitions, namespaces } from "../api/resources.ts";
import { omitUndefined } from "../base/objects.ts";
import { isNotFound, nullIfNotFound } from "../client/mod.ts";
import { canDetectOrphaning, isOwned, namespaceAndCrdKeys } from "./core/binding.ts";
import { splitTemplateKey } from "./core/names.ts";
import type { Hub } from "./hub.ts";
import type { ResourceBinding } from "./types.ts";
import type { RemovalAction } from "./work_writer.ts";

export class DeletionIntents {
  readonly #hub: Hub;

  constructor(hub: Hub) {
    this.#hub = hub;
  }

  /**
   * Reads the template's UID from the API. Returns null if it does not exist, or undefined if that is unknown.
   * @param definition the name of the kind's CRD, if it has one
   */
  async liveUid(key: string, definition: string | undefined): Promise<string | null | undefined> {
    const { client, templates } = this.#hub;
    const { kind, namespace, name } = splitTemplateKey(key);
    const info = templates.watch(kind)?.kind.info;
    if (info !== undefined) {
      // List instead of GET: a 404 could also mean that the kind is not served, but an empty list is unambiguous.
      const fieldSelector = `metadata.name=${name.replace(/[\\,=]/g, "\\$&")}`;
      try {
        const { items } = await client.list(info, omitUndefined({ namespace: namespace || undefined, fieldSelector }));
        return items[0]?.metadata?.uid ?? null;
      } catch (error) {
        if (!isNotFound(error)) throw error;
      }
    }
    const isDefined = definition !== undefined &&
      await client.get(customResourceDefinitions, definition).catch(nullIfNotFound) !== null;
    return isDefined ? undefined : null;
  }

  /** Decides what happens to a deleted template's copies. @param binding read after the deletion was confirmed */
  async removalOf(key: string, uid: string, binding: Readonly<ResourceBinding> | undefined): Promise<RemovalAction> {
    const own = this.#hub.templates.sawDeleted(key, uid) ? "delete" : removalRecordedBy(binding);
    const removals = [own, ...await this.containerRemovals(key, binding)];
    return removals.includes("release") ? "release" : removals.includes("forget") ? "forget" : "delete";
  }

  /** Returns the removals implied by the template's namespace and CRD. If either was orphaned, so is the template. */
  async containerRemovals(key: string, binding: Readonly<ResourceBinding> | undefined): Promise<RemovalAction[]> {
    const { client, bindings, templates } = this.#hub;
    const definition = binding?.spec.definition ?? templates.watch(splitTemplateKey(key).kind)?.kind.definition;
    return await Promise.all(
      namespaceAndCrdKeys(key, definition).map(async (containerKey) => {
        const { kind, name } = splitTemplateKey(containerKey);
        const isNamespace = kind === "/Namespace";
        const live = await client.get(isNamespace ? namespaces : customResourceDefinitions, name).catch(nullIfNotFound);
        const uid = isNamespace ? live?.metadata?.uid : definition?.uid;
        const container = live?.metadata?.uid === uid ? live : null;
        if (container !== null && !isBeingDeleted(container)) return "delete";
        if (container !== null && isBeingOrphaned(container)) return "release";
        // Read the binding after the namespace or CRD: the garbage collector updates it before removing the finalizer.
        const witness = bindings.byIndex("template", containerKey).find(({ spec }) => spec.resource.uid === uid);
        return removalRecordedBy(witness && await this.liveBinding(witness));
      }),
    );
  }

  async liveBinding(cached: Readonly<ResourceBinding>): Promise<ResourceBinding | undefined> {
    const { client, bindings } = this.#hub;
    const { namespace, name = "", uid } = cached.metadata ?? {};
    const live = await client.get<ResourceBinding>(bindings.info(namespace), name, namespace).catch(nullIfNotFound);
    return live !== null && live.metadata?.uid === uid ? live : undefined;
  }
}

function removalRecordedBy(binding: Readonly<ResourceBinding> | undefined): RemovalAction {
  if (binding === undefined) return "forget";
  return canDetectOrphaning(binding) ? "delete" : isOwned(binding) ? "forget" : "release";
}

function isBeingOrphaned({ metadata }: Readonly<KubeObject>): boolean {
  return metadata?.finalizers?.includes("orphan") === true;
}
