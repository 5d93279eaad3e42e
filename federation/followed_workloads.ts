/** Finds the divided workloads that a PodDisruptionBudget or an autoscaler applies to. */
import { appliesTo, followsWorkloads, replicasByMember } from "./core/counts.ts";
import { kindKey } from "./core/names.ts";
import type { Hub } from "./hub.ts";
import type { ResourceBinding, TargetCluster, Template } from "./types.ts";

/** Returns the workloads' replicas in each member, or nothing if the template's counts do not depend on workloads. */
export function followedReplicas(
  { bindings, templates }: Hub,
  template: Readonly<Template>,
  binding: Readonly<ResourceBinding>,
): TargetCluster[] {
  if (!followsWorkloads(binding.spec)) return [];
  const namespace = binding.metadata?.namespace ?? "";
  return replicasByMember(
    bindings.byIndex("divided", namespace).map(({ spec }) => spec).filter(({ resource }) => {
      const workload = templates.watch(kindKey(resource))?.informer.get(`${namespace}/${resource.name}`);
      return workload !== undefined && appliesTo(template, workload);
    }),
  );
}
