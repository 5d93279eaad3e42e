/** What Kubernetes 1.36 has off by default, and `up --feature-gates` switches on. A gate brings its API with it. */
export const featureGates = [
  "GangScheduling",
  "GenericWorkload",
  "StorageVersionMigrator",
] as const;

export type FeatureGate = typeof featureGates[number];
