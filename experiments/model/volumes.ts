/** Supplies the claims and volumes that a dump lacks, and leaves new claims as the volume controller does. */
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from "../../api/gen/types.ts";
import type { Labels } from "../../api/labels.ts";
import type { KubeObject } from "../../api/meta.ts";
import {
  bestVolume,
  bindingRefusalOf,
  claimKeysOf,
  isDefaultClass,
  storageClassNameOf,
  waitsForConsumer,
} from "../../api/volume_binding.ts";
import { omitUndefined } from "../../base/objects.ts";
import { keyOf, splitKey } from "../../client/cache.ts";
import { nodeAffinityFor } from "../../controllers/core/storage/topology.ts";
import { labelOf } from "../../scheduler/core/node_info.ts";
import type { Assumption } from "../input/mod.ts";
import { assumption } from "../objects/assumption.ts";
import { noProvisioner } from "../objects/attachment.ts";
import { ofKind } from "../objects/objects.ts";
import { zoneLabel } from "../objects/shapes.ts";

type Claim = Readonly<PersistentVolumeClaim>;

export interface KnownObjects {
  /** The objects other than nodes and pods, with the stand-ins for those that the input lacks. */
  readonly objects: readonly KubeObject[];
  /** The kinds of which the input has an object, or which were listed and have none. */
  readonly listedKinds: ReadonlySet<string>;
}

export interface StandIns {
  readonly objects: readonly KubeObject[];
  readonly assumptions: readonly Assumption[];
}

/** The class of the claims whose own is unknown, or binds at once. Its volumes are made in the zone of their first pod. */
export const standInClass: StorageClass = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "sauropod-stand-in" },
  provisioner: "sauropod.dev/stand-in",
  volumeBindingMode: "WaitForFirstConsumer",
};

/** Indexes objects of one kind. Of two with the same key the later one wins, as a stand-in must. */
export function byKey<T extends KubeObject>(objects: readonly T[]): Map<string, T> {
  return new Map(objects.map((each) => [keyOf(each), each]));
}

/** A class that binds at once is replaced by one that waits for the first pod, whose name has this suffix. */
const waitingSuffix = ".stand-in";

export function originalClassName(storageClass: Readonly<StorageClass>): string {
  const name = keyOf(storageClass);
  return name.endsWith(waitingSuffix) ? name.slice(0, -waitingSuffix.length) : name;
}

export function isShared({ spec }: Claim | Readonly<PersistentVolume>): boolean {
  return spec?.accessModes?.some((mode) => mode.endsWith("Many")) ?? false;
}

/** Returns a claim and a volume, bound to each other. */
export function bound(claim: Claim, volume: Readonly<PersistentVolume>): KubeObject[] {
  const claimRef = { kind: "PersistentVolumeClaim", ...splitKey(keyOf(claim)) };
  const status = { phase: "Bound" };
  const boundClaim = { ...claim, spec: { ...claim.spec, volumeName: volume.metadata?.name ?? "" }, status };
  const boundVolume = { ...volume, spec: { ...volume.spec, claimRef }, status };
  return [boundClaim, boundVolume];
}

export function newVolume(claim: Claim, topology: Labels, driver: string): PersistentVolume {
  const name = claim.spec?.volumeName || `pv-${keyOf(claim).replace("/", ".")}`;
  const spec = { csi: { driver, volumeHandle: name }, ...nodeAffinityFor([topology]) };
  return { apiVersion: "v1", kind: "PersistentVolume", metadata: { name }, spec };
}

/** Returns whether a volume takes the place of one that the dump lacks. */
export function isStandIn({ spec }: Readonly<PersistentVolume>): boolean {
  return spec?.csi?.driver === standInClass.provisioner;
}

function ofClass(claim: Claim, storageClass: Readonly<StorageClass>): Claim {
  const { volumeName: _volumeName, ...spec } = claim.spec ?? {};
  // The claim's owners decide whether an upgrade deletes it.
  const metadata = {
    ...splitKey(keyOf(claim)),
    ...omitUndefined({ ownerReferences: claim.metadata?.ownerReferences }),
  };
  return { ...claim, metadata, spec: { ...spec, storageClassName: storageClass.metadata?.name ?? "" }, status: {} };
}

/** No provisioner serves a claim whose class is empty, so a dump with volumes shows all that such a claim can get. */
function takesOnlyListedVolumes(claim: Claim, listedKinds: ReadonlySet<string>): boolean {
  return storageClassNameOf(claim) === "" && listedKinds.has("PersistentVolume");
}

/** Returns the claims, volumes and classes that a dump of only some kinds lacks for its pods. */
export function standInsForStorage(
  pods: readonly Pod[],
  nodes: readonly Node[],
  given: readonly KubeObject[],
  listedKinds: ReadonlySet<string>,
): StandIns {
  const claims = byKey(ofKind<PersistentVolumeClaim>(given, "PersistentVolumeClaim"));
  const volumes = byKey(ofKind<PersistentVolume>(given, "PersistentVolume"));
  const nodesByName = byKey(nodes);
  const users = new Map<string, Node[]>([...claims.keys()].map((key) => [key, []]));
  for (const pod of pods) {
    const node = nodesByName.get(pod.spec?.nodeName ?? "");
    for (const key of claimKeysOf(pod)) users.getOrInsert(key, []).push(...node ? [node] : []);
  }
  // The controller makes a new volume available within moments.
  const fresh = [...volumes.values()].filter(({ status }) => status?.phase === "Pending")
    .map((each): PersistentVolume => ({ ...each, status: { phase: "Available" } }));
  const objects: KubeObject[] = [standInClass, ...fresh];
  const named = new Set(claims.values().map(({ spec }) => spec?.volumeName));
  // Bound volumes are offered too, because `bestVolume` gives such a volume only to the claim in its `claimRef`.
  const boundVolumes = volumes.values().filter(({ status }) => status?.phase === "Bound");
  const unnamed = [...freeVolumesOf([...given, ...fresh]), ...boundVolumes].filter((each) => !named.has(keyOf(each)));
  const taken = new Set<Readonly<PersistentVolume>>();
  const withClass = classDefaulterOf(given);
  const assumptions: Assumption[] = [];

  const keepsClass = (claim: Claim) => listedKinds.has("StorageClass") || takesOnlyListedVolumes(claim, listedKinds);

  /** A hand-written claim may name no volume although a pod runs with it, and has then taken one that satisfies it. */
  function takeVolume(claim: Claim, node: Node): PersistentVolume | undefined {
    const offered = unnamed.filter((each) => !taken.has(each));
    const volume = bestVolume(claim, offered, node) ?? bestVolume(withClass(claim), offered, node);
    if (volume === undefined) return undefined;
    taken.add(volume);
    const assumed = `A pod runs with the claim, so it is taken to have the volume ${keyOf(volume)}.`;
    assumptions.push(assumption("stand-in", claim, "", assumed));
    return volume;
  }

  for (const [key, [node, ...others]] of users) {
    const known = claims.get(key);
    // If the dump has claims, one that a pending pod lacks is the reason why it is pending.
    if (known === undefined && node === undefined && listedKinds.has("PersistentVolumeClaim")) continue;
    const claim: Claim = known ?? { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: splitKey(key) };
    if (claim.status?.phase === "Lost") continue;
    const volumeName = claim.spec?.volumeName;
    const volume = volumeName ? volumes.get(volumeName) : known && node && takeVolume(known, node);
    // A hand-written claim is Pending by default, so a pod that runs with it shows better that it is bound.
    const isWaiting = claim.status?.phase === "Pending" && node === undefined;
    if (volume !== undefined) {
      if (!isWaiting || bindingRefusalOf(volume, claim) === null) objects.push(...bound(claim, volume));
      continue;
    }
    if (isWaiting && claim.spec?.volumeName && listedKinds.has("PersistentVolume")) continue;
    if (node === undefined && known !== undefined && !volumeName && keepsClass(claim)) continue;
    const neededToBind = node === undefined ? "its class" : "a free volume for it";
    const lacks = `The input lacks ${known === undefined ? "the claim" : volumeName ? "its volume" : neededToBind}`;
    if (node === undefined) {
      objects.push(ofClass(claim, standInClass));
      assumptions.push(
        assumption("stand-in", claim, "", `${lacks}, so its volume is taken to be in the zone of its first pod.`),
      );
      continue;
    }
    const zone = labelOf(node, zoneLabel);
    const isZonal = zone !== undefined && !isShared(claim) && others.every((each) => labelOf(each, zoneLabel) === zone);
    objects.push(...bound(claim, newVolume(claim, isZonal ? { [zoneLabel]: zone } : {}, standInClass.provisioner)));
    const place = isZonal ? `in ${zone}, where its pod runs` : "accessible from every node";
    assumptions.push(assumption("stand-in", claim, "", `${lacks}, so the volume is taken to be ${place}.`));
  }
  return { objects, assumptions };
}

/** Returns a function that gives a claim without a class the one that it has in the cluster, or else the default one. */
export function classDefaulterOf(objects: readonly KubeObject[]): (claim: Claim, present?: string) => Claim {
  const [defaultClass] = ofKind<StorageClass>(objects, "StorageClass")
    .filter(isDefaultClass)
    // The newest wins, and a class of the manifests has no time yet.
    .sort((a, b) => (b.metadata?.creationTimestamp ?? "9").localeCompare(a.metadata?.creationTimestamp ?? "9"));
  return (claim, present) => {
    const storageClassName = storageClassNameOf(claim) ?? present ?? defaultClass?.metadata?.name ?? "";
    return { ...claim, apiVersion: "v1", kind: "PersistentVolumeClaim", spec: { ...claim.spec, storageClassName } };
  };
}

/** Returns the volumes that are not bound. One without a status, such as a new one, is available. */
export function freeVolumesOf(objects: readonly KubeObject[]): PersistentVolume[] {
  return [...byKey(ofKind<PersistentVolume>(objects, "PersistentVolume")).values()]
    .filter(({ status }) => status?.phase !== "Bound")
    .map((volume) => ({ ...volume, status: { phase: "Available", ...volume.status } }));
}

/** Returns new claims as admission and the volume controller leave them before the scheduler sees their pods. */
export function createClaims(
  claims: readonly Claim[],
  { objects, listedKinds }: KnownObjects,
): StandIns {
  const classes = ofKind<StorageClass>(objects, "StorageClass").filter((each) => each !== standInClass);
  const withClass = classDefaulterOf(objects);
  const free = new Set(freeVolumesOf(objects));
  const present = byKey(ofKind(objects, "PersistentVolumeClaim"));
  const created: KubeObject[] = [];
  const assumptions: Assumption[] = [];
  const knowsClasses = classes.length > 0 || listedKinds.has("StorageClass");

  /** Returns a claim with the class that it has when the volume controller looks for its volume. */
  function withEffectiveClass(given: Claim): Claim {
    if (storageClassNameOf(given) !== undefined) return withClass(given);
    const { volumeName } = given.spec ?? {};
    // The controller offers the volumes without a class to a waiting claim before it gives it a new default class.
    const isWaiting = present.has(keyOf(given)) && given.status?.phase === "Pending";
    if (isWaiting && (volumeName || bestVolume(given, free, null) !== undefined)) return given;
    const named = knowsClasses ? undefined : free.values().find((each) => keyOf(each) === volumeName);
    if (named === undefined) return withClass(given);
    const assumed = "The input has no StorageClass, so the default class is taken to be that of the claim's volume.";
    assumptions.push(assumption("stand-in", given, "spec.storageClassName", assumed));
    return withClass(given, storageClassNameOf(named));
  }

  for (const given of claims) {
    const claim = withEffectiveClass(given);
    const name = storageClassNameOf(claim);
    const storageClass = classes.find(({ metadata }) => metadata?.name === name);
    const volumeName = claim.spec?.volumeName;
    const volume = volumeName
      ? free.values().find((each) => keyOf(each) === volumeName && bindingRefusalOf(each, claim) === null)
      : bestVolume(claim, free, waitsForConsumer(storageClass) ? "later" : null);
    const isProvisioned = (storageClass?.provisioner ?? noProvisioner) !== noProvisioner;
    if (volume !== undefined) {
      for (const each of free) if (each === volume) free.delete(each);
      created.push(...bound(claim, volume));
    } else if (volumeName || takesOnlyListedVolumes(given, listedKinds)) {
      created.push(claim);
    } else if (storageClass !== undefined && isProvisioned && !waitsForConsumer(storageClass)) {
      const waiting = {
        ...storageClass,
        metadata: { name: `${name}${waitingSuffix}` },
        volumeBindingMode: "WaitForFirstConsumer",
      };
      created.push(waiting, ofClass(claim, waiting));
      const assumed = `The driver of ${name} chooses a zone before the pod is scheduled. It is taken to suit the pod.`;
      assumptions.push(assumption("stand-in", claim, "spec.storageClassName", assumed));
    } else if (storageClass === undefined && !knowsClasses) {
      created.push(ofClass(claim, standInClass));
      assumptions.push(
        assumption("stand-in", claim, "", "The input has no StorageClass, so a volume is made in the zone of its pod."),
      );
    } else created.push(claim);
  }
  return { objects: created, assumptions };
}
