/** The StorageClasses that a cluster has besides its default one (docs/storage.md). */
import type { StorageClass } from "./gen/types.ts";
import { crashTestParameter, localProvisioner, zonalParameter } from "./volume_binding.ts";

function diskClass(name: string, parameter: string): StorageClass {
  return {
    metadata: { name },
    provisioner: localProvisioner,
    parameters: { [parameter]: "true" },
    reclaimPolicy: "Delete",
    volumeBindingMode: "WaitForFirstConsumer",
    allowVolumeExpansion: true,
  };
}

export const diskClasses: readonly StorageClass[] = [
  diskClass("crash-test", crashTestParameter),
  diskClass("zonal-disk", zonalParameter),
];
