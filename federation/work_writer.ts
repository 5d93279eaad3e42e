/** Creates and updates each member's Work, and marks Works for removal. */
import { equalJson } from "../api/json_value.ts";
import { omitUndefined } from "../base/objects.ts";
import { nullIfNotFound } from "../client/mod.ts";
import type { BindingContext } from "./binding_writer.ts";
import { workAnnotations } from "./core/binding.ts";
import { isDivided } from "./core/choose.ts";
import { DivisionError } from "./core/counts.ts";
import { executionNamespace, referenceOf, uniqueName } from "./core/names.ts";
import { OverrideError } from "./core/override.ts";
import { manifestOf, memberOf, renderWorkSpec, templateUidOf } from "./core/render.ts";
import { awaitedMember, rollsOutInTurns, withoutRollout, type WorkUpdate } from "./core/rollout_turns.ts";
import { overridesOf, selectorKeysMatching } from "./core/select.ts";
import { assignedMembers } from "./core/situation.ts";
import { memberStatus } from "./core/work_status.ts";
import { followedReplicas } from "./followed_workloads.ts";
import { type Hub, isWorkOf } from "./hub.ts";
import type { Member } from "./members.ts";
import { allSettled, type OwnWrites } from "./own_writes.ts";
import { works } from "./resources.ts";
import type { Cluster, MemberStatus, ResourceBinding, Work } from "./types.ts";

/**
 * The action on a member's object. `release` removes the hub's labels from it. `forget` leaves it untouched, so that
 * `federation status` reports it. `delete` and `release` require evidence of a user's intent.
 */
export type RemovalAction = "delete" | "release" | "forget";

type BoundTemplate = BindingContext & { readonly binding: Readonly<ResourceBinding> };

export class WorkWriter {
  readonly #hub: Hub;
  readonly #writes: OwnWrites;

  constructor(hub: Hub, writes: OwnWrites) {
    this.#hub = hub;
    this.#writes = writes;
  }

  /** Updates the member's Work. Resolves with the member's status for the latest template. */
  async dispatch(
    subject: BoundTemplate,
    { name, cluster }: Member,
    hasPolicy: boolean,
  ): Promise<MemberStatus> {
    const { key, template, binding } = subject;
    const { client, works: informer } = this.#hub;
    const identity = { namespace: executionNamespace(name), name: uniqueName(referenceOf(template)) };
    const work = informer.get(`${identity.namespace}/${identity.name}`);
    const status = work && memberStatus(work).status;
    const pending: MemberStatus = omitUndefined({ clusterName: name, applied: false, health: "Unknown", status });
    if (work?.spec.removing === true && templateUidOf(manifestOf(work)) !== template.metadata?.uid) {
      // The template was recreated, so recreate the member's object too, since it may have immutable fields.
      await this.remove(key, [work], "delete");
      return { clusterName: name, applied: false, health: "Unknown" };
    }
    let spec = this.#render(subject, cluster, work);
    if (spec instanceof Error) return { ...pending, appliedMessage: spec.message };
    const awaited = work && this.#awaitedMember(subject, { work, spec });
    if (work !== undefined && awaited !== undefined) spec = withoutRollout({ work, spec });
    const annotations = workAnnotations(work, !assignedMembers(binding.spec).includes(name), binding.spec);
    const isManaged = work !== undefined && isWorkOf(work, cluster);
    if (isManaged && equalJson([work.spec, work.metadata?.annotations ?? {}], [spec, annotations])) {
      return awaited === undefined ? memberStatus(work) : { ...pending, waitsFor: awaited };
    }
    const isRequired = binding.spec.requiredBy?.some(({ clusters }) => clusters.some((each) => each.name === name));
    if (!hasPolicy && !isRequired) {
      if (isManaged && work.spec.removing !== true) return pending;
      // Without a policy, changes must not reach the member, but a suspended Work still tracks its object.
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

  #render(
    { kind, template, binding }: BoundTemplate,
    cluster: Readonly<Cluster>,
    work: Readonly<Work> | undefined,
  ): Work["spec"] | OverrideError | DivisionError {
    const candidates = selectorKeysMatching(template).flatMap((key) => this.#hub.overrides.byIndex("selector", key));
    const input = {
      kind,
      template,
      binding: binding.spec,
      overrides: overridesOf(template, candidates),
      followedReplicas: followedReplicas(this.#hub, template, binding),
    };
    try {
      return renderWorkSpec(input, cluster, work);
    } catch (error) {
      if (error instanceof OverrideError || error instanceof DivisionError) return error;
      throw error;
    }
  }

  #awaitedMember(subject: BoundTemplate, own: WorkUpdate): string | undefined {
    const { template, binding: { spec: { placement = {}, replicas, clusters = [] } } } = subject;
    if (!isDivided(placement, replicas) || !rollsOutInTurns(template)) return undefined;
    return awaitedMember(own, () =>
      clusters.flatMap(({ name }) => {
        const member = this.#hub.members.get(name);
        const work = this.#hub.works.get(`${executionNamespace(name)}/${own.work.metadata?.name}`);
        if (name === memberOf(own.work) || member?.isReady !== true || work === undefined) return [];
        const spec = this.#render(subject, member.cluster, work);
        return spec instanceof Error ? [] : [{ work, spec }];
      }));
  }

  /** Marks Works as `removing`, which is reversible. Executors then remove the member's object and delete the Work. */
  async remove(
    key: string,
    surplus: readonly Readonly<Work>[],
    removal: RemovalAction,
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
      // A dependency that was deleted on the hub is deleted in the member even if it is still in use.
      const metadata = { ...work.metadata, ...(isTemplateGone && { annotations: workAnnotations(work, false) }) };
      this.#writes.note(key, informer, await client.update(works, { ...work, metadata, spec }));
    }));
  }
}
