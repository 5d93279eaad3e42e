/** Validates PersistentVolumes, and the inline volume specs of VolumeAttachments. */
import { diffInternalForms } from "../internal_form.ts";
import { persistentSourceFields } from "../internal_types.ts";
import { type FieldError, forbidden, invalid, notSupported, required } from "../field_errors.ts";
import type { PersistentVolume, PersistentVolumeSpec } from "../gen/types.ts";
import { asRecord, equalJson } from "../json_value.ts";
import { validateAccessModes, validateStorageAmount, volumeModes } from "./claims.ts";
import { unset, validateDnsSubdomain, validateIfSet, validateOptionalOneOf, validateRequiredFields } from "./common.ts";
import { validateImmutable } from "./meta.ts";
import { validateNodeSelector } from "./placement.ts";
import { validatePositiveQuantity } from "./resource_lists.ts";
import { persistentSourceChecks, validateOneSource } from "./volume_sources.ts";

function validateCommon(spec: PersistentVolumeSpec, name: string, path: string): FieldError[] {
  const errors = [
    ...validateRequiredFields(spec, path, "accessModes"),
    ...validateAccessModes(spec.accessModes, `${path}.accessModes`),
    ...validateOneSource(spec, persistentSourceChecks, path, name),
  ];
  const isLocal = spec.local !== undefined && !errors.some(({ field }) => field === `${path}.local`);
  if (isLocal && spec.nodeAffinity === undefined) {
    errors.push(required(`${path}.nodeAffinity`, "Local volume requires node affinity"));
  }
  if (/^\/[/.]*$/.test(spec.hostPath?.path ?? "") && spec.persistentVolumeReclaimPolicy === "Recycle") {
    errors.push(forbidden(`${path}.persistentVolumeReclaimPolicy`, "may not be 'recycle' for a hostPath mount of '/'"));
  }
  return errors;
}

function validateAttributesClassName(spec: PersistentVolumeSpec, path: string): FieldError[] {
  const attributes = spec.volumeAttributesClassName;
  if (attributes === undefined) return [];
  const at = `${path}.volumeAttributesClassName`;
  return [
    ...attributes === "" ? [required(at, "an empty string is disallowed")] : validateDnsSubdomain(attributes, at),
    ...spec.csi === undefined
      ? [required(`${path}.csi`, "has to be specified when using volumeAttributesClassName")]
      : [],
  ];
}

export function validateVolume({ metadata, spec = {} }: PersistentVolume): FieldError[] {
  const { capacity, nodeAffinity } = spec;
  const amounts = Object.entries(capacity ?? {});
  const errors = [
    ...validateCommon(spec, metadata?.name ?? "", "spec"),
    ...validateAttributesClassName(spec, "spec"),
    ...validateRequiredFields(spec, "spec", "capacity"),
    ...amounts.length === 1 && capacity?.["storage"] !== undefined
      ? []
      : [notSupported("spec.capacity", capacity, ["storage"])],
    ...amounts.flatMap((
      [name, text],
    ) => [
      ...validateStorageAmount(text, `spec.capacity[${name}]`),
      ...validatePositiveQuantity(text, `spec.capacity[${name}]`),
    ]),
    ...validateOptionalOneOf(spec.persistentVolumeReclaimPolicy, "spec.persistentVolumeReclaimPolicy", [
      "Delete",
      "Recycle",
      "Retain",
    ]),
    ...validateIfSet(spec.storageClassName, "spec.storageClassName", validateDnsSubdomain),
    ...validateOptionalOneOf(spec.volumeMode, "spec.volumeMode", volumeModes),
  ];
  if (nodeAffinity === undefined) return errors;
  const at = "spec.nodeAffinity.required";
  return errors.concat(
    nodeAffinity.required
      ? validateNodeSelector(nodeAffinity.required, at)
      : required(at, "must specify required node constraints"),
  );
}

export function validateInlineVolume(spec: PersistentVolumeSpec, path: string): FieldError[] {
  const context = "in the context of inline volumes";
  const errors = [
    ...validateCommon(spec, "", path),
    ...(["claimRef", "capacity", "nodeAffinity", "storageClassName"] as const).filter((field) =>
      spec[field] !== undefined
    )
      .map((field) => forbidden(`${path}.${field}`, `may not be specified ${context}`)),
  ];
  if (spec.csi === undefined) errors.push(required(`${path}.csi`, `has to be specified ${context}`));
  if ((spec.persistentVolumeReclaimPolicy ?? "Retain") !== "Retain") {
    errors.push(forbidden(`${path}.persistentVolumeReclaimPolicy`, `may only be Retain ${context}`));
  }
  if ((spec.volumeMode ?? "Filesystem") !== "Filesystem") {
    errors.push(forbidden(`${path}.volumeMode`, `may not specify volumeMode other than Filesystem ${context}`));
  }
  return errors;
}

export function validateVolumeUpdate(
  { spec = {} }: PersistentVolume,
  { spec: old = {} }: PersistentVolume,
): FieldError[] {
  const errors = validateImmutable(spec.volumeMode, old.volumeMode, "volumeMode");
  // `controllerExpandSecretRef` may be added after creation.
  const { controllerExpandSecretRef: _, ...csi } = spec.csi ?? {};
  const compared = spec.csi && old.csi && old.csi.controllerExpandSecretRef === undefined ? { ...spec, csi } : spec;
  if (
    Object.keys(persistentSourceChecks).some((field) => !equalJson(asRecord(compared)[field], asRecord(old)[field]))
  ) {
    const diff = diffInternalForms(old, compared, "core.v1.PersistentVolumeSpec", persistentSourceFields);
    errors.push(
      forbidden("spec.persistentvolumesource", `spec.persistentvolumesource is immutable after creation\n${diff}`),
    );
  }
  if (old.nodeAffinity !== undefined && !equalJson(withStableLabels(spec), withStableLabels(old))) {
    errors.push(
      invalid("nodeAffinity", spec.nodeAffinity, "field is immutable, except for updating from beta label to GA"),
    );
  }
  if (!unset(old.volumeAttributesClassName) && spec.volumeAttributesClassName === undefined) {
    errors.push(forbidden("spec.volumeAttributesClassName", "update from non-nil value to nil is forbidden"));
  }
  return errors;
}

const stableLabels: ReadonlyMap<string, string> = new Map([
  ["failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone"],
  ["failure-domain.beta.kubernetes.io/region", "topology.kubernetes.io/region"],
  ["beta.kubernetes.io/instance-type", "node.kubernetes.io/instance-type"],
  ["beta.kubernetes.io/arch", "kubernetes.io/arch"],
  ["beta.kubernetes.io/os", "kubernetes.io/os"],
]);

function withStableLabels({ nodeAffinity }: PersistentVolumeSpec): unknown {
  return nodeAffinity?.required?.nodeSelectorTerms.map((term) => ({
    ...term,
    matchExpressions: term.matchExpressions?.map((it) => ({ ...it, key: stableLabels.get(it.key) ?? it.key })),
  }));
}
