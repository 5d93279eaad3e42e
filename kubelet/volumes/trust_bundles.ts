import type { ClusterTrustBundleProjection, V1beta1ClusterTrustBundle as Bundle } from "../../api/gen/types.ts";
import { matchesLabelSelector } from "../../api/labels.ts";
import { readPem, writePem } from "../../base/pem.ts";
import { clusterTrustBundles } from "../../api/resources.ts";
import { servedResource } from "../../api/versions/apis.ts";
import { defaultFeatures, type Features } from "../../api/versions/mod.ts";
import type { RestClient } from "../../client/mod.ts";

/** Returns the deduplicated PEM certificates of the bundles that `source` selects. @throws a user-facing Error */
export async function trustAnchors(
  { client, features = defaultFeatures }: { readonly client: RestClient; readonly features?: Features | undefined },
  source: ClusterTrustBundleProjection,
): Promise<string> {
  const { name, signerName, labelSelector, optional = false } = source;
  const fieldSelector = name === undefined ? `spec.signerName=${signerName}` : `metadata.name=${name}`;
  const info = servedResource(features, clusterTrustBundles);
  if (info === null) throw new Error("the feature gate ClusterTrustBundle is off");
  const { items } = await client.list<Bundle>(info, { fieldSelector });
  // An absent selector matches nothing, and an empty one matches everything.
  const bundles = items.filter(({ metadata }) =>
    name !== undefined || (labelSelector !== undefined && matchesLabelSelector(labelSelector, metadata?.labels))
  );
  if (bundles.length === 0 && !optional) {
    throw new Error(
      name === undefined
        ? "combination of signerName and labelSelector matched zero ClusterTrustBundles"
        : `clustertrustbundle "${name}" not found`,
    );
  }
  return [...new Set(bundles.flatMap(({ spec }) => readPem(spec.trustBundle).map(writePem)))].sort().join("");
}
