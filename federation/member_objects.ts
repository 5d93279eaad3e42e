/** Performs the hub's potentially destructive writes in a member: taking over and deleting objects. */
import { leases, type ResourceInfo } from "../api/resources.ts";
import { omitUndefined } from "../base/objects.ts";
import { nullIfNotFound, type RestClient } from "../client/mod.ts";
import {
  conflictAnnotation,
  hubLabel,
  keptForAnnotation,
  managedLabel,
  referenceOf,
  templateUidAnnotation,
} from "./core/names.ts";
import { hubIdOf, hubLease, otherManagerOf } from "./core/ownership.ts";
import type { Template } from "./types.ts";

export class MemberObjects {
  readonly #rest: RestClient;
  readonly #hubId: string;

  constructor(rest: RestClient, hubId: string) {
    this.#rest = rest;
    this.#hubId = hubId;
  }

  /** Creates this hub's Lease, which shows other hubs that the objects with its label are still managed. */
  async announce(): Promise<void> {
    const metadata = hubLease(this.#hubId);
    if (await this.#rest.get(leases, metadata.name, metadata.namespace).catch(nullIfNotFound) !== null) return;
    await this.#rest.create(leases, { metadata });
  }

  async get(info: ResourceInfo, manifest: Readonly<Template>): Promise<Template | undefined> {
    const { name, namespace } = referenceOf(manifest);
    return await this.#rest.get<Template>(info, name, namespace).catch(nullIfNotFound) ?? undefined;
  }

  /** Returns why the manifest must not overwrite an object from another source, or undefined if it may. */
  async conflictWith(object: Readonly<Template>, manifest: Readonly<Template>): Promise<string | undefined> {
    if (manifest.metadata?.annotations?.[conflictAnnotation] !== "overwrite") {
      return "The member has such an object already, and conflictResolution is not Overwrite";
    }
    const manager = otherManagerOf(object, manifest);
    if (manager !== undefined) return `The member's object is managed by ${manager}, and is not overwritten`;
    const hub = hubIdOf(object);
    if (hub === undefined || hub === this.#hubId) return undefined;
    const { namespace, name } = hubLease(hub);
    if (await this.#rest.get(leases, name, namespace).catch(nullIfNotFound) === null) return undefined;
    return "The member's object is managed by another hub, and is not overwritten. " +
      `If that hub is gone, delete the Lease ${namespace}/${name} in the member`;
  }

  /** Adopts an object whose deletion {@linkcode keep} skipped, for a new template. */
  adopt(info: ResourceInfo, object: Readonly<Template>, origin: string | undefined): Promise<Template> {
    return this.#mark(info, object, { annotations: { [keptForAnnotation]: null, [templateUidAnnotation]: origin } });
  }

  /** Removes the hub's labels and annotations, so that the object is no longer managed. */
  async release(info: ResourceInfo, object: Readonly<Template>): Promise<void> {
    const labels = { [managedLabel]: null, [hubLabel]: null };
    await this.#mark(info, object, {
      labels,
      annotations: { [templateUidAnnotation]: null, [keptForAnnotation]: null },
    });
  }

  /** Leaves the object in the member, where `federation status` reports it with the reason. */
  async keep(info: ResourceInfo, object: Readonly<Template>, dependent: Readonly<Template>): Promise<void> {
    const { kind, namespace, name } = referenceOf(dependent);
    const keptFor = `${kind} ${namespace === undefined ? name : `${namespace}/${name}`}`;
    await this.#mark(info, object, { annotations: { [keptForAnnotation]: keptFor } });
  }

  async delete(info: ResourceInfo, object: Readonly<Template>): Promise<void> {
    const { namespace, name = "", uid = "" } = object.metadata ?? {};
    await this.#rest.delete(info, name, namespace, { propagationPolicy: "Background", preconditions: { uid } })
      .catch(nullIfNotFound);
  }

  #mark(info: ResourceInfo, { metadata }: Readonly<Template>, marks: object): Promise<Template> {
    const { namespace, name = "", uid } = metadata ?? {};
    return this.#rest.patch(info, omitUndefined({ namespace, name }), "merge", { metadata: { uid, ...marks } });
  }
}
