/** Turns a template and its binding into the Work for one member. */
import { asRecord, getPath, setPath } from "../../api/json_value.ts";
import { omitUndefined } from "../../base/objects.ts";
import type { BindingSpec, Cluster, Kind, OverridePolicy, Template, Work } from "../types.ts";
import { isDivided } from "./choose.ts";
import { apportion } from "./divide.ts";
import { replicasOf } from "./kinds.ts";
import { conflictAnnotation, kindKey, managedLabel, memberOfNamespace, templateUidAnnotation } from "./names.ts";
import { applyOverrides } from "./override.ts";
import { pruneTemplate } from "./prune.ts";
import { assignedMembers, effectiveReplicas } from "./situation.ts";

export interface RenderInput {
  readonly kind: Kind;
  readonly template: Readonly<Template>;
  readonly binding: Readonly<BindingSpec>;
  readonly overrides: readonly Readonly<OverridePolicy>[];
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

/** @param existing the member's Work, if it has one @throws OverrideError */
export function renderWorkSpec(
  { kind, template, binding, overrides }: RenderInput,
  cluster: Readonly<Cluster>,
  existing: Readonly<Work> | undefined,
): Work["spec"] {
  const member = cluster.metadata?.name ?? "";
  let manifest = pruneTemplate(template);
  const replicas = replicasOf(kind, template) === undefined ? undefined : effectiveReplicas(binding, member);
  if (kind.scale !== undefined && replicas !== undefined) setPath(manifest, kind.scale.spec, replicas);
  if (kindKey(template) === "batch/Job") divideCompletions(manifest, binding, member, existing);
  manifest = applyOverrides(manifest, overrides, cluster);
  // Overrides must not restore replicas on a member that was evacuated.
  if (kind.scale !== undefined && replicas === 0 && binding.replicas !== 0) setPath(manifest, kind.scale.spec, 0);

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

/** Divides a Job's completions in proportion to its parallelism. They are immutable, so existing Works keep theirs. */
function divideCompletions(
  job: Template,
  binding: Readonly<BindingSpec>,
  member: string,
  existing?: Readonly<Work>,
): void {
  const spec = asRecord(job["spec"]);
  const { completions } = spec;
  const { clusters = [], placement = {}, replicas } = binding;
  if (typeof completions !== "number" || !isDivided(placement, replicas)) return;
  const shares = apportion(completions, clusters.map((each) => each.replicas ?? 0));
  spec["completions"] = (existing && getPath(manifestOf(existing), "spec", "completions")) ??
    shares[clusters.findIndex(({ name }) => name === member)] ?? 0;
}
