/** Validates the volume sources that pods and PersistentVolumes share. */
import { type FieldError, forbidden, invalid, required } from "../field_errors.ts";
import type {
  AzureDiskVolumeSource,
  CSIPersistentVolumeSource,
  FCVolumeSource,
  FlexVolumeSource,
  FlockerVolumeSource,
  HostPathVolumeSource,
  ISCSIVolumeSource,
  PersistentVolumeSpec,
  QuobyteVolumeSource,
  SecretReference,
  Volume,
} from "../gen/types.ts";
import { dns1123SubdomainProblems, rangeText } from "../names.ts";
import {
  each,
  maxBytes,
  unset,
  validateDnsLabel,
  validateDnsSubdomain,
  validateIfSet,
  validateNoBacksteps,
  validateOptionalOneOf,
  validateRequired,
  validateRequiredFields,
} from "./common.ts";

/** Maps each volume source to its validator, in the order in which Kubernetes checks the sources. */
export type SourceChecks<T> = {
  readonly [K in keyof T]?: (source: NonNullable<T[K]>, path: string, name: string) => FieldError[];
};

/** Kubernetes spells these fields differently in its errors. */
const forbiddenAs: Readonly<Record<string, string>> = { cephfs: "cephFS", downwardAPI: "downwarAPI" };
const checkedAs: Readonly<Record<string, string>> = { gcePersistentDisk: "persistentDisk" };

/** Checks that a volume has exactly one source, and validates it. @param name the volume's name */
export function validateOneSource<T extends object>(
  volume: T,
  checks: SourceChecks<T>,
  path: string,
  name: string,
): FieldError[] {
  let errors: FieldError[] | undefined;
  for (const field in checks) {
    const source = volume[field];
    if (source === undefined || source === null) continue;
    if (errors === undefined) errors = checks[field]?.(source, `${path}.${checkedAs[field] ?? field}`, name) ?? [];
    else errors.push(forbidden(`${path}.${forbiddenAs[field] ?? field}`, "may not specify more than 1 volume type"));
  }
  return errors ?? [required(path, "must specify a volume type")];
}

function requiresFields<T extends object>(
  ...fields: readonly (keyof T & string)[]
): (source: T, path: string) => FieldError[] {
  return (source, path) => validateRequiredFields(source, path, ...fields);
}

function partition({ partition = 0 }: { partition?: number }, path: string): FieldError[] {
  return partition < 0 || partition > 255 ? [invalid(`${path}.partition`, partition, rangeText(1, 255))] : [];
}

function lun(value: number, path: string): FieldError[] {
  return value < 0 || value > 255 ? [invalid(`${path}.lun`, value, rangeText(0, 255))] : [];
}

const hostPathTypes = [
  "",
  "BlockDevice",
  "CharDevice",
  "Directory",
  "DirectoryOrCreate",
  "File",
  "FileOrCreate",
  "Socket",
];

function hostPath(source: HostPathVolumeSource, path: string): FieldError[] {
  if (unset(source.path)) return [required(`${path}.path`)];
  return [
    ...validateNoBacksteps(source.path, `${path}.path`),
    ...validateOptionalOneOf(source.type, `${path}.type`, hostPathTypes),
  ];
}

const iscsiNames: Readonly<Record<string, RegExp>> = {
  iqn: /iqn\.\d{4}-\d{2}\.[A-Za-z0-9.-]+:[^,;*&$|\s]+$/,
  eui: /^eui.[A-Za-z0-9]{16}$/,
  naa: /^naa.[A-Za-z0-9]{32}$/,
};

function iscsiName(name: string, path: string, hint: string): FieldError[] {
  const pattern = iscsiNames[name.slice(0, 3)];
  if (pattern === undefined) return [invalid(path, name, `must be valid format${hint}`)];
  return name.length <= 4096 && pattern.test(name) ? [] : [invalid(path, name, "must be valid format")];
}

/** @param inPod false for a PersistentVolume, whose errors have different messages and paths */
function iscsi(source: ISCSIVolumeSource, path: string, volumeName: string, inPod = true): FieldError[] {
  const { initiatorName: initiator, targetPortal: portal } = source;
  const nameAt = (name: string, at: string) => iscsiName(name, at, inPod ? " starting with iqn, eui, or naa" : "");
  const errors = [
    ...validateRequiredFields(source, path, "targetPortal"),
    ...validateRequired(source.iqn, `${path}.iqn`, nameAt),
    ...lun(source.lun, path),
    ...initiator === undefined ? [] : nameAt(initiator, `${path}.initiatorname`),
  ];
  if ((source.chapAuthDiscovery || source.chapAuthSession) && source.secretRef === undefined) {
    errors.push(required(`${path}.secretRef`));
  }
  if (initiator === undefined || `${volumeName}:${portal}`.length <= 64) return errors;
  const text =
    "Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.";
  return [
    ...errors,
    inPod ? invalid(path.replace(/iscsi$/, "name"), volumeName, text) : invalid(`${path}.targetportal`, portal, text),
  ];
}

function fibreChannel({ targetWWNs = [], wwids = [], lun: number }: FCVolumeSource, path: string): FieldError[] {
  const at = `${path}.targetWWNs`;
  if (targetWWNs.length === 0) {
    return wwids.length > 0 ? [] : [required(at, "must specify either targetWWNs or wwids, but not both")];
  }
  return [
    ...wwids.length > 0 ? [invalid(at, targetWWNs, "targetWWNs and wwids can not be specified simultaneously")] : [],
    ...number === undefined
      ? [required(`${path}.lun`, "lun is required if targetWWNs is specified")]
      : lun(number, path),
  ];
}

function flocker({ datasetName = "", datasetUUID = "" }: FlockerVolumeSource, path: string): FieldError[] {
  if (datasetName + datasetUUID === "") return [required(path, "one of datasetName and datasetUUID is required")];
  const both = datasetName !== "" && datasetUUID !== "";
  return [
    ...each(both ? ["datasetName and datasetUUID can not be specified simultaneously"] : [], path, "resource"),
    ...each(datasetName.includes("/") ? ["must not contain '/'"] : [], `${path}.datasetName`, datasetName),
  ];
}

function quobyte(source: QuobyteVolumeSource, path: string): FieldError[] {
  const text = "must be a host:port pair or multiple pairs separated by commas";
  const errors = validateRequiredFields(source, path, "volume");
  if (source.registry === "") return [...errors, required(`${path}.registry`, text)];
  if ((source.tenant ?? "").length >= 65) {
    return [...errors, required(`${path}.tenant`, "must be a UUID and may not exceed a length of 64 characters")];
  }
  const arePairs = source.registry.split(",").every((pair) => /^([^:[\]]*|\[[^[\]]*\]):[^:[\]]*$/.test(pair));
  return arePairs ? errors : [...errors, invalid(`${path}.registry`, source.registry, text)];
}

function flex(source: FlexVolumeSource, path: string): FieldError[] {
  const reserved = Object.keys(source.options ?? {})
    .filter((key) => /\.(kubernetes|k8s)\.io$/.test(`.${key.split("/")[0]?.toLowerCase()}`));
  return [
    ...validateRequiredFields(source, path, "driver"),
    ...reserved.map((key) =>
      invalid(`${path}.options[${key}]`, key, "kubernetes.io and k8s.io namespaces are reserved")
    ),
  ];
}

function azureDisk(source: AzureDiskVolumeSource, path: string): FieldError[] {
  const errors = [
    ...validateRequiredFields(source, path, "diskName", "diskURI"),
    ...validateOptionalOneOf(source.cachingMode, `${path}.cachingMode`, ["None", "ReadOnly", "ReadWrite"]),
    ...validateOptionalOneOf(source.kind, `${path}.kind`, ["Dedicated", "Managed", "Shared"]),
  ];
  const [start, form] = source.kind === "Managed"
    ? [
      "/subscriptions/",
      "/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}",
    ]
    : ["https://", "https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd"];
  return source.diskURI.startsWith(start)
    ? errors
    : [...errors, ...validateOptionalOneOf(source.diskURI, `${path}.diskURI`, [form])];
}

type WithSecret = { readonly secretRef?: SecretReference };

/** @param fields the reference's required fields; in a pod it has no namespace */
function secretRef({ secretRef }: WithSecret, path: string, ...fields: ("name" | "namespace")[]): FieldError[] {
  return secretRef === undefined ? [] : validateRequiredFields(secretRef, `${path}.secretRef`, ...fields);
}

function storageOs(source: { volumeName?: string; volumeNamespace?: string }, path: string): FieldError[] {
  return [
    ...validateRequired(source.volumeName, `${path}.volumeName`, validateDnsLabel),
    ...validateIfSet(source.volumeNamespace, `${path}.volumeNamespace`, validateDnsLabel),
  ];
}

export function validateCsiDriverName(name: string, path: string): FieldError[] {
  return [
    ...name === "" ? [required(path)] : [],
    ...maxBytes(name, 63, path),
    ...each(dns1123SubdomainProblems(name.toLowerCase()), path, name),
  ];
}

function csiVolume(source: CSIPersistentVolumeSource, path: string): FieldError[] {
  const secrets = [
    "controllerPublishSecretRef",
    "controllerExpandSecretRef",
    "nodePublishSecretRef",
    "nodeExpandSecretRef",
  ] as const;
  return [
    ...validateCsiDriverName(source.driver, `${path}.driver`),
    ...validateRequiredFields(source, path, "volumeHandle"),
    ...secrets.flatMap((field) => {
      const secret = source[field];
      return secret === undefined ? [] : [
        ...validateRequired(secret.name, `${path}.${field}.name`, validateDnsSubdomain),
        ...validateRequired(secret.namespace, `${path}.${field}.namespace`, validateDnsLabel),
      ];
    }),
  ];
}

/** These checks also apply to pods' volumes. */
export const sharedSourceChecks = {
  hostPath,
  gcePersistentDisk: (source, path) => [...validateRequiredFields(source, path, "pdName"), ...partition(source, path)],
  awsElasticBlockStore: (
    source,
    path,
  ) => [...validateRequiredFields(source, path, "volumeID"), ...partition(source, path)],
  nfs: (source, path) => [
    ...validateRequiredFields(source, path, "server", "path"),
    ...each(source.path.startsWith("/") ? [] : ["must be an absolute path"], `${path}.path`, source.path),
  ],
  iscsi,
  glusterfs: requiresFields("endpoints", "path"),
  flocker,
  rbd: requiresFields("monitors", "image"),
  cinder: (source, path) => [...validateRequiredFields(source, path, "volumeID"), ...secretRef(source, path, "name")],
  cephfs: requiresFields("monitors"),
  quobyte,
  fc: fibreChannel,
  flexVolume: flex,
  azureFile: requiresFields("secretName", "shareName"),
  vsphereVolume: requiresFields("volumePath"),
  photonPersistentDisk: requiresFields("pdID"),
  portworxVolume: requiresFields("volumeID"),
  azureDisk,
  storageos: (source, path) => [...storageOs(source, path), ...secretRef(source, path, "name")],
  scaleIO: requiresFields("gateway", "system", "volumeName"),
} satisfies SourceChecks<Volume>;

const shared = sharedSourceChecks;

export const persistentSourceChecks: SourceChecks<PersistentVolumeSpec> = {
  hostPath,
  gcePersistentDisk: shared.gcePersistentDisk,
  awsElasticBlockStore: shared.awsElasticBlockStore,
  glusterfs: (source, path) => [
    ...validateRequiredFields(source, path, "endpoints", "path"),
    ...source.endpointsNamespace === ""
      ? [
        invalid(`${path}.endpointsNamespace`, "", "if the endpointnamespace is set, it must be a valid namespace name"),
      ]
      : validateIfSet(source.endpointsNamespace, `${path}.endpointsNamespace`, validateDnsLabel),
  ],
  flocker,
  nfs: shared.nfs,
  rbd: requiresFields("monitors", "image"),
  quobyte,
  cephfs: requiresFields("monitors"),
  iscsi: (source, path, name) => [
    ...iscsi(source, path, name, false),
    ...secretRef(source, path, "name"),
  ],
  cinder: (
    source,
    path,
  ) => [...validateRequiredFields(source, path, "volumeID"), ...secretRef(source, path, "name", "namespace")],
  fc: fibreChannel,
  flexVolume: flex,
  azureFile: (source, path) => [
    ...validateRequiredFields(source, path, "secretName", "shareName"),
    ...source.secretNamespace === "" ? [required(`${path}.secretNamespace`)] : [],
  ],
  vsphereVolume: shared.vsphereVolume,
  photonPersistentDisk: shared.photonPersistentDisk,
  portworxVolume: shared.portworxVolume,
  azureDisk,
  scaleIO: requiresFields("gateway", "system", "volumeName"),
  local: (source, path) => validateRequired(source.path, `${path}.path`, validateNoBacksteps),
  storageos: (source, path) => [...storageOs(source, path), ...secretRef(source, path, "name", "namespace")],
  csi: csiVolume,
};

export function setVolumeSourceDefaults(volume: Volume | PersistentVolumeSpec): void {
  const { hostPath, iscsi, rbd, azureDisk, scaleIO } = volume;
  if (hostPath !== undefined) hostPath.type ??= "";
  if (iscsi !== undefined) iscsi.iscsiInterface ||= "default";
  if (rbd !== undefined) {
    rbd.pool ||= "rbd";
    rbd.user ||= "admin";
    rbd.keyring ||= "/etc/ceph/keyring";
  }
  if (azureDisk !== undefined) {
    azureDisk.cachingMode ??= "ReadWrite";
    azureDisk.kind ??= "Shared";
    azureDisk.fsType ??= "ext4";
    azureDisk.readOnly ??= false;
  }
  if (scaleIO !== undefined) {
    scaleIO.storageMode ||= "ThinProvisioned";
    scaleIO.fsType ||= "xfs";
  }
}
