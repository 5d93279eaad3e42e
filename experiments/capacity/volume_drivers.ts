/** No storage driver runs in a simulation, so the answer names what it takes for granted about a real cluster's. */
import type { Node, PersistentVolume, Volume } from "../../api/gen/types.ts";
import { bindingAnnotations, bindingRefusalOf, claimNameOf } from "../../api/volume_binding.ts";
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
  const mounts = ({ pod }: ClusterPod) => pod.spec?.volumes?.some(needsStorage);
  if (!starting.some(mounts) && !moved.some(mounts)) return [];
  const storage = new Claims(contents.objects);
  const started = starting.filter(mounts).map(({ pod, owner }) => ({ pod, owner, claims: storage.of(pod) }));
  const replacements = moved.filter(mounts).map(({ pod, owner }) => {
    const { kept, created } = storage.ofReplacement(pod);
    return {
      pod: { ...pod, spec: { containers: [], ...pod.spec, nodeName: "" } },
      owner,
      claims: [...kept, ...created],
      created,
    };
  });
  const pods: MountingPod[] = [...started, ...replacements];
  // A pod that moves has run with its other volumes, so a kubelet mounts those.
  const untried = [...started, ...replacements.map(({ owner, created }) => ({ pod: {}, owner, claims: created }))];
  const claims = [...new Set(pods.flatMap((each) => each.claims))];
  const inline = pods.filter(({ pod }) =>
    pod.spec?.volumes?.some((each) => needsStorage(each) && claimNameOf(pod, each) === undefined)
  );
  const assumed = [...claims.map(({ claim }) => nameOf(claim)), ...inline.map(({ owner }) => ownerText(owner))];
  return [
    ...unmountableRemarks(contents, untried),
    // If the input has no CSINode at all, the remark on the missing kinds says so for every volume.
    ...contents.listedKinds.has("CSINode") ? missingDriverRemarks(contents, simulation, pods) : [],
    // The pods of such a claim get no node, which decides the verdict.
    ...remarkOn("fits", "volume-not-bound", claims.flatMap(refusedBindingOf)),
    // The simulation holds a pod to its claim's selected node, but the finished volume may serve other nodes too.
    ...remarkOn(
      "unknown",
      "provisioning-unfinished",
      claims.filter(isBeingProvisioned).map(({ claim }) => nameOf(claim)),
    )
      .map((each): Remark => ({ ...each, doubtsRefusal: "of pods" })),
    ...remarkOn("fits", "storage-assumed", new Set(assumed)),
  ];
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

/** The scheduler has chosen a node for such a claim, and a dump does not show whether its provisioner is slow or stuck. */
function isBeingProvisioned({ claim: { metadata, spec } }: ClaimStorage): boolean {
  return !spec?.volumeName && metadata?.annotations?.[bindingAnnotations.selectedNode] !== undefined;
}

/** The scheduler says only that such a claim is unbound. */
function refusedBindingOf({ claim, volume }: ClaimStorage): Mention[] {
  const reason = volume === undefined || claim.status?.phase === "Bound" ? null : bindingRefusalOf(volume, claim);
  return reason === null ? [] : [{ object: nameOf(claim), reason }];
}
