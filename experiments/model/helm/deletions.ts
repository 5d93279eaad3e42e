/**
 * Says what an answer assumes about the objects that a chart no longer has. Helm deletes only those of the revision
 * that it upgrades from, and a cluster does not show which revision has created an object.
 */
import { claimKeysOf } from "../../../api/volume_binding.ts";
import { keyOf } from "../../../client/cache.ts";
import { nameOf, ofKind } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import type { ClusterContents, ClusterPod } from "../contents.ts";
import { type Remark, remarkOn } from "../remark.ts";
import type { Release } from "./releases.ts";

/** @param needsRoom whether the upgrade creates any pod */
export function deletionRemarks(release: Release, contents: ClusterContents, needsRoom: boolean): Remark[] {
  return [
    ...remarkOn("unknown", "pending-may-stay", needsRoom ? competingObjectsOf(release, contents) : []),
    ...remarkOn("fits", "taken-as-deleted", release.isRendered ? release.deleted : []),
  ];
}

/**
 * Returns the workloads and claims that Helm may delete, if a pending pod of one may stay and take the room of another.
 * Neither deleting all nor deleting none would show that.
 */
function competingObjectsOf(release: Release, { pods, objects }: ClusterContents): Set<string> {
  if (!release.isUpgrade || release.objects.size === 0) return new Set();
  const kept = new Set([...release.objects].map(nameOf));
  // Only a workload's own object shows its release for certain, and many dumps lack CronJobs.
  const mayBeOfRelease = ({ owner, pod }: ClusterPod) =>
    owner.object === undefined && owner.managedBy === "controller" && owner.kind !== "CronJob" &&
    owner.namespace === release.namespace && !kept.has(ownerText(owner)) &&
    (pod.metadata?.labels?.["app.kubernetes.io/instance"] ?? release.name) === release.name;
  const { pending = [], bound = [] } = Object.groupBy(
    pods.filter(({ isNew, pod }) => !isNew && pod.metadata?.deletionTimestamp === undefined)
      .filter((each) => release.deleted.has(ownerText(each.owner)) || mayBeOfRelease(each)),
    ({ from }) => from === null ? "pending" : "bound",
  );
  const ownClaims = new Set(pending.flatMap(({ pod }) => claimKeysOf(pod)));
  const claims = ofKind(objects, "PersistentVolumeClaim").filter((each) => !ownClaims.has(keyOf(each))).map(nameOf)
    .filter((name) => release.deleted.has(name));
  const names = new Set([...[...pending, ...bound].map(({ owner }) => ownerText(owner)), ...claims]);
  return pending.length > 0 && bound.length + claims.length > 0 && names.size > 1 ? names : new Set();
}

/** Returns the remarks of an installation that may fail if the upgrade keeps some of those objects. */
export function doubtingDeletions(remarks: readonly Remark[]): Remark[] {
  return remarks.map((each) =>
    each.code === "taken-as-deleted" ? { code: "deletion-needed", verdict: "unknown", about: each.about } : each
  );
}
