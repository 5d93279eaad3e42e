import type { FeatureGate } from "../feature_gates.ts";
import type { Kind } from "./kind.ts";
import { kinds } from "./mod.ts";
import { clusterTrustBundle, podCertificateRequest } from "./pod_certificates.ts";
import { podGroup, workload } from "./pod_groups.ts";
import { storageVersionMigration } from "./storage_version_migration.ts";

const kindsByGate: Readonly<Record<FeatureGate, readonly Kind[]>> = {
  ClusterTrustBundle: [clusterTrustBundle],
  ClusterTrustBundleProjection: [clusterTrustBundle],
  GangScheduling: [podGroup, workload],
  GenericWorkload: [podGroup, workload],
  PodCertificateRequest: [podCertificateRequest],
  StorageVersionMigrator: [storageVersionMigration],
};

export function kindsForFeatureGates(gates: readonly FeatureGate[] = []): Kind[] {
  return [...kinds, ...new Set(gates.flatMap((gate) => kindsByGate[gate]))];
}
