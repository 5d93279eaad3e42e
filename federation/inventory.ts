/** Scans all objects in a member, to check that a deletion is safe and for `federation status`. */
import type { APIGroupList, APIResourceList, CustomResourceDefinition } from "../api/gen/types.ts";
import { preferredVersionInfo } from "../api/custom_resources.ts";
import { isBeingDeleted } from "../api/meta.ts";
import { defineResource, namespaces, type ResourceInfo } from "../api/resources.ts";
import { controllerOf } from "../api/pods.ts";
import { errorFromBody } from "../api/status.ts";
import { omitUndefined } from "../base/objects.ts";
import { type ListOptions, nullIfNotFound, type RestClient } from "../client/mod.ts";
import { mapLimit } from "../platform/async/mod.ts";
import { builtInKinds, dependenciesOf, keyOfKind, kindsWithDependencies } from "./core/kinds.ts";
import {
  executionNamespace,
  keptForAnnotation,
  kindKey,
  managedLabel,
  referenceOf,
  templateKey,
  uniqueName,
} from "./core/names.ts";
import { blocksNamespaceDeletion, hubIdOf, isPropagatedCopy } from "./core/ownership.ts";
import { inventoryPageSize, memberScanConcurrency } from "./limits.ts";
import { works } from "./resources.ts";
import type { Template, TemplateReference } from "./types.ts";

/** An object that has the hub's labels but no corresponding Work. */
export interface UnaccountedObject extends TemplateReference {
  /** The object that prevented this one's deletion. */
  readonly keptFor?: string;
}

/** A cluster's identity is the uid of its `kube-system`, as in Karmada. */
export async function clusterIdOf(client: RestClient): Promise<string | undefined> {
  return (await client.get(namespaces, "kube-system").catch(nullIfNotFound))?.metadata?.uid;
}

export class Inventory {
  readonly #member: RestClient;
  readonly #hubId: string;

  constructor(member: RestClient, hubId: string) {
    this.#member = member;
    this.#hubId = hubId;
  }

  /** Finds an object that deleting a namespace or CRD would destroy. Rejects if the scan was incomplete. */
  async dependentOf(container: Readonly<Template>): Promise<Template | undefined> {
    if (container.kind === namespaces.kind) {
      const { found, silent } = await this.#kinds();
      const kinds = found.filter(({ namespaced }) => namespaced);
      const keys = new Set(kinds.map(keyOfKind));
      const options = { namespace: container.metadata?.name ?? "" };
      const held = await mapLimit(
        kinds,
        memberScanConcurrency,
        (info) => this.#find(info, options, (object) => blocksNamespaceDeletion(object, this.#hubId, keys)),
      );
      const first = held.find((each) => each !== undefined);
      if (first === undefined && silent.length > 0) throw new Error(`The member does not serve ${silent.join(", ")}`);
      return first;
    }
    const info = preferredVersionInfo(container as unknown as CustomResourceDefinition);
    if (info === null) throw new Error(`The member serves no version of ${container.metadata?.name}`);
    return await this.#find(info, {}, (object) => !isBeingDeleted(object));
  }

  /** Finds a top-level workload that uses a ConfigMap, Secret or ServiceAccount, ignoring its pods and ReplicaSets. */
  async userOf(dependency: Readonly<Template>): Promise<Template | undefined> {
    const key = templateKey(referenceOf(dependency));
    const isUser = (object: Readonly<Template>) =>
      !isBeingDeleted(object) && !kindsWithDependencies.includes(kindKey(controllerOf(object.metadata) ?? {})) &&
      dependenciesOf(object).includes(key);
    const kinds = kindsWithDependencies.flatMap((kind) => builtInKinds.get(kind)?.info ?? []);
    const options = { namespace: dependency.metadata?.namespace ?? "" };
    const users = await mapLimit(kinds, memberScanConcurrency, (info) => this.#find(info, options, isUser));
    return users.find((each) => each !== undefined);
  }

  /** Lists the objects in the member that have this hub's marks and no Work. */
  async unaccounted(hub: RestClient, member: string): Promise<UnaccountedObject[]> {
    const candidates = await this.#listManaged((await this.#kinds()).found);
    const list = await hub.list(works, { namespace: executionNamespace(member) });
    const names = new Set(list.items.map(({ metadata }) => metadata?.name));
    const suspects = candidates.filter(({ object }) => !names.has(uniqueName(referenceOf(object))));
    // List again, since an object and its Work may both have been deleted between the two lists.
    const relisted = await this.#listManaged([...new Set(suspects.map(({ info }) => info))]);
    const uids = new Set(relisted.map(({ object }) => object.metadata?.uid));
    return suspects.filter(({ object }) => uids.has(object.metadata?.uid)).map(({ object }) =>
      omitUndefined({ ...referenceOf(object), keptFor: object.metadata?.annotations?.[keptForAnnotation] })
    );
  }

  async #listManaged(kinds: readonly ResourceInfo[]): Promise<{ info: ResourceInfo; object: Template }[]> {
    const lists = await mapLimit(kinds, memberScanConcurrency, async (info) => {
      const list = await this.#member.list<Template>(info, { labelSelector: `${managedLabel}=true` })
        .catch(nullIfNotFound);
      return (list?.items ?? []).map((object) => ({ info, object }));
    });
    return lists.flat().filter(({ object }) =>
      isPropagatedCopy(object) && !isBeingDeleted(object) && (hubIdOf(object) ?? this.#hubId) === this.#hubId
    );
  }

  async #find(
    info: ResourceInfo,
    options: ListOptions,
    matches: (object: Readonly<Template>) => boolean,
  ): Promise<Template | undefined> {
    let next: string | undefined;
    do {
      const page = omitUndefined({ ...options, limit: inventoryPageSize, continue: next });
      const { items, metadata } = await this.#member.list<Template>(info, page);
      const found = items.find(matches);
      if (found !== undefined) return found;
      next = metadata.continue;
    } while (next);
    return undefined;
  }

  /** Discovers one version of each stored kind except Events. `silent` lists the group versions that failed. */
  async #kinds(): Promise<{ found: ResourceInfo[]; silent: string[] }> {
    const { groups } = await this.#discover<APIGroupList>("/apis");
    const remote = groups.flatMap(({ preferredVersion, versions }) => [preferredVersion ?? [], versions].flat());
    const unavailableGroups: string[] = [];
    const groupVersions = [...new Set(["v1", ...remote.map(({ groupVersion }) => groupVersion)])];
    const lists = await mapLimit(groupVersions, memberScanConcurrency, async (groupVersion) => {
      const [version = "", group = ""] = groupVersion.split("/").reverse();
      // Skip metrics APIs: they store nothing, and their servers are often down.
      if (group.endsWith("metrics.k8s.io")) return [];
      const list = await this.#discover<APIResourceList>(`/${group === "" ? "api" : "apis"}/${groupVersion}`)
        .catch(() => void unavailableGroups.push(groupVersion));
      return (list?.resources ?? []).filter(({ name, verbs }) =>
        !name.includes("/") && verbs.includes("list") && verbs.includes("delete")
      ).map(({ kind, name, namespaced }) => defineResource(group, version, kind, name, { namespaced }));
    });
    const byKind = new Map<string, ResourceInfo>();
    for (const info of lists.flat()) byKind.getOrInsert(keyOfKind(info), info);
    for (const events of ["/Event", "events.k8s.io/Event"]) byKind.delete(events);
    return { found: [...byKind.values()], silent: unavailableGroups };
  }

  async #discover<T>(path: string): Promise<T> {
    const response = await this.#member.raw(path);
    const text = await response.text();
    if (!response.ok) throw errorFromBody(response.status, undefined);
    return JSON.parse(text);
  }
}
