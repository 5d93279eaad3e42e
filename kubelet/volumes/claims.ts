import type { KubeObject } from "../../api/meta.ts";
import type { PersistentVolume, PersistentVolumeClaim, Pod } from "../../api/gen/types.ts";
import { controllerOf } from "../../api/pods.ts";
import { persistentVolumeClaims, persistentVolumes } from "../../api/resources.ts";
import type { RestClient } from "../../client/mod.ts";
import { getOrNull } from "./sources.ts";
import { VolumeError } from "./types.ts";

/** Returns the PersistentVolume that a claim in the pod's namespace is bound to. @throws VolumeError */
export async function volumeOfClaim(
  client: RestClient,
  pod: Readonly<Pod>,
  volume: string,
  claimName: string,
): Promise<PersistentVolume> {
  const namespace = pod.metadata?.namespace;
  const claim = await getOrNull(() =>
    client.get<PersistentVolumeClaim & KubeObject>(persistentVolumeClaims, claimName, namespace)
  );
  if (claim === null) throw new VolumeError(volume, `persistentvolumeclaim "${claimName}" not found`);
  const isEphemeral = pod.spec?.volumes?.some((each) => each.name === volume && each.ephemeral !== undefined);
  if (isEphemeral && controllerOf(claim.metadata)?.uid !== pod.metadata?.uid) {
    throw new VolumeError(
      volume,
      `PVC ${namespace}/${claimName} was not created for pod ${namespace}/${pod.metadata?.name} (pod is not owner)`,
    );
  }
  const { volumeName = "" } = claim.spec ?? {};
  if (claim.status?.phase !== "Bound" || volumeName === "") {
    throw new VolumeError(volume, `error processing PVC ${namespace}/${claimName}: PVC is not bound`);
  }
  const found = await getOrNull(() => client.get<PersistentVolume & KubeObject>(persistentVolumes, volumeName));
  if (found === null) throw new VolumeError(volume, `persistentvolume "${volumeName}" not found`);
  if (found.spec?.claimRef?.uid !== claim.metadata?.uid) {
    throw new VolumeError(volume, `persistentvolume "${volumeName}" belongs to another claim`);
  }
  return found;
}
