import type { Node, PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../api/gen/types.ts";
import { bestVolume, classOf, isReachedFrom, waitsForConsumer } from "../../api/volume_binding.ts";
import type { PodInfo } from "./node_info.ts";

/** What a pod's claims ask of its node, as of now. */
export interface VolumeNeeds {
  /** Why no node will do yet; null: some may. */
  readonly reason: string | null;
  /** The volumes that the pod's claims have. */
  readonly bound: readonly Readonly<PersistentVolume>[];
  /** Claims that get a volume where their first pod runs. */
  readonly unbound: readonly UnboundClaim[];
  /** `namespace/name` of the claims that serve one pod at a time. */
  readonly exclusive: readonly string[];
}

export interface UnboundClaim {
  readonly claim: Readonly<PersistentVolumeClaim>;
  /** Among which one must be reached from the node, unless one can be made. */
  readonly free: readonly Readonly<PersistentVolume>[];
  readonly isMade: boolean;
}

/** Where claims and volumes are looked up; informers have this shape. */
export interface VolumeSources {
  readonly claims: { get(key: string): Readonly<PersistentVolumeClaim> | undefined };
  readonly volumes: {
    get(name: string): Readonly<PersistentVolume> | undefined;
    list(): readonly Readonly<PersistentVolume>[];
  };
  readonly classes: { get(name: string): Readonly<StorageClass> | undefined };
}

const nothing = { reason: null, bound: [], unbound: [], exclusive: [] } satisfies VolumeNeeds;

export function withVolumes(pod: PodInfo, sources: VolumeSources): PodInfo {
  return pod.claims.length === 0 ? pod : { ...pod, volumes: volumeNeeds(pod, sources) };
}

/** @see kubernetes pkg/scheduler/framework/plugins/volumebinding */
export function volumeNeeds(pod: PodInfo, { claims, volumes, classes }: VolumeSources): VolumeNeeds {
  const bound: Readonly<PersistentVolume>[] = [];
  const unbound: UnboundClaim[] = [];
  for (const key of pod.claims) {
    const name = key.slice(pod.namespace.length + 1);
    const claim = claims.get(key);
    if (claim === undefined) {
      const isEphemeral = pod.pod.spec?.volumes?.some((each) => `${pod.name}-${each.name}` === name && each.ephemeral);
      const reason = isEphemeral
        ? `waiting for ephemeral volume controller to create the persistentvolumeclaim "${name}"`
        : `persistentvolumeclaim "${name}" not found`;
      return { ...nothing, reason };
    }
    if (claim.metadata?.deletionTimestamp !== undefined) {
      return { ...nothing, reason: `persistentvolumeclaim "${name}" is being deleted` };
    }
    if (claim.status?.phase === "Lost") {
      return { ...nothing, reason: `persistentvolumeclaim "${name}" bound to non-existent persistentvolume` };
    }
    const volume = volumes.get(claim.spec?.volumeName ?? "");
    // Its kubelet takes no claim whose status does not say so.
    if (volume !== undefined && claim.status?.phase === "Bound") {
      bound.push(volume);
      continue;
    }
    const storageClass = classes.get(classOf(claim) ?? "");
    if (!waitsForConsumer(storageClass)) {
      return { ...nothing, reason: "pod has unbound immediate PersistentVolumeClaims" };
    }
    const isMade = storageClass?.provisioner.startsWith("kubernetes.io/") === false;
    unbound.push({ claim, free: isMade ? [] : volumes.list(), isMade });
  }
  const exclusive = pod.claims.filter((key) => claims.get(key)?.spec?.accessModes?.includes("ReadWriteOncePod"));
  return { reason: null, bound, unbound, exclusive };
}

/** Why the pod cannot have its volumes on this node. */
export function volumeConflicts({ bound, unbound }: VolumeNeeds, node: Readonly<Node>): string[] {
  if (!bound.every((volume) => isReachedFrom(volume, node))) {
    return ["node(s) didn't match PersistentVolume's node affinity"];
  }
  const isServed = ({ claim, free, isMade }: UnboundClaim) => isMade || bestVolume(claim, free, node) !== undefined;
  return unbound.every(isServed) ? [] : ["node(s) didn't find available persistent volumes to bind"];
}
