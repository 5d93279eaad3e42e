/** The custom resources of snapshot.storage.k8s.io/v1. */
import type { ObjectReference } from "./gen/types.ts";
import type { KubeObject } from "./meta.ts";
import { defineResource, type ResourceInfo } from "./resources.ts";

export const snapshotGroup = "snapshot.storage.k8s.io";
export const defaultSnapshotClassAnnotation = "snapshot.storage.kubernetes.io/is-default-class";

/** Defines a snapshot resource, with the `type` that its CRD would produce. */
function define(kind: string, plural: string, more: Parameters<typeof defineResource>[4]): ResourceInfo {
  return { ...defineResource(snapshotGroup, "v1", kind, plural, more), type: `io.k8s.storage.snapshot.v1.${kind}` };
}

export const volumeSnapshots: ResourceInfo = define("VolumeSnapshot", "volumesnapshots", {
  shortNames: ["vs"],
  subresources: ["status"],
});
export const volumeSnapshotContents: ResourceInfo = define("VolumeSnapshotContent", "volumesnapshotcontents", {
  namespaced: false,
  shortNames: ["vsc", "vscs"],
  subresources: ["status"],
});
export const volumeSnapshotClasses: ResourceInfo = define("VolumeSnapshotClass", "volumesnapshotclasses", {
  namespaced: false,
  shortNames: ["vsclass", "vsclasses"],
});

interface Progress {
  readyToUse?: boolean;
  error?: { message?: string; time?: string };
}

export interface VolumeSnapshot extends KubeObject {
  spec: {
    source: { persistentVolumeClaimName?: string; volumeSnapshotContentName?: string };
    volumeSnapshotClassName?: string;
  };
  status?: Progress & { boundVolumeSnapshotContentName?: string; creationTime?: string; restoreSize?: string };
}

export interface VolumeSnapshotContent extends KubeObject {
  spec: {
    driver: string;
    deletionPolicy: string;
    source: { volumeHandle?: string; snapshotHandle?: string };
    sourceVolumeMode?: string;
    volumeSnapshotClassName?: string;
    volumeSnapshotRef: ObjectReference;
  };
  /** `creationTime` is in nanoseconds since 1970, `restoreSize` in bytes. */
  status?: Progress & { snapshotHandle?: string; creationTime?: number; restoreSize?: number };
}

export interface VolumeSnapshotClass extends KubeObject {
  driver: string;
  deletionPolicy: string;
  parameters?: Record<string, string>;
}
