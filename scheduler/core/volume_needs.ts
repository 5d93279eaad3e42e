import type { CSIStorageCapacity, PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../api/gen/types.ts";

export interface UnboundClaim {
  readonly key: string;
  readonly claim: Readonly<PersistentVolumeClaim>;
  readonly storageClass: Readonly<StorageClass>;
  /** The node already selected for the claim, for another pod or in an earlier attempt. */
  readonly selected: string | undefined;
  /** The available volumes. One must be accessible from the node, unless a volume can be provisioned. */
  readonly free: readonly Readonly<PersistentVolume>[];
  /** The CSIStorageCapacities that are large enough for the claim, or null if its driver publishes none. */
  readonly capacities: readonly Readonly<CSIStorageCapacity>[] | null;
}

/** The constraints that a pod's claims currently place on its node. */
export interface VolumeNeeds {
  /** The reason why no node can fit yet, or null if some may. */
  readonly reason: string | null;
  /** The volumes of the pod's bound claims. */
  readonly bound: readonly Readonly<PersistentVolume>[];
  /** The WaitForFirstConsumer claims that are not bound yet. */
  readonly unbound: readonly UnboundClaim[];
  /** The `namespace/name` of each ReadWriteOncePod claim. */
  readonly exclusive: readonly string[];
}
