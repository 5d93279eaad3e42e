import type { Pod, PodSpec, Volume, VolumeProjection } from "./gen/types.ts";
import { asRecord } from "./json_value.ts";
import { allContainers } from "./pods.ts";

/** Volume types that a kubelet can set up without reading any API object. */
const standaloneVolumeTypes: ReadonlySet<string> = new Set([
  "awsElasticBlockStore",
  "azureDisk",
  "cephfs",
  "cinder",
  "downwardAPI",
  "emptyDir",
  "fc",
  "flexVolume",
  "flocker",
  "gcePersistentDisk",
  "gitRepo",
  "hostPath",
  "image",
  "iscsi",
  "nfs",
  "photonPersistentDisk",
  "portworxVolume",
  "quobyte",
  "rbd",
  "scaleIO",
  "storageos",
  "vsphereVolume",
]);

const resourcesByVolumeType: Readonly<Record<string, string>> = {
  csi: "csidrivers (via CSI volumes)",
  glusterfs: "endpoints (via glusterFS volumes)",
  persistentVolumeClaim: "persistentvolumeclaims",
  ephemeral: "persistentvolumeclaims (via ephemeral volumes)",
};

/** Returns a referenced kind that static pods may not use, as upstream's HasAPIObjectReference names it, or null. */
export function referencedApiKind({ spec }: Readonly<Pod>): string | null {
  if (spec === undefined) return null;
  if ((spec.serviceAccountName ?? "") !== "") return "serviceaccounts";
  if (referencesSecrets(spec)) return "secrets";
  if (namesConfigMaps(spec)) return "configmaps";
  if ((spec.resourceClaims ?? []).length > 0) return "resourceclaims";
  for (const volume of spec.volumes ?? []) {
    const found = ofVolume(volume);
    if (found !== null) return found;
  }
  return null;
}

function sourceOf(volume: Readonly<Volume>): string {
  return Object.keys(volume).find((key) => key !== "name" && asRecord(volume)[key] !== undefined) ?? "";
}

function ofVolume(volume: Readonly<Volume>): string | null {
  const source = sourceOf(volume);
  if (source === "projected") {
    return (volume.projected?.sources ?? []).map(ofProjection).find((it) => it !== null) ?? null;
  }
  // A volume without a source defaults to emptyDir.
  if (source === "" || standaloneVolumeTypes.has(source)) return null;
  return resourcesByVolumeType[source] ?? source;
}

function ofProjection(source: Readonly<VolumeProjection>): string | null {
  if (source.serviceAccountToken !== undefined) return "serviceaccounts (via projected volumes)";
  if (source.clusterTrustBundle !== undefined) return "clustertrustbundles";
  return source.podCertificate === undefined ? null : "podcertificates";
}

function referencesSecrets(spec: Readonly<PodSpec>): boolean {
  const ofVolume = (volume: Readonly<Volume>) => {
    const source = asRecord(asRecord(volume)[sourceOf(volume)]);
    return volume.secret !== undefined || volume.azureFile !== undefined || source["secretRef"] !== undefined ||
      source["nodePublishSecretRef"] !== undefined ||
      (volume.projected?.sources ?? []).some(({ secret }) => secret !== undefined);
  };
  return (spec.imagePullSecrets ?? []).length > 0 || (spec.volumes ?? []).some(ofVolume) ||
    allContainers(spec).some(({ env = [], envFrom = [] }) =>
      env.some(({ valueFrom }) => valueFrom?.secretKeyRef !== undefined) ||
      envFrom.some(({ secretRef }) => secretRef !== undefined)
    );
}

function namesConfigMaps(spec: Readonly<PodSpec>): boolean {
  const ofVolume = ({ configMap, projected }: Readonly<Volume>) =>
    configMap !== undefined || (projected?.sources ?? []).some((source) => source.configMap !== undefined);
  return (spec.volumes ?? []).some(ofVolume) ||
    allContainers(spec).some(({ env = [], envFrom = [] }) =>
      env.some(({ valueFrom }) => valueFrom?.configMapKeyRef !== undefined) ||
      envFrom.some(({ configMapRef }) => configMapRef !== undefined)
    );
}
