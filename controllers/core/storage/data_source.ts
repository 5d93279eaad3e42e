/** Validates a claim's data source. A string result is the error message. */
import type { PersistentVolume, PersistentVolumeClaim } from "../../../api/gen/types.ts";
import { hasFinalizer, isBeingDeleted } from "../../../api/meta.ts";
import { parseInteger } from "../../../api/quantity.ts";
import type { VolumeSnapshot, VolumeSnapshotContent } from "../../../api/snapshots.ts";
import { requestedSize } from "../../../api/volume_binding.ts";
import { areBound, csiSourceOf, dataSourceOf, finalizers, provisionerOf } from "./objects.ts";

/** CSI's VolumeContentSource. */
export type VolumeContentSource = { readonly volume: { readonly id: string } } | {
  readonly snapshot: { readonly id: string };
};

const allowModeChange = "snapshot.storage.kubernetes.io/allow-volume-mode-change";

export function requestedBytes(claim: Readonly<PersistentVolumeClaim>): number {
  return parseInteger(claim.spec?.resources?.requests?.["storage"] ?? "0");
}

export function cloneContentSource(
  claim: Readonly<PersistentVolumeClaim>,
  source: Readonly<PersistentVolumeClaim> | undefined,
  volume: Readonly<PersistentVolume> | undefined,
): VolumeContentSource | string {
  const name = `persistentvolumeclaim "${dataSourceOf(claim)?.name}"`;
  if (source === undefined) return `${name} not found`;
  if (!areBound(source, volume)) return `${name} is not bound`;
  const hasBegun = hasFinalizer(claim, finalizers.provisioning) && hasFinalizer(source, finalizers.source);
  if (isBeingDeleted(source) && !hasBegun) return `${name} is being deleted`;
  const found = csiSourceOf(volume);
  if (found?.driver !== provisionerOf(claim)) return `${name} has a volume of another driver`;
  if (source.spec?.volumeMode !== claim.spec?.volumeMode) return `${name} has another volumeMode`;
  if (requestedSize(claim) < requestedSize(source)) return `${name} is larger than the requested size`;
  return { volume: { id: found.volumeHandle } };
}

export function snapshotContentSource(
  claim: Readonly<PersistentVolumeClaim>,
  snapshot: Readonly<VolumeSnapshot> | undefined,
  content: Readonly<VolumeSnapshotContent> | undefined,
): VolumeContentSource | string {
  const name = `snapshot "${dataSourceOf(claim)?.name}"`;
  if (snapshot === undefined) return `${name} not found`;
  if (isBeingDeleted(snapshot) && !hasFinalizer(claim, finalizers.provisioning)) return `${name} is being deleted`;
  // Trust only the content's side of the binding, because a snapshot's status could name any content.
  if (content === undefined || content.spec.volumeSnapshotRef.uid !== snapshot.metadata?.uid) {
    return `${name} is not bound`;
  }
  const { snapshotHandle, readyToUse, restoreSize = 0 } = content.status ?? {};
  if (readyToUse !== true || snapshotHandle === undefined) return `${name} is not ready`;
  if (content.spec.driver !== provisionerOf(claim)) return `${name} belongs to the driver ${content.spec.driver}`;
  if (requestedBytes(claim) < restoreSize) {
    return `requested volume size ${requestedBytes(claim)} is less than the size ${restoreSize} for the source ${name}`;
  }
  const { sourceVolumeMode = claim.spec?.volumeMode } = content.spec;
  if (sourceVolumeMode !== claim.spec?.volumeMode && content.metadata?.annotations?.[allowModeChange] !== "true") {
    return `${name} has another volumeMode, and its content lacks the annotation ${allowModeChange}`;
  }
  return { snapshot: { id: snapshotHandle } };
}
