import type { PersistentVolume, PersistentVolumeClaim } from "../../api/gen/types.ts";
import { persistentVolumes } from "../../api/resources.ts";
import { bindingAnnotations } from "../../api/volume_binding.ts";
import { type Action, type Decision, eventsFor, makeDecision } from "./action.ts";

/** Derives a volume's phase. @param claim the one in `claimRef`, or null if it is confirmed not to exist */
export function reconcileVolume(
  volume: Readonly<PersistentVolume>,
  claim: Readonly<PersistentVolumeClaim> | null,
): Decision {
  const { claimRef } = volume.spec ?? {};
  if (claimRef === undefined || (claimRef.uid ?? "") === "") return makeDecision(toPhase(volume, "Available"));
  const isBoundClaim = claim !== null && claim.metadata?.uid === claimRef.uid;
  if (!isBoundClaim) return release(volume);
  const { volumeName = "" } = claim.spec ?? {};
  // The claim's sync will complete the binding.
  if (volumeName === "") return makeDecision([]);
  if (volumeName === volume.metadata?.name) return makeDecision(toPhase(volume, "Bound"));
  // The claim is bound to a different volume.
  const { annotations } = volume.metadata ?? {};
  const isDisposable = volume.spec?.persistentVolumeReclaimPolicy === "Delete";
  if (annotations?.[bindingAnnotations.provisionedBy] !== undefined && isDisposable) return release(volume);
  const byController = annotations?.[bindingAnnotations.byController] !== undefined;
  const patch = byController
    ? { metadata: { annotations: { [bindingAnnotations.byController]: null } }, spec: { claimRef: null } }
    : { spec: { claimRef: { uid: null, resourceVersion: null } } };
  return makeDecision([{ kind: "patch", info: persistentVolumes, object: volume, patch }]);
}

function release(volume: Readonly<PersistentVolume>): Decision {
  const { phase } = volume.status ?? {};
  if (phase !== "Released" && phase !== "Failed") return makeDecision(toPhase(volume, "Released"));
  const policy = volume.spec?.persistentVolumeReclaimPolicy;
  if (phase === "Failed" || policy === "Retain" || policy === undefined) return makeDecision([]);
  const provisionedBy = volume.metadata?.annotations?.[bindingAnnotations.provisionedBy];
  // The volume's provisioner deletes it.
  if (policy === "Delete" && (provisionedBy ?? volume.spec?.csi) !== undefined) return makeDecision([]);
  const [reason, message] = policy === "Delete"
    ? [
      "VolumeFailedDelete",
      `error getting deleter volume plugin for volume "${volume.metadata?.name}": no deletable volume plugin matched`,
    ]
    : ["VolumeFailedRecycle", "No recycler plugin found for the volume!"];
  return makeDecision([
    ...toPhase(volume, "Failed", message),
    { kind: "announce", event: eventsFor(persistentVolumes, volume)("Warning", reason, message) },
  ]);
}

function toPhase(object: Readonly<PersistentVolume>, phase: string, message?: string): Action[] {
  if (object.status?.phase === phase) return [];
  const patch = { status: { phase, message: message ?? null, reason: null } };
  return [{ kind: "patch", info: persistentVolumes, object, subresource: "status", patch, anyVersion: true }];
}
