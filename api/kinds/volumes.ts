/** Defines PersistentVolumes and their claims. @see kubernetes pkg/apis/core/v1/defaults.go and validation */
import { storageClassNameOf } from "../volume_binding.ts";
import type { PersistentVolume, PersistentVolumeClaim } from "../gen/types.ts";
import { asRecord, asStrings, getPath, text } from "../json_value.ts";
import { persistentVolumeClaims, persistentVolumes } from "../resources.ts";
import {
  normalizeDataSources,
  setClaimSpecDefaults,
  storageClassAnnotation,
  validateClaimSpec,
  validateClaimStatus,
  validateClaimUpdate,
} from "../rules/claims.ts";
import { unset } from "../rules/common.ts";
import { ensureSpec } from "../rules/generic.ts";
import { validateVolume, validateVolumeUpdate } from "../rules/persistent_volumes.ts";
import { roundToMilli } from "../rules/resource_lists.ts";
import { setVolumeSourceDefaults } from "../rules/volume_sources.ts";
import { age, isTerminating, nameOf, textOrPlaceholder } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { formatTime } from "../time.ts";
import { deprecatedAnnotationWarnings } from "../warnings/common.ts";
import { nodeSelectorWarnings } from "../warnings/node_labels.ts";
import { claimSpecWarnings, deprecatedVolumeWarnings } from "../warnings/pod_volumes.ts";
import { defineKind } from "./kind.ts";

const classDeprecation = 'deprecated since v1.8; use "storageClassName" attribute instead';

export const persistentVolume = defineKind<PersistentVolume>(persistentVolumes, {
  returnsDeleted: true,
  example: {
    spec: { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], hostPath: { path: "/tmp/v" } },
  },
  warnings: volumeWarnings,
  rules: {
    setDefaults(object) {
      const spec = ensureSpec(object);
      if (unset(spec.persistentVolumeReclaimPolicy)) spec.persistentVolumeReclaimPolicy = "Retain";
      spec.volumeMode ??= "Filesystem";
      roundToMilli(spec.capacity);
      setVolumeSourceDefaults(spec);
      (object.status ??= {}).phase ??= "Pending";
    },
    check: validateVolume,
    checkUpdate: validateVolumeUpdate,
    prepareForCreate: (object, { now }) =>
      void (object.status = { phase: "Pending", lastPhaseTransitionTime: formatTime(now) }),
    prepareForStatusUpdate({ status = {} }, old, { now }) {
      const { phase, lastPhaseTransitionTime: before } = old.status ?? {};
      if (status.phase !== phase && (status.lastPhaseTransitionTime ?? before) === before) {
        status.lastPhaseTransitionTime = formatTime(now);
      } else if (before !== undefined) status.lastPhaseTransitionTime ??= before;
    },
  },
  printer: {
    columns: columns(
      "Name",
      "Capacity",
      "Access Modes",
      "Reclaim Policy",
      "Status",
      "Claim",
      "StorageClass",
      "VolumeAttributesClass",
      "Reason",
      "Age",
      "VolumeMode*",
    ),
    cells: (it, now) => {
      const spec = asRecord(it["spec"]);
      const claim = asRecord(spec["claimRef"]);
      return [
        nameOf(it),
        textOrPlaceholder(getPath(spec, "capacity", "storage"), "0"),
        formatAccessModes(spec["accessModes"]),
        text(spec["persistentVolumeReclaimPolicy"]),
        isTerminating(it) ? "Terminating" : text(getPath(it, "status", "phase")),
        spec["claimRef"] === undefined ? "" : `${text(claim["namespace"])}/${text(claim["name"])}`,
        storageClassNameOf(it) ?? "",
        textOrPlaceholder(spec["volumeAttributesClassName"], "<unset>"),
        text(getPath(it, "status", "reason")),
        age(it, now),
        textOrPlaceholder(spec["volumeMode"], "<unset>"),
      ];
    },
  },
});

export const persistentVolumeClaim = defineKind<PersistentVolumeClaim>(persistentVolumeClaims, {
  returnsDeleted: true,
  example: {
    spec: {
      accessModes: ["ReadWriteOnce"],
      resources: { requests: { storage: "1Gi" } },
    },
  },
  warnings: (next, old) =>
    old === null
      ? [
        ...deprecatedAnnotationWarnings(next, { [storageClassAnnotation]: classDeprecation }),
        ...claimSpecWarnings(next.spec, "spec"),
      ]
      : [],
  rules: {
    setDefaults(object) {
      setClaimSpecDefaults(object.spec ??= {});
      const status = object.status ??= {};
      status.phase ??= "Pending";
      roundToMilli(status.capacity);
      roundToMilli(status.allocatedResources);
    },
    check: ({ spec = {} }) => validateClaimSpec(spec, "spec"),
    checkUpdate: validateClaimUpdate,
    checkStatus: validateClaimStatus,
    prepareForCreate(object) {
      object.status = { phase: "Pending" };
      normalizeDataSources(object.spec ?? {});
    },
    prepareForUpdate: (next, old) => normalizeDataSources(next.spec ?? {}, old.spec),
  },
  printer: {
    columns: columns(
      "Name",
      "Status",
      "Volume",
      "Capacity",
      "Access Modes",
      "StorageClass",
      "VolumeAttributesClass",
      "Age",
      "VolumeMode*",
    ),
    cells: (it, now) => {
      const spec = asRecord(it["spec"]);
      const volume = text(spec["volumeName"]);
      return [
        nameOf(it),
        isTerminating(it) ? "Terminating" : text(getPath(it, "status", "phase")),
        volume,
        volume === "" ? "" : textOrPlaceholder(getPath(it, "status", "capacity", "storage"), "0"),
        volume === "" ? "" : formatAccessModes(getPath(it, "status", "accessModes")),
        storageClassNameOf(it) ?? "",
        textOrPlaceholder(spec["volumeAttributesClassName"], "<unset>"),
        age(it, now),
        textOrPlaceholder(spec["volumeMode"], "<unset>"),
      ];
    },
  },
});

const shortModes: Readonly<Record<string, string>> = {
  ReadOnlyMany: "ROX",
  ReadWriteMany: "RWX",
  ReadWriteOnce: "RWO",
  ReadWriteOncePod: "RWOP",
};

/** Formats access modes as `RWO,RWX`, deduplicated and in upstream's order. */
function formatAccessModes(modes: unknown): string {
  const given = new Set(asStrings(modes));
  return ["ReadWriteOnce", "ReadOnlyMany", "ReadWriteMany", "ReadWriteOncePod"]
    .filter((mode) => given.has(mode)).map((mode) => shortModes[mode] ?? mode).join(",");
}

function volumeWarnings(next: PersistentVolume): string[] {
  const { nodeAffinity, persistentVolumeReclaimPolicy } = next.spec ?? {};
  return [
    ...deprecatedAnnotationWarnings(next, {
      [storageClassAnnotation]: classDeprecation,
      "volume.beta.kubernetes.io/mount-options": 'deprecated since v1.31; use "mountOptions" attribute instead',
    }),
    ...(persistentVolumeReclaimPolicy === "Recycle"
      ? [
        "spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. " +
        "Instead, the recommended approach is to use dynamic provisioning.",
      ]
      : []),
    ...nodeSelectorWarnings(nodeAffinity?.required, "spec.nodeAffinity.required"),
    ...deprecatedVolumeWarnings(next.spec ?? {}, "spec"),
  ];
}
