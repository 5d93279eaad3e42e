/** Finds what the input shows of each claim's storage, for the checks of what the scheduler ignores. */
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { storageClassNameOf } from "../../api/volume_binding.ts";
import type { ClusterPod } from "../model/contents.ts";
import { byKey, isStandIn } from "../model/volumes.ts";
import { ofKind } from "../objects/objects.ts";

export interface ClaimStorage {
  readonly claim: PersistentVolumeClaim;
  /** A volume that is new, or that the dump lacks, is undefined. It may span zones, so any node may reach it. */
  readonly volume: PersistentVolume | undefined;
  /** Whether the claim is bound to a volume that the dump lacks. */
  readonly hasStandIn: boolean;
  readonly storageClass: StorageClass | undefined;
}

export interface MountingPod extends Pick<ClusterPod, "pod" | "owner"> {
  readonly claims: readonly ClaimStorage[];
}

/** Returns the storage by the key of its claim. */
export function storageOfClaims(objects: readonly KubeObject[]): Map<string, ClaimStorage> {
  const volumes = byKey(ofKind<PersistentVolume>(objects, "PersistentVolume"));
  const classes = byKey(ofKind<StorageClass>(objects, "StorageClass"));
  const claims = byKey(ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim"));
  return new Map(
    claims.entries().map(([key, claim]) => {
      const found = volumes.get(claim.spec?.volumeName ?? "");
      const hasStandIn = found !== undefined && isStandIn(found);
      const storageClass = classes.get(storageClassNameOf(claim) ?? "");
      return [key, { claim, volume: hasStandIn ? undefined : found, hasStandIn, storageClass }];
    }),
  );
}
