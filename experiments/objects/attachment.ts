/** Kubernetes keeps a ReadWriteOnce volume from a second node only if a node must attach it. Such a volume is a disk. */
import type { CSIDriver, PersistentVolume } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { bindingAnnotations, diskAnnotation, storageClassNameOf } from "../../api/volume_binding.ts";
import { ofKind } from "./objects.ts";

/** A class with this provisioner only binds claims to volumes that exist. */
export const noProvisioner = "kubernetes.io/no-provisioner";
/** The file systems that clouds and clusters mount on many nodes, in any zone. */
export const sharedProvisioners = /efs|nfs|file|cephfs|smb|gluster|lustre/i;
/** The provisioners whose volumes are on the disks of one node. Many are no CSI drivers, so no CSINode shows that. */
export const hostProvisioners = /local-path|hostpath|lvm|openebs\.io\/local|zfs\.csi/i;

/** The in-tree sources that are directories, which a node mounts without attaching anything. */
const directorySources = ["azureFile", "cephfs", "glusterfs", "hostPath", "local", "nfs", "quobyte"] as const;

/** `assumed-none` means that nothing is taken to be attached, although the input does not show that. */
export type Attachment = "required" | "none" | "assumed-none";

/** Decides from a cluster's objects which of its volumes a node must attach. */
export class Attachments {
  readonly #requiredByDriver: ReadonlyMap<string | undefined, boolean>;
  readonly #volumesByClass: ReadonlyMap<string | undefined, readonly PersistentVolume[]>;
  /** Many claims have one class, whose volumes are thus read only once. */
  readonly #byClass = new Map<string, Attachment>();

  constructor(objects: readonly KubeObject[]) {
    this.#requiredByDriver = new Map(
      ofKind<CSIDriver>(objects, "CSIDriver").map((
        { metadata, spec },
      ) => [metadata?.name, spec?.attachRequired ?? true]),
    );
    this.#volumesByClass = Map.groupBy(ofKind<PersistentVolume>(objects, "PersistentVolume"), storageClassNameOf);
  }

  ofVolume({ metadata, spec = {} }: Readonly<PersistentVolume>): Attachment {
    const mark = metadata?.annotations?.[diskAnnotation];
    if (mark !== undefined) return mark === "true" ? "required" : "none";
    if (directorySources.some((source) => spec[source] !== undefined)) return "none";
    return this.#ofDriver(spec.csi?.driver ?? "", [sharedProvisioners]);
  }

  /** Returns the answer for a volume that a class will provide, which is like those that its provisioner has made. */
  ofClass(name: string, provisioner: string): Attachment {
    return this.#byClass.getOrInsertComputed(name, () => this.#ofProvisioned(name, provisioner));
  }

  #ofProvisioned(name: string, provisioner: string): Attachment {
    const volumes = (this.#volumesByClass.get(name) ?? []).filter(({ metadata }) =>
      provisioner === noProvisioner || metadata?.annotations?.[bindingAnnotations.provisionedBy] === provisioner
    );
    if (volumes.length > 0 && volumes.every((each) => this.ofVolume(each) === "none")) return "none";
    return this.#ofDriver(provisioner, [sharedProvisioners, hostProvisioners]);
  }

  #ofDriver(name: string, unattachedNames: readonly RegExp[]): Attachment {
    const isRequired = this.#requiredByDriver.get(name);
    if (isRequired !== undefined) return isRequired ? "required" : "none";
    return unattachedNames.some((pattern) => pattern.test(name)) ? "assumed-none" : "required";
  }
}
