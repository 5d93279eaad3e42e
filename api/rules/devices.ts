/** Rules that DeviceClasses, ResourceClaims and ResourceSlices share. The apiserver compiles their CEL. */
import { stringifyWithBigints } from "../codec/json.ts";
import { duplicate, type FieldError, invalid, required } from "../field_errors.ts";
import type { DeviceClass, DeviceSelector, OpaqueDeviceConfiguration } from "../gen/types.ts";
import { isRecord } from "../json_value.ts";
import { cIdentifierProblems, dns1123SubdomainProblems } from "../names.ts";
import {
  duplicateDetector,
  each,
  maxBytes,
  maxItems,
  validateEach,
  validateQualifiedName,
  validateRequired,
} from "./common.ts";
import { isExtendedResource } from "./resource_lists.ts";
import { validateCsiDriverName } from "./volume_sources.ts";

/** The length limit of most lists in these kinds. */
export const itemsMax = 32;
export const textBytesMax = 10 * 1024;

/** Validates a list's length, items and uniqueness. @param key the unique field; "" if the items themselves are */
export function validateBoundedList<T>(
  list: readonly T[] | undefined,
  max: number,
  path: string,
  check: (item: T, path: string) => FieldError[],
  key?: (keyof T & string) | "",
): FieldError[] {
  const isRepeat = duplicateDetector();
  const errors = validateEach(list, path, check).concat(maxItems(list, max, path));
  if (key === undefined) return errors;
  return errors.concat(validateEach(list, path, (item, at) => {
    const value = String(key === "" ? item : item[key]);
    return isRepeat(value) ? [duplicate(key === "" ? at : `${at}.${key}`, value)] : [];
  }));
}

export function validatePoolName(name: string, path: string): FieldError[] {
  return validateRequired(name, path, () => [
    ...maxBytes(name, 253, path),
    ...name.split("/").flatMap((part) => each(dns1123SubdomainProblems(part), path, part)),
  ]);
}

export function validateAttributeName(name: string, path: string): FieldError[] {
  if (name === "") return [required(path, "name required")];
  const [id = "", domain, ...more] = name.split("/").reverse();
  if (more.length > 0) return [];
  return [
    ...domain === undefined
      ? []
      : domain === ""
      ? [required(path, "the domain must not be empty")]
      : validateCsiDriverName(domain, path),
    ...id === ""
      ? [required(path, "the name must not be empty")]
      : [...maxBytes(id, 32, path), ...each(cIdentifierProblems(id), path, id)],
  ];
}

export function validateSelectors(selectors: readonly DeviceSelector[] | undefined, path: string): FieldError[] {
  return validateBoundedList(
    selectors,
    itemsMax,
    path,
    ({ cel }, at) =>
      cel === undefined ? [required(`${at}.cel`)] : maxBytes(cel.expression, textBytesMax, `${at}.cel.expression`),
  );
}

export function validateJsonObject(value: unknown, path: string): FieldError[] {
  if (value === undefined) return [required(path)];
  if (!isRecord(value)) return [invalid(path, "<value omitted>", "must be a valid JSON object")];
  return maxBytes(stringifyWithBigints(value), textBytesMax, path);
}

export function validateOpaqueConfig({ opaque }: { opaque?: OpaqueDeviceConfiguration }, path: string): FieldError[] {
  if (opaque === undefined) return [required(`${path}.opaque`)];
  return [
    ...validateCsiDriverName(opaque.driver, `${path}.opaque.driver`),
    ...validateJsonObject(opaque.parameters, `${path}.opaque.parameters`),
  ];
}

export function validateBindingConditions(
  { bindingConditions: ready, bindingFailureConditions: failed }: {
    bindingConditions?: string[];
    bindingFailureConditions?: string[];
  },
  path: string,
): FieldError[] {
  const readyAt = `${path}.bindingConditions`;
  const failedAt = `${path}.bindingFailureConditions`;
  const known = new Set(ready);
  const errors = [
    ...validateBoundedList(ready, 4, readyAt, validateQualifiedName, ""),
    ...validateBoundedList(failed, 4, failedAt, validateQualifiedName, ""),
    ...validateEach(
      failed,
      failedAt,
      (type, at) =>
        known.has(type) ? [invalid(at, type, "bindingFailureConditions must not overlap with bindingConditions")] : [],
    ),
  ];
  if (ready === undefined && failed !== undefined) {
    errors.push(invalid(readyAt, null, "bindingConditions are required to use bindingFailureConditions"));
  }
  if (ready !== undefined && failed === undefined) {
    errors.push(invalid(failedAt, null, "bindingFailureConditions are required to use bindingConditions"));
  }
  return errors;
}

export function validateDeviceClass({ spec }: DeviceClass): FieldError[] {
  const { extendedResourceName: name } = spec;
  return [
    ...validateSelectors(spec.selectors, "spec.selectors"),
    ...validateBoundedList(spec.config, itemsMax, "spec.config", validateOpaqueConfig),
    ...name === undefined || isExtendedResource(name)
      ? []
      : [invalid("spec.extendedResourceName", name, "must be a valid extended resource name")],
  ];
}
