/** What a claim may ask for: by itself or as a StatefulSet's template. */
import { type FieldError, forbidden, invalid, required } from "../field_errors.ts";
import type { PersistentVolumeClaim, PersistentVolumeClaimSpec, PersistentVolumeSpec } from "../gen/types.ts";
import { validateLabelSelector } from "../labels.ts";
import { parseQuantity, type Quantity } from "../quantity.ts";
import { optionalOneOf, subdomainAt, unset } from "./common.ts";

const accessModes = ["ReadOnlyMany", "ReadWriteMany", "ReadWriteOnce", "ReadWriteOncePod"];

export function validateClaimSpec(spec: PersistentVolumeClaimSpec, path: string): FieldError[] {
  const errors = [...validateVolumeTerms(spec, path), ...validateLabelSelector(spec.selector, `${path}.selector`)];
  const size = spec.resources?.requests?.["storage"];
  const at = `${path}.resources[storage]`;
  if (size === undefined) errors.push(required(at));
  else if (parseQuantity(size).nanos <= 0n) errors.push(invalid(at, size, "must be greater than zero"));
  return [...errors, ...validateDataSources(spec, path)];
}

function validateDataSources(spec: PersistentVolumeClaimSpec, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const named = new Set<string>();
  for (const field of ["dataSource", "dataSourceRef"] as const) {
    if (spec[field] === undefined) continue;
    const { apiGroup = "", kind = "", name = "" } = spec[field];
    named.add(`${apiGroup}/${kind}/${name}`);
    if (name === "") errors.push(required(`${path}.${field}.name`));
    if (kind === "") errors.push(required(`${path}.${field}.kind`));
    if (apiGroup === "" && kind !== "PersistentVolumeClaim") {
      errors.push(
        invalid(`${path}.${field}`, kind, "must be 'PersistentVolumeClaim' when referencing the default apiGroup"),
      );
    }
  }
  return named.size > 1 ? [...errors, invalid(path, `${path}.dataSource`, "must match dataSourceRef")] : errors;
}

/** The fields that claims and volumes have in common. */
export function validateVolumeTerms(
  spec: PersistentVolumeClaimSpec | PersistentVolumeSpec,
  path: string,
): FieldError[] {
  const modes = spec.accessModes ?? [];
  const at = `${path}.accessModes`;
  const errors = modes.flatMap((mode) => optionalOneOf(mode, at, accessModes));
  if (modes.length === 0) errors.push(required(at, "at least 1 access mode is required"));
  if (modes.includes("ReadWriteOncePod") && new Set(modes).size > 1) {
    errors.push(forbidden(at, "may not use ReadWriteOncePod with other access modes"));
  }
  for (const field of ["storageClassName", "volumeAttributesClassName"] as const) {
    if (!unset(spec[field])) errors.push(...subdomainAt(spec[field], `${path}.${field}`));
  }
  return [...errors, ...optionalOneOf(spec.volumeMode, `${path}.volumeMode`, ["Block", "Filesystem"])];
}

export function requestedStorage({ spec }: PersistentVolumeClaim): Quantity {
  return parseQuantity(spec?.resources?.requests?.["storage"] ?? "0");
}

/** A request may be taken back in part after an expansion failed, but no volume shrinks. */
export function validateClaimSize(next: PersistentVolumeClaim, old: PersistentVolumeClaim): FieldError[] {
  const { nanos } = requestedStorage(next);
  const present = parseQuantity(old.status?.capacity?.["storage"] ?? "0");
  if (nanos >= requestedStorage(old).nanos || nanos > present.nanos) return [];
  return [forbidden("spec.resources.requests.storage", "field can not be less than status.capacity")];
}
