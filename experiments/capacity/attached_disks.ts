/** Doubts the placements that depend on when a disk is detached, which no simulation does. */
import type { VolumeAttachment } from "../../api/gen/types.ts";
import { claimKeysOf } from "../../api/volume_binding.ts";
import type { ClusterContents, ClusterPod } from "../model/contents.ts";
import type { Simulation } from "../model/placement/simulation.ts";
import { type Remark, remarkOn } from "../model/remark.ts";
import { nameOf, ofKind } from "../objects/objects.ts";
import { ownerText } from "../objects/owners.ts";
import { Claims } from "./claim_storage.ts";

/** @param mounting the pods that have yet to mount their volumes */
export function attachedDiskRemarks(
  { objects, listedKinds }: ClusterContents,
  simulation: Simulation,
  mounting: readonly ClusterPod[],
): Remark[] {
  if (!listedKinds.has("VolumeAttachment")) return [];
  // The contents have only the attachments that no pod of their node uses.
  const attached = new Set(
    ofKind<VolumeAttachment>(objects, "VolumeAttachment").flatMap(({ spec }) =>
      spec?.source?.persistentVolumeName ?? []
    ),
  );
  const claims = new Claims(objects);
  const held = mounting.flatMap(({ pod }) => claims.of(pod))
    .filter(({ claim }) => attached.has(claim.spec?.volumeName ?? ""));
  // Kubernetes's scheduler still counts a victim's attachments, so it never preempts to get below a node's limit.
  const preempting = simulation.victims.filter(({ victim, by, node }) =>
    [victim, by].every(({ source }) => claimKeysOf(source.pod).length > 0) &&
    simulation.csiNodeOf(node)?.spec?.drivers?.some(({ allocatable }) => allocatable?.count !== undefined)
  );
  return [
    ...remarkOn("disk-still-attached", new Set(held.map(({ claim }) => nameOf(claim)))),
    ...remarkOn("preemption-keeps-disks", new Set(preempting.map(({ by }) => ownerText(by.source.owner)))),
  ];
}
