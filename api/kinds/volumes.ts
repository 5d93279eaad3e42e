/** Volumes and who claims them. @see kubernetes pkg/apis/core/v1/defaults.go and validation */
import { forbidden, required } from "../field_errors.ts";
import type {
  PersistentVolume,
  PersistentVolumeClaim,
  PersistentVolumeClaimSpec,
  PersistentVolumeSpec,
} from "../gen/types.ts";
import { dig, equalJson, record, text, texts } from "../json_value.ts";
import { persistentVolumeClaims, persistentVolumes } from "../resources.ts";
import { validateClaimSize, validateClaimSpec, validateVolumeTerms } from "../rules/claims.ts";
import { oneOf, unset } from "../rules/common.ts";
import { specOf } from "../rules/generic.ts";
import { immutable } from "../rules/meta.ts";
import { age, isGoing, nameOf, orElse } from "../table/cells.ts";
import { columns } from "../table/columns.ts";
import { fractionalBytes, oldAnnotations } from "../warnings/common.ts";
import { nodeSelectorWarnings } from "../warnings/node_labels.ts";
import { claimSpecWarnings, oldVolumeWarnings } from "../warnings/pod_volumes.ts";
import { defineKind } from "./kind.ts";

const classAnnotation = "volume.beta.kubernetes.io/storage-class";
const oldClass = 'deprecated since v1.8; use "storageClassName" attribute instead';

export const persistentVolume = defineKind<PersistentVolume>(persistentVolumes, {
  returnsDeleted: true,
  example: {
    spec: { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], hostPath: { path: "/tmp/v" } },
  },
  warnings: volumeWarnings,
  rules: {
    setDefaults(object) {
      const spec = specOf(object);
      if (unset(spec.persistentVolumeReclaimPolicy)) spec.persistentVolumeReclaimPolicy = "Retain";
      if (unset(spec.volumeMode)) spec.volumeMode = "Filesystem";
      if (spec.hostPath !== undefined) spec.hostPath.type ??= "";
    },
    check(object) {
      const spec: PersistentVolumeSpec = object.spec ?? {};
      const errors = validateVolumeTerms(spec, "spec");
      if (Object.keys(spec.capacity ?? {}).length === 0) errors.push(required("spec.capacity"));
      else if (spec.capacity?.["storage"] === undefined) errors.push(required("spec.capacity[storage]"));
      const policies = ["Delete", "Recycle", "Retain"];
      errors.push(...oneOf(spec.persistentVolumeReclaimPolicy, "spec.persistentVolumeReclaimPolicy", policies));
      const sources = Object.keys(sourceOf(spec));
      if (sources.length === 0) errors.push(required("spec", "must specify a volume type"));
      for (const extra of sources.slice(1)) {
        errors.push(forbidden(`spec.${extra}`, "may not specify more than 1 volume type"));
      }
      return errors;
    },
    checkUpdate(next, old) {
      const now = sourceOf(next.spec ?? {});
      if (equalJson(now, sourceOf(old.spec ?? {}))) {
        return immutable(next.spec?.volumeMode, old.spec?.volumeMode, "spec.volumeMode");
      }
      return [forbidden("spec.persistentvolumesource", "spec.persistentvolumesource is immutable after creation")];
    },
    prepareForCreate: (object) => void (object.status = { phase: "Pending" }),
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
      const spec = record(it["spec"]);
      const claim = record(spec["claimRef"]);
      return [
        nameOf(it),
        text(dig(spec, "capacity", "storage")),
        shownModes(spec["accessModes"]),
        text(spec["persistentVolumeReclaimPolicy"]),
        isGoing(it) ? "Terminating" : text(dig(it, "status", "phase")),
        claim["name"] === undefined ? "" : `${text(claim["namespace"])}/${text(claim["name"])}`,
        text(spec["storageClassName"]),
        orElse(spec["volumeAttributesClassName"], "<unset>"),
        text(dig(it, "status", "reason")),
        age(it, now),
        orElse(spec["volumeMode"], "<unset>"),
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
      ? [...oldAnnotations(next, { [classAnnotation]: oldClass }), ...claimSpecWarnings(next.spec, "spec")]
      : [],
  rules: {
    setDefaults: (object) => defaultClaimSpec(object.spec ??= {}),
    check: ({ spec = {} }) => validateClaimSpec(spec, "spec"),
    checkUpdate(next, old) {
      const now = next.spec ?? {};
      const before = old.spec ?? {};
      const bound = old.status?.phase === "Bound";
      const fixed = (spec: PersistentVolumeClaimSpec) => {
        const { volumeName: _volumeName, resources, volumeAttributesClassName, ...others } = spec;
        mirrorDataSource(others);
        // A claim that said nothing of a class gets the default one, also when that is chosen later.
        const { storageClassName: _class, ...unclassed } = others;
        const rest = before.storageClassName === undefined && unset(before.volumeName) ? unclassed : others;
        const { requests: _requests, ...otherResources } = resources ?? {};
        return { rest, otherResources, ...(bound ? {} : { volumeAttributesClassName, resources }) };
      };
      const binds = unset(before.volumeName) || before.volumeName === now.volumeName;
      if (binds && equalJson(fixed(now), fixed(before))) return validateClaimSize(next, old);
      const text = "spec is immutable after creation except resources.requests and volumeAttributesClassName " +
        "for bound claims";
      return [forbidden("spec", text)];
    },
    prepareForCreate(object) {
      object.status = { phase: "Pending" };
      mirrorDataSource(object.spec ?? {});
    },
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
      const spec = record(it["spec"]);
      const volume = text(spec["volumeName"]);
      return [
        nameOf(it),
        isGoing(it) ? "Terminating" : text(dig(it, "status", "phase")),
        volume,
        volume === "" ? "" : text(dig(it, "status", "capacity", "storage")),
        volume === "" ? "" : shownModes(dig(it, "status", "accessModes")),
        text(spec["storageClassName"]),
        orElse(spec["volumeAttributesClassName"], "<unset>"),
        age(it, now),
        orElse(spec["volumeMode"], "<unset>"),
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

/** `RWO,RWX`: each once, in upstream's order. */
function shownModes(modes: unknown): string {
  const given = new Set(texts(modes));
  return ["ReadWriteOnce", "ReadOnlyMany", "ReadWriteMany", "ReadWriteOncePod"]
    .filter((mode) => given.has(mode)).map((mode) => shortModes[mode] ?? mode).join(",");
}

export function defaultClaimSpec(spec: PersistentVolumeClaimSpec): void {
  if (unset(spec.volumeMode)) spec.volumeMode = "Filesystem";
}

/** Users write either field, and provisioners read either. */
function mirrorDataSource(spec: PersistentVolumeClaimSpec): void {
  if (spec.dataSource !== undefined) spec.dataSourceRef ??= { ...spec.dataSource };
  else if (spec.dataSourceRef !== undefined && spec.dataSourceRef.namespace === undefined) {
    spec.dataSource = { ...spec.dataSourceRef };
  }
}

/** What is left of a volume's spec without the fields that every volume has: where its data are. */
function sourceOf(spec: PersistentVolumeSpec): Partial<PersistentVolumeSpec> {
  const {
    accessModes: _accessModes,
    capacity: _capacity,
    claimRef: _claimRef,
    mountOptions: _mountOptions,
    nodeAffinity: _nodeAffinity,
    persistentVolumeReclaimPolicy: _reclaim,
    storageClassName: _class,
    volumeAttributesClassName: _attributes,
    volumeMode: _mode,
    ...source
  } = spec;
  return source;
}

function volumeWarnings(next: PersistentVolume, old: PersistentVolume | null): string[] {
  if (old !== null) return [];
  const { capacity, nodeAffinity, persistentVolumeReclaimPolicy } = next.spec ?? {};
  return [
    ...oldAnnotations(next, {
      [classAnnotation]: oldClass,
      "volume.beta.kubernetes.io/mount-options": 'deprecated since v1.31; use "mountOptions" attribute instead',
    }),
    ...(persistentVolumeReclaimPolicy === "Recycle"
      ? [
        "spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. " +
        "Instead, the recommended approach is to use dynamic provisioning.",
      ]
      : []),
    ...nodeSelectorWarnings(nodeAffinity?.required, "spec.nodeAffinity.required"),
    ...oldVolumeWarnings(next.spec ?? {}, "spec"),
    ...fractionalBytes(capacity, ["storage"], "spec.capacity"),
  ];
}
