/** Each new pod of a rollout gets new ephemeral claims, but a simulation leaves it the volumes of the old pod. */
import type { CSIDriver, ResourceQuota } from "../../api/gen/types.ts";
import type { ClusterPod } from "../model/contents.ts";
import { ephemeralClaimsOf } from "../model/new_pods.ts";
import type { CapacityScenario } from "../model/placement/scenario.ts";
import { type Remark, remarkOn } from "../model/remark.ts";
import { byKey } from "../model/volumes.ts";
import { noProvisioner } from "../objects/attachment.ts";
import { migratedDriverOf } from "../objects/csi_drivers.ts";
import { namespaceOf, ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { Claims, type ClaimStorage } from "./claim_storage.ts";

/**
 * Doubts a rollout unless the class of each such claim provisions any volume for any node.
 * @param added the pods of the manifests, with those that take the place of an old pod
 */
export function renewedClaimRemarks({ contents, rollouts }: CapacityScenario, added: readonly ClusterPod[]): Remark[] {
  const { objects, replaced } = contents;
  const rolling = new Set([...replaced, ...rollouts.successors.keys()].map(({ owner }) => ownerText(owner)));
  const pods = added.filter(({ pod, owner }) => rolling.has(ownerText(owner)) && ephemeralClaimsOf(pod).length > 0);
  if (pods.length === 0) return [];
  const claims = new Claims(objects);
  const drivers = byKey(ofKind<CSIDriver>(objects, "CSIDriver"));
  const limited = new Set(ofKind<ResourceQuota>(objects, "ResourceQuota").filter(limitsClaims).map(namespaceOf));

  function limitOf({ claim, storageClass }: ClaimStorage): string | undefined {
    if (claim.spec?.volumeName || claim.spec?.selector) return "the claim asks for a certain volume";
    if (limited.has(namespaceOf(claim))) return "a quota limits the claims";
    if (storageClass === undefined) return "the input lacks the class";
    const { provisioner, allowedTopologies = [] } = storageClass;
    if (provisioner === noProvisioner) return "the class has no provisioner";
    if (allowedTopologies.length > 0) return "the class has allowedTopologies";
    const driver = drivers.get(migratedDriverOf(provisioner) ?? provisioner);
    return driver?.spec?.storageCapacity ? "the driver's capacity is limited" : undefined;
  }

  const samples = new Map(pods.map(({ pod, owner }) => [ownerText(owner), pod]));
  const mentions = [...samples].flatMap(([object, pod]) => {
    const reason = claims.newEphemeralOf(pod).map(limitOf).find(Boolean);
    return reason === undefined ? [] : { object, reason };
  });
  return remarkOn("unknown", "claim-renewal-unchecked", mentions);
}

function limitsClaims({ spec }: ResourceQuota): boolean {
  return Object.keys(spec?.hard ?? {}).some((name) =>
    name.endsWith("requests.storage") || name.endsWith("persistentvolumeclaims")
  );
}
