/**
 * These gates are off by default in Kubernetes 1.36, and `up --feature-gates` switches them on. A gate brings its API
 * with it.
 */
export const featureGates = [
  "ClusterTrustBundle",
  "ClusterTrustBundleProjection",
  "GangScheduling",
  "GenericWorkload",
  "PodCertificateRequest",
  "StorageVersionMigrator",
] as const;

export type FeatureGate = typeof featureGates[number];
