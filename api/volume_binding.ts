/** Volume binding conventions shared by the binder, scheduler, provisioners and kubelets. */
import { hasCondition } from "./conditions.ts";
import { uniqueVolumeName } from "./csi.ts";
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass, Volume } from "./gen/types.ts";
import { matchesLabelSelector } from "./labels.ts";
import { matchesNodeSelector } from "./node_selector.ts";
import { parseQuantity } from "./quantity.ts";

/** Annotations that record how a claim and its volume were bound. */
export const bindingAnnotations = {
  completed: "pv.kubernetes.io/bind-completed",
  byController: "pv.kubernetes.io/bound-by-controller",
  provisionedBy: "pv.kubernetes.io/provisioned-by",
  /** Both name the provisioner that should create the volume. The beta one is for old provisioners. */
  provisioner: ["volume.kubernetes.io/storage-provisioner", "volume.beta.kubernetes.io/storage-provisioner"],
  /** On a WaitForFirstConsumer claim: the node that the scheduler selected for its first pod. */
  selectedNode: "volume.kubernetes.io/selected-node",
} as const;

/** The provisioner of the volumes that are directories on one of the cluster's machines. */
export const localProvisioner = "sauropod.dev/local";

/** A class of local volumes with this parameter set to "true" keeps each volume in the zone of its first pod. */
export const zonalParameter = "sauropod.dev/zonal";

/**
 * The volumes of a class with this parameter set to "true" suffer the faults of disks, and lose unsynced writes with
 * their node's power. Each has it as an annotation.
 */
export const crashTestParameter = "sauropod.dev/crash-test";

/** A crash-test volume whose class sets this to "true" loses every unsynced write, however old. It has it as an annotation. */
export const strictSyncParameter = "sauropod.dev/strict-sync";

/** Is "true" on the volumes that one node at a time uses: those of zonal and crash-test classes, and a dump's disks. */
export const diskAnnotation = "sauropod.dev/one-node-at-a-time";

/** Names the node that may use such a volume. A kubelet may not list the pods of other nodes, so a controller decides. */
export const diskNodeAnnotation = "sauropod.dev/attached-to";

/** Marks a volume that the controller is about to take from that node, whose kubelet must no longer set it up. */
export const diskDetachingAnnotation = "sauropod.dev/detaching";

export function isDetaching({ metadata }: Readonly<PersistentVolume>): boolean {
  return metadata?.annotations?.[diskDetachingAnnotation] === "true";
}

/** Begins the message of a mount that fails because the machine lacks something. An Event has no other field for that. */
export const crashTestNeedText = "crash-test volumes need ";

export function isCrashTestVolume({ metadata }: Readonly<PersistentVolume>): boolean {
  return metadata?.annotations?.[crashTestParameter] === "true";
}

/** Returns the name by which a Node's `status.volumesInUse` lists such a volume. */
export function uniqueDiskName(volumeName: string): string {
  return uniqueVolumeName({ driver: localProvisioner, volumeHandle: volumeName });
}

/** Returns why a node may not use such a volume now, or null if it may. */
export function whyNotAttached(volume: Readonly<PersistentVolume>, nodeName: string): string | null {
  const { metadata } = volume;
  const holder = metadata?.annotations?.[diskNodeAnnotation];
  if (holder === nodeName) return isDetaching(volume) ? `the volume "${metadata?.name}" is being detached` : null;
  return holder === undefined
    ? `the volume "${metadata?.name}" is not yet attached`
    : `Multi-Attach error for volume "${metadata?.name}": it is already used on node ${holder}`;
}

/**
 * Returns a local volume's directory name under the cluster's `volumes/`, or undefined for other PersistentVolumes. The
 * rest of `hostPath` is ignored, so that a copied or moved cluster finds the volume in its own directory.
 */
export function localVolumeHandle({ metadata, spec }: Readonly<PersistentVolume>): string | undefined {
  if (metadata?.annotations?.[bindingAnnotations.provisionedBy] !== localProvisioner) return undefined;
  return /\/volumes\/(\w[\w.-]*)$/.exec(spec?.hostPath?.path ?? "")?.[1];
}

/** Set on the Node of a joined machine: the IPv4 address at which the other machines reach it. */
export const machineAddressAnnotation = "sauropod.dev/machine";

/** Returns whether a joining machine may take the name of this Node. The first machine's workers keep theirs. */
export function canBeTakenOver(node: Readonly<Node>): boolean {
  return node.metadata?.annotations?.[machineAddressAnnotation] !== undefined && !hasCondition(node, "Ready");
}

/** Set on nodes that do not share the first machine's disk. */
export const otherMachineLabel = "sauropod.dev/other-machine";

/**
 * Set on nodes that serve their machine's volumes to other machines. The value is the Node's name, or "" on the first
 * machine. As an annotation on a local volume, it identifies the volume's machine.
 */
export const diskLabel = "sauropod.dev/disk";

const classAnnotation = "volume.beta.kubernetes.io/storage-class";

/** Returns the storage class name: "" for explicitly none, or undefined if unset, so that a default may apply later. */
export function storageClassNameOf(object: Readonly<PersistentVolume | PersistentVolumeClaim>): string | undefined {
  return object.metadata?.annotations?.[classAnnotation] ?? object.spec?.storageClassName;
}

/** Returns whether claims of this class are bound only after their first pod is scheduled. */
export function waitsForConsumer(storageClass: Readonly<StorageClass> | undefined): boolean {
  return storageClass?.volumeBindingMode === "WaitForFirstConsumer";
}

/** Returns the name of the claim that a pod volume refers to, or undefined for other volume types. */
export function claimNameOf(pod: Readonly<Pod>, volume: Readonly<Volume>): string | undefined {
  if (volume.ephemeral !== undefined) return `${pod.metadata?.name}-${volume.name}`;
  return volume.persistentVolumeClaim?.claimName;
}

/** `namespace/name` of the claims that a pod needs. */
export function claimKeysOf(pod: Readonly<Pod>): string[] {
  return (pod.spec?.volumes ?? []).flatMap((volume) => {
    const name = claimNameOf(pod, volume);
    return name === undefined ? [] : `${pod.metadata?.namespace}/${name}`;
  });
}

/** Returns whether `volume` is bound to `claim`, or pre-bound to a claim of that name. */
export function isReservedFor(volume: Readonly<PersistentVolume>, claim: Readonly<PersistentVolumeClaim>): boolean {
  const { claimRef } = volume.spec ?? {};
  if (claimRef === undefined) return false;
  if (claimRef.name !== claim.metadata?.name || claimRef.namespace !== claim.metadata?.namespace) return false;
  return (claimRef.uid ?? "") === "" || claimRef.uid === claim.metadata?.uid;
}

/** Returns upstream's message for why the volume does not satisfy the claim, or null if it does. */
export function volumeMismatchReason(
  volume: Readonly<PersistentVolume>,
  claim: Readonly<PersistentVolumeClaim>,
): string | null {
  if (sizeOf(volume) < requestedSize(claim)) return "requested PV is too small";
  if ((storageClassNameOf(volume) ?? "") !== (storageClassNameOf(claim) ?? "")) {
    return "storageClassName does not match";
  }
  if ((volume.spec?.volumeAttributesClassName ?? "") !== (claim.spec?.volumeAttributesClassName ?? "")) {
    return "volumeAttributesClassName does not match";
  }
  if (!sameMode(volume, claim)) return "incompatible volumeMode";
  const volumeAccessModes = new Set(volume.spec?.accessModes);
  return (claim.spec?.accessModes ?? []).every((mode) => volumeAccessModes.has(mode))
    ? null
    : "incompatible accessMode";
}

/** Returns upstream's message for why an unbound claim does not get the volume that it names, or null if it does. */
export function bindingRefusalOf(
  volume: Readonly<PersistentVolume>,
  claim: Readonly<PersistentVolumeClaim>,
): string | null {
  const { name, deletionTimestamp } = volume.metadata ?? {};
  if (volume.spec?.claimRef !== undefined) {
    return isReservedFor(volume, claim) ? null : `volume "${name}" already bound to a different claim.`;
  }
  const reason = deletionTimestamp === undefined
    ? volumeMismatchReason(volume, claim)
    : `the volume is marked for deletion "${name}"`;
  return reason === null ? null : `Cannot bind to requested volume "${name}": ${reason}`;
}

/**
 * Picks a volume for the claim: a pre-bound one on any node, or else the smallest available one that satisfies it.
 * @param node the first pod's node; null ignores node affinity; `later` accepts only a pre-bound volume
 */
export function bestVolume(
  claim: Readonly<PersistentVolumeClaim>,
  volumes: Iterable<Readonly<PersistentVolume>>,
  node: Readonly<Node> | null | "later",
): Readonly<PersistentVolume> | undefined {
  let best: Readonly<PersistentVolume> | undefined;
  for (const volume of volumes) {
    if (volume.metadata?.deletionTimestamp !== undefined) continue;
    if (isReservedFor(volume, claim)) {
      if (sizeOf(volume) >= requestedSize(claim) && sameMode(volume, claim)) return volume;
      continue;
    }
    if (node === "later" || volume.spec?.claimRef !== undefined || volume.status?.phase !== "Available") continue;
    if (volumeMismatchReason(volume, claim) !== null) continue;
    const { selector } = claim.spec ?? {};
    if (selector !== undefined && !matchesLabelSelector(selector, volume.metadata?.labels)) continue;
    if (node !== null && !isAccessibleFromNode(volume, node)) continue;
    if (best === undefined || sizeOf(volume) < sizeOf(best)) best = volume;
  }
  return best;
}

export function isAccessibleFromNode(volume: Readonly<PersistentVolume>, node: Readonly<Node>): boolean {
  const required = volume.spec?.nodeAffinity?.required;
  return required === undefined || matchesNodeSelector(required, node);
}

function sameMode(volume: Readonly<PersistentVolume>, claim: Readonly<PersistentVolumeClaim>): boolean {
  return (volume.spec?.volumeMode ?? "Filesystem") === (claim.spec?.volumeMode ?? "Filesystem");
}

export function requestedSize(claim: Readonly<PersistentVolumeClaim>): bigint {
  return parseQuantity(claim.spec?.resources?.requests?.["storage"] ?? "0").nanos;
}

export function sizeOf(volume: Readonly<PersistentVolume>): bigint {
  return parseQuantity(volume.spec?.capacity?.["storage"] ?? "0").nanos;
}

/** Either annotation marks a StorageClass as the default. If several classes are marked, the newest wins. */
export const defaultClassAnnotations = [
  "storageclass.kubernetes.io/is-default-class",
  "storageclass.beta.kubernetes.io/is-default-class",
];

/** The default StorageClass. It binds immediately, because all workers of one machine share a disk. */
export const defaultStorageClass: StorageClass = {
  metadata: { name: "standard", annotations: { "storageclass.kubernetes.io/is-default-class": "true" } },
  provisioner: localProvisioner,
  reclaimPolicy: "Delete",
  volumeBindingMode: "Immediate",
  allowVolumeExpansion: true,
};

export function isDefaultClass({ metadata }: Pick<StorageClass, "metadata">): boolean {
  return defaultClassAnnotations.some((mark) => metadata?.annotations?.[mark] === "true");
}
