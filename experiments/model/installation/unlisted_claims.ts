/** Names and doubts what an answer assumes about the application's claims if the dump lacks claims or volumes. */
import type { PersistentVolume, PersistentVolumeClaim, ResourceQuota } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { keyOf } from "../../../client/cache.ts";
import { claimsOf, nameOf, namespaceOf, ofKind } from "../../objects/objects.ts";
import type { ClusterContents, ClusterPod } from "../contents.ts";
import { type Remark, remarkOn } from "../remark.ts";
import { claimKeysWithStandInClass, isStandIn } from "../volumes.ts";

/** The resources of a quota that claims use, in all classes or in one. */
const claimResource = /(^|\/)(persistentvolumeclaims|requests\.storage)$/;

/** @param after the cluster's objects with those of the application, its claims and its stand-ins */
export function unlistedClaimRemarks(
  given: readonly KubeObject[],
  standIns: readonly KubeObject[],
  contents: ClusterContents,
  after: readonly KubeObject[],
): Remark[] {
  const { objects, listedKinds } = contents;
  const claiming = given.filter((each) => claimsOf(each).length > 0);
  const named = ofKind([...given, ...standIns], "PersistentVolumeClaim");
  if (listedKinds.has("PersistentVolumeClaim") || claiming.length + named.length === 0) return [];
  const present = new Set([...objects, ...standIns].map(nameOf));
  const created = ofKind(after, "PersistentVolumeClaim").filter((each) => !present.has(nameOf(each)));
  const boundClaims = ofKind<PersistentVolume>(objects, "PersistentVolume")
    .filter((each) => each.status?.phase === "Bound" && !isStandIn(each))
    .map(({ spec }) => ({
      metadata: { namespace: spec?.claimRef?.namespace ?? "", name: spec?.claimRef?.name ?? "" },
    }));
  const boundKeys = new Set(boundClaims.map(keyOf));
  const withClaims = namespacesWithClaims(contents).union(new Set(boundClaims.map(namespaceOf)));
  const limiting = ofKind<ResourceQuota>([...objects, ...given], "ResourceQuota")
    .filter(({ spec }) => Object.keys(spec?.hard ?? {}).some((name) => claimResource.test(name)));
  const miscounted = withClaims.intersection(new Set(limiting.map(namespaceOf)));
  const doubted = [
    ...[...created, ...named].filter((each) => boundKeys.has(keyOf(each))),
    ...claiming.filter((each) => miscounted.has(namespaceOf(each))),
  ];
  if (doubted.length === 0) return remarkOn("fits", "claims-taken-as-new", new Set(created.map(nameOf)));
  // An ephemeral claim is made anew for its pod, so the missing claims cannot undo its refusal.
  const doubtsRefusal = doubted.some(({ kind }) => kind === "PersistentVolumeClaim" || kind === "StatefulSet");
  return remarkOn("unknown", "existing-claims-lacking", new Set(doubted.map(nameOf)))
    .map((each) => ({ ...each, doubtsRefusal }));
}

/**
 * Doubts the claims that may exist and that no unfinished pod with a node mounts, if the dump lacks them or their
 * volumes. Nothing then shows which nodes can use them.
 * @param unplaced the application's pods that have no node yet
 */
export function unlocatedVolumeRemarks({ objects, gaps }: ClusterContents, unplaced: readonly ClusterPod[]): Remark[] {
  // The answer is already unknown, and says why, if these kinds could not be listed.
  if (gaps.some(({ resource }) => resource === "persistentvolumes" || resource === "persistentvolumeclaims")) return [];
  const guessed = claimKeysWithStandInClass(objects).intersection(
    new Set(unplaced.flatMap(({ pod }) => claimKeysOf(pod))),
  );
  const claims = ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim").filter((each) =>
    guessed.has(keyOf(each))
  );
  // A claim that the dump shows as pending has no volume yet, and `storageRemarks` names it.
  const unbound = claims.filter(({ spec, status }) => status?.phase === "Pending" && !spec?.volumeName);
  return remarkOn("unknown", "volume-unlocated", new Set(claims.map(nameOf)).difference(new Set(unbound.map(nameOf))));
}

/** Returns the namespaces in which a pod with a node mounts a claim, or a quota counts one. */
function namespacesWithClaims({ objects, pods }: ClusterContents): Set<string> {
  const mounting = pods.filter(({ pod, from }) => from !== null && claimKeysOf(pod).length > 0).map(({ pod }) => pod);
  const counting = ofKind<ResourceQuota>(objects, "ResourceQuota").filter(({ status }) =>
    Object.entries(status?.used ?? {}).some(([name, amount]) => claimResource.test(name) && amount !== "0")
  );
  return new Set([...mounting, ...counting].map(namespaceOf));
}
