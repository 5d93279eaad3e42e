/**
 * A fit needs every object, field and change of the manifests to be on one of this folder's lists. Whatever is on none
 * gets the one remark `not-modelled`. A wrong fit is mended by taking something off a list, and not by modelling it.
 */
import { type Remark, remarkOn } from "../remark.ts";
import { unlistedChangesOf } from "./changes.ts";
import { deletedClaimsOf, unlistedStorageOf } from "./claims.ts";
import { unlistedObjectsOf } from "./objects.ts";
import { unlistedPartsOfRelease } from "./release.ts";
import type { Addition } from "./application.ts";

export function unlistedRemarks(application: Addition): Remark[] {
  const unlisted = [unlistedObjectsOf, unlistedChangesOf, unlistedStorageOf, unlistedPartsOfRelease]
    .flatMap((find) => [...find(application)]);
  // The pods and the usage of quotas in the final state may not be those that a cluster would have.
  return [...remarkOn("claim-deleted", deletedClaimsOf(application)), ...remarkOn("not-modelled", unlisted)]
    .map((each) => ({ ...each, doubtsRefusal: "of pods" }));
}
