/** Explains in plain text where a hub object is placed and why, using only the hub's API. */
import { findCondition } from "../api/conditions.ts";
import type { CustomResourceDefinition } from "../api/gen/types.ts";
import type { KubeObject } from "../api/meta.ts";
import { customResourceDefinitions, type ResourceInfo } from "../api/resources.ts";
import { omitUndefined } from "../base/objects.ts";
import type { RestClient } from "../client/mod.ts";
import { placesNothing, templateKeyOf } from "./core/binding.ts";
import { affinityTermsOf } from "./core/choose.ts";
import { replicasIn } from "./core/claim_order.ts";
import { builtInKinds, customKind, keyOfKind } from "./core/kinds.ts";
import { kindKey, templateKey } from "./core/names.ts";
import { overridersFor } from "./core/override.ts";
import { destinationsOf } from "./core/render.ts";
import { canPropagate, isPropagatedKind, matchesAffinity, overridesOf, selectPolicy } from "./core/select.ts";
import { effectiveReplicas } from "./core/situation.ts";
import { whyNotApplied } from "./core/work_status.ts";
import * as resources from "./resources.ts";
import type {
  Cluster,
  OverridePolicy,
  PropagationPolicy,
  ResourceBinding,
  Template,
  TemplateReference,
} from "./types.ts";

/** @throws ApiError if the hub has no such object */
export async function explain(client: RestClient, reference: TemplateReference): Promise<string[]> {
  const { namespace, name, kind } = reference;
  const all = async <T extends KubeObject>(info: ResourceInfo) =>
    info.namespaced && namespace === undefined
      ? []
      : (await client.list<T>(info, omitUndefined({ namespace: info.namespaced ? namespace : undefined }))).items;
  const both = async <T extends KubeObject>(...infos: ResourceInfo[]) => (await Promise.all(infos.map(all<T>))).flat();
  const served = builtInKinds.get(kindKey(reference)) ??
    (await all<CustomResourceDefinition>(customResourceDefinitions)).map(customKind)
      .find((each) => each !== undefined && keyOfKind(each.info) === kindKey(reference));
  if (served === undefined || !isPropagatedKind(kindKey(reference))) {
    return [`Objects of the kind ${kind} are not propagated.`];
  }
  const template = await client.get<Template>(served.info, name, namespace);
  if (!canPropagate(template)) return [`${kind} ${name} belongs to the hub itself, and is never propagated.`];

  const [bindings, policies, overrides, clusters] = await Promise.all([
    all<ResourceBinding>(namespace === undefined ? resources.clusterResourceBindings : resources.resourceBindings),
    both<PropagationPolicy>(resources.propagationPolicies, resources.clusterPropagationPolicies),
    both<OverridePolicy>(resources.overridePolicies, resources.clusterOverridePolicies),
    all<Cluster>(resources.clusters),
  ]);
  const binding = bindings.find((each) => templateKeyOf(each) === templateKey(reference));
  const policy = selectPolicy(template, policies, binding);
  const bestPolicy = selectPolicy(template, policies, undefined);
  const lines = [
    policy === undefined
      ? `No policy selects ${kind} ${name}.`
      : policy.metadata === undefined
      ? "Namespaces go to every member without a policy."
      : `The ${titleOf(policy)} selects ${kind} ${name}.`,
  ];
  if (bestPolicy !== undefined && bestPolicy.metadata !== policy?.metadata) {
    lines.push(`The ${titleOf(bestPolicy)} ranks higher, but came later and does not preempt.`);
  }
  if (binding === undefined || placesNothing(binding)) return [...lines, "It is in no member."];
  const dependents = binding.spec.requiredBy?.map((each) => each.name).filter((each) => each !== "") ?? [];
  if (dependents.length > 0) lines.push(`It follows the workloads that need it: ${dependents.join(", ")}.`);
  for (const type of ["Scheduled", "Moving"]) {
    const { status, reason, message } = findCondition(binding, type) ?? {};
    if (status === "False" || (status === "True" && type === "Moving")) lines.push(`${reason}: ${message}.`);
  }
  const matchingOverrides = overridesOf(template, overrides);
  return [
    ...lines,
    ...clusters.map((cluster) => `${cluster.metadata?.name}: ${roleOf(cluster, binding, policy, matchingOverrides)}.`),
  ];
}

function titleOf({ kind, metadata }: Readonly<KubeObject>): string {
  return `${kind} ${metadata?.name}`;
}

function roleOf(
  cluster: Readonly<Cluster>,
  { spec, status }: Readonly<ResourceBinding>,
  policy: Readonly<PropagationPolicy> | undefined,
  overrides: readonly Readonly<OverridePolicy>[],
): string {
  const name = cluster.metadata?.name ?? "";
  const readiness = findCondition(cluster, "Ready")?.status === "True" ? [] : ["the member is not Ready"];
  const count = (replicas = 0) => `${replicas} replica${replicas === 1 ? "" : "s"}`;
  const claimed = replicasIn(spec.claims?.order?.flat() ?? [], name);
  const idleClaims = claimed > effectiveReplicas(spec, name)
    ? [`has run ${count(claimed)}, whose claims may remain`]
    : [];
  if (!destinationsOf(spec).includes(name)) {
    if (policy === undefined) return "nothing";
    const isNamed = affinityTermsOf(policy.spec.placement ?? {}).some((term) => matchesAffinity(term, cluster));
    const taints = cluster.spec.taints?.map(({ key, effect }) => `the member has the taint ${key}:${effect}`) ?? [];
    const reason = !isNamed
      ? "the policy does not name it"
      : readiness[0] ?? taints[0] ?? "the placement does not need it";
    return [`nothing, because ${reason}`, ...idleClaims].join("; ");
  }
  const share = spec.clusters?.find((each) => each.name === name);
  const task = spec.gracefulEvictionTasks?.find(({ fromCluster }) => fromCluster === name);
  const report = status?.aggregatedStatus?.find(({ clusterName }) => clusterName === name);
  return [
    spec.replicas === undefined ? "a copy" : count(share?.replicas),
    ...(spec.jobShares ?? []).filter((each) => each.name === name).map((each) => `completions: ${each.completions}`),
    ...(task === undefined
      ? []
      : [`keeps ${task.replicas === undefined ? "it" : count(task.replicas)} for the move (${task.reason})`]),
    ...idleClaims,
    report?.applied ? `applied, health ${report.health}` : whyNotApplied(report),
    ...readiness,
    ...overrides.filter((each) => overridersFor(each, cluster).length > 0).map((each) =>
      `changed by the ${titleOf(each)}`
    ),
  ].join("; ");
}
