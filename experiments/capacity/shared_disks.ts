/** The scheduler ignores that only one node can attach a disk, so a pod that has a node may wait there for good. */
import type {
  CSIDriver,
  Deployment,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  StorageClass,
} from "../../api/gen/types.ts";
import { claimKeysOf, isAccessibleFromNode, storageClassNameOf } from "../../api/volume_binding.ts";
import { keyOf } from "../../client/cache.ts";
import { rolloutLimitsOf } from "../../controllers/core/rolling.ts";
import { sharedProvisioners } from "../input/completion/storage.ts";
import { type ClusterContents, type ClusterPod, isEnding } from "../model/contents.ts";
import type { CapacityScenario } from "../model/placement/scenario.ts";
import type { Simulation } from "../model/placement/simulation.ts";
import { type Remark, remarkOn } from "../model/remark.ts";
import { isKeptOff } from "../model/same_place.ts";
import { byKey } from "../model/volumes.ts";
import { nameOf, ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";

interface Disk {
  readonly claim: PersistentVolumeClaim;
  readonly volume: PersistentVolume | undefined;
  /** Whether a node must attach the volume, which is when Kubernetes enforces its access mode. */
  readonly isAttached: boolean;
}

/** Doubts the ReadWriteOnce claims that an added pod may need on a second node, and names others that need one. */
export function sharedDiskRemarks(scenario: CapacityScenario, simulation: Simulation): Remark[] {
  const { contents, added, rollouts: { successors } } = scenario;
  const created = byClaim([...added, ...[...successors].map(([old, pod]) => ({ ...old, pod }))]);
  const present = byClaim(
    [...contents.pods, ...contents.replaced].filter((each) => each.from !== null && !isEnding(each)),
  );
  const nodeOf = new Map(
    simulation.pods.flatMap(({ source, node, hasFinished }) => hasFinished ? [] : [[source, node]]),
  );
  const placed = byClaim([...nodeOf.keys()]);
  const replaced = new Set([...contents.replaced, ...successors.keys()]);
  const overlapping = new Set(ofKind<Deployment>(contents.objects, "Deployment").filter(keepsOldPods).map(nameOf));

  /** A simulation shows only one placement, and not that of a rollout's extra pod, so any allowed node counts. */
  function mayStartElsewhere({ claim, volume }: Disk): boolean {
    const holders = present.get(keyOf(claim)) ?? [];
    const own = created.get(keyOf(claim)) ?? [];
    const samples = new Map(own.map(({ owner, pod }) => [ownerText(owner), pod]));
    // Only a workload's own replacements can wait for its old pod to end.
    const outlasts = (holder: ClusterPod) =>
      !replaced.has(holder) || samples.size > 1 || !samples.has(ownerText(holder.owner)) ||
      overlapping.has(ownerText(holder.owner));
    const held = holders.filter(outlasts).map(({ from }) => from);
    // A hook that runs first has ended before the other pods start.
    if (held.length === 0 && own.filter(({ hook }) => hook !== "pre").length < 2) return false;
    const pods = [...samples.values()];
    const allowed = simulation.nodes.values().filter((node) => pods.some((pod) => mayUse(pod, volume, node)));
    return volume === undefined
      ? simulation.provisioner.mayServeSeveral(claim, [...allowed])
      : areSeveral([...held, ...allowed.map(keyOf).take(2)]);
  }
  function isSpread({ claim }: Disk): boolean {
    return areSeveral(placed.get(keyOf(claim))?.map((each) => nodeOf.get(each) ?? null));
  }

  // Pods that already run on several nodes show that the driver does not enforce the access mode.
  const disks = disksOf(contents).filter(({ claim }) => {
    const started = present.get(keyOf(claim))?.filter(({ pod }) => pod.status?.phase !== "Pending");
    return !areSeveral(started?.map(({ from }) => from));
  });
  const { doubted = [], others = [] } = Object.groupBy(
    disks,
    (disk) =>
      disk.isAttached && created.has(keyOf(disk.claim)) && (isSpread(disk) || mayStartElsewhere(disk))
        ? "doubted"
        : "others",
  );
  return [
    ...remarkOn("unknown", "disk-may-be-held", doubted.map(({ claim }) => nameOf(claim))),
    ...remarkOn("fits", "disk-on-several-nodes", others.filter(isSpread).map(({ claim }) => nameOf(claim))),
  ];
}

function mayUse(pod: Readonly<Pod>, volume: PersistentVolume | undefined, node: Readonly<Node>): boolean {
  if (pod.spec?.nodeName) return pod.spec.nodeName === keyOf(node);
  return isAccessibleFromNode(volume ?? {}, node) && !isKeptOff(pod, node);
}

function byClaim(pods: readonly ClusterPod[]): Map<string, ClusterPod[]> {
  const users = new Map<string, ClusterPod[]>();
  for (const each of pods) for (const key of claimKeysOf(each.pod)) users.getOrInsert(key, []).push(each);
  return users;
}

function areSeveral(nodes: readonly (string | null)[] = []): boolean {
  return new Set(nodes.filter((node) => node !== null)).size > 1;
}

/** Returns whether a rollout keeps an old pod until a new one is ready. */
function keepsOldPods(deployment: Deployment): boolean {
  const { strategy, replicas = 1 } = deployment.spec ?? {};
  return strategy?.type !== "Recreate" && rolloutLimitsOf(deployment).unavailable < replicas;
}

function disksOf({ objects }: ClusterContents): Disk[] {
  const volumes = byKey(ofKind<PersistentVolume>(objects, "PersistentVolume"));
  const classes = byKey(ofKind<StorageClass>(objects, "StorageClass"));
  const drivers = byKey(ofKind<CSIDriver>(objects, "CSIDriver"));
  const claims = [...byKey(ofKind<PersistentVolumeClaim>(objects, "PersistentVolumeClaim")).values()];
  return claims.filter(({ spec }) => spec?.accessModes?.every((mode) => mode === "ReadWriteOnce")).map((claim) => {
    const volume = volumes.get(claim.spec?.volumeName ?? "");
    const { csi, hostPath, local, nfs } = volume?.spec ?? {};
    const driver = csi?.driver ?? classes.get(storageClassNameOf(claim) ?? "")?.provisioner ?? "";
    const isAttached = (hostPath ?? local ?? nfs) === undefined &&
      (drivers.get(driver)?.spec.attachRequired ?? !sharedProvisioners.test(driver));
    return { claim, volume, isAttached };
  });
}
