/** The scheduler ignores that only one node can attach a disk, so a pod that has a node may wait there for good. */
import type { Deployment } from "../../api/gen/types.ts";
import { claimKeysOf } from "../../api/volume_binding.ts";
import { keyOf } from "../../client/cache.ts";
import { rolloutLimitsOf } from "../../controllers/core/rolling.ts";
import { type ClusterContents, type ClusterPod, isEnding } from "../model/contents.ts";
import type { CapacityScenario } from "../model/placement/scenario.ts";
import type { Simulation } from "../model/placement/simulation.ts";
import { type Remark, remarkOn } from "../model/remark.ts";
import { mayUse } from "../model/same_place.ts";
import { originalClassName } from "../model/volumes.ts";
import { type Attachment, Attachments, noProvisioner } from "../objects/attachment.ts";
import { nameOf, ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { Claims, type ClaimStorage } from "./claim_storage.ts";

interface Disk extends Pick<ClaimStorage, "claim" | "volume"> {
  readonly attachment: Attachment;
}

/**
 * Doubts the ReadWriteOnce claims that a pod of the application may need on a second node.
 * @param added the pods of the manifests, with those that take the place of an old pod
 * @param waiting the cluster's pods that the question concerns, and that have yet to start on their nodes
 */
export function sharedDiskRemarks(
  scenario: CapacityScenario,
  simulation: Simulation,
  added: readonly ClusterPod[],
  waiting: readonly ClusterPod[],
): Remark[] {
  const { contents, rollouts: { successors } } = scenario;
  const candidates = disksOf(contents).filter(({ attachment }) => attachment === "required");
  if (candidates.length === 0) return [];
  // The last pod of a workload stands for its template, and an added pod has the manifest's.
  const created = byClaim([...waiting.filter(({ from, isNew }) => from === null && !isNew), ...added]);
  const awaited = byClaim(waiting);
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
    const starting = own.filter(({ hook }) => hook !== "pre");
    // A pod may be both an added one and the successor of an old one.
    if (held.length === 0 && new Set(starting.map(({ pod }) => keyOf(pod))).size < 2) return false;
    const pods = [...samples.values()];
    const allowed = simulation.nodes.values().filter((node) => pods.some((pod) => mayUse(pod, volume, node)));
    return areSeveral([...held, ...allowed.map(keyOf).take(2)]);
  }
  function isSpread({ claim }: Disk): boolean {
    return areSeveral(placed.get(keyOf(claim))?.map((each) => nodeOf.get(each) ?? null));
  }

  // Pods that already run on several nodes show that the driver does not enforce the access mode.
  const disks = candidates.filter(({ claim }) => {
    const started = present.get(keyOf(claim))?.filter(({ pod }) => pod.status?.phase !== "Pending");
    return !areSeveral(started?.map(({ from }) => from));
  });
  const doubted = disks.filter((disk) =>
    created.has(keyOf(disk.claim))
      ? isSpread(disk) || mayStartElsewhere(disk)
      : awaited.has(keyOf(disk.claim)) && isSpread(disk)
  );
  return remarkOn("disk-may-be-held", doubted.map(({ claim }) => nameOf(claim)));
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

/** Returns the ReadWriteOnce claims. */
function disksOf({ objects }: ClusterContents): Disk[] {
  const attachments = new Attachments(objects);
  return new Claims(objects).all().flatMap(({ claim, volume, hasStandIn, storageClass }): Disk[] => {
    const { accessModes } = claim.spec ?? {};
    if (accessModes === undefined || accessModes.some((mode) => mode !== "ReadWriteOnce")) return [];
    if (volume !== undefined) return [{ claim, volume, attachment: attachments.ofVolume(volume) }];
    // Without a provisioner, nothing shows what kind of volume a claim is already bound to.
    if (hasStandIn && (storageClass?.provisioner ?? noProvisioner) === noProvisioner) {
      return [{ claim, volume, attachment: "required" }];
    }
    // A claim with neither a volume nor a class keeps its pods from being scheduled at all.
    if (storageClass === undefined) return [];
    const attachment = attachments.ofClass(originalClassName(storageClass), storageClass.provisioner);
    return [{ claim, volume, attachment }];
  });
}
