/** Kubernetes chooses among a claim's volumes in no fixed order, whereas a simulation makes only one choice. */
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { bestVolume, storageClassNameOf, waitsForConsumer } from "../../api/volume_binding.ts";
import { keyOf } from "../../client/cache.ts";
import { volumeZoneLabels } from "../../scheduler/plugins/volume_zone.ts";
import { nameOf, ofKind } from "../objects/objects.ts";
import { byKey, classDefaulterOf, freeVolumesOf } from "./volumes.ts";

type Claim = Readonly<PersistentVolumeClaim>;

/** Returns the names of the unbound claims for which another choice of a free volume could change the outcome. */
export function claimsWithUncertainVolume(unbound: readonly Claim[], objects: readonly KubeObject[]): string[] {
  if (unbound.length === 0) return [];
  const free = freeVolumesOf(objects);
  const classes = byKey(ofKind<StorageClass>(objects, "StorageClass"));
  const withClass = classDefaulterOf(objects);
  const named = new Set(unbound.flatMap(({ spec }) => spec?.volumeName ?? []));
  // A claim takes a volume that is reserved for it, and so has no choice.
  const choosing = unbound.map((claim) => withClass(claim))
    .filter((claim) => !claim.spec?.volumeName && bestVolume(claim, free, "later") === undefined)
    .map((claim) => ({ claim, options: free.filter((each) => bestVolume(claim, [each], null) !== undefined) }));
  const takers = new Map<PersistentVolume, number[]>();
  for (const [i, { options }] of choosing.entries()) for (const each of options) takers.getOrInsert(each, []).push(i);
  // Volumes with the same number serve the same claims and the same nodes.
  const numbers = new Map<string, number>();
  const numberOf = new Map(Array.from(takers, ([volume, claims]) => {
    return [volume, numbers.getOrInsert(JSON.stringify([claims, usageOf(volume)]), numbers.size)];
  }));
  return choosing.filter(({ claim, options }) => {
    if (options.some((each) => named.has(keyOf(each)))) return true;
    // The scheduler chooses a volume that suits the pod, whereas the volume controller ignores the pod.
    const bindsAtOnce = !waitsForConsumer(classes.get(storageClassNameOf(claim) ?? ""));
    return bindsAtOnce && new Set(options.map((each) => numberOf.get(each))).size > 1;
  }).map(({ claim }) => nameOf(claim));
}

/** Returns what decides where a volume can be mounted. The names of the spec's fields show the volume's type. */
function usageOf({ metadata, spec = {} }: PersistentVolume): unknown[] {
  const zones = volumeZoneLabels.map((key) => metadata?.labels?.[key]);
  return [zones, spec.nodeAffinity, spec.accessModes?.toSorted(), spec.csi?.driver, Object.keys(spec).sort()];
}
