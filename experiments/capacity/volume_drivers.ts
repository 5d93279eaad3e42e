/** No storage driver runs in a simulation, so the answer names what it takes for granted about a real cluster's. */
import type { CSIDriver, Node, PersistentVolume, Volume } from "../../api/gen/types.ts";
import { bindingRefusalOf, claimNameOf } from "../../api/volume_binding.ts";
import { deprecatedVolumeWarnings } from "../../api/warnings/pod_volumes.ts";
import { keyOf } from "../../client/cache.ts";
import type { ClusterContents, ClusterPod } from "../model/contents.ts";
import type { Simulation } from "../model/placement/simulation.ts";
import { type Mention, type Remark, remarkOn } from "../model/remark.ts";
import { mayUse } from "../model/same_place.ts";
import { byKey } from "../model/volumes.ts";
import { noProvisioner } from "../objects/attachment.ts";
import { inlineDriversOf, migratedDriverOf } from "../objects/csi_drivers.ts";
import { nameOf, ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { Claims, type ClaimStorage, type MountingPod } from "./claim_storage.ts";
import { NodeDrivers } from "./node_drivers.ts";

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
  const untried = [...started.flatMap(({ claims }) => claims), ...replacements.flatMap(({ created }) => created)];
  const drivers = byKey(ofKind<CSIDriver>(contents.objects, "CSIDriver"));
  const claims = [...new Set(pods.flatMap((each) => each.claims))];
  const inline = pods.filter(({ pod }) =>
    pod.spec?.volumes?.some((each) => needsStorage(each) && claimNameOf(pod, each) === undefined)
  );
  const assumed = [...claims.map(({ claim }) => nameOf(claim)), ...inline.map(({ owner }) => ownerText(owner))];
  return [
    ...remarkOn("volume-may-not-mount", untried.flatMap((each) => mountRefusalsOf(each, drivers))),
    // If the input has no CSINode at all, every node is taken to have every driver.
    ...contents.listedKinds.has("CSINode") ? missingDriverRemarks(contents, simulation, pods) : [],
    // The pods of such a claim get no node, which decides the verdict.
    ...remarkOn("volume-not-bound", claims.flatMap(refusedBindingOf)),
    ...remarkOn("storage-assumed", new Set(assumed)),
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
  return remarkOn("driver-may-be-missing", new Set(needingDriverOn(hasCsiNode)));
}

/** The API and the scheduler accept some volumes that no node can mount. @see kubernetes pkg/volume/csi/csi_mounter.go */
function mountRefusalsOf(
  { claim, volume, hasStandIn, storageClass }: ClaimStorage,
  drivers: ReadonlyMap<string, CSIDriver>,
): Mention[] {
  const { provisioner = noProvisioner } = volume === undefined && !hasStandIn && storageClass || {};
  // The in-tree provisioners are either replaced by a CSI driver or gone.
  const isRemoved = provisioner.startsWith("kubernetes.io/") && provisioner !== noProvisioner &&
    !migratedDriverOf(provisioner);
  const modes = drivers.get(volume?.spec?.csi?.driver ?? "")?.spec?.volumeLifecycleModes ?? ["Persistent"];
  return [
    ...deprecatedVolumeWarnings(volume?.spec ?? {}, "volume"),
    ...isRemoved ? [`newer versions of Kubernetes lack the provisioner ${provisioner}`] : [],
    ...modes.includes("Persistent") ? [] : ["its CSIDriver lacks the volume lifecycle mode Persistent"],
  ].map((reason) => ({ object: nameOf(claim), reason }));
}

/** The scheduler says only that such a claim is unbound. */
function refusedBindingOf({ claim, volume }: ClaimStorage): Mention[] {
  const reason = volume === undefined || claim.status?.phase === "Bound" ? null : bindingRefusalOf(volume, claim);
  return reason === null ? [] : [{ object: nameOf(claim), reason }];
}
