import type { CSIStorageCapacity, PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../api/gen/types.ts";

export interface UnboundClaim {
  readonly key: string;
  readonly claim: Readonly<PersistentVolumeClaim>;
  readonly storageClass: Readonly<StorageClass>;
  /** The node that was chosen for it with another pod, or in an earlier attempt. */
  readonly selected: string | undefined;
  /** The available volumes. The node must reach one of them, unless a volume can be provisioned. */
  readonly free: readonly Readonly<PersistentVolume>[];
  /** The CSIStorageCapacities that are large enough for it, or null if its driver publishes none. */
  readonly capacities: readonly Readonly<CSIStorageCapacity>[] | null;
}

/** The current demands of a pod's claims on its node. */
export interface VolumeNeeds {
  /** The reason why no node can fit yet, or null if some may. */
  readonly reason: string | null;
  /** The volumes that the pod's claims have. */
  readonly bound: readonly Readonly<PersistentVolume>[];
  /** Claims that get a volume where their first pod runs. */
  readonly unbound: readonly UnboundClaim[];
  /** `namespace/name` of the claims that serve one pod at a time. */
  readonly exclusive: readonly string[];
}
