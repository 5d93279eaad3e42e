import { errorMessage } from "../base/errors.ts";
import { preferredVersionInfo } from "../api/custom_resources.ts";
import type { CustomResourceDefinition, Namespace } from "../api/gen/types.ts";
import { isBeingDeleted, type KubeObject } from "../api/meta.ts";
import { customResourceDefinitions, namespaces as namespacesInfo, pods, type ResourceInfo } from "../api/resources.ts";
import { parseTime } from "../api/time.ts";
import { storedResources } from "../api/versions/apis.ts";
import { ApiError, isNotFound, keyOf, nullIfNotFound, type RestClient } from "../client/mod.ts";
import { holdsDependents } from "./core/garbage.ts";
import { namespaceFinalizer, reconcileNamespace } from "./core/namespace.ts";
import { discoverExtensionResources } from "./extension_resources.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { controllerFor } from "./object_controller.ts";
import type { Controller } from "./runner.ts";

/** The codes with which admission refuses a request. A webhook that cannot be called gives 500. */
const refusalCodes: readonly number[] = [400, 403, 422, 500];

/** The objects, finalizers and errors that remain after a deletion pass. */
interface Leftovers {
  readonly remaining: Map<string, number>;
  readonly finalizers: Map<string, number>;
  readonly failures: string[];
}

/**
 * Empties and finalizes Terminating namespaces. It lists live, because a stale cache could finalize too early.
 * @param delayMs the wait before it begins. `kubectl delete -f` deletes a namespace first, and then fails for each object
 * that is already gone.
 */
export function namespaceController(informers: Informers, client: RestClient, delayMs = 0): Controller {
  const { namespaces } = informers;

  async function count(info: ResourceInfo, namespace: string, left: Leftovers): Promise<void> {
    let total = 0;
    let next: string | undefined;
    do {
      const list = await client.list<KubeObject>(info, {
        namespace,
        limit: limits.namespaceListPageSize,
        ...(next === undefined ? {} : { continue: next }),
      });
      total += list.items.length;
      for (const finalizer of list.items.flatMap((each) => each.metadata?.finalizers ?? [])) {
        left.finalizers.set(finalizer, (left.finalizers.get(finalizer) ?? 0) + 1);
      }
      next = list.metadata.continue;
    } while (next !== undefined && next !== "");
    if (total > 0) left.remaining.set(`${info.resource}.${info.group}`, total);
  }

  async function customResources(): Promise<ResourceInfo[]> {
    const { items } = await client.list<CustomResourceDefinition>(customResourceDefinitions);
    return items.map(preferredVersionInfo).filter((info) => info !== null);
  }

  /** @returns false if it failed for a reason that may pass, as opposed to a refusal by a policy or a webhook */
  async function empty(info: ResourceInfo, namespace: string, left: Leftovers): Promise<boolean> {
    try {
      if ((await client.list(info, { namespace, limit: 1 })).items.length === 0) return true;
      // Skip the delete if all objects are already terminating, or every pass would cost a write for each of them.
      // A background deletion still frees an object that waits for its dependents, perhaps in a cycle.
      const known = informers.all.find((each) => each.info === info)?.informer.byIndex(index.namespace, namespace) ??
        [];
      const areAllTerminating = known.length > 0 &&
        known.every((each) => isBeingDeleted(each) && !holdsDependents(each));
      if (!areAllTerminating) await deleteAll(info, namespace);
      await count(info, namespace, left);
      return true;
    } catch (error) {
      // The resource's CRD was deleted in the meantime, together with its objects.
      if (isNotFound(error)) return true;
      left.failures.push(errorMessage(error));
      return error instanceof ApiError && refusalCodes.includes(error.code);
    }
  }

  /** Deletes a collection, or its objects one by one if an extension server does not support deletecollection. */
  async function deleteAll(info: ResourceInfo, namespace: string): Promise<void> {
    try {
      return await client.deleteCollection(info, { namespace, propagationPolicy: "Background" });
    } catch (error) {
      if (!(error instanceof ApiError) || error.code !== 405) throw error;
    }
    const { items } = await client.list<KubeObject>(info, { namespace, limit: limits.namespaceListPageSize });
    for (const { metadata } of items) {
      await client.delete(info, metadata?.name ?? "", namespace, { propagationPolicy: "Background" }).catch(
        nullIfNotFound,
      );
    }
  }

  return controllerFor<Namespace>(namespaces, {
    name: "namespace",
    concerns: isBeingDeleted,
    subscribe(enqueue) {
      informers.onWatched(({ info, informer }) => {
        if (!info.namespaced) return;
        informer.subscribe({
          deleted(object) {
            const namespace = namespaces.get(object.metadata?.namespace ?? "");
            // Batch these events, because each pass lists everything that remains.
            if (namespace !== undefined && isBeingDeleted(namespace)) enqueue(keyOf(namespace), limits.ownWritePollMs);
          },
        });
      });
    },
    async reconcile(namespace, context, key) {
      if (!isBeingDeleted(namespace) || !(namespace.spec?.finalizers ?? []).includes(namespaceFinalizer)) return;
      const ageMs = context.now - (parseTime(namespace.metadata?.deletionTimestamp ?? "") ?? context.now);
      // A timestamp far in the future comes from a wrong clock, and must not delay the deletion.
      if (Math.abs(ageMs) < delayMs) return await context.execute({ actions: [], requeueAfterMs: delayMs - ageMs });
      const leftovers: Leftovers = { remaining: new Map(), finalizers: new Map(), failures: [] };
      // Delete pods first (KEP-5080), so that the objects that they use outlive them. As upstream, a pod whose deletion
      // is refused does not keep the other kinds.
      const isAnswered = await empty(pods, key, leftovers);
      let unavailableGroups: readonly string[] = [];
      if (isAnswered && leftovers.remaining.size === 0) {
        const extensions = await discoverExtensionResources(client);
        unavailableGroups = extensions.silent;
        const others = [...storedResources(context.features), ...await customResources(), ...extensions.resources]
          .filter((info) => info.namespaced && info !== pods);
        await Promise.all(others.map((info) => empty(info, key, leftovers)));
      }
      if (context.signal.aborted) return;
      const decision = reconcileNamespace({ namespace, ...leftovers, silent: unavailableGroups }, context.now);
      if (decision.finalize) {
        await finalize(client, namespace);
        return;
      }
      // Back off with age, because each pass lists every kind and a namespace may be stuck for hours.
      const requeueAfterMs = Math.min(Math.max(ageMs / 2, limits.namespaceRetryMs), limits.namespaceRetryMaxMs);
      await context.execute({ ...decision, requeueAfterMs });
    },
  });
}

async function finalize(client: RestClient, namespace: Readonly<Namespace>): Promise<void> {
  const finalizers = (namespace.spec?.finalizers ?? []).filter((each) => each !== namespaceFinalizer);
  const object: Namespace = { ...namespace, spec: { ...namespace.spec, finalizers } };
  try {
    await client.update(namespacesInfo, object, "finalize");
  } catch (error) {
    if (!isNotFound(error)) throw error;
  }
}
