/** Validation of the storage.k8s.io kinds. */
import { duplicate, type FieldError, forbidden, invalid, required, tooLong } from "../field_errors.ts";
import type {
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  StorageClass,
  TopologySelectorTerm,
  VolumeAttachment,
  VolumeAttributesClass,
} from "../gen/types.ts";
import { byteLength } from "../go_text.ts";
import { equalJson } from "../json_value.ts";
import { validateLabelSelector } from "../labels.ts";
import { rangeText } from "../names.ts";
import {
  duplicateDetector,
  each,
  maxBytes,
  validateDnsSubdomain,
  validateEach,
  validateNonNegative,
  validateOptionalOneOf,
  validateQualifiedName,
  validateRequired,
} from "./common.ts";
import { validateImmutable } from "./meta.ts";
import { validateInlineVolume } from "./persistent_volumes.ts";
import { validateNonNegativeQuantity } from "./resource_lists.ts";
import { validateCsiDriverName } from "./volume_sources.ts";
import type { RuleContext } from "./types.ts";

const mapBytesMax = 256 * 1024;
export const volumeErrorBytesMax = 1024;

function validateProvisioner(name: string, path: string): FieldError[] {
  return validateRequired(name, path, () => validateQualifiedName(name.toLowerCase(), path));
}

function mapSizeAt(map: Readonly<Record<string, string>> = {}, path: string): FieldError[] {
  const bytes = Object.entries(map).reduce((sum, [key, value]) => sum + byteLength(key) + byteLength(value), 0);
  return bytes > mapBytesMax ? [tooLong(path, mapBytesMax)] : [];
}

function validateParameters(parameters: Readonly<Record<string, string>> = {}): FieldError[] {
  if (Object.keys(parameters).length > 512) return [tooLong("parameters", 512)];
  return [
    ...Object.hasOwn(parameters, "") ? [invalid("parameters", "", "field can not be empty.")] : [],
    ...mapSizeAt(parameters, "parameters"),
  ];
}

export function validateFieldsUnchanged<T>(next: T, old: T, ...fields: readonly (keyof T & string)[]): FieldError[] {
  return fields.filter((name) => !equalJson(next[name], old[name])).map((name) =>
    forbidden(name, `updates to ${name} are forbidden.`)
  );
}

export function validateStorageClass(object: StorageClass): FieldError[] {
  const isRepeat = duplicateDetector();
  return [
    ...validateProvisioner(object.provisioner, "provisioner"),
    ...validateParameters(object.parameters),
    ...validateOptionalOneOf(object.reclaimPolicy || undefined, "reclaimPolicy", ["Delete", "Retain"]),
    ...validateOptionalOneOf(object.volumeBindingMode, "volumeBindingMode", ["Immediate", "WaitForFirstConsumer"]),
    ...validateEach(object.allowedTopologies, "allowedTopologies", (term, at) => {
      const sorted = (term.matchLabelExpressions ?? []).map(({ key, values }) => [key, values.toSorted()]).sort();
      return [
        ...validateTopologyTerm(term, at),
        ...sorted.length === 0 || isRepeat(JSON.stringify(sorted))
          ? [duplicate(`${at}.matchLabelExpressions`, "")]
          : [],
      ];
    }),
  ];
}

function validateTopologyTerm({ matchLabelExpressions }: TopologySelectorTerm, path: string): FieldError[] {
  const repeatsKey = duplicateDetector();
  return validateEach(matchLabelExpressions, `${path}.matchLabelExpressions`, ({ key, values }, at) => {
    const isRepeat = duplicateDetector();
    return [
      ...values.length === 0 ? [required(`${at}.values`)] : [],
      ...validateEach(values, `${at}.values`, (value, at) => isRepeat(value) ? [duplicate(at, value)] : []),
      ...validateQualifiedName(key, `${at}.key`),
      ...repeatsKey(key) ? [duplicate(`${at}.key`, key)] : [],
    ];
  });
}

export function validateAttributesClass({ driverName, parameters }: VolumeAttributesClass): FieldError[] {
  return [
    ...validateProvisioner(driverName, "driverName"),
    ...parameters === undefined
      ? [required("parameters", "must contain at least one key/value pair")]
      : validateParameters(parameters),
  ];
}

export function validateDriver({ spec }: CSIDriver): FieldError[] {
  const { nodeAllocatableUpdatePeriodSeconds: period = 10, tokenRequests } = spec;
  const isRepeat = duplicateDetector();
  const errors = [
    ...validateOptionalOneOf(spec.fsGroupPolicy, "spec.fsGroupPolicy", ["File", "None", "ReadWriteOnceWithFSType"]),
    ...(spec.volumeLifecycleModes ?? []).flatMap((mode) =>
      validateOptionalOneOf(mode, "spec.volumeLifecycleModes", ["Persistent", "Ephemeral"])
    ),
    ...each(
      period < 10 ? ["must be greater than or equal to 10 seconds"] : [],
      "spec.nodeAllocatableUpdatePeriodSeconds",
      period,
    ),
    ...validateEach(tokenRequests, "spec.tokenRequests", ({ audience, expirationSeconds: seconds = 600 }, at) => {
      if (isRepeat(audience)) return [duplicate(`${at}.audience`, audience)];
      const problems = seconds < 600 ? ["less than 10 minutes"] : seconds > 2 ** 32 ? ["larger than 2^32 seconds"] : [];
      return each(
        problems.map((problem) => `may not specify a duration ${problem}`),
        `${at}.expirationSeconds`,
        seconds,
      );
    }),
  ];
  if (spec.serviceAccountTokenInSecrets !== undefined && tokenRequests === undefined) {
    const text = "serviceAccountTokenInSecrets is set but no tokenRequests are specified";
    errors.push(invalid("spec.serviceAccountTokenInSecrets", spec.serviceAccountTokenInSecrets, text));
  }
  return errors;
}

export function validateCsiNode({ spec }: CSINode): FieldError[] {
  const repeatsName = duplicateDetector();
  return validateEach(spec.drivers, "spec.drivers", ({ name, nodeID, allocatable, topologyKeys = [] }, at) => {
    const repeatsKey = duplicateDetector();
    return [
      ...validateCsiDriverName(name, `${at}.name`),
      ...repeatsName(name) ? [duplicate(`${at}.name`, name)] : [],
      ...validateRequired(
        nodeID,
        `${at}.nodeID`,
        (id, at) => each(byteLength(id) > 256 ? ["must be 256 characters or less"] : [], at, id),
      ),
      ...validateNonNegative(allocatable?.count, `${at}.allocatable.count`),
      ...topologyKeys.flatMap((
        key,
      ) => [
        ...key === "" ? [required(at)] : [],
        ...repeatsKey(key) ? [duplicate(at, key)] : [],
        ...validateQualifiedName(key, at),
      ]),
    ];
  });
}

/** Only the volume count of a registered driver may change. */
export function validateCsiNodeUpdate({ spec }: CSINode, old: CSINode, { features }: RuleContext): FieldError[] {
  const before = new Map(old.spec.drivers.map((driver) => [driver.name, driver]));
  return spec.drivers.flatMap((driver) => {
    const mutable = features.has("MutableCSINodeAllocatableCount") ? { allocatable: driver.allocatable } : {};
    return validateImmutable(driver, { ...before.get(driver.name) ?? driver, ...mutable }, "spec.drivers");
  });
}

export function validateCapacity({ nodeTopology, storageClassName, capacity }: CSIStorageCapacity): FieldError[] {
  return [
    ...validateLabelSelector(nodeTopology, "nodeTopology"),
    ...validateDnsSubdomain(storageClassName, "storageClassName"),
    ...validateNonNegativeQuantity(capacity, "capacity"),
  ];
}

export function validateAttachment(
  { spec: { attacher, nodeName, source } }: VolumeAttachment,
  old: VolumeAttachment | undefined,
): FieldError[] {
  const { persistentVolumeName: name, inlineVolumeSpec: inline } = source;
  const text = "must specify exactly one of inlineVolumeSpec and persistentVolumeName";
  const at = "spec.source.persistentVolumeName";
  const errors = [
    ...old === undefined
      ? validateCsiDriverName(attacher, "spec.attacher")
      : validateRequired(attacher, "spec.attacher", () => []),
    ...validateDnsSubdomain(nodeName, "spec.nodeName"),
  ];
  if (name === undefined) {
    return errors.concat(
      inline === undefined
        ? required("spec.source", text)
        : validateInlineVolume(inline, "spec.source.inlineVolumeSpec"),
    );
  }
  if (inline !== undefined) errors.push(forbidden("spec.source", text));
  else if (name === "") errors.push(required(at, "must specify non empty persistentVolumeName"));
  return old === undefined ? [...errors, ...validateDnsSubdomain(name, at)] : errors;
}

export function validateAttachmentStatus({ status }: VolumeAttachment): FieldError[] {
  return [
    ...mapSizeAt(status?.attachmentMetadata, "status.attachmentMetadata"),
    ...(["attachError", "detachError"] as const).flatMap((field) => {
      const { message, errorCode = 0 } = status?.[field] ?? {};
      return [
        // The real limit is 1 KiB, but upstream's message states `mapBytesMax`.
        ...maxBytes(message, volumeErrorBytesMax, "").map(() => tooLong(`status.${field}.message`, mapBytesMax)),
        ...each(errorCode < 0 ? [rangeText(0, 2 ** 31 - 1)] : [], `status.${field}.errorCode`, errorCode),
      ];
    }),
  ];
}
