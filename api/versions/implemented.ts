import type { GateName } from "./gates.ts";

/** The gates that can be switched either way, because all code that implements them asks `features.has`. */
export const implementedGates: ReadonlySet<GateName> = new Set<GateName>([
  "ClusterTrustBundle",
  "ClusterTrustBundleProjection",
  "DeploymentReplicaSetTerminatingReplicas",
  "GangScheduling",
  "GenericWorkload",
  "HPAGeneration",
  "HPAScaleToZero",
  "KubeletInUserNamespace",
  "MaxUnavailableStatefulSet",
  "MutableSchedulingDirectivesForSuspendedJobs",
  "NominatedNodeNameForExpectation",
  "PersistentVolumeClaimUnusedSinceTime",
  "PodCertificateRequest",
  "PodObservedGenerationTracking",
  "StorageVersionMigrator",
  "WatchListCompression",
]);
