/** Computes a template's ResourceBinding: its policy's settings, its placement and the workloads that require it. */
import { type NewCondition, setConditions } from "../../api/conditions.ts";
import { asRecord, asStrings, items, numberOrZero, text } from "../../api/json_value.ts";
import { tryParseJson } from "../../base/json.ts";
import { omitUndefined } from "../../base/objects.ts";
import { maxRequiredBy } from "../limits.ts";
import type {
  Assignment,
  BindingSpec,
  DefinitionReference,
  Kind,
  MemberStatus,
  PropagationPolicy,
  PropagationSettings,
  ResourceBinding,
  Template,
  Work,
} from "../types.ts";
import { dependenciesOf, dependencyKinds } from "./kinds.ts";
import {
  bindingFinalizer,
  claimsAnnotation,
  clusterPolicyAnnotation,
  crdKind,
  dependenciesAnnotation,
  dependencyAnnotation,
  isNamespaceOrCrd,
  kindKey,
  namespaceKind,
  policyAnnotation,
  referenceOf,
  splitTemplateKey,
  templateKey,
} from "./names.ts";
import type { PlacementDecision } from "./place.ts";
import { destinationsOf, memberOf } from "./render.ts";
import { policyAnnotationsOf } from "./select.ts";
import { assignedMembers } from "./situation.ts";
import { whyNotApplied } from "./work_status.ts";

/** Returns the template's key, using the binding's own namespace so that it cannot refer to another namespace. */
export function templateKeyOf({ metadata, spec }: Readonly<ResourceBinding>): string {
  return templateKey({ ...spec.resource, namespace: metadata?.namespace ?? "" });
}

/** Returns the template keys of the dependencies that are propagated with the binding's workload. */
export function dependencyKeysOf({ metadata }: Readonly<ResourceBinding>): string[] {
  return asStrings(tryParseJson(metadata?.annotations?.[dependenciesAnnotation] ?? "[]"))
    .filter((key) => {
      const { kind, namespace } = splitTemplateKey(key);
      return namespace === metadata?.namespace && dependencyKinds.includes(kind);
    });
}

/** The template keys of the namespace and the CRD whose deletion would delete the template. */
export function namespaceAndCrdKeys(key: string, definition: DefinitionReference | undefined): string[] {
  const { namespace } = splitTemplateKey(key);
  return [
    ...namespace === "" ? [] : [`${namespaceKind}//${namespace}`],
    ...definition === undefined ? [] : [`${crdKind}//${definition.name}`],
  ];
}

/** Returns the key of the policy that last placed the template. That policy may have been deleted since. */
export function claimingPolicyKey({ metadata }: Readonly<ResourceBinding>): string | undefined {
  const name = metadata?.annotations?.[policyAnnotation];
  return name === undefined ? metadata?.annotations?.[clusterPolicyAnnotation] : `${metadata?.namespace}/${name}`;
}

/** False once the garbage collector has orphaned the binding. */
export function isOwned({ metadata, spec }: Readonly<ResourceBinding>): boolean {
  return metadata?.ownerReferences?.some(({ uid }) => uid === spec.resource.uid) === true;
}

/** Returns whether the binding has the owner reference and finalizer that let it record an orphaning deletion. */
export function canDetectOrphaning(binding: Readonly<ResourceBinding>): boolean {
  return isOwned(binding) && binding.metadata?.finalizers?.includes(bindingFinalizer) === true;
}

export function isDependency({ metadata }: Readonly<Work>): boolean {
  return metadata?.annotations?.[dependencyAnnotation] !== undefined;
}

/** Returns a Work's annotations, which mark dependencies and record claims so that a lost binding can be reconstructed. */
export function workAnnotations(
  existing: Readonly<Work> | undefined,
  isRequiredOnly: boolean,
  { claims, homeClusters }: Assignment = {},
): Record<string, string> {
  const { [dependencyAnnotation]: _, [claimsAnnotation]: _claims, ...others } = existing?.metadata?.annotations ?? {};
  // The annotation omits `scaledDown`, because a copy of that intent to delete might outlive it.
  const record = claims?.order &&
    { order: claims.order, failoverOrder: claims.failoverOrder, areOwned: claims.areOwned, homeClusters };
  return {
    ...others,
    ...(isRequiredOnly && { [dependencyAnnotation]: "true" }),
    ...(record && { [claimsAnnotation]: JSON.stringify(record) }),
  };
}

/** Reads what {@linkcode workAnnotations} has recorded about claims, and skips whatever is malformed. */
function recordedClaims(works: readonly Readonly<Work>[]): Pick<Assignment, "claims" | "homeClusters"> {
  const [json] = works.flatMap(({ metadata }) => metadata?.annotations?.[claimsAnnotation] ?? []);
  if (json === undefined) return {};
  const record = asRecord(tryParseJson(json));
  const orderIn = (field: string) =>
    items(record[field]).map((group) =>
      items(group).map(asRecord).map(({ name, replicas }) => ({ name: text(name), replicas: numberOrZero(replicas) }))
        .filter(({ replicas }) => Number.isSafeInteger(replicas))
    );
  const homeClusters = asStrings(record["homeClusters"]);
  return {
    claims: {
      order: orderIn("order"),
      ...("failoverOrder" in record && { failoverOrder: orderIn("failoverOrder") }),
      ...(record["areOwned"] === true && { areOwned: true }),
    },
    ...(homeClusters.length > 0 && { homeClusters }),
  };
}

export function pickPropagationSettings(spec: Readonly<PropagationSettings>): PropagationSettings {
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

/**
 * Reconstructs a deleted or edited binding from its Works, so that no member loses the object.
 * @param works the template's Works that are not being removed
 * @param settings the settings of the template's policy, if it has one
 */
export function recoverBindingSpec(
  existing: Readonly<BindingSpec> | undefined,
  works: readonly Readonly<Work>[],
  settings: PropagationSettings | undefined,
): Omit<BindingSpec, "resource"> {
  const known = existing === undefined ? [] : destinationsOf(existing);
  const missing = works.filter((work) => !known.includes(memberOf(work)));
  const required = missing.filter(isDependency).map((work) => ({ name: memberOf(work) }));
  const held = missing.filter((work) => !isDependency(work))
    .map((work) => omitUndefined({ name: memberOf(work), replicas: work.spec.replicas }));
  const { clusters = [], retainedClusters = [], requiredBy = [] } = existing ?? {};
  const preserves = existing === undefined && works.some(({ spec }) => spec.preserveResourcesOnDeletion);
  return {
    ...(existing?.claims === undefined && recordedClaims(works)),
    ...existing,
    ...(preserves && { preserveResourcesOnDeletion: true }),
    ...(required.length > 0 && { requiredBy: [...requiredBy, { name: "", clusters: required }] }),
    ...(existing === undefined && held.length > 0 && omitUndefined({ placement: settings?.placement })),
    ...(held.length > 0 && {
      clusters: [...clusters, ...held.filter(({ replicas }) => replicas !== 0)],
      retainedClusters: [...retainedClusters, ...held.filter(({ replicas }) => replicas === 0).map(({ name }) => name)],
    }),
  };
}

export interface BindingInput {
  readonly kind: Kind;
  readonly template: Readonly<Template>;
  readonly existing: Readonly<ResourceBinding> | undefined;
  /** The result of {@linkcode recoverBindingSpec}. */
  readonly previous: Omit<BindingSpec, "resource">;
  /** The policy that selects the template, with its decision. */
  readonly claim: { readonly policy: Readonly<PropagationPolicy>; readonly decision: PlacementDecision } | undefined;
  readonly dependents: readonly Readonly<ResourceBinding>[];
  /** Whether a namespace or CRD contains bound objects. It then needs a binding too, to record its deletion. */
  readonly hasContents: boolean;
}

export interface DesiredBinding {
  readonly annotations: Record<string, string>;
  readonly spec: BindingSpec;
}

/** Returns the desired binding, or undefined for none. As in Karmada, deleting a policy leaves its bindings as is. */
export function desiredBinding(input: BindingInput): DesiredBinding | undefined {
  const { kind: { definition }, template, existing, claim, dependents, hasContents } = input;
  const requiredBy = requirementsOf(input);
  const { requiredBy: _requiredBy, ...old } = input.previous;
  let annotations = existing?.metadata?.annotations ?? {};
  let own: Partial<BindingSpec>;
  if (claim !== undefined) {
    const { placement: _placement, ...settings } = pickPropagationSettings(claim.policy.spec);
    const dependencies = settings.propagateDeps === true ? dependenciesOf(template) : [];
    const managedAnnotations = [policyAnnotation, clusterPolicyAnnotation, dependenciesAnnotation];
    annotations = {
      ...Object.fromEntries(Object.entries(annotations).filter(([key]) => !managedAnnotations.includes(key))),
      ...policyAnnotationsOf(claim.policy),
      ...(dependencies.length > 0 && { [dependenciesAnnotation]: JSON.stringify(dependencies) }),
    };
    own = { ...settings, ...claim.decision.assignment };
  } else if (assignedMembers(old).length > 0) {
    own = old;
  } else if (requiredBy.length === 0) {
    if (!hasContents) return undefined;
    own = {};
  } else {
    own = dependents.length === 0 ? pickPropagationSettings(old) : inheritedSettings(dependents);
  }
  const resource = { ...referenceOf(template), uid: template.metadata?.uid ?? "" };
  return {
    annotations,
    spec: { ...own, resource, ...(definition && { definition }), ...(requiredBy.length > 0 && { requiredBy }) },
  };
}

/** Whether the binding exists only for the contents of a namespace or a CRD. */
export function placesNothing(binding: Readonly<ResourceBinding>): boolean {
  return isNamespaceOrCrd(binding.spec.resource) && claimingPolicyKey(binding) === undefined &&
    binding.spec.placement === undefined && destinationsOf(binding.spec).length === 0;
}

function inheritedSettings(dependents: readonly Readonly<ResourceBinding>[]): PropagationSettings {
  return {
    conflictResolution: dependents.some(({ spec }) => spec.conflictResolution === "Overwrite") ? "Overwrite" : "Abort",
    ...(dependents.some(({ spec }) => spec.preserveResourcesOnDeletion) && { preserveResourcesOnDeletion: true }),
  };
}

/** Computes `requiredBy`. A PVC keeps its old entries, so that only deleting the PVC itself deletes its data. */
function requirementsOf({ template, dependents, previous }: BindingInput): NonNullable<BindingSpec["requiredBy"]> {
  const current = dependents.map(({ metadata: { namespace = "", name = "" } = {}, spec }) => (
    { namespace, name, clusters: assignedMembers(spec).sort().map((member) => ({ name: member })) }
  )).sort((a, b) => a.name < b.name ? -1 : 1);
  const former = kindKey(template) === "/PersistentVolumeClaim" ? previous.requiredBy ?? [] : [];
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
  readonly decision: PlacementDecision | undefined;
  readonly affinityName: string | undefined;
  /** One entry for each member that should have the object. */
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
  const refusal = decision === undefined && assignedMembers(binding.spec).length > 0 ? noPolicy : decision?.refusal;
  const unapplied = members.filter(({ applied }) => !applied);
  const updates = [
    condition(
      "Scheduled",
      refusal === undefined,
      refusal ?? { reason: "Success", message: "The binding is scheduled" },
    ),
    members.length > 0 && unapplied.length === 0
      ? condition("FullyApplied", true, { reason: "FullyAppliedSuccess", message: "Every member has the object" })
      : condition("FullyApplied", false, {
        reason: "FullyAppliedFailed",
        message: unapplied.map((each) => `${each.clusterName}: ${whyNotApplied(each)}`).join("; ") ||
          "No member is to have the object",
      }),
  ];
  // Report waiting only for workloads; otherwise an unreachable member would cause a write for each of its objects.
  if (replicas !== undefined && decision?.waiting !== undefined && tasks.length === 0) {
    updates.push(condition("Moving", false, decision.waiting));
  } else if (tasks[0] !== undefined) {
    const message = `Leaving ${tasks.map(({ fromCluster }) => fromCluster).join(", ")}`;
    updates.push(condition("Moving", true, { reason: tasks[0].reason, message }));
  }
  const keptConditions = binding.status?.conditions?.filter(({ type }) =>
    updates.some((update) => update.type === type)
  );
  return omitUndefined({
    schedulerObservedGeneration: binding.metadata?.generation,
    schedulerObservingAffinityName: affinityName,
    conditions: setConditions(keptConditions, updates, now),
    aggregatedStatus: members,
  });
}
