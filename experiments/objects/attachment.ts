/** Kubernetes keeps a ReadWriteOnce volume from a second node only if a node must attach it. Such a volume is a disk. */
import type { CSIDriver, PersistentVolume, StorageClass } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { diskAnnotation, storageClassNameOf } from "../../api/volume_binding.ts";
import { ofKind } from "./objects.ts";

/** The file systems that clouds and clusters mount on many nodes, in any zone. */
export const sharedProvisioners = /efs|nfs|file|cephfs|smb|gluster|lustre/i;
/** The provisioners whose volumes are on the disks of one node. Many are no CSI drivers, so no CSINode shows that. */
export const hostProvisioners = /local-path|hostpath|lvm|openebs\.io\/local|zfs\.csi/i;

/** `assumed-none` means that only the driver's name suggests that nothing is attached. */
export type Attachment = "required" | "none" | "assumed-none";

/** Decides from a cluster's objects which of its volumes a node must attach. */
export class Attachments {
  readonly #requiredByDriver: ReadonlyMap<string | undefined, boolean>;
  readonly #volumesByClass: ReadonlyMap<string | undefined, readonly PersistentVolume[]>;

  constructor(objects: readonly KubeObject[]) {
    this.#requiredByDriver = new Map(
      ofKind<CSIDriver>(objects, "CSIDriver").map((
        { metadata, spec },
      ) => [metadata?.name, spec?.attachRequired ?? true]),
    );
    this.#volumesByClass = Map.groupBy(ofKind<PersistentVolume>(objects, "PersistentVolume"), storageClassNameOf);
  }

  ofVolume({ metadata, spec: { csi, azureFile, hostPath, local, nfs } = {} }: Readonly<PersistentVolume>): Attachment {
    if (metadata?.annotations?.[diskAnnotation] !== undefined) return "required";
    if ((azureFile ?? hostPath ?? local ?? nfs) !== undefined) return "none";
    return this.#ofDriver(csi?.driver ?? "", [sharedProvisioners]);
  }

  /** Returns the answer for a volume that a class will provide. The volumes that it has show what kind that is. */
  ofClass(name: string, provisioner: StorageClass["provisioner"]): Attachment {
    const volumes = this.#volumesByClass.get(name) ?? [];
    const showsKind = volumes.length > 0 && !this.#requiredByDriver.has(provisioner);
    if (showsKind && volumes.every((each) => this.ofVolume(each) === "none")) return "none";
    return this.#ofDriver(provisioner, [sharedProvisioners, hostProvisioners]);
  }

  #ofDriver(name: string, unattachedNames: readonly RegExp[]): Attachment {
    const isRequired = this.#requiredByDriver.get(name);
    if (isRequired !== undefined) return isRequired ? "required" : "none";
    return unattachedNames.some((pattern) => pattern.test(name)) ? "assumed-none" : "required";
  }
}
