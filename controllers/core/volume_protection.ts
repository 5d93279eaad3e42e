import type { PersistentVolume, PersistentVolumeClaim, Pod } from "../../api/gen/types.ts";
import { asStrings, getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import { isControlledBy } from "../../api/pods.ts";
import {
  persistentVolumeClaims,
  persistentVolumes,
  type ResourceInfo,
  volumeAttributesClasses,
} from "../../api/resources.ts";
import { findCondition, setConditions } from "../../api/conditions.ts";
import { claimNameOf } from "../../api/volume_binding.ts";
import { type Decision, makeDecision, setFinalizer } from "./action.ts";

/** Blocks the deletion of a claim while a pod uses it. @param isUsed only matters once the claim is being deleted */
export function protectClaim(claim: Readonly<PersistentVolumeClaim>, isUsed: boolean): Decision {
  return protect(persistentVolumeClaims, claim, "kubernetes.io/pvc-protection", isUsed);
}

/**
 * Returns whether a pod of the claim's namespace keeps it from being deleted. An unscheduled pod does not, since it cannot
 * start with such a claim. A pod that is shut down lets go of its ephemeral claim, for which a foreground deletion waits.
 * @see kubernetes pkg/controller/volume/pvcprotection podUsesPVC
 */
export function holdsClaim(pod: Readonly<Pod>, { metadata }: Readonly<PersistentVolumeClaim>): boolean {
  if (!pod.spec?.nodeName) return false;
  const isShutDown = pod.metadata?.deletionGracePeriodSeconds === 0;
  return (pod.spec.volumes ?? []).some((volume) =>
    claimNameOf(pod, volume) === metadata?.name &&
    (volume.ephemeral === undefined || (!isShutDown && isControlledBy(metadata, pod.metadata?.uid)))
  );
}

/** Keeps a bound claim's Unused condition current (KEP-5541). @param isUsed whether an unfinished pod names the claim */
export function reportClaimUse(claim: Readonly<PersistentVolumeClaim>, isUsed: boolean, now: number): Decision {
  const condition = isUsed
    ? { type: "Unused", status: "False", reason: "PodUsingPVC", message: "A pod is currently referencing this PVC" }
    : {
      type: "Unused",
      status: "True",
      reason: "NoPodsUsingPVC",
      message: "No pods are currently referencing this PVC",
    };
  const isTracked = claim.status?.phase === "Bound" && claim.metadata?.deletionTimestamp === undefined;
  if (!isTracked || findCondition(claim, "Unused")?.status === condition.status) return makeDecision([]);
  const patch = { status: { conditions: setConditions(claim.status?.conditions, [condition], now) } };
  return makeDecision([{ kind: "patch", info: persistentVolumeClaims, object: claim, subresource: "status", patch }]);
}

export function protectVolume(volume: Readonly<PersistentVolume>): Decision {
  return protect(persistentVolumes, volume, "kubernetes.io/pv-protection", volume.status?.phase === "Bound");
}

export function protectAttributesClass(object: Readonly<KubeObject>, isUsed: boolean): Decision {
  return protect(volumeAttributesClasses, object, "kubernetes.io/vac-protection", isUsed);
}

/** Returns the desired, current and in-progress VolumeAttributesClasses of a volume or a claim. */
export function attributesClassesOf(object: Readonly<KubeObject>): string[] {
  return asStrings([
    getPath(object, "spec", "volumeAttributesClassName"),
    getPath(object, "status", "currentVolumeAttributesClassName"),
    getPath(object, "status", "modifyVolumeStatus", "targetVolumeAttributesClassName"),
  ]);
}

/** Adds the finalizer to older objects, which admission missed, and removes it from deleted, unused ones. */
function protect(info: ResourceInfo, object: Readonly<KubeObject>, finalizer: string, isUsed: boolean): Decision {
  const isNotTerminating = object.metadata?.deletionTimestamp === undefined;
  return makeDecision(!isNotTerminating && isUsed ? [] : setFinalizer(info, object, finalizer, isNotTerminating));
}
