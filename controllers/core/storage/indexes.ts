/** The informer indexes that the storage controllers use. */
import { uniqueVolumeName, uniqueVolumePrefix } from "../../../api/csi.ts";
import type { Node, PersistentVolume, PersistentVolumeClaim, VolumeAttachment } from "../../../api/gen/types.ts";
import { dig, texts } from "../../../api/json_value.ts";
import { hasFinalizer, type KubeObject } from "../../../api/meta.ts";
import { isManaged } from "./attach_detach.ts";
import { dataSourceOf, finalizers } from "./objects.ts";

export const storageIndex = {
  /** Indexes CSI volumes by unique name, and Nodes by the unique names of their attached volumes. */
  unique: "uniqueVolume",
  /** Indexes VolumeAttachments by PersistentVolume name. */
  volume: "volume",
  /** Indexes by data source: `claim KEY` or `snapshot KEY` for claims, `claim KEY` or `content NAME` for snapshots. */
  source: "source",
} as const;

export function uniqueNamesOf(volume: Readonly<PersistentVolume> | undefined): string[] {
  return volume?.spec?.csi === undefined ? [] : [uniqueVolumeName(volume.spec.csi)];
}

export function attachedTo(node: Readonly<Node>): string[] {
  const attached = isManaged(node) ? node.status?.volumesAttached ?? [] : [];
  return attached.map(({ name }) => name).filter((name) => name.startsWith(uniqueVolumePrefix));
}

export const storageIndexers = {
  volumes: { [storageIndex.unique]: uniqueNamesOf },
  nodes: { [storageIndex.unique]: attachedTo },
  attachments: {
    [storageIndex.volume]: ({ spec }: Readonly<VolumeAttachment>) => texts([spec.source.persistentVolumeName]),
  },
  claims: {
    [storageIndex.source](claim: Readonly<PersistentVolumeClaim>): string[] {
      const source = !claim.spec?.volumeName || hasFinalizer(claim, finalizers.provisioning)
        ? dataSourceOf(claim)
        : undefined;
      return source === undefined ? [] : [`${source.kind} ${source.key}`];
    },
  },
  snapshots: {
    [storageIndex.source]: (object: Readonly<KubeObject>) => [
      ...texts([dig(object, "spec", "source", "persistentVolumeClaimName")]).map((name) =>
        `claim ${object.metadata?.namespace}/${name}`
      ),
      ...texts([dig(object, "spec", "source", "volumeSnapshotContentName")]).map((name) => `content ${name}`),
    ],
  },
};
