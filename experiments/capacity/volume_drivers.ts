/** No storage driver runs in a simulation, so the answer names what it takes for granted about a real cluster's. */
import type { Node } from "../../api/gen/types.ts";
import { bindingRefusalOf, claimKeysOf } from "../../api/volume_binding.ts";
import { keyOf } from "../../client/cache.ts";
import type { ClusterContents, ClusterPod } from "../model/contents.ts";
import type { Simulation } from "../model/placement/simulation.ts";
import { type Mention, type Remark, remarkOn } from "../model/remark.ts";
import { mayUse } from "../model/same_place.ts";
import { standInClass } from "../model/volumes.ts";
import { noProvisioner } from "../objects/attachment.ts";
import { inlineDriversOf } from "../objects/csi_drivers.ts";
import { nameOf } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { type ClaimStorage, storageOfClaims } from "./claim_storage.ts";
import { NodeDrivers } from "./node_drivers.ts";

interface MountingPod extends Pick<ClusterPod, "pod" | "owner"> {
  readonly claims: readonly ClaimStorage[];
}

/**
 * @param starting the pods that are added, or that were pending and get a node
 * @param moved the pods that get another node, and still name their old one
 */
export function volumeDriverRemarks(
  contents: ClusterContents,
  simulation: Simulation,
  starting: readonly ClusterPod[],
  moved: readonly ClusterPod[],
): Remark[] {
  const replacements = moved.map((each) => ({
    ...each,
    pod: { ...each.pod, spec: { containers: [], ...each.pod.spec, nodeName: "" } },
  }));
  const mounting = [...starting, ...replacements]
    .filter(({ pod }) => claimKeysOf(pod).length + inlineDriversOf(pod).length > 0);
  if (mounting.length === 0) return [];
  const storage = storageOfClaims(contents.objects);
  const pods = mounting.map(({ pod, owner }) => (
    { pod, owner, claims: claimKeysOf(pod).flatMap((key) => storage.get(key) ?? []) }
  ));
  const claims = [...new Set(pods.flatMap((each) => each.claims))];
  return [
    // If the input has no CSINode at all, the remark on the missing kinds says so for every volume.
    ...contents.listedKinds.has("CSINode") ? missingDriverRemarks(contents, simulation, pods) : [],
    // The pods of such a claim get no node, which decides the verdict.
    ...remarkOn("fits", "volume-not-bound", claims.flatMap(refusedBindingOf)),
    ...remarkOn("fits", "provisioning-assumed", claims.filter(isProvisioned).map(({ claim }) => nameOf(claim))),
    ...remarkOn("fits", "volumes-partly-known", lackingKindsOf(contents, mounting)),
  ];
}

/** The scheduler ignores a missing driver. A simulation shows only one placement, so any node that a pod may get counts. */
function missingDriverRemarks(
  { objects }: ClusterContents,
  simulation: Simulation,
  pods: readonly MountingPod[],
): Remark[] {
  const drivers = new NodeDrivers(objects, simulation);

  /** Yields the claims, and the workloads with an inline volume, whose pods may get such a node without the driver. */
  function* needingDriverOn(counts: (node: Readonly<Node>) => boolean): Generator<string> {
    for (const { pod, owner, claims } of pods) {
      const mayGetOneOf = (nodes: readonly Readonly<Node>[], storage?: ClaimStorage) =>
        nodes.some((node) => counts(node) && mayUse(pod, storage?.volume, node));
      if (inlineDriversOf(pod).some((each) => mayGetOneOf(drivers.nodesWithout(each)))) yield ownerText(owner);
      for (const each of claims) {
        if (drivers.nodesWithoutDriverOf(each).some((nodes) => mayGetOneOf(nodes, each))) yield nameOf(each.claim);
      }
    }
  }

  const hasCsiNode = (node: Readonly<Node>) => simulation.csiNodeOf(keyOf(node)) !== undefined;
  const unknown = pods.flatMap(({ claims }) => claims).filter((each) => drivers.isUnknown(each));
  const assumed = [...needingDriverOn((node) => !hasCsiNode(node)), ...unknown.map(({ claim }) => nameOf(claim))];
  return [
    ...remarkOn("unknown", "driver-may-be-missing", new Set(needingDriverOn(hasCsiNode))),
    ...remarkOn("fits", "driver-assumed", new Set(assumed)),
  ];
}

/** A claim of the stand-in class may be bound already, and has an assumption of its own. */
function isProvisioned({ volume, hasStandIn, storageClass }: ClaimStorage): boolean {
  const { provisioner = noProvisioner } = storageClass ?? {};
  return volume === undefined && !hasStandIn && provisioner !== noProvisioner &&
    provisioner !== standInClass.provisioner;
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
