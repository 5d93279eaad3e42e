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

/** Whether a `--runtime-config` value switches a stable API off. Alpha and beta APIs are off anyway. */
export function disablesStableApi(terms: string): boolean {
  return terms.split(",").some((term) => /^(([\w.-]+\/)?v\d+(\/\w+)?|api\/(all|ga))=false$/i.test(term.trim()));
}
