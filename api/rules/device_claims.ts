/** Defaults and validation for ResourceClaims and ResourceClaimTemplates. */
import { duplicate, type FieldError, forbidden, invalid, required } from "../field_errors.ts";
import type {
  AllocatedDeviceStatus,
  AllocationResult,
  DeviceConstraint,
  DeviceRequest,
  DeviceToleration,
  ExactDeviceRequest,
  ResourceClaimSpec,
  ResourceV1ResourceClaim as ResourceClaim,
} from "../gen/types.ts";
import { labelValueProblems } from "../names.ts";
import {
  duplicateDetector,
  each,
  maxBytes,
  maxItems,
  oneOf,
  validateDnsLabel,
  validateDnsSubdomain,
  validateEach,
  validateIfSet,
  validateOptionalOneOf,
  validateQualifiedName,
  validateRequired,
  validateRequiredFields,
} from "./common.ts";
import { validateConditions } from "./conditions.ts";
import {
  itemsMax,
  validateAttributeName,
  validateBindingConditions,
  validateBoundedList,
  validateJsonObject,
  validateOpaqueConfig,
  validatePoolName,
  validateSelectors,
} from "./devices.ts";
import { validateInterfaceAddress } from "./ip_fields.ts";
import { validateImmutable } from "./meta.ts";
import { validateNodeSelector } from "./placement.ts";
import { validateCsiDriverName } from "./volume_sources.ts";
import type { Features } from "../versions/mod.ts";

export function taintEffectsOf(features: Features): string[] {
  return ["NoExecute", "NoSchedule", ...features.has("deviceTaintsMayHaveNoEffect") ? ["None"] : []];
}

/** Returns the claim's exact requests and `firstAvailable` subrequests. */
function exactRequestsOf({ devices }: ResourceClaimSpec): ExactDeviceRequest[] {
  return (devices?.requests ?? []).flatMap((
    { exactly, firstAvailable = [] },
  ) => [...exactly ? [exactly] : [], ...firstAvailable]);
}

export function setResourceClaimDefaults(spec: ResourceClaimSpec, status?: ResourceClaim["status"]): void {
  const requests = exactRequestsOf(spec);
  for (const request of requests) {
    request.allocationMode ||= "ExactCount";
    if (request.allocationMode === "ExactCount") request.count ||= 1;
  }
  for (const { tolerations = [] } of [...requests, ...status?.allocation?.devices?.results ?? []]) {
    for (const toleration of tolerations) toleration.operator ||= "Equal";
  }
}

type NameCheck = (name: string, path: string) => FieldError[];

/** Returns a check for fields that refer to one of the claim's requests, as `request` or `request/subrequest`. */
function referenceCheck({ devices }: ResourceClaimSpec): NameCheck {
  const names = new Set(
    devices?.requests?.flatMap((
      { name, firstAvailable = [] },
    ) => [name, ...firstAvailable.map((sub) => `${name}/${sub.name}`)]),
  );
  const text = "must be the name of a request in the claim or the name of a request and a subrequest separated by '/'";
  return (name, path) => {
    const parts = name.split("/");
    return [
      ...parts.length > 2 ? [] : parts.flatMap((part) => validateDnsLabel(part, path)),
      ...names.has(name) ? [] : [invalid(path, name, text)],
    ];
  };
}

export function validateClaim(spec: ResourceClaimSpec, specPath: string, features: Features): FieldError[] {
  const { requests, constraints, config } = spec.devices ?? {};
  const path = `${specPath}.devices`;
  const isRequest = referenceCheck(spec);
  const references = (names: string[] | undefined, at: string) =>
    validateBoundedList(names, itemsMax, `${at}.requests`, isRequest, "");
  return [
    ...validateBoundedList(
      requests,
      itemsMax,
      `${path}.requests`,
      (request, at) => validateRequest(request, at, features),
      "name",
    ),
    ...validateBoundedList(
      constraints,
      itemsMax,
      `${path}.constraints`,
      (each, at) => [...references(each.requests, at), ...validateConstraint(each, at, features)],
    ),
    ...validateBoundedList(
      config,
      itemsMax,
      `${path}.config`,
      (each, at) => [...references(each.requests, at), ...validateOpaqueConfig(each, at)],
    ),
  ];
}

function validateRequest(
  { name, exactly, firstAvailable }: DeviceRequest,
  path: string,
  features: Features,
): FieldError[] {
  const errors = [
    ...validateDnsLabel(name, `${path}.name`),
    ...exactly === undefined ? [] : validateExact(exactly, `${path}.exactly`, features),
    ...validateBoundedList(
      firstAvailable,
      8,
      `${path}.firstAvailable`,
      (sub, at) => [...validateDnsLabel(sub.name, `${at}.name`), ...validateExact(sub, at, features)],
      "name",
    ),
  ];
  const text = "exactly one of `exactly` or `firstAvailable` is required";
  if (exactly === undefined && firstAvailable === undefined) errors.push(required(path, text));
  if (exactly !== undefined && firstAvailable !== undefined) {
    errors.push(invalid(path, null, `${text}, but multiple fields are set`));
  }
  return errors;
}

function validateExact(request: ExactDeviceRequest, path: string, features: Features): FieldError[] {
  const { allocationMode: mode = "", count = 0 } = request;
  const countProblems = mode === "All" && count !== 0
    ? ["must not be specified when allocationMode is 'All'"]
    : mode === "ExactCount" && count <= 0
    ? ["must be greater than zero"]
    : [];
  return [
    ...validateRequired(request.deviceClassName, `${path}.deviceClassName`, validateDnsSubdomain),
    ...validateSelectors(request.selectors, `${path}.selectors`),
    ...validateOptionalOneOf(mode, `${path}.allocationMode`, ["All", "ExactCount"]),
    ...each(countProblems, `${path}.count`, count),
    ...validateEach(request.tolerations, `${path}.tolerations`, (each, at) => validateToleration(each, at, features)),
  ];
}

function validateToleration(
  { key, operator, value = "", effect }: DeviceToleration,
  path: string,
  features: Features,
): FieldError[] {
  const valueProblems = operator === "Equal"
    ? labelValueProblems(value)
    : operator === "Exists" && value !== ""
    ? ["must be empty for operator `Exists`"]
    : [];
  return [
    ...validateIfSet(key, `${path}.key`, validateQualifiedName),
    ...oneOf(operator, `${path}.operator`, ["Equal", "Exists"]),
    ...each(valueProblems, `${path}.value`, value),
    ...validateOptionalOneOf(effect, `${path}.effect`, taintEffectsOf(features)),
  ];
}

function validateConstraint(constraint: DeviceConstraint, path: string, features: Features): FieldError[] {
  const field = constraint.matchAttribute === undefined ? "distinctAttribute" : "matchAttribute";
  const name = constraint[field];
  if (name === undefined) {
    if (!features.has("DRAConsumableCapacity")) return [required(`${path}.matchAttribute`)];
    return [
      required(path, 'exactly one of "matchAttribute" or "distinctAttribute" is required, but multiple fields are set'),
    ];
  }
  const at = `${path}.${field}`;
  return [
    ...validateAttributeName(name, at),
    ...name === "" || name.includes("/") ? [] : [invalid(at, name, "must include a domain")],
  ];
}

export function validateDeviceClaimStatus(next: ResourceClaim, old: ResourceClaim): FieldError[] {
  const { allocation, reservedFor, devices } = next.status ?? {};
  const before = old.status ?? {};
  const allocated = new Set(allocation?.devices?.results?.map(deviceId));
  const isRepeat = duplicateDetector();
  const errors = [
    ...validateBoundedList(
      reservedFor,
      256,
      "status.reservedFor",
      (each, at) => validateRequiredFields(each, at, "resource", "name", "uid"),
      "uid",
    ),
    ...validateEach(devices, "status.devices", (device, at) => [
      ...validateDeviceStatus(device, at),
      ...allocated.has(deviceId(device))
        ? []
        : [invalid(at, referenceOf(device), "must be an allocated device in the claim")],
      ...isRepeat(deviceId(device)) ? [duplicate(`${at}.deviceID`, referenceOf(device))] : [],
    ]),
  ];
  const reserved = new Set(before.reservedFor?.map(({ uid }) => uid));
  if (reservedFor !== undefined && allocation === undefined) {
    errors.push(forbidden("status.reservedFor", "may not be specified when `allocated` is not set"));
  } else if (next.metadata?.deletionTimestamp !== undefined && reservedFor?.some(({ uid }) => !reserved.has(uid))) {
    const text = "new entries may not be added while `deallocationRequested` or `deletionTimestamp` are set";
    errors.push(forbidden("status.reservedFor", text));
  }
  if (allocation === undefined) return errors;
  if (before.allocation !== undefined) {
    return [...errors, ...validateImmutable(allocation, before.allocation, "status.allocation")];
  }
  return [...errors, ...validateAllocation(allocation, referenceCheck(next.spec))];
}

type DeviceReference = Pick<AllocatedDeviceStatus, "driver" | "pool" | "device" | "shareID">;

function referenceOf({ driver, pool, device, shareID }: DeviceReference): DeviceReference {
  return { driver, pool, device, ...shareID ? { shareID } : {} };
}

function deviceId(reference: DeviceReference): string {
  return JSON.stringify(referenceOf(reference));
}

function validateDeviceReference({ driver, pool, device, shareID }: DeviceReference, path: string): FieldError[] {
  const isUuid = shareID === undefined || /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(shareID);
  return [
    ...validateCsiDriverName(driver, `${path}.driver`),
    ...validatePoolName(pool, `${path}.pool`),
    ...validateDnsLabel(device, `${path}.device`),
    ...isUuid
      ? []
      : [invalid(`${path}.shareID`, shareID, `error validating uid: invalid UUID length: ${shareID.length}`)],
  ];
}

function validateAllocation({ devices, nodeSelector }: AllocationResult, isRequest: NameCheck): FieldError[] {
  const path = "status.allocation";
  return [
    ...validateBoundedList(devices?.results, itemsMax, `${path}.devices.results`, (result, at) => [
      ...isRequest(result.request, `${at}.request`),
      ...validateDeviceReference(result, at),
      ...validateBindingConditions(result, at),
    ]),
    ...validateBoundedList(devices?.config, 2 * itemsMax, `${path}.devices.config`, (config, at) => [
      ...oneOf(config.source, `${at}.source`, ["FromClaim", "FromClass"]),
      ...validateBoundedList(config.requests, itemsMax, `${at}.requests`, isRequest, ""),
      ...validateOpaqueConfig(config, at),
    ]),
    ...nodeSelector === undefined ? [] : validateNodeSelector(nodeSelector, `${path}.nodeSelector`),
  ];
}

function validateDeviceStatus(device: AllocatedDeviceStatus, path: string): FieldError[] {
  const { conditions, data, networkData: network } = device;
  return [
    ...validateDeviceReference(device, path),
    ...maxItems(conditions, 8, `${path}.conditions`),
    ...validateConditions(conditions, `${path}.conditions`),
    ...data === undefined ? [] : validateJsonObject(data, `${path}.data`),
    ...maxBytes(network?.interfaceName, 256, `${path}.networkData.interfaceName`),
    ...maxBytes(network?.hardwareAddress, 128, `${path}.networkData.hardwareAddress`),
    ...validateBoundedList(network?.ips, 16, `${path}.networkData.ips`, validateInterfaceAddress, ""),
  ];
}
