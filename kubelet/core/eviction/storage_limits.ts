import type { Pod } from "../../../api/gen/types.ts";
import { podLimits } from "../../../api/pods.ts";
import { canonicalQuantity, formatQuantity, integerValue, parseInteger } from "../../../api/quantity.ts";

const storage = "ephemeral-storage";

/** A pod's use of the node's disk, in bytes. */
export interface PodStorage {
  /** The size of each local volume by name, excluding memory-backed ones. */
  readonly volumes: ReadonlyMap<string, number>;
  /** The size of each container's writable layer and logs. */
  readonly containers: readonly { readonly name: string; readonly bytes: number }[];
}

/** Returns whether the pod has an ephemeral-storage limit or a disk-backed emptyDir with a size limit. */
export function hasStorageLimits(pod: Readonly<Pod>): boolean {
  return podLimits(pod).has(storage) || (pod.spec?.volumes ?? []).some((volume) => limitedVolume(volume) !== null);
}

function limitedVolume({ emptyDir }: NonNullable<NonNullable<Pod["spec"]>["volumes"]>[number]): string | null {
  // A memory-backed emptyDir is a tmpfs, which enforces its own limit.
  const limit = emptyDir?.medium === "Memory" ? undefined : emptyDir?.sizeLimit;
  return limit === undefined || parseInteger(limit) <= 0 ? null : limit;
}

/** Returns the eviction message if a pod exceeds a storage limit, or null. Order and wording match upstream. */
export function storageEvictionMessage(pod: Readonly<Pod>, { volumes, containers }: PodStorage): string | null {
  for (const volume of pod.spec?.volumes ?? []) {
    const limit = limitedVolume(volume);
    if (limit === null || (volumes.get(volume.name) ?? 0) <= parseInteger(limit)) continue;
    return `Usage of EmptyDir volume ${JSON.stringify(volume.name)} exceeds the limit ${quoted(limit)}. `;
  }
  const podLimit = podLimits(pod).get(storage);
  const sum = [...volumes.values(), ...containers.map(({ bytes }) => bytes)].reduce((all, each) => all + each, 0);
  if (podLimit !== undefined && sum > integerValue(podLimit)) {
    return `Pod ephemeral local storage usage exceeds the total limit of containers ${formatQuantity(podLimit)}. `;
  }
  for (const { name, bytes } of containers) {
    const limit = pod.spec?.containers.find((each) => each.name === name)?.resources?.limits?.[storage];
    if (limit === undefined || parseInteger(limit) === 0 || bytes <= parseInteger(limit)) continue;
    return `Container ${name} exceeded its local ephemeral storage limit ${quoted(limit)}. `;
  }
  return null;
}

function quoted(limit: string): string {
  return JSON.stringify(canonicalQuantity(limit));
}

/** Returns upstream's name for the limit that a message of {@linkcode storageEvictionMessage} speaks of. */
export function storageSignalOf(message: string): string {
  if (message.startsWith("Usage of EmptyDir")) return "emptydirfs.limit";
  return message.startsWith("Pod ") ? "ephemeralpodfs.limit" : "ephemeralcontainerfs.limit";
}
