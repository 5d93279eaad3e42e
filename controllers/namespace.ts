import { errorMessage } from "../base/errors.ts";
import { representative } from "../api/custom_resources.ts";
import type { CustomResourceDefinition, Namespace } from "../api/gen/types.ts";
import { isDeleted, type KubeObject } from "../api/meta.ts";
import {
  customResourceDefinitions,
  namespaces as namespacesInfo,
  pods,
  preferred,
  type ResourceInfo,
} from "../api/resources.ts";
import { parseTime } from "../api/time.ts";
import { ApiError, isNotFound, keyOf, type RestClient } from "../client/mod.ts";
import { namespaceFinalizer, reconcileNamespace } from "./core/namespace.ts";
import { extensionResources } from "./extension_resources.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { controllerFor } from "./object_controller.ts";
import type { Controller } from "./runner.ts";

/** The objects, finalizers and failures that a round of deletion has left. */
interface Leftovers {
  readonly remaining: Map<string, number>;
  readonly finalizers: Map<string, number>;
  readonly failures: string[];
}

/** Empties Terminating namespaces, then lets them go. Looks live: an informer that lags would finalize too early. */
export function namespaceController(informers: Informers, client: RestClient): Controller {
  const { namespaces } = informers;

  async function count(info: ResourceInfo, namespace: string, left: Leftovers): Promise<void> {
    let total = 0;
    let next: string | undefined;
    do {
      const list = await client.list<KubeObject>(info, {
        namespace,
        limit: limits.namespaceListPage,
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
    return items.map(representative).filter((info) => info !== null);
  }

  async function empty(info: ResourceInfo, namespace: string, left: Leftovers): Promise<void> {
    try {
      if ((await client.list(info, { namespace, limit: 1 })).items.length === 0) return;
      // Asking again for what is on its way out would cost a write's work for each, round after round.
      const known = informers.all.find((each) => each.info === info)?.informer.byIndex(index.namespace, namespace) ??
        [];
      const isAsked = known.length > 0 && known.every(isDeleted);
      if (!isAsked) await deleteAll(info, namespace);
      await count(info, namespace, left);
    } catch (error) {
      // The resource's CRD has gone meanwhile, and took its objects along.
      if (isNotFound(error)) return;
      left.failures.push(errorMessage(error));
    }
  }

  /** One by one where a server knows no other way: extensions need not have DELETE of a collection. */
  async function deleteAll(info: ResourceInfo, namespace: string): Promise<void> {
    try {
      return await client.deleteCollection(info, { namespace, propagationPolicy: "Background" });
    } catch (error) {
      if (!(error instanceof ApiError) || error.code !== 405) throw error;
    }
    const { items } = await client.list<KubeObject>(info, { namespace, limit: limits.namespaceListPage });
    for (const { metadata } of items) {
      await client.delete(info, metadata?.name ?? "", namespace, { propagationPolicy: "Background" }).catch((error) => {
        if (!isNotFound(error)) throw error;
      });
    }
  }

  return controllerFor<Namespace>(namespaces, {
    name: "namespace",
    concerns: isDeleted,
    subscribe(enqueue) {
      informers.onWatched(({ info, informer }) => {
        if (!info.namespaced) return;
        informer.subscribe({
          deleted(object) {
            const namespace = namespaces.get(object.metadata?.namespace ?? "");
            // Each round lists all that is left: not one for every pod that ends.
            if (namespace !== undefined && isDeleted(namespace)) enqueue(keyOf(namespace), limits.ownWritePollMs);
          },
        });
      });
    },
    async reconcile(namespace, context, key) {
      if (!isDeleted(namespace) || !(namespace.spec?.finalizers ?? []).includes(namespaceFinalizer)) return;
      const left: Leftovers = { remaining: new Map(), finalizers: new Map(), failures: [] };
      // Pods first (KEP-5080): what they use must not vanish under them.
      await empty(pods, key, left);
      let silent: readonly string[] = [];
      if (left.remaining.size === 0 && left.failures.length === 0) {
        const extensions = await extensionResources(client);
        silent = extensions.silent;
        const others = [...preferred, ...await customResources(), ...extensions.resources].filter((info) =>
          info.namespaced && info !== pods
        );
        await Promise.all(others.map((info) => empty(info, key, left)));
      }
      if (context.signal.aborted) return;
      const decision = reconcileNamespace({ namespace, ...left, silent }, context.now);
      if (decision.finalize) {
        await finalize(client, namespace);
        return;
      }
      // A round lists every kind: one that is held for hours must not be looked at twice a second.
      const ageMs = context.now - (parseTime(namespace.metadata?.deletionTimestamp ?? "") ?? context.now);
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
