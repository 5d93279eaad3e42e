/**
 * Says what an answer assumes about the objects that a chart no longer has. Helm deletes only those of the revision
 * that it upgrades from, and a cluster does not show which revision has created an object.
 */
import type { StatefulSet } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { keyOf } from "../../../client/cache.ts";
import { nameOf, ofKind } from "../../objects/objects.ts";
import { ownerNamesOf, ownerText } from "../../objects/owners.ts";
import { type ClusterContents, type ClusterPod, isEnding } from "../contents.ts";
import { type Remark, remarkOn } from "../remark.ts";
import { isHook } from "./hooks.ts";
import { isKept, isOfReleaseIn, isOwnedBy, type Release } from "./releases.ts";

/** @param cluster the objects of the dump, which have the annotations that a stand-in in `contents` lacks */
export function deletionRemarks(release: Release, contents: ClusterContents, cluster: readonly KubeObject[]): Remark[] {
  const claims = claimsGoingWith(release.deleted, contents.objects);
  return [
    ...remarkOn("unknown", "pending-may-stay", competingObjectsOf(release, contents)),
    ...remarkOn("fits", "taken-as-deleted", release.isRendered ? release.deleted : []),
    ...remarkOn("fits", "claim-deleted", new Set(claims.map(nameOf))),
    ...remarkOn("fits", "release-unrecognized", claimsOfOtherReleases(release, cluster)),
  ];
}

/**
 * Names the claims that go with the hooks that Helm deletes, and the StatefulSets among those that may get new ones.
 * @param presentNames the names of the cluster's objects, and of the workloads of which it has only the pods
 */
export function deletedHookRemarks(
  hooks: readonly KubeObject[],
  presentNames: ReadonlySet<string>,
  cluster: readonly KubeObject[],
): Remark[] {
  const withTemplates = ofKind<StatefulSet>(hooks, "StatefulSet").filter(({ spec }) =>
    spec?.volumeClaimTemplates?.length
  );
  return [
    ...remarkOn("fits", "hook-claim-deleted", claimsGoingWith(new Set(hooks.map(nameOf)), cluster).map(nameOf)),
    ...remarkOn("unknown", "stateful-hook-recreated", presentNames.intersection(new Set(withTemplates.map(nameOf))))
      .map((each): Remark => ({ ...each, doubtsRefusal: "of pods" })),
  ];
}

/**
 * Helm's output shows its release only by labels, which a chart chooses freely. If they name none that is installed, it
 * may be the upgrade of any release in the namespace, so this returns the claims of those that the output lacks.
 */
function claimsOfOtherReleases(release: Release, objects: readonly KubeObject[]): Set<string> {
  if (release.isRendered || release.objects.size === 0) return new Set();
  const installed = objects.filter((each) => isOfReleaseIn(release.namespace, each));
  if (installed.some((each) => isOwnedBy(release, each))) return new Set();
  const lacking = new Set(installed.filter((each) => !isKept(each)).map(nameOf)).difference(
    new Set([...release.objects].filter((each) => !isHook(each)).map(nameOf))
      .difference(new Set(release.claimsOutsideChart.keys())),
  );
  return new Set(claimsGoingWith(lacking, objects).map(nameOf));
}

/**
 * A StatefulSet with `whenDeleted: Delete` owns its claims, so the garbage collector deletes them with it. One deleted
 * owner is enough here, because the dump may not show whether the others stay.
 */
export function claimsGoingWith(deleted: ReadonlySet<string>, objects: readonly KubeObject[]): KubeObject[] {
  return ofKind(objects, "PersistentVolumeClaim")
    .filter((claim) => [nameOf(claim), ...ownerNamesOf(claim)].some((name) => deleted.has(name)));
}

/**
 * Returns the workloads and claims that Helm may delete, if a pending pod of one may stay and take the room of another.
 * Neither deleting all nor deleting none would show that.
 */
function competingObjectsOf(release: Release, { pods, objects }: ClusterContents): Set<string> {
  if (!release.isUpgrade || release.objects.size === 0) return new Set();
  const kept = new Set([...release.objects].map(nameOf));
  // Only a workload's own object shows its release for certain, and many dumps lack CronJobs.
  function mayBeOfRelease({ owner, pod }: ClusterPod): boolean {
    if (owner.object !== undefined || owner.managedBy !== "controller") return false;
    if (owner.namespace !== release.namespace || kept.has(ownerText(owner))) return false;
    const instance = pod.metadata?.labels?.["app.kubernetes.io/instance"];
    return instance === undefined ? owner.kind !== "CronJob" : instance === (release.name ?? instance);
  }
  const dropped = pods.filter((each) =>
    !each.isNew && !isEnding(each) && (release.deleted.has(ownerText(each.owner)) || mayBeOfRelease(each))
  );
  const workloads = new Set(dropped.map(({ owner }) => ownerText(owner)));
  const claims = ofKind(objects, "PersistentVolumeClaim").filter((each) => release.deleted.has(nameOf(each)));
  const pending = dropped.filter(({ from }) => from === null);
  // A pod cannot start once a claim of its own is deleted.
  const competes = ({ pod }: ClusterPod) =>
    workloads.size > 1 || claims.some((each) => !claimKeysOf(pod).includes(keyOf(each)));
  return pending.some(competes) ? workloads.union(new Set(claims.map(nameOf))) : new Set();
}

/** Returns the remarks of an installation that may fail if the upgrade keeps some of those objects. */
export function doubtingDeletions(remarks: readonly Remark[]): Remark[] {
  return remarks.map((each) =>
    each.code === "taken-as-deleted" ? { code: "deletion-needed", verdict: "unknown", about: each.about } : each
  );
}

/** Returns the names of the claims that the garbage collector deletes, because Helm deletes all their owners. */
export function collectedClaimsOf({ deleted }: Release, { objects }: ClusterContents): Set<string> {
  const isCollected = (owners: readonly string[]) => owners.length > 0 && owners.every((name) => deleted.has(name));
  return new Set(
    ofKind(objects, "PersistentVolumeClaim").filter((each) => isCollected(ownerNamesOf(each))).map(nameOf),
  );
}
