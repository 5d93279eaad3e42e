import { isServed } from "../versions/apis.ts";
import type { Features } from "../versions/mod.ts";
import { deviceTaintRule } from "./device_taint_rule.ts";
import { asVersionOf, type Kind } from "./kind.ts";
import { kinds } from "./mod.ts";
import {
  clusterTrustBundle,
  clusterTrustBundleV1,
  podCertificateRequest,
  podCertificateRequestV1,
} from "./pod_certificates.ts";
import { podGroup, podGroupV1beta1, workload, workloadV1beta1 } from "./pod_groups.ts";
import { storageVersionMigration, storageVersionMigrationV1 } from "./storage_version_migration.ts";

/** The kinds that the default version does not serve by default. The first version of each that is served is stored. */
export const gatedKinds: readonly (readonly Kind[])[] = [
  [clusterTrustBundleV1, clusterTrustBundle],
  [deviceTaintRule],
  [podCertificateRequestV1, podCertificateRequest],
  [podGroupV1beta1, podGroup],
  [storageVersionMigrationV1, storageVersionMigration],
  [workloadV1beta1, workload],
];

/**
 * Returns the kinds that an apiserver keeps caches of. Those of `api/kinds/mod.ts` are among them even where they are not
 * served, so that admission and authorization find no objects instead of having to ask for the version.
 */
export function kindsOf(features: Features): Kind[] {
  return [
    ...kinds,
    ...gatedKinds.flatMap((versions) => {
      const [stored, ...others] = versions.filter(({ info }) => isServed(features, info));
      return stored === undefined ? [] : [stored, ...others.map((kind) => asVersionOf(stored, kind))];
    }),
  ];
}
