/** Reconciles one template: selects its policy, then writes its binding, its Works and its status. */
import { isBeingDeleted } from "../api/meta.ts";
import { utf8 } from "../base/bytes.ts";
import { crc32c } from "../base/crc32c.ts";
import { referenceTo } from "../client/mod.ts";
import { type BindingContext, BindingWriter } from "./binding_writer.ts";
import { desiredBinding, pickPropagationSettings, placesNothing, recoverBindingSpec } from "./core/binding.ts";
import { affinityTermsOf } from "./core/choose.ts";
import { indivisibleReason } from "./core/counts.ts";
import { decideJobPlacement } from "./core/job_shares.ts";
import { claimUseOf, isStorage, mobilityOf, replicasOf } from "./core/kinds.ts";
import { isNamespaceOrCrd, kindKey, splitTemplateKey } from "./core/names.ts";
import { currentAffinityIndex, decidePlacement, type PlacementDecision } from "./core/place.ts";
import { destinationsOf, manifestOf, memberOf, templateUidOf } from "./core/render.ts";
import { canPropagate, selectorKeysMatching, selectPolicy } from "./core/select.ts";
import { memberStatus } from "./core/work_status.ts";
import type { Hub } from "./hub.ts";
import { informerLagMs, maxRetryMs } from "./limits.ts";
import { MemberViews } from "./member_views.ts";
import { allSettled, OwnWrites } from "./own_writes.ts";
import { PolicyStatuses } from "./policy_status.ts";
import { StatusWriter } from "./status_writer.ts";
import type { BindingSpec, PropagationPolicy, Work } from "./types.ts";
import { Withdrawal } from "./withdrawal.ts";
import { WorkWriter } from "./work_writer.ts";

interface Subject extends BindingContext {
  /** The Works created from this template (matched by UID), by member. */
  readonly works: ReadonlyMap<string, Readonly<Work>>;
  readonly policy: Readonly<PropagationPolicy> | undefined;
}

export class TemplateReconciler {
  /** The template keys that are waiting for member capacity. */
  readonly lackingRoom: Set<string> = new Set();
  readonly #hub: Hub;
  readonly #requeue: (key: string, delayMs: number) => void;
  readonly #views: MemberViews;
  readonly #policyStatuses: PolicyStatuses;
  readonly #statusWriter: StatusWriter;
  readonly #writes = new OwnWrites();
  readonly #bindings: BindingWriter;
  readonly #works: WorkWriter;
  readonly #withdrawal: Withdrawal;

  constructor(hub: Hub, requeue: (key: string, delayMs: number) => void) {
    this.#hub = hub;
    this.#requeue = requeue;
    this.#views = new MemberViews(hub);
    this.#policyStatuses = new PolicyStatuses(hub);
    this.#statusWriter = new StatusWriter(hub);
    this.#bindings = new BindingWriter(hub, this.#writes);
    this.#works = new WorkWriter(hub, this.#writes);
    this.#withdrawal = new Withdrawal(hub, this.#bindings, this.#works);
  }

  async reconcile(key: string): Promise<void> {
    const { templates, bindings, policies, members } = this.#hub;
    const { kind, namespace, name } = splitTemplateKey(key);
    const watched = templates.watch(kind);
    if (watched?.informer.hasSynced === false || !this.#writes.settle(key)) return this.#requeue(key, informerLagMs);
    this.lackingRoom.delete(key);

    const template = watched?.informer.get(namespace === "" ? name : `${namespace}/${name}`);
    const isCurrent = (uid: string | undefined) => template !== undefined && uid === template.metadata?.uid;
    const isCurrentWork = (work: Readonly<Work>) => isCurrent(templateUidOf(manifestOf(work)));
    const allBindings = bindings.byIndex("template", key);
    // The Works of former members are left to the garbage collector.
    const allWorks = this.#hub.works.byIndex("template", key).filter((work) => members.get(memberOf(work)));
    const remains = {
      key,
      bindings: allBindings.filter(({ spec }) => !isCurrent(spec.resource.uid)),
      works: allWorks.filter((work) => !isCurrentWork(work) && work.spec.removing !== true),
    };
    if (template === undefined) {
      this.#views.forget(key);
      this.#policyStatuses.report(key, undefined, {});
    }
    if (remains.bindings.length + remains.works.length > 0) {
      return this.#requeue(key, await this.#withdrawal.run(remains) ? informerLagMs : maxRetryMs);
    }
    templates.forgetDeletion(key);
    // The members keep the object until the template's finalizers are done.
    if (watched === undefined || template === undefined || isBeingDeleted(template)) return;
    const [binding, duplicate] = allBindings;
    if (duplicate !== undefined) return await this.#bindings.drop(key, duplicate);
    if (!canPropagate(template)) {
      if (binding !== undefined && isBeingDeleted(binding)) await this.#bindings.drop(key, binding);
      return;
    }
    const candidates = selectorKeysMatching(template).flatMap((value) => policies.byIndex("selector", value));
    await this.#propagate({
      key,
      kind: watched.kind,
      template,
      binding,
      works: new Map(allWorks.filter(isCurrentWork).map((work) => [memberOf(work), work])),
      policy: selectPolicy(template, candidates, binding),
    });
  }

  async #propagate(subject: Subject): Promise<void> {
    const { key, kind, template, policy, binding: existing } = subject;
    const { bindings, members, recorder } = this.#hub;
    const works = [...subject.works.values()].filter(({ spec }) => spec.removing !== true);
    const previous = recoverBindingSpec(existing?.spec, works, policy?.spec);
    const decision = policy && this.#decide(subject, policy, previous);
    const desired = desiredBinding({
      kind,
      template,
      existing,
      previous,
      claim: policy && decision && { policy, decision },
      dependents: bindings.byIndex("dependency", key),
      hasContents: policy === undefined && isNamespaceOrCrd(template) && bindings.byIndex("container", key).length > 0,
    });
    if (desired === undefined) {
      this.#policyStatuses.report(key, undefined, {});
      await this.#works.remove(key, works, previous.preserveResourcesOnDeletion ? "release" : "delete");
      if (existing !== undefined) await this.#bindings.drop(key, existing);
      return;
    }
    if (decision?.requeueMs !== undefined) this.#requeue(key, decision.requeueMs);
    if (decision?.refusal?.reason === "Unschedulable") this.lackingRoom.add(key);

    const binding = await this.#bindings.write(subject, desired, works.length > 0);
    if (binding === undefined) return this.#requeue(key, maxRetryMs);
    if (placesNothing(binding) && works.length === 0) return;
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
    const surplus = works.filter((work) => !destinations.some(({ name }) => name === memberOf(work)));
    const preserves = binding.spec.preserveResourcesOnDeletion === true;
    // A failed write of one member's Work does not block the others.
    const [statuses] = await allSettled(
      [
        allSettled(
          destinations.map((each) => this.#works.dispatch({ ...subject, binding }, each, policy !== undefined)),
        ),
        this.#works.remove(key, surplus, preserves ? "release" : "delete"),
      ] as const,
    );

    const failed = statuses.find(({ appliedMessage }) => appliedMessage !== undefined);
    this.#policyStatuses.report(key, policy, {
      Scheduled: decision?.refusal,
      Applied: failed && { reason: "AppliedFailed", message: `${failed.clusterName}: ${failed.appliedMessage}` },
    });
    // Each write requeues the key, so defer the status until a pass makes no writes.
    if (this.#writes.has(key)) return;
    const { placement = {}, clusters = [] } = binding.spec;
    const term = currentAffinityIndex({ settings: binding.spec, members: destinations }, clusters);
    const affinityName = clusters.length === 0 ? undefined : affinityTermsOf(placement)[term]?.affinityName;
    await this.#statusWriter.write({ ...subject, binding, decision, affinityName, members: statuses });
  }

  #decide(
    { key, kind, template, works, binding }: Subject,
    policy: Readonly<PropagationPolicy>,
    previous: Omit<BindingSpec, "resource">,
  ): PlacementDecision {
    const { members, deps } = this.#hub;
    const settings = pickPropagationSettings(policy.spec);
    const situation = {
      settings,
      replicas: replicasOf(kind, template),
      mobility: mobilityOf(kind, template),
      claims: claimUseOf(kind, template, works),
      isStorage: isStorage(template),
      indivisible: indivisibleReason(template),
      salt: crc32c(utf8(key)),
      previous,
      members: this.#views.of(key, template, settings, works),
      hasQuorum: members.liveness.hasQuorum(deps.clock.monotonic()),
      now: deps.clock.now(),
    };
    if (kindKey(template) !== "batch/Job") return decidePlacement(situation);
    const held = [...works].filter(([, { spec }]) => spec.removing !== true);
    const reports = [...binding?.status?.aggregatedStatus ?? [], ...held.map(([, work]) => memberStatus(work))];
    return decideJobPlacement({
      ...situation,
      template,
      manifests: new Map(held.map(([member, work]) => [member, manifestOf(work)])),
      statuses: new Map(reports.map(({ clusterName, status }) => [clusterName, status])),
    });
  }
}
