/** No storage driver runs in a simulation, so the answer names what it takes for granted about a real cluster's. */
import type { CSINode, Node, PersistentVolume, Pod } from "../../api/gen/types.ts";
import { bindingRefusalOf, claimKeysOf, isAccessibleFromNode, storageClassNameOf } from "../../api/volume_binding.ts";
import { keyOf } from "../../client/cache.ts";
import type { ClusterContents, ClusterPod } from "../model/contents.ts";
import type { Simulation } from "../model/placement/simulation.ts";
import { type Mention, type Remark, remarkOn } from "../model/remark.ts";
import { mayUse } from "../model/same_place.ts";
import { byKey, originalClassName } from "../model/volumes.ts";
import { noProvisioner } from "../objects/attachment.ts";
import { driverOf, migratedDriverOf } from "../objects/csi_drivers.ts";
import { nameOf, ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { type ClaimStorage, storageOfClaims } from "./claim_storage.ts";

/** One claim of one pod, or one of its inline volumes that needs a CSI driver. */
interface Mount {
  readonly pod: Readonly<Pod>;
  /** The claim, or the workload that has the inline volume. */
  readonly name: string;
  /** Lists of the nodes that reach the volume, and whose CSINodes do not show its driver. */
  readonly nodesWithout: readonly (readonly Readonly<Node>[])[];
  readonly volume?: PersistentVolume | undefined;
}

/** @param moved the pods that get another node, and still name their old one */
export function volumeDriverRemarks(
  contents: ClusterContents,
  simulation: Simulation,
  added: readonly ClusterPod[],
  moved: readonly ClusterPod[],
): Remark[] {
  const replacements = moved.map((each) => ({
    ...each,
    pod: { ...each.pod, spec: { containers: [], ...each.pod.spec, nodeName: "" } },
  }));
  const pods = [...added, ...replacements]
    .filter(({ pod }) => claimKeysOf(pod).length + inlineDriversOf(pod).length > 0);
  if (pods.length === 0) return [];
  const storage = storageOfClaims(contents.objects);
  const claimsOf = (pod: Readonly<Pod>) => claimKeysOf(pod).flatMap((key) => storage.get(key) ?? []);
  const drivers = new NodeDrivers(contents, simulation);
  const mounts = pods.flatMap(({ pod, owner }): Mount[] => [
    ...claimsOf(pod).map((each) => (
      { pod, name: nameOf(each.claim), nodesWithout: drivers.nodesWithoutDriverOf(each), volume: each.volume }
    )),
    { pod, name: ownerText(owner), nodesWithout: inlineDriversOf(pod).map((each) => drivers.nodesWithout(each)) },
  ]);

  /** A simulation shows only one placement, so any node that a pod may get counts. */
  function mayGet(counts: (node: Readonly<Node>) => boolean): Set<string> {
    const found = mounts.filter(({ pod, volume, nodesWithout }) =>
      nodesWithout.some((nodes) => nodes.some((node) => counts(node) && mayUse(pod, volume, node)))
    );
    return new Set(found.map(({ name }) => name));
  }

  const claims = [...new Set(pods.flatMap(({ pod }) => claimsOf(pod)))];
  const hasCsiNode = (node: Readonly<Node>) => simulation.csiNodeOf(keyOf(node)) !== undefined;
  // If the input has no CSINode at all, the remark on the missing kinds says so for every volume.
  const unchecked = contents.listedKinds.has("CSINode") ? mayGet((node) => !hasCsiNode(node)) : [];
  return [
    // The scheduler ignores a missing driver.
    ...remarkOn("unknown", "driver-may-be-missing", mayGet(hasCsiNode)),
    ...remarkOn("fits", "driver-assumed", unchecked),
    // The pods of such a claim get no node, which decides the verdict.
    ...remarkOn("fits", "volume-not-bound", claims.flatMap(refusedBindingOf)),
    ...remarkOn("fits", "provisioning-assumed", claims.filter(isProvisioned).map(({ claim }) => nameOf(claim))),
    ...remarkOn("fits", "volumes-partly-known", lackingKindsOf(contents, pods)),
  ];
}

function inlineDriversOf({ spec }: Readonly<Pod>): string[] {
  return spec?.volumes?.flatMap((volume) => driverOf(volume) ?? []) ?? [];
}

function isProvisioned({ volume, hasStandIn, storageClass }: ClaimStorage): boolean {
  return volume === undefined && !hasStandIn && (storageClass?.provisioner ?? noProvisioner) !== noProvisioner;
}

/** The scheduler says only that such a claim is unbound. */
function refusedBindingOf({ claim, volume }: ClaimStorage): Mention[] {
  const reason = volume === undefined || claim.status?.phase === "Bound" ? null : bindingRefusalOf(volume, claim);
  return reason === null ? [] : [{ object: nameOf(claim), reason }];
}

/** The cluster's claims are missed only if one of its pods has one. */
function lackingKindsOf({ pods, listedKinds }: ClusterContents, mounting: readonly ClusterPod[]): string[] {
  const hasClaim = ({ pod }: ClusterPod) => claimKeysOf(pod).length > 0;
  const hasClaims = pods.some((each) => each.from !== null && hasClaim(each));
  const ofClaims = ["PersistentVolume", ...hasClaims ? ["PersistentVolumeClaim"] : []];
  return ["CSINode", ...mounting.some(hasClaim) ? ofClaims : []].filter((kind) => !listedKinds.has(kind));
}

/** Finds the nodes whose CSINodes do not show a driver. Many claims share a driver or a class, so each is read once. */
class NodeDrivers {
  readonly #drivers: ReadonlyMap<Readonly<Node>, readonly string[]>;
  readonly #registered: ReadonlySet<string>;
  readonly #freeVolumesByClass: ReadonlyMap<string | undefined, readonly PersistentVolume[]>;
  readonly #byDriver = new Map<string, Readonly<Node>[]>();
  readonly #byClass = new Map<string, Readonly<Node>[]>();

  constructor({ objects }: ClusterContents, simulation: Simulation) {
    const driversOf = (node: Readonly<Node>) =>
      simulation.csiNodeOf(keyOf(node))?.spec?.drivers?.map(({ name }) => name) ?? [];
    this.#drivers = new Map(simulation.nodes.values().map((node) => [node, driversOf(node)]));
    // The nodes that a question removes also show which provisioners are CSI drivers.
    this.#registered = new Set(
      ofKind<CSINode>(objects, "CSINode").flatMap(({ spec }) => spec?.drivers ?? []).map(({ name }) => name),
    );
    const volumes = byKey(ofKind<PersistentVolume>(objects, "PersistentVolume")).values();
    this.#freeVolumesByClass = Map.groupBy(
      volumes.filter(({ status }) => status?.phase !== "Bound"),
      storageClassNameOf,
    );
  }

  nodesWithout(driver: string | undefined): Readonly<Node>[] {
    if (driver === undefined) return [];
    return this.#byDriver.getOrInsertComputed(
      driver,
      () => [...this.#drivers].filter(([_node, drivers]) => !drivers.includes(driver)).map(([node]) => node),
    );
  }

  /** A claim without a volume may get a new one, or any free one of its class. */
  nodesWithoutDriverOf({ volume, hasStandIn, storageClass }: ClaimStorage): Readonly<Node>[][] {
    if (volume !== undefined) return [this.nodesWithout(driverOf(volume.spec))];
    if (storageClass === undefined) return [];
    const { provisioner } = storageClass;
    // Any other provisioner may be no CSI driver. `Provisioner` doubts those that are named like one.
    const driver = migratedDriverOf(provisioner) ?? (this.#registered.has(provisioner) ? provisioner : undefined);
    const name = originalClassName(storageClass);
    const ofFreeVolumes = hasStandIn ? [] : this.#byClass.getOrInsertComputed(name, () => this.#ofFreeVolumes(name));
    return [this.nodesWithout(driver), ofFreeVolumes];
  }

  #ofFreeVolumes(className: string): Readonly<Node>[] {
    const nodes = (this.#freeVolumesByClass.get(className) ?? []).flatMap((volume) =>
      this.nodesWithout(driverOf(volume.spec)).filter((node) => isAccessibleFromNode(volume, node))
    );
    return [...new Set(nodes)];
  }
}
