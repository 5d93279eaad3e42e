/** Defaults and validation for PersistentVolumeClaims and claim templates. */
import { diffInternalForms } from "../internal_form.ts";
import { type FieldError, forbidden, invalid, notSupported, required } from "../field_errors.ts";
import type { PersistentVolumeClaim, PersistentVolumeClaimSpec, TypedObjectReference } from "../gen/types.ts";
import { equalJson } from "../json_value.ts";
import { validateLabelSelector } from "../labels.ts";
import { parseQuantity, type Quantity } from "../quantity.ts";
import {
  unset,
  validateDnsLabel,
  validateDnsSubdomain,
  validateIfSet,
  validateOptionalOneOf,
  validateQualifiedName,
  validateRequiredFields,
} from "./common.ts";
import { validateImmutable } from "./meta.ts";
import { roundToMilli, validatePositiveQuantity } from "./resource_lists.ts";

export const storageClassAnnotation = "volume.beta.kubernetes.io/storage-class";
export const volumeModes = ["Block", "Filesystem"];
const accessModes = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"];

export function setClaimSpecDefaults(spec: PersistentVolumeClaimSpec): void {
  spec.volumeMode ??= "Filesystem";
  roundToMilli(spec.resources?.requests);
  roundToMilli(spec.resources?.limits);
}

/** Keeps `dataSource` and `dataSourceRef` in sync, since clients use either. @param old the old spec on an update */
export function normalizeDataSources(spec: PersistentVolumeClaimSpec, old?: PersistentVolumeClaimSpec): void {
  // The gate CrossNamespaceVolumeDataSource is off.
  if (!unset(spec.dataSourceRef?.namespace) && old?.dataSourceRef === undefined) delete spec.dataSourceRef;
  const { apiGroup = "", kind } = spec.dataSource ?? {};
  const isKnown = ["/PersistentVolumeClaim", "snapshot.storage.k8s.io/VolumeSnapshot"].includes(`${apiGroup}/${kind}`);
  // `dataSource` silently ignores unsupported kinds, for backward compatibility.
  if (!isKnown && spec.dataSourceRef === undefined && old?.dataSource === undefined) delete spec.dataSource;
  if (spec.dataSource !== undefined) spec.dataSourceRef ??= { ...spec.dataSource };
  else if (spec.dataSourceRef !== undefined && unset(spec.dataSourceRef.namespace)) {
    const { namespace: _, ...local } = spec.dataSourceRef;
    spec.dataSource = local;
  }
}

export function validateAccessModes(modes: readonly string[] = [], path: string): FieldError[] {
  const errors = modes.flatMap((mode) => validateOptionalOneOf(mode, path, accessModes));
  if (
    modes.includes("ReadWriteOncePod") &&
    modes.some((mode) => mode !== "ReadWriteOncePod" && accessModes.includes(mode))
  ) {
    errors.push(forbidden(path, "may not use ReadWriteOncePod with other access modes"));
  }
  return errors;
}

export function validateClaimSpec(spec: PersistentVolumeClaimSpec, path: string): FieldError[] {
  const size = spec.resources?.requests?.["storage"];
  return [
    ...spec.accessModes === undefined ? [required(`${path}.accessModes`, "at least 1 access mode is required")] : [],
    ...validateLabelSelector(spec.selector, `${path}.selector`),
    ...validateAccessModes(spec.accessModes, `${path}.accessModes`),
    ...size === undefined
      ? [required(`${path}.resources[storage]`)]
      : validatePositiveQuantity(size, `${path}.resources[storage]`),
    ...validateIfSet(spec.storageClassName, `${path}.storageClassName`, validateDnsSubdomain),
    ...validateOptionalOneOf(spec.volumeMode, `${path}.volumeMode`, volumeModes),
    ...validateDataSources(spec, path),
    ...validateIfSet(spec.volumeAttributesClassName, `${path}.volumeAttributesClassName`, validateDnsSubdomain),
  ];
}

function validateDataSource(source: TypedObjectReference | undefined, path: string): FieldError[] {
  if (source === undefined) return [];
  const { apiGroup, kind } = source;
  const errors = [
    ...validateRequiredFields(source, path, "name", "kind"),
    ...validateIfSet(apiGroup, `${path}.apiGroup`, validateDnsSubdomain),
    ...validateIfSet(source.namespace, `${path}.namespace`, validateDnsLabel),
  ];
  if (!unset(apiGroup) || kind === "PersistentVolumeClaim") return errors;
  return [...errors, invalid(path, kind, "must be 'PersistentVolumeClaim' when referencing the default apiGroup")];
}

function validateDataSources(
  { dataSource: source, dataSourceRef: ref }: PersistentVolumeClaimSpec,
  path: string,
): FieldError[] {
  const errors = [
    ...validateDataSource(source, `${path}.dataSource`),
    ...validateDataSource(ref, `${path}.dataSourceRef`),
  ];
  if (source === undefined || ref === undefined) return errors;
  if (!unset(ref.namespace)) {
    return [...errors, invalid(path, {}, "may not be specified when dataSourceRef.namespace is specified")];
  }
  const same = source.apiGroup === ref.apiGroup && source.kind === ref.kind && source.name === ref.name;
  return same ? errors : [...errors, invalid(path, {}, "must match dataSourceRef")];
}

export function requestedStorage({ spec }: PersistentVolumeClaim): Quantity {
  return parseQuantity(spec?.resources?.requests?.["storage"] ?? "0");
}

export function validateClaimUpdate(next: PersistentVolumeClaim, old: PersistentVolumeClaim): FieldError[] {
  const now = next.spec ?? {};
  const before = structuredClone(old.spec) ?? {};
  normalizeDataSources(before, before);
  const [annotation, oldAnnotation] = [next, old].map(({ metadata }) =>
    metadata?.annotations?.[storageClassAnnotation]
  );
  // A claim without a class may later get the default one, or move its class from the annotation to the field.
  const gainsClass = before.storageClassName === undefined && now.storageClassName !== undefined &&
    (oldAnnotation ?? now.storageClassName) === now.storageClassName;
  const isBound = old.status?.phase === "Bound";
  const immutableFieldsOf = (spec: PersistentVolumeClaimSpec) => ({
    ...spec,
    ...unset(before.volumeName) ? { volumeName: now.volumeName } : {},
    ...gainsClass ? { storageClassName: undefined } : {},
    ...isBound
      ? {
        volumeAttributesClassName: before.volumeAttributesClassName,
        resources: {
          ...spec.resources,
          requests: { ...spec.resources?.requests, storage: before.resources?.requests?.storage },
        },
      }
      : {},
  });
  const errors = validateImmutable(now.volumeMode, before.volumeMode, "volumeMode");
  if (!gainsClass || oldAnnotation === undefined) {
    errors.push(
      ...validateImmutable(annotation ?? "", oldAnnotation ?? "", `metadata.annotations.${storageClassAnnotation}`),
    );
  }
  if (!equalJson(immutableFieldsOf(now), immutableFieldsOf(before))) {
    const text =
      "spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims";
    errors.push(
      forbidden(
        "spec",
        `${text}\n${
          diffInternalForms(immutableFieldsOf(before), immutableFieldsOf(now), "core.v1.PersistentVolumeClaimSpec")
        }`,
      ),
    );
  }
  const attributes = now.volumeAttributesClassName;
  if (
    attributes !== before.volumeAttributesClassName && unset(attributes) &&
    old.status?.currentVolumeAttributesClassName !== undefined
  ) {
    const text = `update to ${
      attributes === undefined ? "nil" : "empty string"
    } is forbidden when status.currentVolumeAttributesClassName is not nil`;
    errors.push(forbidden("spec.volumeAttributesClassName", text));
  }
  return [...errors, ...validateClaimSize(next, old)];
}

/** The request may be lowered after a failed expansion, but must stay above the current capacity. */
function validateClaimSize(next: PersistentVolumeClaim, old: PersistentVolumeClaim): FieldError[] {
  const { nanos } = requestedStorage(next);
  const currentCapacity = parseQuantity(old.status?.capacity?.["storage"] ?? "0");
  if (nanos >= requestedStorage(old).nanos || nanos > currentCapacity.nanos) return [];
  return [forbidden("spec.resources.requests.storage", "field can not be less than status.capacity")];
}

export function validateStorageAmount(text: string, path: string): FieldError[] {
  return text.startsWith("-")
    ? [invalid(path, Math.floor(Number(parseQuantity(text).nanos) / 1e9), "must be a valid resource quantity")]
    : [];
}

const resizeStatuses = [
  "ControllerResizeInProgress",
  "ControllerResizeInfeasible",
  "NodeResizeInProgress",
  "NodeResizeInfeasible",
  "NodeResizePending",
];

function storageResourceAt(name: string, path: string): FieldError[] {
  const errors = validateQualifiedName(name, path);
  const isNative = !name.includes("/") || name.includes("kubernetes.io/");
  return errors.length === 0 && isNative && name !== "storage" ? [notSupported(path, name, ["storage"])] : errors;
}

export function validateClaimStatus({ status = {} }: PersistentVolumeClaim): FieldError[] {
  const statuses = "status.allocatedResourceStatuses";
  const allocated = "status.allocatedResources";
  return [
    ...Object.entries(status.capacity ?? {}).flatMap(([name, text]) =>
      validateStorageAmount(text, `status.capacity[${name}]`)
    ),
    ...Object.entries(status.allocatedResourceStatuses ?? {}).flatMap(([name, state]) => [
      ...storageResourceAt(name, statuses),
      ...resizeStatuses.includes(state) ? [] : [notSupported(statuses, name, resizeStatuses)],
    ]),
    ...Object.entries(status.allocatedResources ?? {}).flatMap(([name, text]) => [
      ...storageResourceAt(name, allocated),
      ...validateStorageAmount(text, `${allocated}[${name}]`),
    ]),
  ];
}
