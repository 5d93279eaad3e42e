/** What Kubernetes 1.36 has off by default, and `up --feature-gates` switches on. A gate brings its API with it. */
export const featureGates = [
  "ClusterTrustBundle",
  "ClusterTrustBundleProjection",
  "GangScheduling",
  "GenericWorkload",
  "PodCertificateRequest",
  "StorageVersionMigrator",
] as const;

export type FeatureGate = typeof featureGates[number];
