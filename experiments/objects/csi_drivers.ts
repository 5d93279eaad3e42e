/** Names the CSI driver that a node needs for a volume. @see kubernetes csi-translation-lib */
import type { PersistentVolumeSpec, Pod, Volume } from "../../api/gen/types.ts";

/** Kubernetes passes the volumes and the claims of these in-tree plugins on to CSI drivers. */
const migratedPlugins = [
  { source: "awsElasticBlockStore", provisioner: "kubernetes.io/aws-ebs", driver: "ebs.csi.aws.com" },
  { source: "azureDisk", provisioner: "kubernetes.io/azure-disk", driver: "disk.csi.azure.com" },
  { source: "azureFile", provisioner: "kubernetes.io/azure-file", driver: "file.csi.azure.com" },
  { source: "cinder", provisioner: "kubernetes.io/cinder", driver: "cinder.csi.openstack.org" },
  { source: "gcePersistentDisk", provisioner: "kubernetes.io/gce-pd", driver: "pd.csi.storage.gke.io" },
  { source: "portworxVolume", provisioner: "kubernetes.io/portworx-volume", driver: "pxd.portworx.com" },
  { source: "vsphereVolume", provisioner: "kubernetes.io/vsphere-volume", driver: "csi.vsphere.vmware.com" },
] as const;

/** Returns the driver that has taken the place of an in-tree provisioner, and undefined for any other provisioner. */
export function migratedDriverOf(provisioner: string): string | undefined {
  return migratedPlugins.find((each) => each.provisioner === provisioner)?.driver;
}

/** Returns undefined for a volume that needs no CSI driver. */
export function driverOf(volume: Readonly<PersistentVolumeSpec | Volume> = {}): string | undefined {
  return volume.csi?.driver ?? migratedPlugins.find(({ source }) => volume[source] !== undefined)?.driver;
}

export function inlineDriversOf({ spec }: Readonly<Pod>): string[] {
  return spec?.volumes?.flatMap((volume) => driverOf(volume) ?? []) ?? [];
}
