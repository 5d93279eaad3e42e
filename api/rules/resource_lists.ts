/** Validation of resource requests, limits and names. */
import { duplicate, type FieldError, forbidden, invalid, notFound, notSupported, required } from "../field_errors.ts";
import type { CoreV1ResourceClaim, ResourceRequirements } from "../gen/types.ts";
import { qualifiedNameProblems } from "../names.ts";
import { compareQuantities, formatQuantity, parseQuantity, quantityFromMilli, tryParseQuantity } from "../quantity.ts";
import { each, nonNegativeText, validateDnsLabel, validateEach, validateIfSet } from "./common.ts";

type ResourceList = Readonly<Record<string, string>>;
type NameCheck = (name: string, path: string) => FieldError[];

const containerResources = new Set(["cpu", "memory", "ephemeral-storage"]);
const countedResources = new Set([
  "pods",
  "resourcequotas",
  "services",
  "replicationcontrollers",
  "secrets",
  "configmaps",
  "persistentvolumeclaims",
  "services.nodeports",
  "services.loadbalancers",
]);
const quotaResources = new Set([
  ...[...containerResources].flatMap((name) => [name, `requests.${name}`, `limits.${name}`]),
  ...countedResources,
  "requests.storage",
]);
const millionth = 1_000_000n;
const unit = 1_000_000_000n;

function isHugePages(name: string): boolean {
  return name.startsWith("hugepages-");
}

function isNative(name: string): boolean {
  return !name.includes("/") || name.includes("kubernetes.io/");
}

export function isExtendedResource(name: string): boolean {
  return !isNative(name) && !name.startsWith("requests.") && qualifiedNameProblems(`requests.${name}`).length === 0;
}

export function isQuotaResource(name: string): boolean {
  return quotaResources.has(name) || isHugePages(name) || name.startsWith("requests.hugepages-");
}

export function mayOvercommit(name: string): boolean {
  return isNative(name) && !isHugePages(name);
}

export function roundToMilli(list: Record<string, string> | undefined): void {
  for (const name in list) {
    const text = list[name] ?? "";
    // In canonical text, only these suffixes can express a precision below milli.
    if (!/[nu]$|e-/.test(text)) continue;
    const { nanos, format } = parseQuantity(text);
    const milli = nanos < 0n ? (nanos - millionth + 1n) / millionth : (nanos + millionth - 1n) / millionth;
    list[name] = formatQuantity(quantityFromMilli(milli, format));
  }
}

export function validateNonNegativeQuantity(text: string | undefined, path: string): FieldError[] {
  return text?.startsWith("-") === true ? [invalid(path, text, nonNegativeText)] : [];
}

export function validatePositiveQuantity(text: string, path: string): FieldError[] {
  return parseQuantity(text).nanos > 0n ? [] : [invalid(path, text, "must be greater than zero")];
}

export function validateQuantity(name: string, text: string, path: string): FieldError[] {
  const errors = validateNonNegativeQuantity(text, path);
  if ((countedResources.has(name) || isExtendedResource(name)) && parseQuantity(text).nanos % unit !== 0n) {
    errors.push(invalid(path, text, "must be an integer"));
  }
  return errors;
}

export function validateResourceName(name: string, path: string): FieldError[] {
  const errors = each(qualifiedNameProblems(name), path, name);
  if (errors.length > 0 || name.includes("/") || name === "storage" || isQuotaResource(name)) return errors;
  return [invalid(path, name, "must be a standard resource type or fully qualified")];
}

export function validateContainerResourceName(name: string, path: string): FieldError[] {
  if (containerResources.has(name)) return [];
  const errors = validateResourceName(name, path);
  if (!name.includes("/")) {
    if (!isHugePages(name)) errors.push(invalid(path, name, "must be a standard resource for containers"));
  } else if (!isNative(name) && !isExtendedResource(name)) {
    errors.push(invalid(path, name, "doesn't follow extended resource name standard"));
  }
  return errors;
}

export function validateQuotaResourceName(name: string, path: string): FieldError[] {
  const errors = validateResourceName(name, path);
  if (name.includes("/") || isQuotaResource(name)) return errors;
  return [...errors, invalid(path, name, "must be a standard resource for quota")];
}

export function validatePodResourceName(name: string, path: string): FieldError[] {
  const errors = validateResourceName(name, path);
  if (errors.length > 0 || name === "cpu" || name === "memory" || isHugePages(name)) return errors;
  return [notSupported(path, name, ["cpu", "hugepages-", "memory"])];
}

export function validateResourceList(list: ResourceList | undefined, path: string, checkName: NameCheck): FieldError[] {
  const errors: FieldError[] = [];
  for (const [name, text] of Object.entries(list ?? {})) {
    const at = `${path}[${name}]`;
    errors.push(...checkName(name, at), ...validateQuantity(name, text, at));
  }
  return errors;
}

/** A container's or a pod's resources. @param claimNames names of spec.resourceClaims */
export function validateRequirements(
  resources: ResourceRequirements | undefined,
  claimNames: ReadonlySet<string>,
  path: string,
  checkName: NameCheck = validateContainerResourceName,
): FieldError[] {
  if (resources === undefined) return [];
  const { limits = {}, requests = {}, claims } = resources;
  const errors = [
    ...validateResourceList(limits, `${path}.limits`, checkName),
    ...validateResourceList(requests, `${path}.requests`, checkName),
    ...compareWithLimits(requests, limits, path),
    ...claims === undefined ? [] : validateClaims(claims, claimNames, `${path}.claims`),
  ];
  const names = [...Object.keys(limits), ...Object.keys(requests)];
  if (!names.some(isHugePages)) return errors;
  if (!names.includes("cpu") && !names.includes("memory")) {
    errors.push(forbidden(path, "HugePages require cpu or memory"));
  }
  return [...errors, ...wholePages(limits, `${path}.limits`), ...wholePages(requests, `${path}.requests`)];
}

function wholePages(list: ResourceList, path: string): FieldError[] {
  return Object.entries(list).filter(([name]) => isHugePages(name)).flatMap(([name, text]) => {
    const page = tryParseQuantity(name.slice("hugepages-".length))?.nanos ?? 0n;
    if (page > 0n && page % unit === 0n && parseQuantity(text).nanos % page === 0n) return [];
    return [invalid(`${path}[${name}]`, text, `${text} is not positive integer multiple of ${name}`)];
  });
}

const claimNamesShownMax = 64;

function validateClaims(
  claims: readonly CoreV1ResourceClaim[],
  declared: ReadonlySet<string>,
  path: string,
): FieldError[] {
  // The request names seen so far for each claim; "" means the whole claim.
  const used = new Map<string, Set<string>>();
  return validateEach(claims, path, ({ name, request = "" }, at) => {
    if (name === "") return [required(at)];
    const requests = used.get(name) ?? new Set();
    const errors = validateIfSet(request, `${at}.request`, validateDnsLabel);
    if (requests.has("") || (request === "" && requests.size > 0)) errors.push(duplicate(at, name));
    else if (requests.has(request)) errors.push(duplicate(at, `${name}/${request}`));
    used.set(name, requests.add(request));
    if (declared.has(name)) return errors;
    const error = notFound(at, name);
    const names = declared.values().take(claimNamesShownMax).toArray().sort();
    const known = names.length === 0 ? " which is empty" : `: ${names.join(", ")}`;
    return [...errors, {
      ...error,
      message: `${error.message}: must be one of the names in pod.spec.resourceClaims${known}`,
    }];
  });
}

function compareWithLimits(requests: ResourceList, limits: ResourceList, path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const [name, text] of Object.entries(requests)) {
    const limitText = Object.hasOwn(limits, name) ? limits[name] : undefined;
    if (limitText === undefined) {
      if (!mayOvercommit(name)) {
        errors.push(required(`${path}.limits`, "Limit must be set for non overcommitable resources"));
      }
      continue;
    }
    const order = text === limitText ? 0 : compareQuantities(parseQuantity(text), parseQuantity(limitText));
    if (order !== 0 && !mayOvercommit(name)) {
      errors.push(invalid(`${path}.requests`, text, `must be equal to ${name} limit of ${limitText}`));
    } else if (order > 0) {
      errors.push(invalid(`${path}.requests`, text, `must be less than or equal to ${name} limit of ${limitText}`));
    }
  }
  return errors;
}
