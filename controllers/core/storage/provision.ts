/** Builds the CreateVolume request for a claim, and the PersistentVolume from the response. */
import type {
  PersistentVolume,
  PersistentVolumeClaim,
  PersistentVolumeSpec,
  SecretReference,
  StorageClass,
  VolumeAttributesClass,
} from "../../../api/gen/types.ts";
import { bindingAnnotations, diskLabel, localProvisioner, storageClassNameOf } from "../../../api/volume_binding.ts";
import { utf8 } from "../../../base/bytes.ts";
import { crc32c } from "../../../base/crc32c.ts";
import { diskAnnotationsOf, diskRejectionReason } from "./local_disks.ts";
import { requestedBytes, type VolumeContentSource } from "./data_source.ts";
import { affinityToMachine, parseHandle } from "./machines.ts";
import { finalizers, formatSize, provisionerOf } from "./objects.ts";
import {
  driverParameters,
  reservedPrefix,
  resolveSecretReference,
  secretAnnotationPrefixes,
  secretAnnotations,
  type StringMap,
} from "./parameters.ts";
import { allowedTopologies, nodeAffinityFor } from "./topology.ts";

export interface ProvisionView {
  readonly claim: Readonly<PersistentVolumeClaim>;
  readonly storageClass: Readonly<StorageClass> | undefined;
  readonly attributesClass: Readonly<VolumeAttributesClass> | undefined;
  /** The claim's data source, or an error message if it cannot be used. */
  readonly origin: VolumeContentSource | string | undefined;
  /** The topology of each node; undefined if the driver's volumes are reachable from everywhere. */
  readonly places: ReadonlyMap<string, StringMap> | undefined;
  readonly can: (ability: "create" | "clone" | "snapshot" | "modify") => boolean;
}

export interface VolumeRequest {
  readonly name: string;
  readonly driver: string;
  readonly bytes: number;
  readonly parameters: StringMap;
  readonly mutableParameters: StringMap;
  readonly origin: VolumeContentSource | undefined;
  readonly places: readonly StringMap[];
  readonly secrets: Secrets;
  /** The part of the PersistentVolume's spec that is known before the driver responds. */
  readonly spec: PersistentVolumeSpec;
}

const secretUses = {
  provisioner: "provisioner",
  modify: "controller-modify",
  controllerPublishSecretRef: "controller-publish",
  controllerExpandSecretRef: "controller-expand",
  nodeStageSecretRef: "node-stage",
  nodePublishSecretRef: "node-publish",
  nodeExpandSecretRef: "node-expand",
} as const;
type Secrets = { readonly [Use in keyof typeof secretUses]?: SecretReference };

export function volumeNameFor(claim: Readonly<PersistentVolumeClaim>): string {
  return `pvc-${claim.metadata?.uid}`;
}

/** Builds the request for a new volume, or returns an error message. */
export function buildVolumeRequest(view: ProvisionView): VolumeRequest | string {
  const { claim, storageClass, origin } = view;
  const { namespace = "", name = "", uid = "", annotations } = claim.metadata ?? {};
  if (storageClass === undefined) return `storageclass.storage.k8s.io "${storageClassNameOf(claim)}" not found`;
  if (typeof origin === "string") return origin;
  const refused = rejectionReason(view, origin);
  if (refused !== null) return refused;
  const { parameters = {}, reclaimPolicy = "Delete", mountOptions } = storageClass;
  const unfit = provisionerOf(claim) === localProvisioner ? diskRejectionReason(claim, storageClass) : null;
  if (unfit !== null) return unfit;
  const secrets = secretsFor(claim, parameters);
  if (typeof secrets === "string") return secrets;
  const topologies = view.places === undefined
    ? []
    : allowedTopologies(view.places, storageClass, annotations?.[bindingAnnotations.selectedNode], crc32c(utf8(name)));
  if (typeof topologies === "string") return `error generating accessibility requirements: ${topologies}`;
  const { accessModes = [], volumeMode = "Filesystem", volumeAttributesClassName } = claim.spec ?? {};
  const driver = provisionerOf(claim);
  // external-provisioner also obeys the deprecated spelling, in any letter case.
  const fsTypes = Object.keys(parameters)
    .filter((key) => key === `${reservedPrefix}fstype` || key.toLowerCase() === "fstype").map((key) => parameters[key]);
  if (fsTypes.length > 1) return `fstype specified in parameters with both "fstype" and "${reservedPrefix}fstype" keys`;
  const fsType = volumeMode === "Block" ? undefined : fsTypes[0];
  return {
    name: volumeNameFor(claim),
    driver,
    bytes: requestedBytes(claim),
    parameters: {
      ...driverParameters(parameters),
      [`${reservedPrefix}pv/name`]: volumeNameFor(claim),
      [`${reservedPrefix}pvc/name`]: name,
      [`${reservedPrefix}pvc/namespace`]: namespace,
    },
    mutableParameters: view.attributesClass?.parameters ?? {},
    origin,
    places: topologies,
    secrets,
    spec: {
      accessModes,
      volumeMode,
      claimRef: { apiVersion: "v1", kind: "PersistentVolumeClaim", namespace, name, uid },
      persistentVolumeReclaimPolicy: reclaimPolicy,
      storageClassName: storageClassNameOf(claim) ?? "",
      ...(mountOptions === undefined ? {} : { mountOptions }),
      ...(volumeAttributesClassName ? { volumeAttributesClassName } : {}),
      csi: { driver, volumeHandle: "", ...(fsType === undefined ? {} : { fsType }) },
    },
  };
}

function rejectionReason(
  { claim, attributesClass, can }: ProvisionView,
  origin: VolumeContentSource | undefined,
): string | null {
  const driver = provisionerOf(claim);
  const { selector, volumeAttributesClassName: attributes } = claim.spec ?? {};
  if (selector !== undefined) return "claim Selector is not supported";
  if (!can("create")) return `${driver} does not support dynamic provisioning`;
  if (origin !== undefined && "volume" in origin && !can("clone")) return `${driver} does not support clones`;
  if (origin !== undefined && "snapshot" in origin && !can("snapshot")) return `${driver} does not support snapshots`;
  if (!attributes) return null;
  if (attributesClass === undefined) return `volumeattributesclass.storage.k8s.io "${attributes}" not found`;
  if (attributesClass.driverName !== driver) return `VolumeAttributesClass "${attributes}" is for another driver`;
  return can("modify") ? null : `${driver} does not support VolumeAttributesClasses`;
}

function secretsFor(claim: Readonly<PersistentVolumeClaim>, parameters: StringMap): Secrets | string {
  const { namespace = "", name = "", annotations = {} } = claim.metadata ?? {};
  const annotated = Object.entries(annotations).map(([key, value]) => [`pvc.annotations['${key}']`, value]);
  const tokens = {
    anywhere: { "pv.name": volumeNameFor(claim), "pvc.namespace": namespace },
    inName: { "pvc.name": name, ...Object.fromEntries(annotated) },
  };
  const secrets: Record<string, SecretReference> = {};
  for (const [field, use] of Object.entries(secretUses)) {
    const secret = resolveSecretReference(parameters, use, tokens);
    if (typeof secret === "string") return secret;
    if (secret !== undefined) secrets[field] = secret;
  }
  return secrets;
}

export interface CreatedVolume {
  readonly handle: string;
  /** The capacity, or 0 if the driver does not report it. */
  readonly bytes: number;
  readonly attributes: StringMap;
  readonly places: readonly StringMap[];
}

export function buildPersistentVolume(order: VolumeRequest, made: CreatedVolume): PersistentVolume {
  const { name, driver, spec: { csi, ...spec }, secrets: { provisioner, modify, ...references } } = order;
  const machine = driver === localProvisioner ? parseHandle(made.handle).machine : "";
  // A local volume is a host path, so that kubelets need no driver for it.
  const source: PersistentVolumeSpec = driver === localProvisioner
    ? {
      // Only kubelets of earlier releases obey the type. On a replaced machine they must not serve an empty volume.
      hostPath: { path: made.attributes["path"] ?? "", type: machine === "" ? "DirectoryOrCreate" : "Directory" },
      nodeAffinity: affinityToMachine(machine, order.places),
    }
    : {
      csi: { ...csi, ...references, driver, volumeHandle: made.handle, volumeAttributes: made.attributes },
      ...nodeAffinityFor(made.places),
    };
  const annotations = {
    [bindingAnnotations.provisionedBy]: driver,
    ...driver === localProvisioner && diskAnnotationsOf(order),
    ...machine === "" ? {} : { [diskLabel]: machine },
    ...secretAnnotations(secretAnnotationPrefixes.volume, provisioner),
    ...secretAnnotations(secretAnnotationPrefixes.modify, modify),
  };
  const held = spec.persistentVolumeReclaimPolicy === "Delete" ? { finalizers: [finalizers.reclaim] } : {};
  return {
    metadata: { name, annotations, ...held },
    spec: { ...spec, ...source, capacity: { storage: formatSize(made.bytes || order.bytes) } },
  };
}
