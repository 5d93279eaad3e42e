import { equalJson } from "../api/json_value.ts";
import type { KubeObject, OwnerReference } from "../api/meta.ts";
import { apiVersionOf, customResourceDefinitions, preferred, type ResourceInfo } from "../api/resources.ts";
import { parseTime } from "../api/time.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { eventsFor } from "./core/action.ts";
import {
  type Dependent,
  foregroundFinalizer,
  holdsDependents,
  type OwnerState,
  reconcileGarbage,
} from "./core/garbage.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { apiGroupOf, type GroupKind, refersToKind, type WatchedResource } from "./look_up.ts";
import type { Controller, ReconcileContext } from "./runner.ts";

/**
 * Creates the garbage collector. It keeps no graph of its own: the informers' `owner` index maps a UID to its
 * dependents. Keys are `type key`, such as `io.k8s.api.core.v1.Pod default/web`.
 */
export function garbageCollector(informers: Informers, client: RestClient): Controller {
  /** The owners confirmed to be absent, keyed by {@linkcode ownerKeyOf}. UIDs are never reused. */
  const absentOwners = new Set<string>();
  /** The names of the CRDs whose deletion was observed, by `group/Kind`. */
  const undefinedKinds = new Map<string, string>();
  /** The informers that have not synced yet, with the time at which the wait began. */
  const unsyncedSince = new Map<WatchedResource, number>();

  /** Returns whether an unsynced informer, for a new or unlistable kind, may be hiding dependents. */
  function mayHaveUnseenDependents(now: number): boolean {
    let waits = false;
    for (const watched of informers.all) {
      if (watched.informer.hasSynced) unsyncedSince.delete(watched);
      else {
        const since = unsyncedSince.getOrInsert(watched, now);
        waits ||= now - since < limits.gcInitialSyncTimeoutMs;
      }
    }
    return waits;
  }

  /** Returns whether an informer may still lack a dependent that was created before `owner` was deleted. */
  async function lagsBehind({ metadata }: Readonly<KubeObject>, { now, rebase }: ReconcileContext): Promise<boolean> {
    if (metadata?.deletionTimestamp === undefined) return true;
    // Wait for custom kinds only up to a limit, because a broken conversion webhook can stall one indefinitely.
    const waitsForCustomKinds =
      now - rebase(parseTime(metadata?.deletionTimestamp ?? "") ?? now) < limits.gcInitialSyncTimeoutMs;
    const asked = informers.all.filter(({ info, informer }) =>
      informer.hasSynced && (waitsForCustomKinds || preferred.includes(info)) &&
      (info.namespaced || metadata?.namespace === undefined)
    );
    const reached = await Promise.all(asked.map(({ informer }) => informer.reaches(metadata?.resourceVersion ?? "")));
    return reached.includes(false);
  }

  function dependentsOf(uid: string): Dependent[] {
    return informers.all.flatMap(({ info, informer }) =>
      informer.byIndex(index.owner, uid).map((object) => ({ info, object }))
    );
  }

  function watchedOf(reference: Readonly<OwnerReference>): WatchedResource | undefined {
    return informers.all.find(({ info }) => refersToKind(info, reference));
  }

  /** Returns the owner from the informer cache, or an empty object if it is not there. */
  function cachedOwner({ metadata }: Readonly<KubeObject>, reference: Readonly<OwnerReference>): Readonly<KubeObject> {
    const owner = watchedOf(reference);
    return owner?.informer.get(owner.info.namespaced ? `${metadata?.namespace}/${reference.name}` : reference.name) ??
      {};
  }

  async function stateOf(
    dependent: Dependent,
    reference: Readonly<OwnerReference>,
    context: ReconcileContext,
  ): Promise<OwnerState> {
    // An incomplete reference cannot prove that the owner is absent.
    if (!reference.apiVersion || !reference.name || !reference.uid) return "unresolvable";
    const watched = watchedOf(reference);
    if (watched === undefined) return await wasCrdDeleted(reference) ? "absent" : "unresolvable";
    const { info, informer } = watched;
    const namespace = dependent.object.metadata?.namespace;
    if (info.namespaced && namespace === undefined) {
      const event = eventsFor(dependent.info, dependent.object)(
        "Warning",
        "OwnerRefInvalidNamespace",
        `ownerRef [${apiVersionOf(info)}/${info.kind}, namespace: , name: ${reference.name}, uid: ${reference.uid}] ` +
          `does not exist in namespace ""`,
      );
      await context.execute({ actions: [{ kind: "announce", event }] });
      return "unresolvable";
    }
    const inNamespace = info.namespaced ? namespace : undefined;
    const key = inNamespace === undefined ? reference.name : `${inNamespace}/${reference.name}`;
    const ownerKey = ownerKeyOf(info, key, reference.uid);
    if (absentOwners.has(ownerKey)) return "absent";
    const cached = informer.get(key);
    if (cached?.metadata?.uid === reference.uid) return existing(cached);
    // Confirm absence with a live request, since the cache may lag. Use a list, which RBAC allows for every kind.
    const { items: [live] } = await client.list<KubeObject>(info, {
      fieldSelector: `metadata.name=${reference.name}`,
      ...(inNamespace === undefined ? {} : { namespace: inNamespace }),
    });
    if (live?.metadata?.uid === reference.uid) return existing(live);
    rememberAbsent(ownerKey);
    return "absent";
  }

  /** Returns whether the owner's CRD was deleted. A kind that was never seen does not count: it may yet be restored. */
  async function wasCrdDeleted({ apiVersion, kind }: Readonly<OwnerReference>): Promise<boolean> {
    const name = undefinedKinds.get(`${apiGroupOf(apiVersion)}/${kind}`);
    if (name === undefined) return false;
    const { items } = await client.list(customResourceDefinitions, { fieldSelector: `metadata.name=${name}` });
    return items.length === 0;
  }

  function rememberAbsent(place: string): void {
    evictOldest(absentOwners.add(place));
  }

  return {
    name: "garbagecollector",
    queueName: "garbage_collector_attempt_to_delete",
    workers: 20,
    keys: () =>
      informers.all.flatMap(({ info, informer }) =>
        informer.list().filter(needsProcessing).map((object) => `${info.type} ${keyOf(object)}`)
      ),
    subscribe(enqueue) {
      function enqueueAll(found: readonly Dependent[]): void {
        for (const { info, object } of found) enqueue(`${info.type} ${keyOf(object)}`);
      }
      function enqueueOwnedBy(kind: GroupKind): void {
        for (const { info, informer } of informers.all) {
          for (const object of informer.list()) {
            const named = (object.metadata?.ownerReferences ?? []).some((reference) => refersToKind(kind, reference));
            if (named) enqueue(`${info.type} ${keyOf(object)}`);
          }
        }
      }
      informers.customResourceDefinitions.subscribe({
        added: ({ spec }) => void undefinedKinds.delete(`${spec.group}/${spec.names.kind}`),
        // The CRD's objects are deleted too, even if no watch event reported them.
        deleted({ metadata, spec: { group }, status }) {
          const kind = status?.acceptedNames?.kind ?? "";
          evictOldest(undefinedKinds.set(`${group}/${kind}`, metadata?.name ?? ""));
          enqueueOwnedBy({ group, kind });
        },
      });
      informers.onUndefined((watched) => void unsyncedSince.delete(watched));
      informers.onWatched(({ info, informer }) => {
        // Objects that name an owner of this kind could not be evaluated before.
        enqueueOwnedBy(info);
        const enqueueOwners = (object: Readonly<KubeObject>) => {
          for (const reference of object.metadata?.ownerReferences ?? []) {
            const owner = watchedOf(reference);
            if (owner === undefined) continue;
            const namespace = object.metadata?.namespace ?? "";
            const key = owner.info.namespaced ? `${namespace}/${reference.name}` : reference.name;
            // Only an owner that is being deleted waits for its dependents.
            if (owner.informer.get(key)?.metadata?.deletionTimestamp === undefined) continue;
            enqueue(`${owner.info.type} ${key}`);
          }
        };
        informer.subscribe({
          added(object) {
            if (needsProcessing(object)) enqueue(`${info.type} ${keyOf(object)}`);
          },
          updated(old, object) {
            const key = `${info.type} ${keyOf(object)}`;
            const before = old.metadata;
            const after = object.metadata;
            const ownersChanged = !equalJson(before?.ownerReferences, after?.ownerReferences);
            const deletionBegan = before?.deletionTimestamp === undefined && after?.deletionTimestamp !== undefined;
            if (ownersChanged) enqueueOwners(old);
            if (ownersChanged || deletionBegan || holdsDependents(object)) enqueue(key);
            if (deletionBegan) enqueueOwners(object);
            // A repeated deletion may change the policy of an object that is already terminating.
            if (existing(object) === "waiting" && existing(old) !== "waiting") {
              enqueueAll(dependentsOf(after?.uid ?? ""));
            }
          },
          deleted(object) {
            const uid = object.metadata?.uid ?? "";
            rememberAbsent(ownerKeyOf(info, keyOf(object), uid));
            enqueueAll(dependentsOf(uid));
            enqueueOwners(object);
          },
        });
      });
    },
    async sync(key, context) {
      const space = key.indexOf(" ");
      const watched = informers.all.find(({ info }) => info.type === key.slice(0, space));
      const object = watched?.informer.get(key.slice(space + 1));
      if (watched === undefined || object === undefined || !needsProcessing(object)) return;
      if (
        holdsDependents(object) &&
        (mayHaveUnseenDependents(context.now - context.steppedMs) || await lagsBehind(object, context))
      ) {
        await context.execute({ actions: [], requeueAfterMs: limits.ownWritePollMs });
        return;
      }
      const { info } = watched;
      const references = object.metadata?.ownerReferences ?? [];
      const owners = await Promise.all(
        references.map(async (reference) => ({
          reference,
          state: await stateOf({ info, object }, reference, context),
        })),
      );
      for (const { reference, state } of owners) {
        // With a stale cache the object could seem to have no dependents, and its owner would be deleted before them.
        if (state === "waiting" && await lagsBehind(cachedOwner(object, reference), context)) {
          return await context.execute({ actions: [], requeueAfterMs: limits.ownWritePollMs });
        }
      }
      // Finding dependents queries every informer, so it is skipped in the usual case, such as that of a new pod.
      if (!holdsDependents(object) && owners.every(({ state }) => state === "solid")) return;
      const dependents = dependentsOf(object.metadata?.uid ?? "");
      await context.execute(reconcileGarbage({ info, object, owners, dependents }));
    },
  };
}

/** Returns an owner's cache key. The UID is not enough, because a reference may have the wrong name or namespace. */
function ownerKeyOf(info: ResourceInfo, key: string, uid: string): string {
  return `${info.type} ${key} ${uid}`;
}

function evictOldest(memory: Set<string> | Map<string, string>): void {
  const [oldest = ""] = memory.keys();
  if (memory.size > limits.maxAbsentOwners) memory.delete(oldest);
}

function existing(owner: Readonly<KubeObject>): OwnerState {
  return owner.metadata?.deletionTimestamp !== undefined &&
      (owner.metadata.finalizers ?? []).includes(foregroundFinalizer)
    ? "waiting"
    : "solid";
}

function needsProcessing(object: Readonly<KubeObject>): boolean {
  return (object.metadata?.ownerReferences ?? []).length > 0 || holdsDependents(object);
}
