import type { PersistentVolume, PersistentVolumeClaim } from "../../../api/gen/types.ts";
import { asRecord, equalJson } from "../../../api/json_value.ts";
import { hasFinalizer, isBeingDeleted } from "../../../api/meta.ts";
import { apiVersionOf } from "../../../api/resources.ts";
import {
  defaultSnapshotClassAnnotation,
  type VolumeSnapshot,
  type VolumeSnapshotClass,
  type VolumeSnapshotContent,
  volumeSnapshotContents as contents,
  volumeSnapshots as snapshots,
} from "../../../api/snapshots.ts";
import { formatTime } from "../../../api/time.ts";
import { type Action, setFinalizer } from "../action.ts";
import { annotate, areBound, csiSourceOf, eventAction, finalizers, formatSize, patchStatus } from "./objects.ts";
import {
  resolveSecretReference,
  secretAnnotationPrefixes,
  secretAnnotations,
  type TemplateValues,
} from "./parameters.ts";

/** VolumeSnapshotContent annotations that coordinate the snapshot controller and the code that calls the driver. */
export const contentAnnotations = {
  released: "snapshot.storage.kubernetes.io/volumesnapshot-being-deleted",
  /** CreateSnapshot was called, and its result is not recorded yet. */
  asked: "snapshot.storage.kubernetes.io/volumesnapshot-being-created",
} as const;

export interface SnapshotView {
  readonly snapshot: Readonly<VolumeSnapshot>;
  readonly content: Readonly<VolumeSnapshotContent> | undefined;
  readonly claim: Readonly<PersistentVolumeClaim> | undefined;
  readonly volume: Readonly<PersistentVolume> | undefined;
  readonly classes: readonly Readonly<VolumeSnapshotClass>[];
  /** A volume is being restored from the snapshot. */
  readonly isRead: boolean;
  readonly now: number;
}

export function contentNameOf({ metadata, spec }: Readonly<VolumeSnapshot>): string {
  return spec.source.volumeSnapshotContentName ?? `snapcontent-${metadata?.uid}`;
}

export function snapshotTemplateValues(contentName: string, { namespace = "", name = "" }): TemplateValues {
  return {
    anywhere: { "volumesnapshotcontent.name": contentName, "volumesnapshot.namespace": namespace },
    inName: { "volumesnapshot.name": name },
  };
}

/**
 * Returns whether a snapshot's source claim must stay. Until the snapshot is ready, its driver is polled with the
 * source volume's handle. @see isPVCBeingUsed in kubernetes-csi/external-snapshotter
 */
export function needsSource(
  snapshot: Readonly<VolumeSnapshot>,
  content: Readonly<VolumeSnapshotContent> | undefined,
): boolean {
  if (!hasFinalizer(snapshot, finalizers.snapshot)) return false;
  return snapshot.status?.creationTime === undefined || (content !== undefined && content.status?.readyToUse !== true);
}

/** Binds a snapshot to its dynamic or pre-provisioned content, and copies the content's status to it. */
export function reconcileSnapshot(view: SnapshotView): Action[] {
  const { snapshot, content } = view;
  if (isBeingDeleted(snapshot)) return release(view);
  if (content === undefined) {
    // Never retake a snapshot whose content is missing, because it would hold newer data under the old name.
    const named = snapshot.spec.source.volumeSnapshotContentName ?? snapshot.status?.boundVolumeSnapshotContentName;
    return named === undefined
      ? takeSnapshot(view)
      : fail(view, "SnapshotContentMissing", "VolumeSnapshotContent is missing");
  }
  const { namespace, name, uid } = snapshot.metadata ?? {};
  const owner = content.spec.volumeSnapshotRef;
  if (owner.namespace !== namespace || owner.name !== name || (owner.uid || uid) !== uid) {
    return fail(
      view,
      "SnapshotContentMisbound",
      `VolumeSnapshotContent [${content.metadata?.name}] is bound to a different snapshot`,
    );
  }
  if (!hasFinalizer(snapshot, finalizers.snapshot)) return setFinalizer(snapshots, snapshot, finalizers.snapshot, true);
  if (!owner.uid) {
    return [{ kind: "patch", info: contents, object: content, patch: { spec: { volumeSnapshotRef: { uid } } } }];
  }
  return [
    ...isBeingDeleted(content) ? [] : setFinalizer(contents, content, finalizers.content, true),
    ...mirror(snapshot, content),
  ];
}

function takeSnapshot(view: SnapshotView): Action[] {
  const { snapshot, claim, volume } = view;
  const { namespace = "", name = "", uid = "" } = snapshot.metadata ?? {};
  const refuse = (why: string) =>
    fail(view, "SnapshotContentCreationFailed", `Failed to create snapshot content with error ${why}`);
  const claimName = `persistentvolumeclaim "${snapshot.spec.source.persistentVolumeClaimName}"`;
  if (claim === undefined) return refuse(`${claimName} not found`);
  if (!areBound(claim, volume)) return refuse(`${claimName} is not bound`);
  if (isBeingDeleted(claim) && !hasFinalizer(claim, finalizers.source)) return refuse(`${claimName} is being deleted`);
  const source = csiSourceOf(volume);
  if (source === undefined) {
    return refuse(`cannot find CSI PersistentVolumeSource for volume ${volume?.metadata?.name}`);
  }
  const chosen = classFor(view, source.driver);
  if (typeof chosen === "string") return fail(view, "GetSnapshotClassFailed", chosen);
  const volumeSnapshotClassName = chosen.metadata?.name ?? "";
  if (snapshot.spec.volumeSnapshotClassName === undefined) {
    return [{ kind: "patch", info: snapshots, object: snapshot, patch: { spec: { volumeSnapshotClassName } } }];
  }
  const contentName = contentNameOf(snapshot);
  const secret = resolveSecretReference(
    chosen.parameters ?? {},
    "snapshotter",
    snapshotTemplateValues(contentName, { namespace, name }),
  );
  if (typeof secret === "string") return refuse(secret);
  if (!hasFinalizer(snapshot, finalizers.snapshot)) return setFinalizer(snapshots, snapshot, finalizers.snapshot, true);
  // Wait for the claim's finalizer, which is added only after the snapshot has a finalizer.
  if (!hasFinalizer(claim, finalizers.source)) return [];
  const object: VolumeSnapshotContent = {
    metadata: {
      name: contentName,
      finalizers: [finalizers.content],
      annotations: secretAnnotations(secretAnnotationPrefixes.snapshot, secret),
    },
    spec: {
      driver: source.driver,
      deletionPolicy: chosen.deletionPolicy,
      source: { volumeHandle: source.volumeHandle },
      sourceVolumeMode: volume?.spec?.volumeMode ?? "Filesystem",
      volumeSnapshotClassName,
      volumeSnapshotRef: { apiVersion: apiVersionOf(snapshots), kind: snapshots.kind, namespace, name, uid },
    },
  };
  const message = `Waiting for a snapshot ${namespace}/${name} to be created by the CSI driver.`;
  return [
    { kind: "create", info: contents, object },
    eventAction(snapshots, snapshot, "Normal", "CreatingSnapshot", message),
  ];
}

function classFor({ snapshot, classes }: SnapshotView, driver: string): Readonly<VolumeSnapshotClass> | string {
  const name = snapshot.spec.volumeSnapshotClassName;
  if (name !== undefined) {
    const found = classes.find(({ metadata }) => metadata?.name === name);
    if (found === undefined) return `volumesnapshotclass "${name}" not found`;
    return found.driver === driver ? found : `volumesnapshotclass "${name}" is not for the volume's driver ${driver}`;
  }
  const defaults = classes.filter((each) =>
    each.driver === driver && each.metadata?.annotations?.[defaultSnapshotClassAnnotation] === "true"
  );
  if (defaults.length > 1) return `${defaults.length} default snapshot classes were found for ${driver}`;
  return defaults[0] ?? `cannot find default snapshot class for ${driver}`;
}

function mirror(snapshot: Readonly<VolumeSnapshot>, content: Readonly<VolumeSnapshotContent>): Action[] {
  const { readyToUse = false, creationTime, restoreSize, error = null } = content.status ?? {};
  const status = {
    boundVolumeSnapshotContentName: content.metadata?.name,
    readyToUse,
    error,
    creationTime: creationTime === undefined ? null : formatTime(Math.round(creationTime / 1e6)),
    restoreSize: restoreSize === undefined ? null : formatSize(restoreSize),
  };
  const before = asRecord(snapshot.status);
  if (Object.entries(status).every(([field, value]) => equalJson(before[field] ?? null, value))) return [];
  const message = `Snapshot ${snapshot.metadata?.namespace}/${snapshot.metadata?.name} is ready to use.`;
  return [
    patchStatus(snapshots, snapshot, status),
    ...readyToUse ? [eventAction(snapshots, snapshot, "Normal", "SnapshotReady", message)] : [],
  ];
}

function release({ snapshot, content, isRead }: SnapshotView): Action[] {
  if (isRead) {
    return [
      eventAction(snapshots, snapshot, "Warning", "SnapshotDeletePending", "Snapshot is being used to restore a PVC"),
    ];
  }
  if (content !== undefined && content.spec.volumeSnapshotRef.uid === snapshot.metadata?.uid) {
    if (content.metadata?.annotations?.[contentAnnotations.released] === undefined) {
      return [annotate(contents, content, { [contentAnnotations.released]: "yes" })];
    }
    if (content.spec.deletionPolicy === "Delete") {
      return isBeingDeleted(content) ? [] : [{ kind: "delete", info: contents, objects: [content], sameVersion: true }];
    }
  }
  return setFinalizer(snapshots, snapshot, finalizers.snapshot, false);
}

function fail({ snapshot, now }: SnapshotView, reason: string, message: string): Action[] {
  if (snapshot.status?.error?.message === message) return [];
  return [
    patchStatus(snapshots, snapshot, { readyToUse: false, error: { message, time: formatTime(now) } }),
    eventAction(snapshots, snapshot, "Warning", reason, message),
  ];
}

/** Returns the next writes for a content, or the driver call that is due. */
export function nextContentStep(content: Readonly<VolumeSnapshotContent>): Action[] | "create" | "look" | "delete" {
  const { spec, status, metadata } = content;
  const wasRequested = metadata?.annotations?.[contentAnnotations.asked] !== undefined;
  const isRecorded = status?.snapshotHandle !== undefined;
  // Repeat a pending create even during deletion, because only its response identifies what to delete.
  if (wasRequested) return isRecorded ? [annotate(contents, content, { [contentAnnotations.asked]: null })] : "create";
  if (isBeingDeleted(content)) {
    const isFree = !spec.volumeSnapshotRef.uid || metadata?.annotations?.[contentAnnotations.released] !== undefined;
    if (!isFree || !hasFinalizer(content, finalizers.content)) return [];
    const hasData = isRecorded || spec.source.snapshotHandle !== undefined;
    return hasData && spec.deletionPolicy === "Delete"
      ? "delete"
      : setFinalizer(contents, content, finalizers.content, false);
  }
  if (status?.readyToUse === true) return [];
  if (spec.source.volumeHandle === undefined) return "look";
  return isRecorded ? "create" : [annotate(contents, content, { [contentAnnotations.asked]: "yes" })];
}
