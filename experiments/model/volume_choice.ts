/** Kubernetes chooses among a claim's volumes in no fixed order, whereas a simulation makes only one choice. */
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import { bestVolume, sizeOf, storageClassNameOf, waitsForConsumer } from "../../api/volume_binding.ts";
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
  // The controller offers the volumes without a class to a pending claim first. If another claim takes them, it gets
  // the default class.
  const formsOf = (claim: Claim) =>
    claim.status?.phase === "Pending" && storageClassNameOf(claim) === undefined
      ? [claim, withClass(claim)]
      : [withClass(claim)];
  // A claim takes a volume that is reserved for it, and so has no choice.
  const choosing = unbound.flatMap(formsOf)
    .filter((claim) => !claim.spec?.volumeName && bestVolume(claim, free, "later") === undefined)
    .map((claim) => ({ claim, options: free.filter((each) => bestVolume(claim, [each], null) !== undefined) }));
  const takers = new Map<PersistentVolume, number[]>();
  for (const [i, { options }] of choosing.entries()) for (const each of options) takers.getOrInsert(each, []).push(i);
  // Volumes with the same number serve the same claims and the same nodes.
  const numbers = new Map<string, number>();
  const numberOf = new Map(Array.from(takers, ([volume, claims]) => {
    return [volume, numbers.getOrInsert(JSON.stringify([claims, usageOf(volume)]), numbers.size)];
  }));
  const placeAndSize = new Map(takers.keys().map((each) => [each, JSON.stringify([placeOf(each), `${sizeOf(each)}`])]));
  return choosing.filter(({ claim, options }) => {
    if (options.some((each) => named.has(keyOf(each)))) return true;
    // The volume controller ignores the pod, whereas the scheduler takes any of the smallest volumes on the pod's node.
    const groups = waitsForConsumer(classes.get(storageClassNameOf(claim) ?? ""))
      ? [...Map.groupBy(options, (each) => placeAndSize.get(each)).values()]
      : [options];
    return groups.some((group) => new Set(group.map((each) => numberOf.get(each))).size > 1);
  }).map(({ claim }) => nameOf(claim));
}

/** Returns the names of the claims that one of the objects' free volumes satisfies. */
export function claimsWithFreeVolume(claims: readonly Claim[], objects: readonly KubeObject[]): string[] {
  const free = freeVolumesOf(objects);
  return claims.filter((claim) => bestVolume(claim, free, null) !== undefined).map(nameOf);
}

function placeOf({ metadata, spec }: PersistentVolume): unknown[] {
  return [spec?.nodeAffinity, ...volumeZoneLabels.map((key) => metadata?.labels?.[key])];
}

/** Returns what decides where a volume can be mounted. The names of the spec's fields show the volume's type. */
function usageOf(volume: PersistentVolume): unknown[] {
  const { spec = {} } = volume;
  return [placeOf(volume), spec.accessModes?.toSorted(), spec.csi?.driver, Object.keys(spec).sort()];
}
