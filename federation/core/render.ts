/** Turns a template and its binding into the Work for one member. */
import { asRecord, getPath, setPath } from "../../api/json_value.ts";
import { omitUndefined } from "../../base/objects.ts";
import type { BindingSpec, Cluster, Kind, OverridePolicy, TargetCluster, Template, Work } from "../types.ts";
import { isDivided } from "./choose.ts";
import { divideLikeWorkloads, dividePartition, DivisionError } from "./counts.ts";
import { isConditionTrue } from "./health.ts";
import { completionsOf } from "./job_shares.ts";
import { replicasOf, retentionPolicyPath } from "./kinds.ts";
import {
  conflictAnnotation,
  kindKey,
  managedLabel,
  memberOfNamespace,
  retainReplicasLabel,
  templateUidAnnotation,
} from "./names.ts";
import { applyOverrides } from "./override.ts";
import { pruneTemplate } from "./prune.ts";
import { assignedMembers, effectiveReplicas } from "./situation.ts";

export interface RenderInput {
  readonly kind: Kind;
  readonly template: Readonly<Template>;
  readonly binding: Readonly<BindingSpec>;
  readonly overrides: readonly Readonly<OverridePolicy>[];
  /** For a budget or an autoscaler that is divided: the replicas of its workloads in each member. */
  readonly followedReplicas?: readonly TargetCluster[];
}

/** Returns the members that should have the object, through its own policy or as a dependency. */
export function destinationsOf(binding: Readonly<BindingSpec>): string[] {
  const required = (binding.requiredBy ?? []).flatMap(({ clusters }) => clusters.map(({ name }) => name));
  return [...new Set([...assignedMembers(binding), ...required])].sort();
}

export function manifestOf({ spec }: Readonly<Work>): Readonly<Template> {
  return spec.workload.manifests[0] ?? {};
}

export function memberOf({ metadata }: Readonly<Work>): string {
  return memberOfNamespace(metadata?.namespace) ?? "";
}

/** The uid of the template that an object in a member, or a Work's manifest, was made from. */
export function templateUidOf({ metadata }: Readonly<Template>): string | undefined {
  return metadata?.annotations?.[templateUidAnnotation];
}

export function crdNameOf(work: Readonly<Work>): string {
  return `${work.spec.resource}.${kindKey(manifestOf(work)).split("/")[0]}`;
}

/** @param existing the member's Work, if it has one @throws OverrideError, DivisionError */
export function renderWorkSpec(
  input: RenderInput,
  cluster: Readonly<Cluster>,
  existing: Readonly<Work> | undefined,
): Work["spec"] {
  const { kind, template, binding, overrides } = input;
  const member = cluster.metadata?.name ?? "";
  let manifest = pruneTemplate(template);
  const replicas = replicasOf(kind, template) === undefined ? undefined : effectiveReplicas(binding, member);
  if (kind.scale !== undefined && replicas !== undefined) setPath(manifest, kind.scale.spec, replicas);
  const dividedKind = isDivided(binding.placement ?? {}, binding.replicas) ? kindKey(template) : undefined;
  if (dividedKind === "batch/Job") divideJob(input, manifest, member, existing);
  if (dividedKind === "apps/StatefulSet") dividePartition(manifest, binding, member);
  divideLikeWorkloads(manifest, input.followedReplicas ?? [], member);
  const completions = completionsOf(manifest);
  manifest = applyOverrides(manifest, overrides, cluster);
  if (dividedKind === "batch/Job" && completionsOf(manifest) !== completions) {
    throw new DivisionError("An override cannot change the completions of a divided Job");
  }
  // Overrides must not restore replicas on a member that was evacuated.
  if (kind.scale !== undefined && replicas === 0 && binding.replicas !== 0) setPath(manifest, kind.scale.spec, 0);
  if (binding.claims !== undefined) protectClaims(input, manifest, member);

  // As in Karmada, the template's annotation wins over its policy.
  const resolution = template.metadata?.annotations?.[conflictAnnotation] ??
    (binding.conflictResolution ?? "Abort").toLowerCase();
  setPath(manifest, ["metadata", "labels", managedLabel], "true");
  setPath(manifest, ["metadata", "annotations", templateUidAnnotation], template.metadata?.uid);
  setPath(manifest, ["metadata", "annotations", conflictAnnotation], resolution);
  const { dispatching, dispatchingOnClusters } = binding.suspension ?? {};
  return omitUndefined({
    workload: { manifests: [manifest] },
    resource: kind.info.resource,
    replicas,
    suspendDispatching: dispatching || dispatchingOnClusters?.clusterNames?.includes(member) || undefined,
    preserveResourcesOnDeletion: binding.preserveResourcesOnDeletion || undefined,
  });
}

/**
 * Lets `whenScaled: Delete` reach a member only during the user's scale-down. The hub lowers a member's replicas for
 * other reasons too, and after a restore or a member's return it does so without knowing.
 */
function protectClaims({ kind, binding }: RenderInput, set: Template, member: string): void {
  const whenScaled = [...retentionPolicyPath, "whenScaled"];
  if (getPath(set, ...whenScaled) !== "Delete" || binding.claims?.scaledDown?.includes(member)) return;
  // If an override or the member's own autoscaler sets the replicas, the hub can only scale them to zero.
  const share = effectiveReplicas(binding, member);
  const hasOwnCount = replicasOf(kind, set) !== share || set.metadata?.labels?.[retainReplicasLabel] === "true";
  if (share === 0 || !hasOwnCount) setPath(set, whenScaled, "Retain");
}

/** Gives a Job its share of the completions, and stops it if the whole has failed. */
function divideJob({ template, binding }: RenderInput, job: Template, member: string, existing?: Readonly<Work>): void {
  const spec = asRecord(job["spec"]);
  const share = binding.jobShares?.find(({ name }) => name === member)?.completions ??
    (existing && completionsOf(manifestOf(existing)));
  if (share !== undefined) spec["completions"] = share;
  if (isConditionTrue(template["status"], "FailureTarget")) spec["suspend"] = true;
}
