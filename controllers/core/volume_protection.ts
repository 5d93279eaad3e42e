import type { PersistentVolume, PersistentVolumeClaim } from "../../api/gen/types.ts";
import { dig, texts } from "../../api/json_value.ts";
import type { KubeObject } from "../../api/meta.ts";
import {
  persistentVolumeClaims,
  persistentVolumes,
  type ResourceInfo,
  volumeAttributesClasses,
} from "../../api/resources.ts";
import { decide, type Decision, setFinalizer } from "./action.ts";

/** A claim outlives its deletion for as long as a pod uses it. @param isUsed matters once it is deleted */
export function protectClaim(claim: Readonly<PersistentVolumeClaim>, isUsed: boolean): Decision {
  return protect(persistentVolumeClaims, claim, "kubernetes.io/pvc-protection", isUsed);
}

/** A volume outlives its deletion for as long as it is bound. */
export function protectVolume(volume: Readonly<PersistentVolume>): Decision {
  return protect(persistentVolumes, volume, "kubernetes.io/pv-protection", volume.status?.phase === "Bound");
}

/** A VolumeAttributesClass outlives its deletion for as long as a volume or a claim names it. */
export function protectAttributesClass(object: Readonly<KubeObject>, isUsed: boolean): Decision {
  return protect(volumeAttributesClasses, object, "kubernetes.io/vac-protection", isUsed);
}

/** The classes that a volume or a claim has, wants, or is on its way to. */
export function attributesClassesOf(object: Readonly<KubeObject>): string[] {
  return texts([
    dig(object, "spec", "volumeAttributesClassName"),
    dig(object, "status", "currentVolumeAttributesClassName"),
    dig(object, "status", "modifyVolumeStatus", "targetVolumeAttributesClassName"),
  ]);
}

/** Admission gives new ones their finalizer; older ones may lack it. */
function protect(info: ResourceInfo, object: Readonly<KubeObject>, finalizer: string, isUsed: boolean): Decision {
  const lives = object.metadata?.deletionTimestamp === undefined;
  return decide(!lives && isUsed ? [] : setFinalizer(info, object, finalizer, lives));
}
