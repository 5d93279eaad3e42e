/** The Multi-Cluster Services API (KEP-1645): the custom resources of multicluster.x-k8s.io. */
import type { Condition, SessionAffinityConfig } from "./gen/types.ts";
import type { KubeObject } from "./meta.ts";
import { defineResource, type ResourceInfo } from "./resources.ts";

const group = "multicluster.x-k8s.io";

/** The versions that are served, the preferred one first. Their fields are the same. */
export const multiclusterVersions = ["v1beta1", "v1alpha1"] as const;

export const serviceExports: ResourceInfo = defineResource(group, "v1beta1", "ServiceExport", "serviceexports", {
  shortNames: ["svcex", "svcexport"],
  subresources: ["status"],
});
export const serviceImports: ResourceInfo = defineResource(group, "v1beta1", "ServiceImport", "serviceimports", {
  shortNames: ["svcim", "svcimport"],
  subresources: ["status"],
});

/** On a derived Service and its EndpointSlices: the name of the ServiceImport that they implement. */
export const importNameLabel = "multicluster.kubernetes.io/service-name";
/** On an imported EndpointSlice: the cluster that its endpoints are in. */
export const sourceClusterLabel = "multicluster.kubernetes.io/source-cluster";

export interface ServiceExport extends KubeObject {
  spec?: { exportedLabels?: Record<string, string>; exportedAnnotations?: Record<string, string> };
  status?: { conditions?: Condition[] };
}

export interface ImportedPort {
  name?: string;
  protocol?: string;
  appProtocol?: string;
  port: number;
}

export interface ServiceImportSpec {
  type: "ClusterSetIP" | "Headless";
  ports: ImportedPort[];
  ips?: string[];
  ipFamilies?: string[];
  sessionAffinity?: string;
  sessionAffinityConfig?: SessionAffinityConfig;
  internalTrafficPolicy?: string;
  trafficDistribution?: string;
}

export interface ServiceImport extends KubeObject {
  spec?: ServiceImportSpec;
  status?: { clusters?: { cluster: string }[]; conditions?: Condition[] };
}
