/** Each new pod of a rollout gets new ephemeral claims, but a simulation leaves it the volumes of the old pod. */
import type { StorageClass } from "../../api/gen/types.ts";
import { storageClassNameOf } from "../../api/volume_binding.ts";
import type { ClusterPod } from "../model/contents.ts";
import { ephemeralClaimsOf } from "../model/new_pods.ts";
import type { CapacityScenario } from "../model/placement/scenario.ts";
import { type Remark, remarkOn } from "../model/remark.ts";
import { byKey, classDefaulterOf } from "../model/volumes.ts";
import { noProvisioner } from "../objects/attachment.ts";
import { ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";

/**
 * Doubts a rollout unless the class of each such claim provisions volumes for any node.
 * @param added the pods of the manifests, with those that take the place of an old pod
 */
export function renewedClaimRemarks({ contents, rollouts }: CapacityScenario, added: readonly ClusterPod[]): Remark[] {
  const { objects, listedKinds, replaced } = contents;
  const rolling = new Set([...replaced, ...rollouts.successors.keys()].map(({ owner }) => ownerText(owner)));
  const pods = added.filter(({ pod, owner }) => rolling.has(ownerText(owner)) && ephemeralClaimsOf(pod).length > 0);
  // The answer already says that it takes the volumes to be provisioned, which is all that a dump without classes allows.
  if (pods.length === 0 || !listedKinds.has("StorageClass")) return [];
  const classes = byKey(ofKind<StorageClass>(objects, "StorageClass"));
  const withClass = classDefaulterOf(objects);
  const doubted = pods.filter(({ pod }) =>
    ephemeralClaimsOf(pod).some((claim) => {
      const { provisioner = noProvisioner, allowedTopologies = [] } =
        classes.get(storageClassNameOf(withClass(claim)) ?? "") ?? {};
      return provisioner === noProvisioner || allowedTopologies.length > 0;
    })
  );
  return remarkOn("unknown", "claim-renewal-unchecked", new Set(doubted.map(({ owner }) => ownerText(owner))));
}
