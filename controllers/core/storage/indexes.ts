/** The informer indexes that the storage controllers use. */
import { uniqueVolumeName, uniqueVolumePrefix } from "../../../api/csi.ts";
import type { Node, PersistentVolume, PersistentVolumeClaim, VolumeAttachment } from "../../../api/gen/types.ts";
import { asStrings, getPath } from "../../../api/json_value.ts";
import { hasFinalizer, type KubeObject } from "../../../api/meta.ts";
import { isAttachManaged } from "./attach_detach.ts";
import { dataSourceOf, finalizers } from "./objects.ts";

export const storageIndexNames = {
  /** Indexes CSI volumes by unique name, and Nodes by the unique names of their attached volumes. */
  unique: "uniqueVolume",
  /** Indexes VolumeAttachments by PersistentVolume name. */
  volume: "volume",
  /** Indexes by data source: `claim KEY` or `snapshot KEY` for claims, `claim KEY` or `content NAME` for snapshots. */
  source: "source",
} as const;

export function uniqueVolumeNames(volume: Readonly<PersistentVolume> | undefined): string[] {
  return volume?.spec?.csi === undefined ? [] : [uniqueVolumeName(volume.spec.csi)];
}

export function attachedVolumeNames(node: Readonly<Node>): string[] {
  const attached = isAttachManaged(node) ? node.status?.volumesAttached ?? [] : [];
  return attached.map(({ name }) => name).filter((name) => name.startsWith(uniqueVolumePrefix));
}

export const storageIndexers = {
  volumes: { [storageIndexNames.unique]: uniqueVolumeNames },
  nodes: { [storageIndexNames.unique]: attachedVolumeNames },
  attachments: {
    [storageIndexNames.volume]: ({ spec }: Readonly<VolumeAttachment>) => asStrings([spec.source.persistentVolumeName]),
  },
  claims: {
    [storageIndexNames.source](claim: Readonly<PersistentVolumeClaim>): string[] {
      const source = !claim.spec?.volumeName || hasFinalizer(claim, finalizers.provisioning)
        ? dataSourceOf(claim)
        : undefined;
      return source === undefined ? [] : [`${source.kind} ${source.key}`];
    },
  },
  snapshots: {
    [storageIndexNames.source]: (object: Readonly<KubeObject>) => [
      ...asStrings([getPath(object, "spec", "source", "persistentVolumeClaimName")]).map((name) =>
        `claim ${object.metadata?.namespace}/${name}`
      ),
      ...asStrings([getPath(object, "spec", "source", "volumeSnapshotContentName")]).map((name) => `content ${name}`),
    ],
  },
};
