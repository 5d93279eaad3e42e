/**
 * Kubernetes's feature gates. Each step of a history is a version, a stage (`alpha`, `beta`, `ga`, `deprecated` or
 * `removed`), `on` if that is the default, and `locked` if it cannot be switched. A removed gate keeps its last default.
 */
export const gateHistories = {
  ClusterTrustBundle: "1.27 alpha, 1.33 beta, 1.37 ga on",
  ClusterTrustBundleProjection: "1.29 alpha, 1.33 beta, 1.37 ga on",
  GangScheduling: "1.35 alpha, 1.37 removed",
  GenericWorkload: "1.35 alpha",
  PodCertificateRequest: "1.34 alpha, 1.35 beta, 1.37 ga on",
  StorageVersionMigrator: "1.30 alpha, 1.35 beta, 1.37 ga on",
} as const satisfies Record<string, string>;

export type GateName = keyof typeof gateHistories;
