import type { PersistentVolume, PersistentVolumeClaim } from "../../api/gen/types.ts";
import { asStrings, getPath } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import {
  persistentVolumeClaims,
  persistentVolumes,
  type ResourceInfo,
  volumeAttributesClasses,
} from "../../api/resources.ts";
import { type Decision, makeDecision, setFinalizer } from "./action.ts";

/** Blocks the deletion of a claim while a pod uses it. @param isUsed only matters once the claim is being deleted */
export function protectClaim(claim: Readonly<PersistentVolumeClaim>, isUsed: boolean): Decision {
  return protect(persistentVolumeClaims, claim, "kubernetes.io/pvc-protection", isUsed);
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
