/** How claims and volumes find each other: what binder, scheduler, provisioners and kubelets agree upon. */
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass, Volume } from "./gen/types.ts";
import { matchesLabelSelector } from "./labels.ts";
import { matchesNodeSelector } from "./node_selector.ts";
import { parseQuantity } from "./quantity.ts";

/** Annotations by which claims and volumes remember how they came together. */
export const bindingMarks = {
  completed: "pv.kubernetes.io/bind-completed",
  byController: "pv.kubernetes.io/bound-by-controller",
  provisionedBy: "pv.kubernetes.io/provisioned-by",
  /** These annotations name the provisioner that is to make the volume; the second is for old provisioners. */
  provisioner: ["volume.kubernetes.io/storage-provisioner", "volume.beta.kubernetes.io/storage-provisioner"],
  /** Where the first pod of a claim will run, which waited for it. */
  selectedNode: "volume.kubernetes.io/selected-node",
} as const;

/** The provisioner of the volumes that are directories on one of the cluster's machines. */
export const localProvisioner = "sauropod.dev/local";

/**
 * The name of a local volume's directory in a cluster's `volumes/`; undefined for any other PersistentVolume. The rest of
 * its `hostPath` only informs people: a copied or moved cluster must find the volume in its own directory.
 */
export function localVolumeHandle({ metadata, spec }: Readonly<PersistentVolume>): string | undefined {
  if (metadata?.annotations?.[bindingMarks.provisionedBy] !== localProvisioner) return undefined;
  return /\/volumes\/(\w[\w.-]*)$/.exec(spec?.hostPath?.path ?? "")?.[1];
}

/** On the Node of a machine that joined: its own address in the network of machines. */
export const machineAnnotation = "sauropod.dev/machine";

/** On nodes that do not share the first machine's disk. */
export const otherDiskLabel = "sauropod.dev/other-machine";

/**
 * On nodes that serve their machine's volumes to other machines: the Node's own name, or "" on the first machine. As an
 * annotation of a local volume, it names the machine too.
 */
export const diskLabel = "sauropod.dev/disk";

const classAnnotation = "volume.beta.kubernetes.io/storage-class";

/** "" where none is wanted; undefined where none was said, which a default class may fill in later. */
export function classOf(object: Readonly<PersistentVolume | PersistentVolumeClaim>): string | undefined {
  return object.metadata?.annotations?.[classAnnotation] ?? object.spec?.storageClassName;
}

/** Whether a claim of that class waits until the scheduler knows where its first pod runs. */
export function waitsForConsumer(storageClass: Readonly<StorageClass> | undefined): boolean {
  return storageClass?.volumeBindingMode === "WaitForFirstConsumer";
}

/** The claim that a pod's volume stands for; undefined for volumes of other kinds. */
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

/** Whether `volume` belongs to `claim`, or is kept for a claim of that name. */
export function isKeptFor(volume: Readonly<PersistentVolume>, claim: Readonly<PersistentVolumeClaim>): boolean {
  const { claimRef } = volume.spec ?? {};
  if (claimRef === undefined) return false;
  if (claimRef.name !== claim.metadata?.name || claimRef.namespace !== claim.metadata?.namespace) return false;
  return (claimRef.uid ?? "") === "" || claimRef.uid === claim.metadata?.uid;
}

/** Why the volume cannot serve the claim, in upstream's words; null when it can. */
export function mismatch(volume: Readonly<PersistentVolume>, claim: Readonly<PersistentVolumeClaim>): string | null {
  if (sizeOf(volume) < requestedSize(claim)) return "requested PV is too small";
  if ((classOf(volume) ?? "") !== (classOf(claim) ?? "")) return "storageClassName does not match";
  if ((volume.spec?.volumeAttributesClassName ?? "") !== (claim.spec?.volumeAttributesClassName ?? "")) {
    return "volumeAttributesClassName does not match";
  }
  if (!sameMode(volume, claim)) return "incompatible volumeMode";
  const offered = new Set(volume.spec?.accessModes);
  return (claim.spec?.accessModes ?? []).every((mode) => offered.has(mode)) ? null : "incompatible accessMode";
}

/**
 * The volume that the claim gets: one that is kept for it, else the smallest that is free and serves it.
 * @param node where the claim's first pod will run; null: not known, and it does not matter; `later`: not known yet
 */
export function bestVolume(
  claim: Readonly<PersistentVolumeClaim>,
  volumes: Iterable<Readonly<PersistentVolume>>,
  node: Readonly<Node> | null | "later",
): Readonly<PersistentVolume> | undefined {
  let best: Readonly<PersistentVolume> | undefined;
  for (const volume of volumes) {
    if (volume.metadata?.deletionTimestamp !== undefined) continue;
    if (isKeptFor(volume, claim)) {
      if (sizeOf(volume) >= requestedSize(claim) && sameMode(volume, claim)) return volume;
      continue;
    }
    if (node === "later" || volume.spec?.claimRef !== undefined || volume.status?.phase !== "Available") continue;
    if (mismatch(volume, claim) !== null) continue;
    const { selector } = claim.spec ?? {};
    if (selector !== undefined && !matchesLabelSelector(selector, volume.metadata?.labels)) continue;
    if (node !== null && !isReachedFrom(volume, node)) continue;
    if (best === undefined || sizeOf(volume) < sizeOf(best)) best = volume;
  }
  return best;
}

/** Whether pods on that node can use the volume. */
export function isReachedFrom(volume: Readonly<PersistentVolume>, node: Readonly<Node>): boolean {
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

/** Either annotation marks a StorageClass as the default. Of several such classes, the newest counts. */
export const defaultClassAnnotations = [
  "storageclass.kubernetes.io/is-default-class",
  "storageclass.beta.kubernetes.io/is-default-class",
];
