/** Finds the objects of a chart that Helm refuses to take over. @see helm pkg/action/validate.go */
import type { KubeObject } from "../../../api/meta.ts";
import { infoOfObject, nameOf } from "../../objects/objects.ts";
import { type Mention, type Remark, remarkOn } from "../remark.ts";
import { isHook } from "./hooks.ts";
import { hasHelmLabel, isOwnedBy, ownerOf, type Release } from "./releases.ts";

/** Helm's output is never refused, because it may go to kubectl. @param present the cluster's objects by name */
export function ownershipRemarks(
  release: Release,
  present: ReadonlyMap<string, KubeObject>,
  listedKinds: ReadonlySet<string>,
): Remark[] {
  const created = release.isRendered ? [...release.objects.difference(release.skippedIfPresent)] : [];
  const foreign = created.filter((each) => !isHook(each)).map(nameOf).flatMap((object): Mention[] => {
    const before = present.get(object);
    if (before === undefined || isOwnedBy(release, before)) return [];
    const owner = ownerOf(before);
    if (owner !== undefined) return [{ object, reason: `of ${owner.name} in ${owner.namespace}` }];
    // An object without a UID was written by hand, and Argo CD leaves Helm's label without its annotations.
    return before.metadata?.uid === undefined || hasHelmLabel(before) ? [] : [{ object }];
  });
  const unseen = [...release.objects].filter((each) =>
    infoOfObject(each)?.namespaced === false && !listedKinds.has(each.kind ?? "")
  );
  return [...remarkOn("owned-by-others", foreign), ...remarkOn("cluster-wide-unchecked", unseen.map(nameOf))];
}
