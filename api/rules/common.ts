/** Checks that many kinds share. Each returns what is wrong at `path`. */
import { type FieldError, invalid, notSupported, required, tooLong, tooMany } from "../field_errors.ts";
import type { IntOrString } from "../gen/types.ts";
import { byteLength } from "../go_text.ts";
import {
  dns1123Label,
  dns1123Subdomain,
  httpPath,
  isIpAddress,
  percent,
  portName,
  portNumber,
  qualifiedName,
} from "../names.ts";
import { ipAt } from "./ip_fields.ts";

export const nonNegativeText = "must be greater than or equal to 0";
export const immutableText = "field is immutable";

/** Go's zero value of a string field. */
export function unset(text: string | undefined): text is undefined | "" {
  return text === undefined || text === "";
}

export function nonNegative(value: number | undefined, path: string): FieldError[] {
  return value !== undefined && value < 0 ? [invalid(path, value, nonNegativeText)] : [];
}

export function each(problems: readonly string[], path: string, value: unknown): FieldError[] {
  return problems.map((problem) => invalid(path, value, problem));
}

export function labelAt(value: string, path: string): FieldError[] {
  return each(dns1123Label(value), path, value);
}

export function subdomainAt(value: string, path: string): FieldError[] {
  return each(dns1123Subdomain(value), path, value);
}

export function qualifiedAt(value: string, path: string): FieldError[] {
  return each(qualifiedName(value), path, value);
}

/** A required field with a closed set of values. @param values in the order that the message lists them */
export function oneOf(value: string | undefined, path: string, values: readonly string[]): FieldError[] {
  if (unset(value)) return [required(path)];
  return values.includes(value) ? [] : [notSupported(path, value, values)];
}

/** The same for a field that may be absent. */
export function optionalOneOf(value: string | undefined, path: string, values: readonly string[]): FieldError[] {
  return value === undefined || values.includes(value) ? [] : [notSupported(path, value, values)];
}

export function portNumberOrName(port: IntOrString | undefined, path: string): FieldError[] {
  if (typeof port === "string") return each(portName(port), path, port);
  return each(portNumber(port ?? 0), path, port ?? 0);
}

export function nonNegativeOrPercent(value: IntOrString, path: string): FieldError[] {
  return typeof value === "string" ? each(percent(value), path, value) : nonNegative(value, path);
}

/** A count, or up to 100%. */
export function countOrPercentage(value: IntOrString | undefined, path: string): FieldError[] {
  if (value === undefined) return [];
  const isTooMuch = typeof value === "string" && /^\d+%$/.test(value) && Number.parseInt(value) > 100;
  return isTooMuch ? [invalid(path, value, "must not be greater than 100%")] : nonNegativeOrPercent(value, path);
}

/** Applies `check` to each item of a list, and reports its errors under the item's index. */
export function eachItem<T>(
  list: readonly T[] | undefined,
  path: string,
  check: (item: T, path: string) => FieldError[],
): FieldError[] {
  return (list ?? []).flatMap((item, i) => check(item, `${path}[${i}]`));
}

/** A text that must be there, and pass `check`. */
export function requiredAt(
  value: string | undefined,
  path: string,
  check: (value: string, path: string) => FieldError[],
): FieldError[] {
  return unset(value) ? [required(path)] : check(value, path);
}

/** A text that may be absent or empty, and else must pass `check`. */
export function ifSet(
  value: string | undefined,
  path: string,
  check: (value: string, path: string) => FieldError[],
): FieldError[] {
  return unset(value) ? [] : check(value, path);
}

/** Texts and lists that must not be empty. @param path of the holder; "" for the object itself */
export function requiredFields<T extends object>(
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

/** A function that says whether it has been given a key before. */
export function repeats(): (key: string | number) => boolean {
  const seen = new Set<string | number>();
  return (key) => seen.size === seen.add(key).size;
}

/** A domain of at least `segments` labels. */
export function fullyQualifiedAt(name: string, path: string, segments: 2 | 3): FieldError[] {
  if (name === "") return [required(path)];
  const problems = dns1123Subdomain(name);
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

export function noIpAt(host: string, path: string): FieldError[] {
  return isIpAddress(host) ? [invalid(path, host, "must be a DNS name, not an IP address")] : [];
}

/** Where a load balancer is reached, in the status of a Service or an Ingress. */
export function ingressPointAt({ ip, hostname }: { ip?: string; hostname?: string }, path: string): FieldError[] {
  return [
    ...(unset(ip) ? [] : ipAt(ip, `${path}.ip`)),
    ...(unset(hostname) ? [] : [...subdomainAt(hostname, `${path}.hostname`), ...noIpAt(hostname, `${path}.hostname`)]),
  ];
}

/** `acme.io/foo`. */
export function domainPrefixedPathAt(value: string, path: string): FieldError[] {
  const slash = value.indexOf("/");
  const rest = value.slice(slash + 1);
  if (slash < 1 || rest === "") return [invalid(path, value, 'must be a domain-prefixed path (such as "acme.io/foo")')];
  return [...subdomainAt(value.slice(0, slash), path), ...each(httpPath(rest), path, rest)];
}

/** A relative path inside a volume. */
export function localDescendingPath(value: string, path: string): FieldError[] {
  const errors = noBacksteps(value, path);
  return value.startsWith("/") ? [invalid(path, value, "must be a relative path"), ...errors] : errors;
}

export function noBacksteps(value: string, path: string): FieldError[] {
  return value.split("/").includes("..") ? [invalid(path, value, "must not contain '..'")] : [];
}

/** The same, and not beginning with `..`, which the kubelet keeps for itself. */
export function localNonReservedPath(value: string, path: string): FieldError[] {
  const errors = localDescendingPath(value, path);
  if (value.startsWith("..") && !value.startsWith("../")) errors.push(invalid(path, value, "must not start with '..'"));
  return errors;
}
