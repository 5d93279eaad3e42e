/** Stands in for the storage drivers: it provisions volumes, and supplies those that a dump lacks. */
import type { Node, PersistentVolume, PersistentVolumeClaim, Pod, StorageClass } from "../../../api/gen/types.ts";
import type { Labels } from "../../../api/labels.ts";
import type { KubeObject } from "../../../api/meta.ts";
import {
  bestVolume,
  claimKeysOf,
  defaultClassAnnotations,
  localProvisioner,
  storageClassNameOf,
  waitsForConsumer,
  zonalParameter,
} from "../../../api/volume_binding.ts";
import { keyOf, splitKey } from "../../../client/cache.ts";
import { nodeAffinityFor } from "../../../controllers/core/storage/topology.ts";
import { labelOf, type PodInfo } from "../../../scheduler/core/node_info.ts";
import { matchVolumes, type VolumeSources } from "../../../scheduler/core/volumes.ts";
import type { Assumption } from "../../engine/input/mod.ts";
import { assumption, ofKind } from "../../engine/input/objects.ts";
import { zoneLabel } from "../input/shapes.ts";
import type { StaticListers } from "../static_listers.ts";

type Claim = Readonly<PersistentVolumeClaim>;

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

function isShared({ spec }: Claim): boolean {
  return spec?.accessModes?.some((mode) => mode.endsWith("Many")) ?? false;
}

function labelsNamed(node: Readonly<Node>, keys: readonly string[]): Labels {
  return Object.fromEntries(Object.entries(node.metadata?.labels ?? {}).filter(([key]) => keys.includes(key)));
}

/** Returns a claim and a volume, bound to each other. */
function bound(claim: Claim, volume: Readonly<PersistentVolume>): KubeObject[] {
  const claimRef = { kind: "PersistentVolumeClaim", ...splitKey(keyOf(claim)) };
  const status = { phase: "Bound" };
  const boundClaim = { ...claim, spec: { ...claim.spec, volumeName: volume.metadata?.name ?? "" }, status };
  const boundVolume = { ...volume, spec: { ...volume.spec, claimRef }, status };
  return [boundClaim, boundVolume];
}

function newVolume(claim: Claim, topology: Labels, driver: string): PersistentVolume {
  const name = claim.spec?.volumeName || `pv-${keyOf(claim).replace("/", ".")}`;
  const spec = { csi: { driver, volumeHandle: name }, ...nodeAffinityFor([topology]) };
  return { apiVersion: "v1", kind: "PersistentVolume", metadata: { name }, spec };
}

function ofClass(claim: Claim, storageClass: Readonly<StorageClass>): Claim {
  const { volumeName: _volumeName, ...spec } = claim.spec ?? {};
  const metadata = { ...splitKey(keyOf(claim)) };
  return { ...claim, metadata, spec: { ...spec, storageClassName: storageClass.metadata?.name ?? "" }, status: {} };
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
  const objects: KubeObject[] = [standInClass];
  const assumptions: Assumption[] = [];
  for (const [key, [node, ...others]] of users) {
    const known = claims.get(key);
    // If the dump has claims, one that a pending pod lacks is the reason why it is pending.
    if (known === undefined && node === undefined && claims.size > 0) continue;
    const claim: Claim = known ?? { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: splitKey(key) };
    const volume = volumes.get(claim.spec?.volumeName ?? "");
    if (volume !== undefined) {
      // Files that are written by hand have no status.
      if (claim.status?.phase !== "Lost") objects.push(...bound(claim, volume));
      continue;
    }
    if (node === undefined && known !== undefined && !claim.spec?.volumeName && listedKinds.has("StorageClass")) {
      continue;
    }
    const lacks = `The input lacks ${
      known === undefined ? "the claim" : claim.spec?.volumeName ? "its volume" : "its class"
    }`;
    if (node === undefined) {
      objects.push(ofClass(claim, standInClass));
      assumptions.push(assumption(claim, "", `${lacks}, so its volume is taken to be in the zone of its first pod.`));
      continue;
    }
    const zone = labelOf(node, zoneLabel);
    const isZonal = zone !== undefined && !isShared(claim) && others.every((each) => labelOf(each, zoneLabel) === zone);
    objects.push(...bound(claim, newVolume(claim, isZonal ? { [zoneLabel]: zone } : {}, standInClass.provisioner)));
    const place = isZonal ? `in ${zone}, where its pod runs` : "accessible from every node";
    assumptions.push(assumption(claim, "", `${lacks}, so the volume is taken to be ${place}.`));
  }
  return { objects, assumptions };
}

/** Returns new claims as admission and the volume controller leave them before the scheduler sees their pods. */
export function createClaims(
  claims: readonly Claim[],
  objects: readonly KubeObject[],
  listedKinds: ReadonlySet<string> = new Set(),
): StandIns {
  const classes = ofKind<StorageClass>(objects, "StorageClass").filter((each) => each !== standInClass);
  const defaultClass = classes
    .filter(({ metadata }) => defaultClassAnnotations.some((mark) => metadata?.annotations?.[mark] === "true"))
    .sort((a, b) => (b.metadata?.creationTimestamp ?? "").localeCompare(a.metadata?.creationTimestamp ?? ""))[0];
  const free = new Set(
    ofKind<PersistentVolume>(objects, "PersistentVolume").filter(({ status }) => status?.phase !== "Bound")
      .map((volume) => ({ ...volume, status: { phase: "Available", ...volume.status } })),
  );
  const created: KubeObject[] = [];
  const assumptions: Assumption[] = [];
  for (const given of claims) {
    const name = storageClassNameOf(given) ?? defaultClass?.metadata?.name;
    const storageClass = classes.find(({ metadata }) => metadata?.name === name);
    const claim = {
      ...given,
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      spec: { ...given.spec, storageClassName: name ?? "" },
    };
    const volume = claim.spec.volumeName
      ? free.values().find((each) => keyOf(each) === claim.spec.volumeName)
      : bestVolume(claim, free, waitsForConsumer(storageClass) ? "later" : null);
    const isProvisioned = storageClass?.provisioner.startsWith("kubernetes.io/no-provisioner") === false;
    if (volume !== undefined) {
      for (const each of free) if (each === volume) free.delete(each);
      created.push(...bound(claim, volume));
    } else if (claim.spec.volumeName) {
      created.push(claim);
    } else if (storageClass !== undefined && isProvisioned && !waitsForConsumer(storageClass)) {
      const waiting = {
        ...storageClass,
        metadata: { name: `${name}.stand-in` },
        volumeBindingMode: "WaitForFirstConsumer",
      };
      created.push(waiting, ofClass(claim, waiting));
      const assumed = `The driver of ${name} chooses a zone before the pod is scheduled. It is taken to suit the pod.`;
      assumptions.push(assumption(claim, "spec.storageClassName", assumed));
    } else if (storageClass === undefined && classes.length === 0 && !listedKinds.has("StorageClass")) {
      created.push(ofClass(claim, standInClass));
      assumptions.push(
        assumption(claim, "", "The input has no StorageClass, so a volume is made in the zone of its pod."),
      );
    } else created.push(claim);
  }
  return { objects: created, assumptions };
}

/** Binds the claims that waited for a pod which the scheduler has just placed. */
export function bindClaims({ volumes }: PodInfo, node: Readonly<Node>, { listers, set }: StaticListers): void {
  if (volumes === null) return;
  for (const [{ claim, storageClass }, free] of matchVolumes(volumes, node)) {
    const topology = () => labelsNamed(node, topologyKeysOf(claim, storageClass, node, listers.storage));
    bound(claim, free ?? newVolume(claim, topology(), storageClass.provisioner)).forEach(set);
  }
}

/** Returns the labels in which a node must equal this one to use a new volume. */
function topologyKeysOf(
  claim: Claim,
  { metadata, provisioner, parameters }: Readonly<StorageClass>,
  node: Readonly<Node>,
  { csiNodes, volumes }: VolumeSources,
): readonly string[] {
  if (provisioner === localProvisioner) return parameters?.[zonalParameter] === "true" ? [zoneLabel] : [];
  const driver = csiNodes.get(keyOf(node))?.spec?.drivers?.find(({ name }) => name === provisioner);
  if (driver !== undefined) return driver.topologyKeys ?? [];
  const sibling = volumes.list().find((each) => storageClassNameOf(each) === metadata?.name);
  if (sibling === undefined) return isShared(claim) ? [] : [zoneLabel];
  return sibling.spec?.nodeAffinity?.required?.nodeSelectorTerms[0]?.matchExpressions?.map(({ key }) => key) ?? [];
}
