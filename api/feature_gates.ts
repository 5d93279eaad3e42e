/** Feature gates that are off by default in Kubernetes 1.36. `up --feature-gates` enables a gate and its API. */
export const featureGates = [
  "ClusterTrustBundle",
  "ClusterTrustBundleProjection",
  "GangScheduling",
  "GenericWorkload",
  "PodCertificateRequest",
  "StorageVersionMigrator",
] as const;

export type FeatureGate = typeof featureGates[number];
