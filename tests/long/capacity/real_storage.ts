/** Plays the storage drivers of a real control plane: zonal disks, disks for every zone, and directories on a node with and without a limit. */
import type {
  CSINode,
  CSIStorageCapacity,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  StorageClass,
  VolumeAttachment,
} from "../../../api/gen/types.ts";
import { parseInteger } from "../../../api/quantity.ts";
import * as resources from "../../../api/resources.ts";
import { bindingAnnotations } from "../../../api/volume_binding.ts";
import { nullIfNotFound, type RestClient } from "../../../client/mod.ts";
import { zoneLabel } from "../../kit/objects.ts";

export const diskDriver = "disks.example.com";
/** Any node can attach a disk of this driver, but only one at a time. */
export const regionalDriver = "regional.example.com";
/** The limited driver has a CSIStorageCapacity for each node, with that node's name, in the namespace of its claims. */
export const hostDrivers = { unlimited: "rancher.io/local-path", limited: "volumes.example.com" } as const;

/** Kubernetes's attach-detach controller manages only the nodes with this annotation. */
export const attachesAnnotation = "volumes.kubernetes.io/controller-managed-attach-detach";

/** A claim of a class that binds at once gets its volume in the zone of the node that this annotation names. */
export const driversChoiceAnnotation = "example.com/drivers-choice";

const topologyKeys: Readonly<Record<string, string | null>> = {
  [regionalDriver]: null,
  [diskDriver]: zoneLabel,
  [hostDrivers.unlimited]: "kubernetes.io/hostname",
  [hostDrivers.limited]: "kubernetes.io/hostname",
};

export class RealStorage {
  readonly #client: RestClient;
  /** The UIDs of the claims that have a volume. */
  readonly #provisioned = new Set<string>();

  constructor(client: RestClient) {
    this.#client = client;
  }

  /** Makes a volume for each claim whose node the scheduler has selected, one after another. */
  async provision(claims: readonly PersistentVolumeClaim[]): Promise<void> {
    for (const claim of claims) await this.#provision(claim);
  }

  /**
   * Grants every request, so that only Kubernetes's controller keeps a volume from a second node. The exception is a
   * node whose CSINode lacks the driver, which the external-attacher refuses. @see its pkg/controller/csi_handler.go
   */
  async attach(attachments: readonly VolumeAttachment[]): Promise<void> {
    for (const { metadata: { name = "" } = {}, spec } of attachments.filter(({ status }) => !status?.attached)) {
      const csiNode = await this.#client.get<CSINode>(resources.csiNodes, spec.nodeName).catch(nullIfNotFound);
      if (csiNode !== null && !csiNode.spec.drivers?.some((each) => each.name === spec.attacher)) continue;
      const patch = { status: { attached: true } };
      await this.#client.patch(resources.volumeAttachments, { name, subresource: "status" }, "merge", patch)
        .catch(nullIfNotFound);
    }
  }

  /** Returns whether a pod's node is managed by that controller, and lacks one of the pod's volumes. */
  async awaitsAttachment({ metadata, spec }: Pod, attachments: readonly VolumeAttachment[]): Promise<boolean> {
    const own = attachments.filter((each) => each.spec.nodeName === spec?.nodeName && each.status?.attached);
    for (const { claimName } of spec?.volumes?.flatMap((each) => each.persistentVolumeClaim ?? []) ?? []) {
      const node = await this.#client.get<Node>(resources.nodes, spec?.nodeName ?? "").catch(nullIfNotFound);
      if (node?.metadata?.annotations?.[attachesAnnotation] === undefined) return false;
      const info = resources.persistentVolumeClaims;
      const claim = await this.#client.get<PersistentVolumeClaim>(info, claimName, metadata?.namespace);
      if (!own.some((each) => each.spec.source.persistentVolumeName === claim.spec?.volumeName)) return true;
    }
    return false;
  }

  async #provision(claim: PersistentVolumeClaim): Promise<void> {
    const { metadata: { name = "", namespace = "", uid = "", annotations } = {}, spec } = claim;
    const selected = annotations?.[bindingAnnotations.selectedNode] ?? annotations?.[driversChoiceAnnotation];
    if (selected === undefined || spec?.volumeName || this.#provisioned.has(uid)) return;
    const node = await this.#client.get<Node>(resources.nodes, selected).catch(nullIfNotFound);
    const storageClassName = spec?.storageClassName ?? "";
    // Helm may have deleted the class since the scheduler selected the node.
    const storageClass = await this.#client.get<StorageClass>(resources.storageClasses, storageClassName).catch(
      nullIfNotFound,
    );
    const provisioner = storageClass?.provisioner ?? "";
    const key = topologyKeys[provisioner];
    if (node === null || key === undefined) return;
    if (provisioner === hostDrivers.limited && !await this.#reserve(claim, selected)) {
      // A provisioner without room removes the annotation, so that the scheduler tries another node.
      const metadata = { annotations: { [bindingAnnotations.selectedNode]: null } };
      await this.#client.patch(resources.persistentVolumeClaims, { name, namespace }, "merge", { metadata })
        .catch(nullIfNotFound);
      return;
    }
    this.#provisioned.add(uid);
    const matchExpressions = key === null
      ? []
      : [{ key, operator: "In", values: [node.metadata?.labels?.[key] ?? ""] }];
    await this.#client.create<PersistentVolume>(resources.persistentVolumes, {
      metadata: { name: `pvc-${uid}` },
      spec: {
        accessModes: spec?.accessModes ?? [],
        capacity: spec?.resources?.requests ?? {},
        storageClassName,
        claimRef: { apiVersion: "v1", kind: "PersistentVolumeClaim", name, namespace, uid },
        ...provisioner === hostDrivers.unlimited
          ? { hostPath: { path: `/volumes/${uid}` } }
          : { csi: { driver: provisioner, volumeHandle: uid } },
        ...key !== null && { nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } } },
      },
    });
  }

  /** Takes the claim's size from the node's capacity, if that has room. */
  async #reserve({ metadata, spec }: PersistentVolumeClaim, node: string): Promise<boolean> {
    const info = resources.csiStorageCapacities;
    const namespace = metadata?.namespace ?? "";
    const { capacity = "0" } = await this.#client.get<CSIStorageCapacity>(info, node, namespace);
    const left = Number(parseInteger(capacity)) - Number(parseInteger(spec?.resources?.requests?.["storage"] ?? "0"));
    if (left >= 0) await this.#client.patch(info, { name: node, namespace }, "merge", { capacity: `${left}` });
    return left >= 0;
  }
}
