import { equalJson } from "../api/json_value.ts";
import type { KubeObject, OwnerReference } from "../api/meta.ts";
import { apiVersionOf, customResourceDefinitions, preferred, type ResourceInfo } from "../api/resources.ts";
import { parseTime } from "../api/time.ts";
import { keyOf, type RestClient } from "../client/mod.ts";
import { eventsFor } from "./core/action.ts";
import {
  type Dependent,
  foregroundFinalizer,
  orphanFinalizer,
  type OwnerState,
  reconcileGarbage,
} from "./core/garbage.ts";
import { index, type Informers } from "./informers.ts";
import * as limits from "./limits.ts";
import { type GroupKind, groupOf, isOf, type Watched } from "./look_up.ts";
import type { Controller, ReconcileContext } from "./runner.ts";

/**
 * The graph of owners and dependents is the informers themselves: their `owner` index gives the dependents of a uid. Keys
 * are `type key`, e.g. `io.k8s.api.core.v1.Pod default/web`.
 */
export function garbageCollector(informers: Informers, client: RestClient): Controller {
  /** Owners found absent, by {@linkcode placeOf}. A uid never comes back. */
  const absent = new Set<string>();
  /** Names of the definitions that were seen to go, by `group/Kind`. */
  const undefinedKinds = new Map<string, string>();
  /** Kinds whose objects are not known yet, and since when that is waited for. */
  const unlisted = new Map<Watched, number>();

  /** Whether there may be dependents that no informer shows yet: a kind was defined just now, or nothing can list it. */
  function mayHide(now: number): boolean {
    let waits = false;
    for (const watched of informers.all) {
      if (watched.informer.hasSynced) unlisted.delete(watched);
      else {
        const since = unlisted.getOrInsert(watched, now);
        waits ||= now - since < limits.unlistedKindMs;
      }
    }
    return waits;
  }

  /** Whether some informer may not show a dependent yet that was made before `owner` was deleted. */
  async function lagsBehind({ metadata }: Readonly<KubeObject>, { now, rebase }: ReconcileContext): Promise<boolean> {
    if (metadata?.deletionTimestamp === undefined) return true;
    // A custom kind may be out of order for good, by its conversion webhook.
    const patient = now - rebase(parseTime(metadata?.deletionTimestamp ?? "") ?? now) < limits.unlistedKindMs;
    const asked = informers.all.filter(({ info, informer }) =>
      informer.hasSynced && (patient || preferred.includes(info)) &&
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

  function watchedOf(reference: Readonly<OwnerReference>): Watched | undefined {
    return informers.all.find(({ info }) => isOf(info, reference));
  }

  /** Empty where no informer shows it. */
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
    // An incomplete reference proves no absence.
    if (!reference.apiVersion || !reference.name || !reference.uid) return "unresolvable";
    const watched = watchedOf(reference);
    if (watched === undefined) return await wentWithItsKind(reference) ? "absent" : "unresolvable";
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
    const place = placeOf(info, key, reference.uid);
    if (absent.has(place)) return "absent";
    const cached = informer.get(key);
    if (cached?.metadata?.uid === reference.uid) return existing(cached);
    // The informer may lag behind the dependent's: only a live look proves absence. By a list, which is allowed of any kind.
    const { items: [live] } = await client.list<KubeObject>(info, {
      fieldSelector: `metadata.name=${reference.name}`,
      ...(inNamespace === undefined ? {} : { namespace: inNamespace }),
    });
    if (live?.metadata?.uid === reference.uid) return existing(live);
    remember(place);
    return "absent";
  }

  /** A kind that nobody has heard of may be defined any moment, with its objects restored: of that one nothing is known. */
  async function wentWithItsKind({ apiVersion, kind }: Readonly<OwnerReference>): Promise<boolean> {
    const name = undefinedKinds.get(`${groupOf(apiVersion)}/${kind}`);
    if (name === undefined) return false;
    const { items } = await client.list(customResourceDefinitions, { fieldSelector: `metadata.name=${name}` });
    return items.length === 0;
  }

  function remember(place: string): void {
    forgetOldest(absent.add(place));
  }

  return {
    name: "garbagecollector",
    queueName: "garbage_collector_attempt_to_delete",
    workers: 20,
    keys: () =>
      informers.all.flatMap(({ info, informer }) =>
        informer.list().filter(concerns).map((object) => `${info.type} ${keyOf(object)}`)
      ),
    subscribe(enqueue) {
      function enqueueAll(found: readonly Dependent[]): void {
        for (const { info, object } of found) enqueue(`${info.type} ${keyOf(object)}`);
      }
      function enqueueOwnedBy(kind: GroupKind): void {
        for (const { info, informer } of informers.all) {
          for (const object of informer.list()) {
            const named = (object.metadata?.ownerReferences ?? []).some((reference) => isOf(kind, reference));
            if (named) enqueue(`${info.type} ${keyOf(object)}`);
          }
        }
      }
      informers.customResourceDefinitions.subscribe({
        added: ({ spec }) => void undefinedKinds.delete(`${spec.group}/${spec.names.kind}`),
        // The CRD's objects are gone too, whether or not a watch has shown them and their deletion.
        deleted({ metadata, spec: { group }, status }) {
          const kind = status?.acceptedNames?.kind ?? "";
          forgetOldest(undefinedKinds.set(`${group}/${kind}`, metadata?.name ?? ""));
          enqueueOwnedBy({ group, kind });
        },
      });
      informers.onUndefined((watched) => void unlisted.delete(watched));
      informers.onWatched(({ info, informer }) => {
        // Objects that name an owner of this kind could not be evaluated before.
        enqueueOwnedBy(info);
        const enqueueOwners = (object: Readonly<KubeObject>) => {
          for (const reference of object.metadata?.ownerReferences ?? []) {
            const owner = watchedOf(reference);
            if (owner === undefined) continue;
            const namespace = object.metadata?.namespace ?? "";
            const key = owner.info.namespaced ? `${namespace}/${reference.name}` : reference.name;
            // Only an owner in deletion waits for its dependents.
            if (owner.informer.get(key)?.metadata?.deletionTimestamp === undefined) continue;
            enqueue(`${owner.info.type} ${key}`);
          }
        };
        informer.subscribe({
          added(object) {
            if (concerns(object)) enqueue(`${info.type} ${keyOf(object)}`);
          },
          updated(old, object) {
            const key = `${info.type} ${keyOf(object)}`;
            const before = old.metadata;
            const after = object.metadata;
            const ownersChanged = !equalJson(before?.ownerReferences, after?.ownerReferences);
            const deletionBegan = before?.deletionTimestamp === undefined && after?.deletionTimestamp !== undefined;
            if (ownersChanged) enqueueOwners(old);
            if (ownersChanged || deletionBegan || holdsDependents(object)) enqueue(key);
            if (deletionBegan) {
              enqueueOwners(object);
              if (holdsDependents(object)) enqueueAll(dependentsOf(after?.uid ?? ""));
            }
          },
          deleted(object) {
            const uid = object.metadata?.uid ?? "";
            remember(placeOf(info, keyOf(object), uid));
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
      if (watched === undefined || object === undefined || !concerns(object)) return;
      if (holdsDependents(object) && (mayHide(context.now - context.steppedMs) || await lagsBehind(object, context))) {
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
        // Taken for one without dependents, it would go at once, and its waiting owner before them.
        if (state === "waiting" && await lagsBehind(cachedOwner(object, reference), context)) {
          return await context.execute({ actions: [], requeueAfterMs: limits.ownWritePollMs });
        }
      }
      // Every new pod comes here, and looking for dependents asks every informer.
      if (!holdsDependents(object) && owners.every(({ state }) => state === "solid")) return;
      const dependents = dependentsOf(object.metadata?.uid ?? "");
      await context.execute(reconcileGarbage({ info, object, owners, dependents }));
    },
  };
}

/** Not the uid alone: that it is absent where a wrong reference looks for it says nothing of where it is. */
function placeOf(info: ResourceInfo, key: string, uid: string): string {
  return `${info.type} ${key} ${uid}`;
}

function forgetOldest(memory: Set<string> | Map<string, string>): void {
  const [oldest = ""] = memory.keys();
  if (memory.size > limits.maxAbsentOwners) memory.delete(oldest);
}

function existing(owner: Readonly<KubeObject>): OwnerState {
  return owner.metadata?.deletionTimestamp !== undefined &&
      (owner.metadata.finalizers ?? []).includes(foregroundFinalizer)
    ? "waiting"
    : "solid";
}

/** In deletion, and not to go before something is done about its dependents. */
function holdsDependents(object: Readonly<KubeObject>): boolean {
  const finalizers = object.metadata?.finalizers ?? [];
  return object.metadata?.deletionTimestamp !== undefined &&
    (finalizers.includes(foregroundFinalizer) || finalizers.includes(orphanFinalizer));
}

/** Whether garbage collection has anything to do with it now. */
function concerns(object: Readonly<KubeObject>): boolean {
  return (object.metadata?.ownerReferences ?? []).length > 0 || holdsDependents(object);
}
