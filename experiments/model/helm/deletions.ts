/**
 * Says what an answer assumes about the objects that a chart no longer has. Helm deletes only those of the revision that
 * it upgrades from, and a cluster does not show which revision has created an object.
 */
import { nameOf, ofKind } from "../../objects/objects.ts";
import { ownerText } from "../../objects/owners.ts";
import type { ClusterContents, ClusterPod } from "../contents.ts";
import { type Remark, remarkOn } from "../remark.ts";
import type { Release } from "./releases.ts";

export function deletionRemarks(release: Release, contents: ClusterContents): Remark[] {
  const competing = competingObjectsOf(release, contents);
  return competing.size > 0
    ? remarkOn("unknown", "deletion-needed", competing.union(release.deleted))
    : remarkOn("fits", "taken-as-deleted", release.isRendered ? release.deleted : []);
}

/**
 * Returns the workloads and claims that Helm may delete, if there are several and one has a pending pod. That pod may stay
 * and take the room of another, which neither deleting all nor deleting none would show.
 */
function competingObjectsOf(release: Release, { pods, objects }: ClusterContents): Set<string> {
  if (!release.isUpgrade || release.objects.size === 0) return new Set();
  const kept = new Set([...release.objects].map(nameOf));
  // Only a workload's own object shows its release.
  const mayBeDeleted = ({ owner }: ClusterPod) =>
    release.deleted.has(ownerText(owner)) ||
    owner.object === undefined && owner.managedBy === "controller" && owner.namespace === release.namespace &&
      !kept.has(ownerText(owner));
  const doubtful = pods.filter(mayBeDeleted);
  const claims = ofKind(objects, "PersistentVolumeClaim").map(nameOf).filter((name) => release.deleted.has(name));
  const names = new Set([...doubtful.map(({ owner }) => ownerText(owner)), ...claims]);
  return names.size > 1 && doubtful.some(({ from }) => from === null) ? names : new Set();
}

/** Returns the remarks of an installation that may fail if the upgrade keeps some of those objects. */
export function doubtingDeletions(remarks: readonly Remark[]): Remark[] {
  return remarks.map((each) =>
    each.code === "taken-as-deleted" ? { code: "deletion-needed", verdict: "unknown", about: each.about } : each
  );
}
