/** This module has the accessors and small writes that the storage controllers share. */
import type { CSIPersistentVolumeSource, PersistentVolume, PersistentVolumeClaim } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { formatQuantity, quantityFromInteger } from "../../../api/quantity.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import { snapshotGroup } from "../../../api/snapshots.ts";
import { bindingMarks, diskLabel, localProvisioner } from "../../../api/volume_binding.ts";
import { type Action, eventsFor, type PendingEvent } from "../action.ts";
import { formatHandle } from "./machines.ts";

export const finalizers = {
  /** On a claim, from before a driver is asked for its volume until a PersistentVolume records the answer. */
  provisioning: "sauropod.dev/provisioning",
  /** On a claim that is being cloned, or whose snapshot is being taken. */
  source: "sauropod.dev/source-protection",
  /** On a PersistentVolume whose data are to go with it. */
  reclaim: "external-provisioner.volume.kubernetes.io/finalizer",
  snapshot: "snapshot.storage.kubernetes.io/volumesnapshot-as-source-protection",
  content: "snapshot.storage.kubernetes.io/volumesnapshotcontent-bound-protection",
} as const;

/** Returns a volume's driver and handle. A local volume goes by its name, never by its path. */
export function driverVolume(volume: Readonly<PersistentVolume> | undefined): CSIPersistentVolumeSource | undefined {
  if (volume?.metadata?.annotations?.[bindingMarks.provisionedBy] !== localProvisioner) return volume?.spec?.csi;
  const { name = "", annotations } = volume.metadata;
  return { driver: localProvisioner, volumeHandle: formatHandle({ name, machine: annotations[diskLabel] ?? "" }) };
}

export function areBound(
  claim: Readonly<PersistentVolumeClaim>,
  volume: Readonly<PersistentVolume> | undefined,
): boolean {
  return claim.status?.phase === "Bound" && volume !== undefined && volume.spec?.claimRef?.uid === claim.metadata?.uid;
}

/** Returns the provisioner that the binder has asked for the claim's volume, or "". */
export function provisionerOf(claim: Readonly<PersistentVolumeClaim>): string {
  return claim.metadata?.annotations?.[bindingMarks.provisioner[0]] ?? "";
}

export interface DataSource {
  readonly kind: "claim" | "snapshot" | "populator";
  readonly name: string;
  /** `namespace/name` */
  readonly key: string;
}

/** Returns the source that a new volume is filled from. Nothing is ever read from another namespace. */
export function dataSourceOf({ metadata, spec }: Readonly<PersistentVolumeClaim>): DataSource | undefined {
  const source = spec?.dataSourceRef ?? spec?.dataSource;
  if (source === undefined) return undefined;
  const place = { name: source.name, key: `${metadata?.namespace}/${source.name}` };
  const isHere = (spec?.dataSourceRef?.namespace || metadata?.namespace) === metadata?.namespace;
  if (isHere && !source.apiGroup && source.kind === "PersistentVolumeClaim") return { kind: "claim", ...place };
  const isSnapshot = isHere && source.apiGroup === snapshotGroup && source.kind === "VolumeSnapshot";
  return { kind: isSnapshot ? "snapshot" : "populator", ...place };
}

/** In the shorter of the two notations: `1Gi`, `5G`. */
export function sizeText(bytes: number): string {
  const binary = formatQuantity(quantityFromInteger(bytes, "BinarySI"));
  const decimal = formatQuantity(quantityFromInteger(bytes));
  return decimal.length < binary.length ? decimal : binary;
}

export function patchStatus(info: ResourceInfo, object: Readonly<KubeObject>, status: object): Action {
  return { kind: "patch", info, object, subresource: "status", patch: { status } };
}

/** @param annotations null removes one */
export function annotate(
  info: ResourceInfo,
  object: Readonly<KubeObject>,
  annotations: Readonly<Record<string, string | null>>,
): Action {
  return { kind: "patch", info, object, patch: { metadata: { annotations } } };
}

export function eventAction(
  info: ResourceInfo,
  about: Readonly<KubeObject>,
  type: PendingEvent["type"],
  reason: string,
  message: string,
): Action {
  return { kind: "announce", event: eventsFor(info, about)(type, reason, message) };
}

/** `namespace/name` of the claim that a volume is kept for, if there is one. */
export function claimKeyOf({ spec }: Readonly<PersistentVolume>): string[] {
  return spec?.claimRef === undefined ? [] : [`${spec.claimRef.namespace}/${spec.claimRef.name}`];
}
