/** Decides which node may use a volume that stands in for a cloud's disk. */
import type { PersistentVolume, Pod } from "../../../api/gen/types.ts";
import { isPodTerminal } from "../../../api/pods.ts";
import { persistentVolumes } from "../../../api/resources.ts";
import { diskAnnotation, diskNodeAnnotation } from "../../../api/volume_binding.ts";
import type { Action } from "../action.ts";

export function isSimulatedDisk(volume: Readonly<PersistentVolume> | undefined): boolean {
  return volume?.metadata?.annotations?.[diskAnnotation] === "true";
}

/**
 * A node keeps the disk until its pods have ended, also a lost node, from which Kubernetes does not detach it either.
 * @param pods the pods that name the volume's claim
 */
export function attachSimulatedDisk(volume: Readonly<PersistentVolume>, pods: readonly Readonly<Pod>[]): Action[] {
  const holder = volume.metadata?.annotations?.[diskNodeAnnotation];
  const users = pods.filter((pod) => pod.spec?.nodeName && !isPodTerminal(pod));
  const rank = ({ metadata }: Readonly<Pod>) => `${metadata?.creationTimestamp} ${metadata?.name}`;
  const user = users.find(({ spec }) => spec?.nodeName === holder) ??
    users.toSorted((a, b) => rank(a) < rank(b) ? -1 : 1)[0];
  const node = user?.spec?.nodeName;
  if (node === holder) return [];
  const patch = { metadata: { annotations: { [diskNodeAnnotation]: node ?? null } } };
  return [{ kind: "patch", info: persistentVolumes, object: volume, patch }];
}
