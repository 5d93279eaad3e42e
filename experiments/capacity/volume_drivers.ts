/** No storage driver runs in a simulation, so the answer names what it takes for granted about a real cluster's. */
import type { Node, PersistentVolume, Pod, Volume } from "../../api/gen/types.ts";
import { bindingRefusalOf, claimKeysOf, claimNameOf } from "../../api/volume_binding.ts";
import { keyOf } from "../../client/cache.ts";
import type { ClusterContents, ClusterPod } from "../model/contents.ts";
import type { Simulation } from "../model/placement/simulation.ts";
import { type Mention, type Remark, remarkOn } from "../model/remark.ts";
import { mayUse } from "../model/same_place.ts";
import { inlineDriversOf } from "../objects/csi_drivers.ts";
import { nameOf } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { Claims, type ClaimStorage, type MountingPod } from "./claim_storage.ts";
import { NodeDrivers } from "./node_drivers.ts";
import { unmountableRemarks } from "./unmountable_volumes.ts";

/** A kubelet makes these volumes by itself, from its node or from the API's objects. */
const sourcesWithoutStorage: readonly string[] = [
  "configMap",
  "downwardAPI",
  "emptyDir",
  "hostPath",
  "image",
  "projected",
  "secret",
];

/**
 * @param starting the pods that are added, or that have not started yet
 * @param moved the pods that get another node, and still name their old one
 */
export function volumeDriverRemarks(
  contents: ClusterContents,
  simulation: Simulation,
  starting: readonly ClusterPod[],
  moved: readonly ClusterPod[],
): Remark[] {
  const replacements = moved.map((each) => ({ ...each, pod: asNew(each.pod) }));
  const mounting = [...starting, ...replacements].filter(({ pod }) => pod.spec?.volumes?.some(needsStorage));
  if (mounting.length === 0) return [];
  const storage = new Claims(contents.objects);
  const withClaims = ({ pod, owner }: ClusterPod): MountingPod => ({ pod, owner, claims: storage.of(pod) });
  const pods = mounting.map(withClaims);
  const claims = [...new Set(pods.flatMap((each) => each.claims))];
  const inline = pods.filter(({ pod }) =>
    pod.spec?.volumes?.some((each) => needsStorage(each) && claimNameOf(pod, each) === undefined)
  );
  const assumed = [...claims.map(({ claim }) => nameOf(claim)), ...inline.map(({ owner }) => ownerText(owner))];
  return [
    // A pod that moves has run with its volumes, so a kubelet mounts them.
    ...unmountableRemarks(contents, starting.map(withClaims)),
    // If the input has no CSINode at all, the remark on the missing kinds says so for every volume.
    ...contents.listedKinds.has("CSINode") ? missingDriverRemarks(contents, simulation, pods) : [],
    // The pods of such a claim get no node, which decides the verdict.
    ...remarkOn("fits", "volume-not-bound", claims.flatMap(refusedBindingOf)),
    ...remarkOn("fits", "storage-assumed", new Set(assumed)),
    ...remarkOn("fits", "volumes-partly-known", lackingKindsOf(contents, mounting)),
  ];
}

function asNew(pod: Readonly<Pod>): Pod {
  const { uid: _uid, ...metadata } = pod.metadata ?? {};
  return { ...pod, metadata, spec: { containers: [], ...pod.spec, nodeName: "" } };
}

function needsStorage(volume: Readonly<Volume>): boolean {
  return Object.keys(volume).some((field) => field !== "name" && !sourcesWithoutStorage.includes(field));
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
      const mayGet = (volume?: PersistentVolume) => (node: Readonly<Node>) => counts(node) && mayUse(pod, volume, node);
      if (inlineDriversOf(pod).some((each) => drivers.nodesWithout(each).some(mayGet()))) yield ownerText(owner);
      yield* claims.filter((each) => drivers.isMissingOn(each, mayGet(each.volume))).map(({ claim }) => nameOf(claim));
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
  const hasInlineCsi = mounting.some(({ pod }) => pod.spec?.volumes?.some(({ csi }) => csi !== undefined));
  const mayNeedDriver = mounting.some((each) => hasClaim(each) || inlineDriversOf(each.pod).length > 0);
  return [
    ...hasInlineCsi ? ["CSIDriver"] : [],
    ...mayNeedDriver ? ["CSINode"] : [],
    ...mounting.some(hasClaim) ? ofClaims : [],
  ].filter((kind) => !listedKinds.has(kind));
}
