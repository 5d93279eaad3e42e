/** Takes one template through its policy to its binding, its Works and its status. */
import { equalJson } from "../api/json_value.ts";
import { isDeleted, type KubeObject } from "../api/meta.ts";
import { utf8 } from "../base/bytes.ts";
import { crc32c } from "../base/crc32c.ts";
import { omitUndefined } from "../base/objects.ts";
import { atLeast, type Informer, keyOf, nullIfNotFound, referenceTo } from "../client/mod.ts";
import { bindingOf, reconstruct, settingsOf } from "./core/binding.ts";
import { termsOf } from "./core/choose.ts";
import { mobilityOf, replicasOf } from "./core/kinds.ts";
import {
  bindingName,
  executionNamespace,
  memberOfNamespace,
  referenceOf,
  splitTemplateKey,
  uniqueName,
} from "./core/names.ts";
import { OverrideError } from "./core/override.ts";
import { currentTerm, type Decision, place } from "./core/place.ts";
import { destinationsOf, manifestOf, originOf, render } from "./core/render.ts";
import { isPropagated, keysSelecting, overridesOf, policyOf } from "./core/select.ts";
import { memberStatus } from "./core/work_status.ts";
import { type Hub, isWorkOf } from "./hub.ts";
import { informerLagMs } from "./limits.ts";
import { MemberViews } from "./member_views.ts";
import type { Member } from "./members.ts";
import { PolicyStatuses } from "./policy_status.ts";
import { works } from "./resources.ts";
import { StatusWriter } from "./status_writer.ts";
import type { Watched } from "./templates.ts";
import type { Kind, MemberStatus, PropagationPolicy, ResourceBinding, Template, Work } from "./types.ts";

/** What the informers hold for one template key. */
interface View {
  readonly key: string;
  readonly binding: Readonly<ResourceBinding> | undefined;
  /** By member. Those of former members are left to the garbage collector. */
  readonly works: ReadonlyMap<string, Readonly<Work>>;
}

interface Subject extends View {
  readonly kind: Kind;
  readonly template: Readonly<Template>;
  readonly policy: Readonly<PropagationPolicy> | undefined;
}

export class TemplateReconciler {
  /** The keys that wait for capacity. */
  readonly lackingRoom: Set<string> = new Set();
  readonly #hub: Hub;
  readonly #requeue: (key: string, delayMs: number) => void;
  readonly #views: MemberViews;
  readonly #policyStatuses: PolicyStatuses;
  readonly #statusWriter: StatusWriter;
  /** By key: writes that an informer may not have seen yet. */
  readonly #written = new Map<string, { informer: Pick<Informer<KubeObject>, "resourceVersion">; version: string }[]>();

  constructor(hub: Hub, requeue: (key: string, delayMs: number) => void) {
    this.#hub = hub;
    this.#requeue = requeue;
    this.#views = new MemberViews(hub);
    this.#policyStatuses = new PolicyStatuses(hub);
    this.#statusWriter = new StatusWriter(hub);
  }

  async reconcile(key: string): Promise<void> {
    const { templates, bindings, policies, members } = this.#hub;
    const { kind, namespace, name } = splitTemplateKey(key);
    const watched = templates.watch(kind);
    const isBehind = this.#written.get(key)?.some(({ informer, version }) =>
      !atLeast(informer.resourceVersion, version)
    );
    if (isBehind || watched?.informer.hasSynced === false) return this.#requeue(key, informerLagMs);
    this.#written.delete(key);
    this.lackingRoom.delete(key);

    const view: View = {
      key,
      binding: bindings.byIndex("template", key)[0],
      works: new Map(
        this.#hub.works.byIndex("template", key).flatMap((work) => {
          const member = members.get(memberOfNamespace(work.metadata?.namespace) ?? "");
          return member === undefined ? [] : [[member.name, work] as const];
        }),
      ),
    };
    const template = watched?.informer.get(namespace === "" ? name : `${namespace}/${name}`);
    if (watched === undefined || template === undefined) return await this.#withdraw(view, watched);
    if (view.binding !== undefined && view.binding.spec.resource.uid !== template.metadata?.uid) {
      // The binding is that of an earlier object of this name. If it was orphaned, the members keep what they have.
      if (!await this.#dropBinding(view.binding)) await this.#release(view, view.binding);
      return this.#requeue(key, informerLagMs);
    }
    // The members keep the object until the template's finalizers are done.
    if (isDeleted(template) || !isPropagated(template)) return;
    const candidates = keysSelecting(template).flatMap((value) => policies.byIndex("selector", value));
    await this.#propagate({
      ...view,
      kind: watched.kind,
      template,
      policy: policyOf(template, candidates, view.binding),
    });
  }

  /** The template seems to be gone. Nothing is deleted on the word of a cache alone. */
  async #withdraw(view: View, watched: Watched | undefined): Promise<void> {
    const { key, binding } = view;
    this.#views.forget(key);
    this.#policyStatuses.report(key, undefined, {});
    if (binding === undefined && [...view.works.values()].every(({ spec }) => spec.removing === true)) return;
    const { namespace, name } = splitTemplateKey(key);
    if (watched !== undefined) {
      if (await this.#hub.client.get(watched.kind.info, name, namespace || undefined).catch(nullIfNotFound) !== null) {
        return;
      }
    } else if (binding !== undefined) {
      // Its CRD may only be changing. If it is deleted, the garbage collector deletes the binding.
      return;
    }
    if (binding === undefined || await this.#dropBinding(binding)) {
      await this.#removeWorks(key, [...view.works.values()]);
    } else await this.#release(view, binding);
  }

  /** Forgets a template that was deleted with `--cascade=orphan`, and leaves its objects to the members. */
  async #release({ key, works: held }: View, binding: Readonly<ResourceBinding>): Promise<void> {
    await this.#removeWorks(key, [...held.values()], true);
    await this.#dropBinding(binding, true);
  }

  /** Deletes the binding of a template that is gone. False if `kubectl delete --cascade=orphan` has released it. */
  async #dropBinding(
    { metadata: { namespace, name = "" } = {} }: Readonly<ResourceBinding>,
    force = false,
  ): Promise<boolean> {
    const { client, bindings } = this.#hub;
    const live = await client.get(bindings.info(namespace), name, namespace).catch(nullIfNotFound);
    if (live === null) return true;
    const { uid = "", resourceVersion = "", ownerReferences = [] } = live.metadata ?? {};
    if (ownerReferences.length === 0 && !force) return false;
    await client.delete(bindings.info(namespace), name, namespace, { preconditions: { uid, resourceVersion } }).catch(
      nullIfNotFound,
    );
    return true;
  }

  async #propagate(subject: Subject): Promise<void> {
    const { key, template, policy, binding: existing } = subject;
    const { bindings, members, recorder } = this.#hub;
    const decision = policy && this.#decide(subject, policy);
    const dependents = bindings.byIndex("dependency", key);
    const wanted = bindingOf({ template, existing, dependents, claim: policy && decision && { policy, decision } });
    if (wanted === undefined) {
      this.#policyStatuses.report(key, undefined, {});
      if (existing !== undefined) await this.#dropBinding(existing, true);
      return await this.#removeWorks(key, [...subject.works.values()]);
    }
    if (decision?.requeueMs !== undefined) this.#requeue(key, decision.requeueMs);
    if (decision?.refusal?.reason === "Unschedulable") this.lackingRoom.add(key);

    const binding = await this.#writeBinding(subject, wanted);
    if (decision?.move !== undefined && binding !== existing && decision.assignment.replicas !== undefined) {
      const { reason, message } = decision.move;
      recorder.event(
        referenceTo(subject.kind.info, template),
        reason === "Failover" ? "Warning" : "Normal",
        reason,
        message,
      );
    }
    const destinations = destinationsOf(binding.spec).flatMap((name) => members.get(name) ?? []);
    const surplus = [...subject.works].filter(([name]) => !destinations.some((member) => member.name === name));
    // A Work that cannot be written holds up no other member's.
    const [statuses] = await allSettled(
      [
        allSettled(destinations.map((member) => this.#dispatch(subject, binding, member))),
        this.#removeWorks(key, surplus.map(([, work]) => work)),
      ] as const,
    );

    const failed = statuses.find(({ appliedMessage }) => appliedMessage !== undefined);
    this.#policyStatuses.report(key, policy, {
      Scheduled: decision?.refusal,
      Applied: failed && { reason: "AppliedFailed", message: `${failed.clusterName}: ${failed.appliedMessage}` },
    });
    // Each write brings the key back, and the status is worth writing only then.
    if (this.#written.has(key)) return;
    const { placement = {}, clusters = [] } = binding.spec;
    const term = currentTerm({ settings: binding.spec, members: destinations }, clusters);
    const affinityName = clusters.length === 0 ? undefined : termsOf(placement)[term]?.affinityName;
    await this.#statusWriter.write({ ...subject, binding, decision, affinityName, members: statuses });
  }

  #decide(subject: Subject, policy: Readonly<PropagationPolicy>): Decision {
    const { key, kind, template, binding } = subject;
    const { members, deps } = this.#hub;
    const settings = settingsOf(policy.spec);
    const own = new Map([...subject.works].filter(([, work]) => originOf(manifestOf(work)) === template.metadata?.uid));
    return place({
      settings,
      replicas: replicasOf(kind, template),
      mobility: mobilityOf(kind, template),
      salt: crc32c(utf8(key)),
      previous: binding?.spec ?? reconstruct([...own.values()], settings),
      members: this.#views.of(key, template, settings, own),
      hasQuorum: members.liveness.hasQuorum(deps.clock.monotonic()),
      now: deps.clock.now(),
    });
  }

  /** Resolves with the existing binding itself if it needs no change. */
  async #writeBinding(
    { key, template, binding }: Subject,
    { metadata, spec }: Required<Pick<ResourceBinding, "metadata" | "spec">>,
  ): Promise<Readonly<ResourceBinding>> {
    const { client, bindings } = this.#hub;
    const reference = referenceOf(template);
    const { namespace } = reference;
    const [info, informer] = [bindings.info(namespace), bindings.informer(namespace)];
    if (binding !== undefined) {
      const relevant = (
        each: ResourceBinding,
      ) => [each.spec, each.metadata?.annotations ?? {}, each.metadata?.ownerReferences];
      if (equalJson(relevant(binding), relevant({ metadata, spec }))) return binding;
      return this.#note(key, informer, await client.update(info, { ...binding, metadata, spec }));
    }
    const usual = bindingName(reference);
    const isFree = usual !== null &&
      informer.get(keyOf({ metadata: omitUndefined({ namespace, name: usual }) })) === undefined;
    const identity = omitUndefined({ namespace, name: isFree ? usual : uniqueName(reference) });
    return this.#note(
      key,
      informer,
      await client.create<ResourceBinding>(info, { metadata: { ...metadata, ...identity }, spec }),
    );
  }

  /** Brings the member's Work up to date. Resolves with what the member has reported on the newest template. */
  async #dispatch(
    subject: Subject,
    binding: Readonly<ResourceBinding>,
    { name, cluster }: Member,
  ): Promise<MemberStatus> {
    const { key, kind, template, policy } = subject;
    const { client, overrides, works: informer } = this.#hub;
    const work = subject.works.get(name);
    const status = work && memberStatus(work).status;
    const pending: MemberStatus = omitUndefined({ clusterName: name, applied: false, health: "Unknown", status });
    if (work !== undefined && originOf(manifestOf(work)) !== template.metadata?.uid) {
      // The template was deleted and created again, and so is the member's object: its fields may be immutable.
      await this.#removeWorks(key, [work]);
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
    if (work !== undefined && isWorkOf(work, cluster) && equalJson(work.spec, spec)) return memberStatus(work);
    const isRequired = binding.spec.requiredBy?.some(({ clusters }) => clusters.some((each) => each.name === name));
    if (policy === undefined && !isRequired) return pending;

    const ownerReferences = [{
      apiVersion: cluster.apiVersion ?? "",
      kind: "Cluster",
      name,
      uid: cluster.metadata?.uid ?? "",
    }];
    const identity = { namespace: executionNamespace(name), name: uniqueName(referenceOf(template)) };
    const written = work === undefined
      ? client.create<Work>(works, { metadata: { ...identity, ownerReferences }, spec })
      : client.update<Work>(works, { ...work, metadata: { ...work.metadata, ownerReferences }, spec });
    this.#note(key, informer, await written);
    return pending;
  }

  /** Marks Works for their executors, which delete the member's object and then the Work. The mark can be taken back. */
  async #removeWorks(key: string, surplus: readonly Readonly<Work>[], preserves = false): Promise<void> {
    const { client, members, works: informer } = this.#hub;
    await allSettled(surplus.map(async (work) => {
      const { namespace, name = "" } = work.metadata ?? {};
      const cluster = members.get(memberOfNamespace(namespace) ?? "")?.cluster;
      if (cluster === undefined || !isWorkOf(work, cluster)) {
        return await client.delete(works, name, namespace).catch(nullIfNotFound);
      }
      if (work.spec.removing === true) return;
      const spec = { ...work.spec, removing: true, ...(preserves && { preserveResourcesOnDeletion: true }) };
      this.#note(key, informer, await client.update(works, { ...work, spec }));
    }));
  }

  #note<T extends KubeObject>(key: string, informer: Informer<T>, written: T): T {
    this.#written.getOrInsert(key, []).push({ informer, version: written.metadata?.resourceVersion ?? "" });
    return written;
  }
}

/** As `Promise.all`, but it rejects only when all have settled: a key's writes must not overlap its next reconciliation. */
async function allSettled<T extends readonly unknown[]>(
  promises: T,
): Promise<{ -readonly [K in keyof T]: Awaited<T[K]> }> {
  await Promise.allSettled(promises);
  return await Promise.all(promises);
}
