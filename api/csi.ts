/** This module has the conventions that controllers and kubelets share for the volumes of CSI drivers. */
import type { PersistentVolumeClaim, PersistentVolumeClaimCondition, PersistentVolumeSpec } from "./gen/types.ts";
import { formatTime } from "./time.ts";

export const csiMetadataKeys = {
  /** On a CSIDriver: the controller manager calls this socket, in place of the driver's sidecars. */
  controllerSocket: "sauropod.dev/controller-socket",
  /** Set on a Node whose kubelet waits for VolumeAttachments. */
  managedNode: "volumes.kubernetes.io/controller-managed-attach-detach",
  /** Set on a Node: a JSON map from driver name to that driver's node ID. */
  nodeIds: "csi.volume.kubernetes.io/nodeid",
  /** Set on a shared claim whose last expansion needs no call on its nodes. */
  needsNoNodeExpansion: "volume.kubernetes.io/node-expansion-not-required",
} as const;

export const uniqueVolumePrefix = "kubernetes.io/csi/";

/** Returns a volume's name as it appears in a Node's `volumesAttached` and `volumesInUse`. */
export function uniqueVolumeName(volume: { readonly driver: string; readonly volumeHandle: string }): string {
  return `${uniqueVolumePrefix}${volume.driver}^${volume.volumeHandle}`;
}

/** CSI's VolumeCapability. */
export interface VolumeCapability {
  readonly access_mode: { readonly mode: number };
  readonly block?: Record<string, never>;
  readonly mount?: { fs_type: string; mount_flags: readonly string[]; volume_mount_group: string };
}

const accessMode = { oneNode: 1, manyReaders: 3, manyWriters: 5, oneWriter: 6, writersOnOneNode: 7 } as const;

/**
 * Builds a CSI capability with the access mode that allows the most writers.
 * @param options.countsWriters whether the driver supports ReadWriteOncePod
 */
export function volumeCapability(
  { accessModes = [], volumeMode, mountOptions = [], csi }: Readonly<PersistentVolumeSpec>,
  options: { readonly countsWriters: boolean; readonly group?: number | undefined },
): VolumeCapability {
  const access_mode = { mode: accessModeOf(accessModes, options.countsWriters) };
  if (volumeMode === "Block") return { access_mode, block: {} };
  const volume_mount_group = String(options.group ?? "");
  return { access_mode, mount: { fs_type: csi?.fsType ?? "", mount_flags: mountOptions, volume_mount_group } };
}

function accessModeOf(modes: readonly string[], countsWriters: boolean): number {
  if (modes.includes("ReadWriteMany")) return accessMode.manyWriters;
  if (modes.includes("ReadOnlyMany") && !modes.includes("ReadWriteOnce")) return accessMode.manyReaders;
  if (!countsWriters) return accessMode.oneNode;
  return modes.includes("ReadWriteOncePod") ? accessMode.oneWriter : accessMode.writersOnOneNode;
}

const conditionsOf = {
  resize: ["Resizing", "FileSystemResizePending", "ControllerResizeError", "NodeResizeError"],
  modify: ["ModifyingVolume", "ModifyVolumeError"],
};

/** Replaces one operation's conditions on a claim, for a merge patch. @param wanted messages by type */
export function replaceClaimConditions(
  claim: Readonly<PersistentVolumeClaim>,
  operation: keyof typeof conditionsOf,
  wanted: Readonly<Record<string, string>>,
  now: number,
): PersistentVolumeClaimCondition[] | null {
  const before = claim.status?.conditions ?? [];
  const after = before.filter(({ type }) => !conditionsOf[operation].includes(type));
  for (const [type, message] of Object.entries(wanted)) {
    const lastTransitionTime = before.find((each) => each.type === type)?.lastTransitionTime ?? formatTime(now);
    after.push({ type, status: "True", lastTransitionTime, ...(message === "" ? {} : { message }) });
  }
  return after.length === 0 ? null : after;
}
