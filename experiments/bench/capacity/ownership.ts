/** Finds the objects of a release that Helm refuses to create or take over. @see helm pkg/action/validate.go */
import type { KubeObject } from "../../../api/meta.ts";
import { groupOf, nameOf } from "../../engine/input/objects.ts";
import { isDeletedBeforeCreation, isHook } from "./hooks.ts";
import { hasHelmLabel, ownerOf, type Release } from "./releases.ts";
import { type Remark, remarkOn } from "./remark.ts";

export function ownershipRemarks(release: Release, cluster: readonly KubeObject[]): Remark[] {
  const keyOf = (object: KubeObject) => `${groupOf(object)} ${nameOf(object)}`;
  const present = new Map(cluster.map((each) => [keyOf(each), each]));
  const foreign: string[] = [];
  const unannotated: string[] = [];
  const leftHooks: string[] = [];
  for (const object of release.objects) {
    const before = present.get(keyOf(object));
    if (before === undefined || release.skippedIfPresent.has(object)) continue;
    const name = nameOf(object);
    const owner = ownerOf(before);
    if (isHook(object)) {
      if (!isDeletedBeforeCreation(object)) leftHooks.push(name);
    } else if (owner !== undefined) {
      const isOwn = owner.name === release.name && owner.namespace === release.namespace;
      if (!isOwn) foreign.push(`${name} (of ${owner.name} in ${owner.namespace})`);
    } else if (before.metadata?.uid !== undefined) {
      // An object without a UID was written by hand, and says nothing about its owner.
      (hasHelmLabel(before) ? unannotated : foreign).push(name);
    }
  }
  const { isRendered } = release;
  return [
    ...remarkOn(
      isRendered ? "does not fit" : "unknown",
      "Helm would refuse to take over these, which exist and are not the release's",
      foreign,
    ),
    // Argo CD and `helm template | kubectl apply` leave such objects, and update them without complaint.
    ...remarkOn(
      isRendered ? "unknown" : "fits",
      "kubectl would update these, but Helm would refuse them, because they lack its annotations",
      unannotated,
    ),
    ...remarkOn("unknown", "Hooks that exist already, which Helm 3 refuses without before-hook-creation", leftHooks),
  ];
}
