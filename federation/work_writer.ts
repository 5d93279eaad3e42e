/** Writes Works: the manifest for each member, and the mark that has a member's object deleted. */
import { equalJson } from "../api/json_value.ts";
import { omitUndefined } from "../base/objects.ts";
import { nullIfNotFound } from "../client/mod.ts";
import type { Bound } from "./binding_writer.ts";
import { workAnnotations } from "./core/binding.ts";
import { executionNamespace, referenceOf, uniqueName } from "./core/names.ts";
import { OverrideError } from "./core/override.ts";
import { manifestOf, memberOf, originOf, render } from "./core/render.ts";
import { keysSelecting, overridesOf } from "./core/select.ts";
import { holdersOf } from "./core/situation.ts";
import { memberStatus } from "./core/work_status.ts";
import { type Hub, isWorkOf } from "./hub.ts";
import type { Member } from "./members.ts";
import { allSettled, type OwnWrites } from "./own_writes.ts";
import { works } from "./resources.ts";
import type { MemberStatus, ResourceBinding, Work } from "./types.ts";

/**
 * The fate of a member's object. `delete` and `release` need a user's intent. `release` removes the hub's marks from the object.
 * `forget` leaves it as it is, so that `federation status` reports it.
 */
export type Removal = "delete" | "release" | "forget";

export class WorkWriter {
  readonly #hub: Hub;
  readonly #writes: OwnWrites;

  constructor(hub: Hub, writes: OwnWrites) {
    this.#hub = hub;
    this.#writes = writes;
  }

  /** Brings the member's Work up to date. Resolves with what the member has reported on the newest template. */
  async dispatch(
    { key, kind, template, binding }: Bound & { readonly binding: Readonly<ResourceBinding> },
    { name, cluster }: Member,
    hasPolicy: boolean,
  ): Promise<MemberStatus> {
    const { client, overrides, works: informer } = this.#hub;
    const identity = { namespace: executionNamespace(name), name: uniqueName(referenceOf(template)) };
    const work = informer.get(`${identity.namespace}/${identity.name}`);
    const status = work && memberStatus(work).status;
    const pending: MemberStatus = omitUndefined({ clusterName: name, applied: false, health: "Unknown", status });
    if (work?.spec.removing === true && originOf(manifestOf(work)) !== template.metadata?.uid) {
      // The template was deleted and created again, and so is the member's object: its fields may be immutable.
      await this.remove(key, [work], "delete");
      return { clusterName: name, applied: false, health: "Unknown" };
    }
    let spec: Work["spec"];
    try {
      const candidates = keysSelecting(template).flatMap((value) => overrides.byIndex("selector", value));
      spec = render(
        { kind, template, binding: binding.spec, overrides: overridesOf(template, candidates) },
        cluster,
        work,
      );
    } catch (error) {
      if (!(error instanceof OverrideError)) throw error;
      return { ...pending, appliedMessage: error.message };
    }
    const annotations = workAnnotations(work, !holdersOf(binding.spec).includes(name));
    const isOwn = work !== undefined && isWorkOf(work, cluster);
    if (isOwn && equalJson([work.spec, work.metadata?.annotations ?? {}], [spec, annotations])) {
      return memberStatus(work);
    }
    const isRequired = binding.spec.requiredBy?.some(({ clusters }) => clusters.some((each) => each.name === name));
    if (!hasPolicy && !isRequired) {
      if (isOwn && work.spec.removing !== true) return pending;
      // No change may reach the member, but the Work has to account for its object.
      spec = { ...spec, suspendDispatching: true };
    }

    const ownerReferences = [{
      apiVersion: cluster.apiVersion ?? "",
      kind: "Cluster",
      name,
      uid: cluster.metadata?.uid ?? "",
    }];
    const metadata = { ...work?.metadata, ...identity, annotations, ownerReferences };
    const written = work === undefined
      ? client.create<Work>(works, { metadata, spec })
      : client.update<Work>(works, { ...work, metadata, spec });
    this.#writes.note(key, informer, await written);
    return pending;
  }

  /** Marks Works for their executors, which deal with the member's object and then delete the Work. The mark can be taken back. */
  async remove(
    key: string,
    surplus: readonly Readonly<Work>[],
    removal: Removal,
    { isTemplateGone = false } = {},
  ): Promise<void> {
    const { client, members, works: informer } = this.#hub;
    await allSettled(surplus.map(async (work) => {
      const { namespace, name = "", uid = "", resourceVersion = "" } = work.metadata ?? {};
      const cluster = members.get(memberOf(work))?.cluster;
      if (removal === "forget" || cluster === undefined || !isWorkOf(work, cluster)) {
        return await client.delete(works, name, namespace, { preconditions: { uid, resourceVersion } })
          .catch(nullIfNotFound);
      }
      if (work.spec.removing === true) return;
      const spec = {
        ...work.spec,
        removing: true,
        ...(removal === "release" && { preserveResourcesOnDeletion: true }),
      };
      // A dependency that is deleted on the hub goes, whatever still uses it.
      const metadata = { ...work.metadata, ...(isTemplateGone && { annotations: workAnnotations(work, false) }) };
      this.#writes.note(key, informer, await client.update(works, { ...work, metadata, spec }));
    }));
  }
}
