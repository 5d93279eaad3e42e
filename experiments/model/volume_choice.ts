/** Kubernetes chooses among a claim's volumes in no fixed order, whereas a simulation makes only one choice. */
import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../api/gen/types.ts";
import type { KubeObject } from "../../api/meta.ts";
import {
  bestVolume,
  claimKeysOf,
  isReservedFor,
  storageClassNameOf,
  waitsForConsumer,
} from "../../api/volume_binding.ts";
import { keyOf } from "../../client/cache.ts";
import { volumeZoneLabels } from "../../scheduler/plugins/volume_zone.ts";
import { noProvisioner } from "../objects/attachment.ts";
import { nameOf, ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import type { ClusterPod } from "./contents.ts";
import { byKey, classDefaulterOf, freeVolumesOf, type VolumeGuess } from "./volumes.ts";

type Claim = Readonly<PersistentVolumeClaim>;

export interface UnboundClaims {
  /** These are the application's: its manifests have them, or its pods mount them. */
  readonly own: readonly Claim[];
  /** These pending claims of the cluster may take a volume at any time, because they have a pod or need none. */
  readonly others: readonly Claim[];
  /** These are those of the others for which a pod waits. */
  readonly awaited: readonly Claim[];
}

/**
 * Returns the names of the application's claims that Kubernetes may give another volume, with another outcome.
 * @param isNew says whether the manifests bring a volume
 */
export function claimsWithUncertainVolume(
  { own, others }: UnboundClaims,
  objects: readonly KubeObject[],
  isNew: (volume: PersistentVolume) => boolean,
): string[] {
  if (own.length === 0) return [];
  const free = freeVolumesOf(objects);
  const classes = byKey(ofKind<StorageClass>(objects, "StorageClass"));
  const formsOf = possibleFormsIn(objects);
  const choicesOf = (claims: readonly Claim[]) =>
    claims.flatMap(formsOf).map((claim) => ({ claim, name: nameOf(claim), options: optionsOf(claim, free) }));
  const choices = choicesOf(own);
  const wantedByOthers = new Set(choicesOf(others).flatMap(({ options }) => options));
  const named = new Set(choices.flatMap(({ claim }) => claim.spec?.volumeName ?? []));
  const takers = new Map<PersistentVolume, Set<string>>();
  for (const { name, options } of choices) for (const each of options) takers.getOrInsert(each, new Set()).add(name);
  // Volumes with the same number serve the same claims and the same nodes.
  const numbers = new Map<string, number>();
  const numberOf = new Map(Array.from(takers, ([volume, claims]) => {
    return [volume, numbers.getOrInsert(JSON.stringify([[...claims], usageOf(volume)]), numbers.size)];
  }));
  const places = new Map(takers.keys().map((each) => [each, JSON.stringify(placeOf(each))]));
  const isContested = (volume: PersistentVolume) =>
    wantedByOthers.has(volume) || named.has(keyOf(volume)) && (takers.get(volume)?.size ?? 0) > 1;

  return choices.filter(({ claim, options }) => {
    if (options.some(isContested)) return true;
    if (claim.spec?.volumeName) return false;
    const storageClass = classes.get(storageClassNameOf(claim) ?? "");
    // A claim goes to its provisioner if Kubernetes looks at it before the new volume is available.
    if ((storageClass?.provisioner ?? noProvisioner) !== noProvisioner && options.some(isNew)) return true;
    // The volume controller ignores the pod, whereas the scheduler chooses among the volumes of the pod's node.
    const groups = waitsForConsumer(storageClass)
      ? [...Map.groupBy(options, (each) => places.get(each)).values()]
      : [options];
    return groups.some((group) => new Set(group.map((each) => numberOf.get(each))).size > 1);
  }).map(({ name }) => name);
}

/**
 * Returns the names of the other workloads' claims that may get a volume at any time, so that their pods start before or
 * after the application's. A claim that waits for its pod and could get only the cluster's volumes is left to the simulation.
 */
export function claimsAboutToBind(
  { awaited }: UnboundClaims,
  objects: readonly KubeObject[],
  isNew: (volume: PersistentVolume) => boolean,
): string[] {
  if (awaited.length === 0) return [];
  const free = freeVolumesOf(objects);
  const classes = byKey(ofKind<StorageClass>(objects, "StorageClass"));
  // The controller binds the volume before the claim, so a dump may show a pending claim whose volume is not free.
  const byClaim = Map.groupBy(
    ofKind<PersistentVolume>(objects, "PersistentVolume"),
    ({ spec }) => `${spec?.claimRef?.namespace}/${spec?.claimRef?.name}`,
  );
  return awaited.flatMap(possibleFormsIn(objects)).filter((claim) => {
    if (byClaim.get(keyOf(claim))?.some((each) => isReservedFor(each, claim))) return true;
    const waits = !claim.spec?.volumeName && waitsForConsumer(classes.get(storageClassNameOf(claim) ?? ""));
    return optionsOf(claim, free).some((each) => !waits || isNew(each));
  }).map(nameOf);
}

/**
 * Returns the names of the guessed claims that an added pod mounts, or that may have a volume that an unbound claim could
 * get.
 */
export function claimsWithRelevantGuess(
  guesses: readonly VolumeGuess[],
  { own, awaited }: UnboundClaims,
  objects: readonly KubeObject[],
  added: readonly ClusterPod[],
): string[] {
  if (guesses.length === 0) return [];
  const maybeFree = [...freeVolumesOf(objects), ...new Set(guesses.flatMap(({ candidates }) => candidates))];
  const unbound = [...own, ...awaited].flatMap(possibleFormsIn(objects));
  const wanted = new Set(unbound.flatMap((claim) => optionsOf(claim, maybeFree)));
  const mounted = new Set(added.flatMap(({ pod }) => claimKeysOf(pod)));
  return guesses.filter(({ claim, candidates }) =>
    mounted.has(keyOf(claim)) || candidates.some((each) => wanted.has(each))
  )
    .map(({ claim }) => nameOf(claim));
}

/**
 * Returns a function that gives a claim each class that it may have when it binds. The controller offers the volumes
 * without a class to a pending claim first. If another claim takes them, it gets the default class.
 */
function possibleFormsIn(objects: readonly KubeObject[]): (claim: Claim) => Claim[] {
  const withClass = classDefaulterOf(objects);
  return (claim) =>
    claim.status?.phase === "Pending" && storageClassNameOf(claim) === undefined
      ? [claim, withClass(claim)]
      : [withClass(claim)];
}

/** Returns the volume that a claim names, or else those that are reserved for it, or else all that satisfy it. */
function optionsOf(claim: Claim, free: readonly PersistentVolume[]): PersistentVolume[] {
  const { volumeName } = claim.spec ?? {};
  if (volumeName) {
    return free.filter((each) =>
      keyOf(each) === volumeName && (each.spec?.claimRef === undefined || isReservedFor(each, claim))
    );
  }
  const reserved = free.filter((each) => bestVolume(claim, [each], "later") !== undefined);
  return reserved.length > 0 ? reserved : free.filter((each) => bestVolume(claim, [each], null) !== undefined);
}

/** Sorts the unbound claims into the application's and the others. */
export function unboundClaimsOf(
  created: readonly Claim[],
  pending: readonly Claim[],
  given: readonly KubeObject[],
  pods: readonly ClusterPod[],
  needingNoPod: readonly Claim[],
): UnboundClaims {
  const names = new Set(given.map(nameOf));
  const mountedBy = (all: readonly ClusterPod[]) => new Set(all.flatMap(({ pod }) => claimKeysOf(pod)));
  const mounted = mountedBy(pods);
  const mountedByOwn = mountedBy(pods.filter(({ owner }) => names.has(ownerText(owner))));
  const { own = [], others = [] } = Object.groupBy(
    pending,
    (each) => names.has(nameOf(each)) || mountedByOwn.has(keyOf(each)) ? "own" : "others",
  );
  const active = mounted.union(new Set(needingNoPod.map(keyOf)));
  return {
    own: [...created, ...own],
    others: others.filter((each) => active.has(keyOf(each))),
    awaited: others.filter((each) => mounted.has(keyOf(each))),
  };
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
