/** Validation of a pod's volumes. */
import { duplicate, type FieldError, forbidden, invalid, required } from "../field_errors.ts";
import type {
  DownwardAPIVolumeFile,
  EphemeralVolumeSource,
  KeyToPath,
  ProjectedVolumeSource,
  ServiceAccountTokenProjection,
  Volume,
  VolumeProjection,
} from "../gen/types.ts";
import { quote } from "../go_text.ts";
import { dns1123SubdomainProblems } from "../names.ts";
import { parseQuantity } from "../quantity.ts";
import { validateClaimSpec } from "./claims.ts";
import {
  duplicateDetector,
  oneOf,
  unset,
  validateDnsLabel,
  validateDnsSubdomain,
  validateEach,
  validateIfSet,
  validateLocalDescendingPath,
  validateLocalNonReservedPath,
  validateRequired,
  validateRequiredFields,
} from "./common.ts";
import { validateFieldRef, validateResourceFieldRef } from "./env.ts";
import { validateTemplateMeta } from "./meta.ts";
import { validateBundleProjection, validateCertificateProjection } from "./pod_certificates.ts";
import {
  sharedSourceChecks as shared,
  type SourceChecks,
  validateCsiDriverName,
  validateOneSource,
} from "./volume_sources.ts";

const sources: SourceChecks<Volume> = {
  emptyDir: ({ sizeLimit }, path) =>
    sizeLimit !== undefined && parseQuantity(sizeLimit).nanos < 0n
      ? [forbidden(`${path}.sizeLimit`, "SizeLimit field must be a valid resource quantity")]
      : [],
  hostPath: shared.hostPath,
  gitRepo: (source, path) => [
    ...validateRequiredFields(source, path, "repository"),
    ...validateIfSet(source.directory, `${path}.directory`, validateLocalDescendingPath),
  ],
  gcePersistentDisk: shared.gcePersistentDisk,
  awsElasticBlockStore: shared.awsElasticBlockStore,
  secret: (source, path) => [...validateRequiredFields(source, path, "secretName"), ...validateFiles(source, path)],
  nfs: shared.nfs,
  iscsi: shared.iscsi,
  glusterfs: shared.glusterfs,
  flocker: shared.flocker,
  persistentVolumeClaim: (source, path) => validateRequiredFields(source, path, "claimName"),
  rbd: shared.rbd,
  cinder: shared.cinder,
  cephfs: shared.cephfs,
  quobyte: shared.quobyte,
  downwardAPI: ({ defaultMode, items = [] }, path) => [
    ...validateMode(defaultMode, `${path}.defaultMode`),
    ...items.flatMap((item) => validateDownward(item, path)),
  ],
  fc: shared.fc,
  flexVolume: shared.flexVolume,
  configMap: (source, path) => [...validateRequiredFields(source, path, "name"), ...validateFiles(source, path)],
  azureFile: shared.azureFile,
  vsphereVolume: shared.vsphereVolume,
  photonPersistentDisk: shared.photonPersistentDisk,
  portworxVolume: shared.portworxVolume,
  azureDisk: shared.azureDisk,
  storageos: shared.storageos,
  projected: validateProjected,
  scaleIO: shared.scaleIO,
  csi: ({ driver, nodePublishSecretRef: secret }, path) => [
    ...validateCsiDriverName(driver, `${path}.driver`),
    ...secret === undefined
      ? []
      : unset(secret.name)
      ? [required(`${path}.nodePublishSecretRef.name`)]
      : validateDnsSubdomain(secret.name, `${path}.name`),
  ],
  ephemeral: validateEphemeral,
  image: ({ pullPolicy }, path) => oneOf(pullPolicy, `${path}.pullPolicy`, ["Always", "IfNotPresent", "Never"]),
};

export interface CheckedVolumes {
  readonly errors: FieldError[];
  /** The valid volumes by name. Only these can be mounted. */
  readonly valid: ReadonlyMap<string, Volume>;
}

/** @param podName undefined in a template */
export function validateVolumes(volumes: readonly Volume[], path: string, podName: string | undefined): CheckedVolumes {
  const errors: FieldError[] = [];
  const valid = new Map<string, Volume>();
  for (const [i, volume] of volumes.entries()) {
    const at = `${path}[${i}]`;
    const volumeErrors = validateOneSource(volume, sources, at, volume.name);
    if (podName !== undefined && !volumeErrors.some(({ field }) => field === `${at}.image`)) {
      volumeErrors.push(...validateInPod(volume, podName, at));
    }
    volumeErrors.push(...validateRequired(volume.name, `${at}.name`, validateDnsLabel));
    if (valid.has(volume.name)) volumeErrors.push(duplicate(`${at}.name`, volume.name));
    if (volumeErrors.length === 0) valid.set(volume.name, volume);
    errors.push(...volumeErrors);
  }
  return { errors: podName === undefined ? errors : [...errors, ...ephemeralClaimUses(volumes, path, podName)], valid };
}

function validateInPod({ name, ephemeral, image }: Volume, podName: string, path: string): FieldError[] {
  // Only pods need the image reference: in a template, a higher-level tool may fill it in later.
  if (image !== undefined) return validateRequiredFields(image, `${path}.image`, "reference");
  if (ephemeral === undefined || podName === "" || name === "") return [];
  const claim = `${podName}-${name}`;
  return dns1123SubdomainProblems(claim).map((problem) =>
    invalid(`${path}.name`, name, `PVC name ${quote(claim)}: ${problem}`)
  );
}

function ephemeralClaimUses(volumes: readonly Volume[], path: string, podName: string): FieldError[] {
  const generated = new Set(volumes.flatMap(({ name, ephemeral }) => ephemeral ? [`${podName}-${name}`] : []));
  if (generated.size === 0) return [];
  return validateEach(volumes, path, ({ persistentVolumeClaim: claim }, at) => {
    if (claim === undefined || !generated.has(claim.claimName)) return [];
    const text = "must not reference a PVC that gets created for an ephemeral volume";
    return [invalid(`${at}.persistentVolumeClaim.claimName`, claim.claimName, text)];
  });
}

function validateEphemeral({ volumeClaimTemplate: template }: EphemeralVolumeSource, path: string): FieldError[] {
  const at = `${path}.volumeClaimTemplate`;
  if (template === undefined) return [required(at)];
  return [
    ...validateTemplateMeta(template.metadata, `${at}.metadata`),
    ...validateClaimSpec(template.spec, `${at}.spec`),
  ];
}

function validateMode(mode: number | undefined, path: string): FieldError[] {
  const text = "must be a number between 0 and 0777 (octal), both inclusive";
  return mode !== undefined && (mode < 0 || mode > 0o777) ? [invalid(path, mode, text)] : [];
}

function validateFiles(source: { defaultMode?: number; items?: KeyToPath[] }, path: string): FieldError[] {
  return [
    ...validateMode(source.defaultMode, `${path}.defaultMode`),
    ...validateEach(source.items, `${path}.items`, (item, at) => [
      ...validateRequiredFields(item, at, "key"),
      ...validateRequired(item.path, `${at}.path`, validateLocalNonReservedPath),
      ...validateMode(item.mode, `${at}.mode`),
    ]),
  ];
}

function validateDownward(item: DownwardAPIVolumeFile, path: string): FieldError[] {
  const errors = validateRequired(item.path, `${path}.path`, validateLocalNonReservedPath);
  if (item.fieldRef !== undefined) {
    errors.push(...validateFieldRef(item.fieldRef, "volume", `${path}.fieldRef`));
    if (item.resourceFieldRef !== undefined) {
      errors.push(invalid(path, "resource", "fieldRef and resourceFieldRef can not be specified simultaneously"));
    }
  } else if (item.resourceFieldRef !== undefined) {
    errors.push(...validateResourceFieldRef(item.resourceFieldRef, true, `${path}.resourceFieldRef`));
  } else {
    errors.push(required(path, "one of fieldRef and resourceFieldRef is required"));
  }
  return [...errors, ...validateMode(item.mode, `${path}.mode`)];
}

function validateProjected({ defaultMode, sources }: ProjectedVolumeSource, path: string): FieldError[] {
  const isRepeat = duplicateDetector();
  const conflict = (file: string, shown: string | undefined) =>
    file !== "" && isRepeat(file) ? [invalid(path, shown ?? "", "conflicting duplicate paths")] : [];
  return [
    ...validateMode(defaultMode, `${path}.defaultMode`),
    ...validateEach(sources, `${path}.sources`, (source, at) => {
      const { secret, configMap, downwardAPI, serviceAccountToken: token, clusterTrustBundle: bundle } = source;
      return [
        ...validateProjection(source, at),
        ...[secret, configMap].flatMap((from) => from?.items?.flatMap((item) => conflict(item.path, from.name)) ?? []),
        ...downwardAPI?.items?.flatMap((item) => conflict(item.path, item.path)) ?? [],
        ...bundle === undefined ? [] : conflict(bundle.path, bundle.path),
        ...token?.path === "" ? [required(`${path}.path`)] : [],
      ];
    }),
  ];
}

function validateProjection(source: VolumeProjection, path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const kind of ["secret", "configMap"] as const) {
    const from = source[kind];
    if (from === undefined) continue;
    errors.push(...validateRequiredFields(from, `${path}.${kind}`, "name"), ...validateFiles(from, `${path}.${kind}`));
  }
  for (const item of source.downwardAPI?.items ?? []) errors.push(...validateDownward(item, `${path}.downwardAPI`));
  if (source.serviceAccountToken !== undefined) {
    errors.push(...validateToken(source.serviceAccountToken, `${path}.serviceAccountToken`, path));
  }
  if (source.clusterTrustBundle !== undefined) {
    errors.push(...validateBundleProjection(source.clusterTrustBundle, `${path}.clusterTrustBundle`));
  }
  if (source.podCertificate !== undefined) {
    errors.push(...validateCertificateProjection(source.podCertificate, `${path}.podCertificate`));
  }
  if (Object.keys(source).length > 1) {
    errors.push(forbidden(path, "may not specify more than 1 volume type per source"));
  }
  return errors;
}

function validateToken(token: ServiceAccountTokenProjection, path: string, sourcePath: string): FieldError[] {
  const { expirationSeconds: seconds = 0 } = token;
  const refuse = (
    what: string,
  ) => [invalid(`${path}.expirationSeconds`, seconds, `may not specify a duration ${what}`)];
  return [
    ...seconds < 600 ? refuse("less than 10 minutes") : seconds > 2 ** 32 ? refuse("larger than 2^32 seconds") : [],
    ...validateIfSet(token.path, `${sourcePath.replace(/\.sources\[\d+\]$/, "")}.path`, validateLocalNonReservedPath),
  ];
}
