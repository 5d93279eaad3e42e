/** Validation helpers shared by many kinds. Each returns the errors for the field at `path`. */
import { type FieldError, invalid, notSupported, required, tooLong, tooMany } from "../field_errors.ts";
import type { IntOrString } from "../gen/types.ts";
import { byteLength } from "../go_text.ts";
import {
  dns1123LabelProblems,
  dns1123SubdomainProblems,
  httpPathProblems,
  isIpAddress,
  percentProblems,
  portNameProblems,
  portNumberProblems,
  qualifiedNameProblems,
} from "../names.ts";
import { validateIpField } from "./ip_fields.ts";
import type { Features } from "../versions/mod.ts";

export const nonNegativeText = "must be greater than or equal to 0";
export const immutableText = "field is immutable";

/** Returns whether a string field is absent or empty, which Go does not distinguish. */
export function unset(text: string | undefined): text is undefined | "" {
  return text === undefined || text === "";
}

export function validateNonNegative(value: number | undefined, path: string): FieldError[] {
  return value !== undefined && value < 0 ? [invalid(path, value, nonNegativeText)] : [];
}

export function each(problems: readonly string[], path: string, value: unknown): FieldError[] {
  return problems.map((problem) => invalid(path, value, problem));
}

export function validateDnsLabel(value: string, path: string): FieldError[] {
  return each(dns1123LabelProblems(value), path, value);
}

export function validateDnsSubdomain(value: string, path: string): FieldError[] {
  return each(dns1123SubdomainProblems(value), path, value);
}

export function validateQualifiedName(value: string, path: string): FieldError[] {
  return each(qualifiedNameProblems(value), path, value);
}

/** Validates a required enum field. @param values in the order that the message lists them */
export function oneOf(value: string | undefined, path: string, values: readonly string[]): FieldError[] {
  if (unset(value)) return [required(path)];
  return values.includes(value) ? [] : [notSupported(path, value, values)];
}

export function validateOptionalOneOf(
  value: string | undefined,
  path: string,
  values: readonly string[],
): FieldError[] {
  return value === undefined || values.includes(value) ? [] : [notSupported(path, value, values)];
}

export function validatePortNumberOrName(port: IntOrString | undefined, path: string): FieldError[] {
  if (typeof port === "string") return each(portNameProblems(port), path, port);
  return each(portNumberProblems(port ?? 0), path, port ?? 0);
}

export function validateNonNegativeOrPercent(value: IntOrString, path: string): FieldError[] {
  return typeof value === "string" ? each(percentProblems(value), path, value) : validateNonNegative(value, path);
}

/** Validates a non-negative integer, or a percentage of at most 100%. */
export function validateCountOrPercentage(value: IntOrString | undefined, path: string): FieldError[] {
  if (value === undefined) return [];
  const isTooMuch = typeof value === "string" && /^\d+%$/.test(value) && Number.parseInt(value) > 100;
  return isTooMuch
    ? [invalid(path, value, "must not be greater than 100%")]
    : validateNonNegativeOrPercent(value, path);
}

export function validateEach<T>(
  list: readonly T[] | undefined,
  path: string,
  check: (item: T, path: string) => FieldError[],
): FieldError[] {
  return (list ?? []).flatMap((item, i) => check(item, `${path}[${i}]`));
}

export function validateRequired(
  value: string | undefined,
  path: string,
  check: (value: string, path: string) => FieldError[],
): FieldError[] {
  return unset(value) ? [required(path)] : check(value, path);
}

/** Validates an optional string with `check`, unless it is absent or empty. */
export function validateIfSet(
  value: string | undefined,
  path: string,
  check: (value: string, path: string) => FieldError[],
): FieldError[] {
  return unset(value) ? [] : check(value, path);
}

/** Reports each of the fields that is absent or empty. @param path the path of `holder`; "" for the root object */
export function validateRequiredFields<T extends object>(
  holder: T,
  path: string,
  ...fields: readonly (keyof T & string)[]
): FieldError[] {
  const errors: FieldError[] = [];
  for (const field of fields) {
    const value = holder[field];
    if (value === undefined || value === "" || (Array.isArray(value) && value.length === 0)) {
      errors.push(required(path === "" ? field : `${path}.${field}`));
    }
  }
  return errors;
}

export function maxBytes(text: string | undefined, max: number, path: string): FieldError[] {
  return byteLength(text ?? "") > max ? [tooLong(path, max)] : [];
}

export function maxItems(list: readonly unknown[] | undefined, max: number, path: string): FieldError[] {
  return list !== undefined && list.length > max ? [tooMany(path, list.length, max)] : [];
}

/** The returned function is true for a key that it has seen before. */
export function duplicateDetector(): (key: string | number) => boolean {
  const seen = new Set<string | number>();
  return (key) => seen.size === seen.add(key).size;
}

/** Validates a domain name with at least `segments` labels. */
export function validateFullyQualifiedName(name: string, path: string, segments: 2 | 3): FieldError[] {
  if (name === "") return [required(path)];
  const problems = dns1123SubdomainProblems(name);
  if (problems.length > 0) return [invalid(path, name, problems.join(","))];
  if (name.split(".").length >= segments) return [];
  return [
    invalid(
      path,
      name,
      `should be a domain with at least ${segments === 2 ? "two" : "three"} segments separated by dots`,
    ),
  ];
}

export function validateNotIpAddress(host: string, path: string): FieldError[] {
  return isIpAddress(host) ? [invalid(path, host, "must be a DNS name, not an IP address")] : [];
}

/** Validates a load balancer's IP and hostname in the status of a Service or Ingress. */
export function validateLoadBalancerIngress(
  { ip, hostname }: { ip?: string; hostname?: string },
  path: string,
  features: Features,
): FieldError[] {
  return [
    ...(unset(ip) ? [] : validateIpField(ip, `${path}.ip`, features)),
    ...(unset(hostname)
      ? []
      : [...validateDnsSubdomain(hostname, `${path}.hostname`), ...validateNotIpAddress(hostname, `${path}.hostname`)]),
  ];
}

/** Validates a domain-prefixed path such as `acme.io/foo`. */
export function validateDomainPrefixedPath(value: string, path: string): FieldError[] {
  const slash = value.indexOf("/");
  const rest = value.slice(slash + 1);
  if (slash < 1 || rest === "") return [invalid(path, value, 'must be a domain-prefixed path (such as "acme.io/foo")')];
  return [...validateDnsSubdomain(value.slice(0, slash), path), ...each(httpPathProblems(rest), path, rest)];
}

/** A relative path inside a volume. */
export function validateLocalDescendingPath(value: string, path: string): FieldError[] {
  const errors = validateNoBacksteps(value, path);
  return value.startsWith("/") ? [invalid(path, value, "must be a relative path"), ...errors] : errors;
}

export function validateNoBacksteps(value: string, path: string): FieldError[] {
  return value.split("/").includes("..") ? [invalid(path, value, "must not contain '..'")] : [];
}

/** Like {@linkcode validateLocalDescendingPath}, but also rejects the prefix `..`, which the kubelet reserves. */
export function validateLocalNonReservedPath(value: string, path: string): FieldError[] {
  const errors = validateLocalDescendingPath(value, path);
  if (value.startsWith("..") && !value.startsWith("../")) errors.push(invalid(path, value, "must not start with '..'"));
  return errors;
}
