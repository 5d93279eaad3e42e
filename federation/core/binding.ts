/** The ResourceBinding of a template: its policy's settings, the placement, and the workloads that depend on it. */
import { type NewCondition, setConditions } from "../../api/conditions.ts";
import { texts } from "../../api/json_value.ts";
import { tryParseJson } from "../../base/json.ts";
import { omitUndefined } from "../../base/objects.ts";
import { maxRequiredBy } from "../limits.ts";
import type {
  BindingSpec,
  MemberStatus,
  PropagationPolicy,
  PropagationSettings,
  ResourceBinding,
  Template,
  Work,
} from "../types.ts";
import { dependenciesOf } from "./kinds.ts";
import {
  clusterPolicyAnnotation,
  dependenciesAnnotation,
  kindKey,
  memberOfNamespace,
  policyAnnotation,
  referenceOf,
  splitTemplateKey,
  templateKey,
} from "./names.ts";
import type { Decision } from "./place.ts";
import { claimOf } from "./select.ts";
import { holdersOf } from "./situation.ts";

/** The namespace is the binding's own, so that no binding speaks for an object in another. */
export function templateKeyOf({ metadata, spec }: Readonly<ResourceBinding>): string {
  return templateKey({ ...spec.resource, namespace: metadata?.namespace ?? "" });
}

/** The template keys of what the binding's workload takes along. */
export function dependencyKeysOf({ metadata }: Readonly<ResourceBinding>): string[] {
  return texts(tryParseJson(metadata?.annotations?.[dependenciesAnnotation] ?? "[]"))
    .filter((key) => splitTemplateKey(key).namespace === metadata?.namespace);
}

export function settingsOf(spec: Readonly<PropagationSettings>): PropagationSettings {
  const { placement, propagateDeps, failover, conflictResolution, suspension, preserveResourcesOnDeletion } = spec;
  return omitUndefined({
    placement,
    propagateDeps,
    failover,
    conflictResolution,
    suspension,
    preserveResourcesOnDeletion,
  });
}

/** What the Works say of a binding that somebody deleted, so that its replacement moves nothing. */
export function reconstruct(
  works: readonly Readonly<Work>[],
  settings: PropagationSettings,
): Omit<BindingSpec, "resource"> {
  const held = works.filter(({ spec }) => spec.removing !== true)
    .map(({ metadata, spec }) =>
      omitUndefined({ name: memberOfNamespace(metadata?.namespace) ?? "", replicas: spec.replicas })
    );
  return held.length === 0 ? {} : omitUndefined({
    placement: settings.placement,
    clusters: held.filter(({ replicas }) => replicas !== 0),
    retainedClusters: held.filter(({ replicas }) => replicas === 0).map(({ name }) => name),
  });
}

export interface BindingInput {
  readonly template: Readonly<Template>;
  readonly existing: Readonly<ResourceBinding> | undefined;
  /** The policy that selects the template, with its decision. */
  readonly claim: { readonly policy: Readonly<PropagationPolicy>; readonly decision: Decision } | undefined;
  /** The bindings of the workloads that take the template along. */
  readonly dependents: readonly Readonly<ResourceBinding>[];
}

/** Undefined if the template is to have none. One whose policy is gone stays as it is, as in Karmada. */
export function bindingOf(
  { template, existing, claim, dependents }: BindingInput,
): Required<Pick<ResourceBinding, "metadata" | "spec">> | undefined {
  const reference = referenceOf(template);
  const { apiVersion, kind, name } = reference;
  const uid = template.metadata?.uid ?? "";
  const requiredBy = requirementsOf(template, dependents, existing);
  const { requiredBy: _requiredBy, ...old }: Partial<BindingSpec> = existing?.spec ?? {};
  let annotations = existing?.metadata?.annotations ?? {};
  let own: Partial<BindingSpec>;
  if (claim !== undefined) {
    const { placement: _placement, ...settings } = settingsOf(claim.policy.spec);
    const dependencies = settings.propagateDeps === true ? dependenciesOf(template) : [];
    const ours = [policyAnnotation, clusterPolicyAnnotation, dependenciesAnnotation];
    annotations = {
      ...Object.fromEntries(Object.entries(annotations).filter(([key]) => !ours.includes(key))),
      ...claimOf(claim.policy),
      ...(dependencies.length > 0 && { [dependenciesAnnotation]: JSON.stringify(dependencies) }),
    };
    own = { ...settings, ...claim.decision.assignment };
  } else if (holdersOf(old).length > 0) {
    own = old;
  } else if (requiredBy.length === 0) {
    return undefined;
  } else {
    own = dependents.length === 0 ? settingsOf(old) : inherited(dependents);
  }
  const ownerReferences = [{ apiVersion, kind, name, uid, controller: true }];
  return {
    metadata: { ...existing?.metadata, annotations, ownerReferences },
    spec: { ...own, resource: { ...reference, uid }, ...(requiredBy.length > 0 && { requiredBy }) },
  };
}

function inherited(dependents: readonly Readonly<ResourceBinding>[]): PropagationSettings {
  return {
    conflictResolution: dependents.some(({ spec }) => spec.conflictResolution === "Overwrite") ? "Overwrite" : "Abort",
    ...(dependents.some(({ spec }) => spec.preserveResourcesOnDeletion) && { preserveResourcesOnDeletion: true }),
  };
}

/** A claim outlives the workloads that brought it, as it does in one cluster: only deleting the claim itself deletes its data. */
function requirementsOf(
  template: Readonly<Template>,
  dependents: readonly Readonly<ResourceBinding>[],
  existing: Readonly<ResourceBinding> | undefined,
): NonNullable<BindingSpec["requiredBy"]> {
  const current = dependents.map(({ metadata: { namespace = "", name = "" } = {}, spec }) => (
    { namespace, name, clusters: holdersOf(spec).sort().map((member) => ({ name: member })) }
  )).sort((a, b) => a.name < b.name ? -1 : 1);
  const former = kindKey(template) === "/PersistentVolumeClaim" ? existing?.spec.requiredBy ?? [] : [];
  const covered = new Set<string>();
  return [...current, ...former].filter(({ clusters }, index) => {
    const before = covered.size;
    for (const { name } of clusters) covered.add(name);
    return covered.size > before || index < Math.min(current.length, maxRequiredBy);
  });
}

export interface StatusInput {
  readonly binding: Readonly<ResourceBinding>;
  /** Undefined without a policy. */
  readonly decision: Decision | undefined;
  readonly affinityName: string | undefined;
  /** One for each member that is to have the object. */
  readonly members: readonly MemberStatus[];
  readonly now: number;
}

export function bindingStatus(
  { binding, decision, affinityName, members, now }: StatusInput,
): NonNullable<ResourceBinding["status"]> {
  const condition = (
    type: string,
    isTrue: boolean,
    { reason, message }: { reason: string; message: string },
  ): NewCondition => (
    { type, status: isTrue ? "True" : "False", reason, message }
  );
  const { gracefulEvictionTasks: tasks = [], replicas } = binding.spec;
  const noPolicy = {
    reason: "NoPolicy",
    message: "No policy selects the object any more, so its changes reach no member",
  };
  const refusal = decision === undefined && holdersOf(binding.spec).length > 0 ? noPolicy : decision?.refusal;
  const lacking = members.filter(({ applied }) => !applied);
  const updates = [
    condition(
      "Scheduled",
      refusal === undefined,
      refusal ?? { reason: "Success", message: "The binding is scheduled" },
    ),
    members.length > 0 && lacking.length === 0
      ? condition("FullyApplied", true, { reason: "FullyAppliedSuccess", message: "Every member has the object" })
      : condition("FullyApplied", false, {
        reason: "FullyAppliedFailed",
        message: lacking.map((each) => `${each.clusterName}: ${each.appliedMessage ?? "not applied yet"}`).join("; ") ||
          "No member is to have the object",
      }),
  ];
  // Only for workloads: a silent member would otherwise cost a write for each of its objects.
  if (replicas !== undefined && decision?.waiting !== undefined && tasks.length === 0) {
    updates.push(condition("Moving", false, decision.waiting));
  } else if (tasks[0] !== undefined) {
    const message = `Leaving ${tasks.map(({ fromCluster }) => fromCluster).join(", ")}`;
    updates.push(condition("Moving", true, { reason: tasks[0].reason, message }));
  }
  const kept = binding.status?.conditions?.filter(({ type }) => updates.some((update) => update.type === type));
  return omitUndefined({
    schedulerObservedGeneration: binding.metadata?.generation,
    schedulerObservingAffinityName: affinityName,
    conditions: setConditions(kept, updates, now),
    aggregatedStatus: members,
  });
}
