/** Karmada's resources, as the hub serves them. */
import { defineResource, type ResourceInfo } from "../api/resources.ts";

const categories = ["karmada-io"];
const subresources = ["status"];

function policy(kind: string, shortName: string, hasStatus: boolean): ResourceInfo {
  return defineResource("policy.karmada.io", "v1alpha1", kind, kind.toLowerCase().replace(/y$/, "ies"), {
    namespaced: !kind.startsWith("Cluster"),
    shortNames: [shortName],
    categories,
    subresources: hasStatus ? subresources : [],
  });
}

function work(version: string, kind: string, shortName: string): ResourceInfo {
  const more = { namespaced: !kind.startsWith("Cluster"), shortNames: [shortName], categories, subresources };
  return defineResource("work.karmada.io", version, kind, `${kind.toLowerCase()}s`, more);
}

export const clusters: ResourceInfo = defineResource("cluster.karmada.io", "v1alpha1", "Cluster", "clusters", {
  namespaced: false,
  subresources,
});
export const propagationPolicies: ResourceInfo = policy("PropagationPolicy", "pp", true);
export const clusterPropagationPolicies: ResourceInfo = policy("ClusterPropagationPolicy", "cpp", true);
export const overridePolicies: ResourceInfo = policy("OverridePolicy", "op", false);
export const clusterOverridePolicies: ResourceInfo = policy("ClusterOverridePolicy", "cop", false);
export const resourceBindings: ResourceInfo = work("v1alpha2", "ResourceBinding", "rb");
export const clusterResourceBindings: ResourceInfo = work("v1alpha2", "ClusterResourceBinding", "crb");
export const works: ResourceInfo = work("v1alpha1", "Work", "wk");
export const workloadRebalancers: ResourceInfo = defineResource(
  "apps.karmada.io",
  "v1alpha1",
  "WorkloadRebalancer",
  "workloadrebalancers",
  { namespaced: false, subresources },
);
