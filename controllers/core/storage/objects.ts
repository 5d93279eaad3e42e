/** This module has the accessors and small writes that the storage controllers share. */
import type { CSIPersistentVolumeSource, PersistentVolume, PersistentVolumeClaim } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { formatQuantity, quantityFromInteger } from "../../../api/quantity.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import { snapshotGroup } from "../../../api/snapshots.ts";
import { bindingAnnotations, diskLabel, localProvisioner } from "../../../api/volume_binding.ts";
import { type Action, eventsFor, type PendingEvent } from "../action.ts";
import { formatHandle } from "./machines.ts";

export const finalizers = {
  /** Held by a claim from before the CreateVolume call until a PersistentVolume records its result. */
  provisioning: "sauropod.dev/provisioning",
  /** Held by a claim while it is being cloned or snapshotted. */
  source: "sauropod.dev/source-protection",
  /** Held by a PersistentVolume whose data must be deleted with it. */
  reclaim: "external-provisioner.volume.kubernetes.io/finalizer",
  snapshot: "snapshot.storage.kubernetes.io/volumesnapshot-as-source-protection",
  content: "snapshot.storage.kubernetes.io/volumesnapshotcontent-bound-protection",
} as const;

/** Returns a volume's driver and handle. A local volume is identified by its name, never by its path. */
export function csiSourceOf(volume: Readonly<PersistentVolume> | undefined): CSIPersistentVolumeSource | undefined {
  if (volume?.metadata?.annotations?.[bindingAnnotations.provisionedBy] !== localProvisioner) return volume?.spec?.csi;
  const { name = "", annotations } = volume.metadata;
  return { driver: localProvisioner, volumeHandle: formatHandle({ name, machine: annotations[diskLabel] ?? "" }) };
}

export function areBound(
  claim: Readonly<PersistentVolumeClaim>,
  volume: Readonly<PersistentVolume> | undefined,
): boolean {
  return claim.status?.phase === "Bound" && volume !== undefined && volume.spec?.claimRef?.uid === claim.metadata?.uid;
}

/** Returns the provisioner that the binder assigned to the claim, or "". */
export function provisionerOf(claim: Readonly<PersistentVolumeClaim>): string {
  return claim.metadata?.annotations?.[bindingAnnotations.provisioner[0]] ?? "";
}

export interface DataSource {
  readonly kind: "claim" | "snapshot" | "populator";
  readonly name: string;
  /** The source's `namespace/name`. */
  readonly key: string;
}

export function dataSourceOf({ metadata, spec }: Readonly<PersistentVolumeClaim>): DataSource | undefined {
  const source = spec?.dataSourceRef ?? spec?.dataSource;
  if (source === undefined) return undefined;
  const place = { name: source.name, key: `${metadata?.namespace}/${source.name}` };
  const isSameNamespace = (spec?.dataSourceRef?.namespace || metadata?.namespace) === metadata?.namespace;
  if (isSameNamespace && !source.apiGroup && source.kind === "PersistentVolumeClaim") {
    return { kind: "claim", ...place };
  }
  const isSnapshot = isSameNamespace && source.apiGroup === snapshotGroup && source.kind === "VolumeSnapshot";
  return { kind: isSnapshot ? "snapshot" : "populator", ...place };
}

/** Formats a size in binary or decimal notation, whichever is shorter: `1Gi`, `5G`. */
export function formatSize(bytes: number): string {
  const binary = formatQuantity(quantityFromInteger(bytes, "BinarySI"));
  const decimal = formatQuantity(quantityFromInteger(bytes));
  return decimal.length < binary.length ? decimal : binary;
}

export function patchStatus(info: ResourceInfo, object: Readonly<KubeObject>, status: object): Action {
  return { kind: "patch", info, object, subresource: "status", patch: { status } };
}

/** @param annotations a null value removes the annotation */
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

/** Returns the `namespace/name` of the claim that a volume is reserved for, if any. */
export function claimKeyOf({ spec }: Readonly<PersistentVolume>): string[] {
  return spec?.claimRef === undefined ? [] : [`${spec.claimRef.namespace}/${spec.claimRef.name}`];
}
