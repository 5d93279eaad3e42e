import { controllerNames } from "../../api/controller_names.ts";
import { isIpv4, labelValueProblems, qualifiedNameProblems } from "../../api/names.ts";
import { formatQuantity, quantityFromInteger, tryParseQuantity } from "../../api/quantity.ts";
import { kubernetesVersions } from "../../api/versions/mod.ts";
import * as values from "../../base/values/mod.ts";
import {
  type AddOn,
  addOns,
  clientRateLimitNames,
  type Flag,
  maxPodsLimit,
  type NodeMount,
  timerNames,
  timerOverrideOf,
} from "../model/mod.ts";
import { parseKubernetesVersion } from "./kubernetes_version.ts";
import { environmentVariable, isWindows } from "../../platform/runtime.ts";

/** Parsers for the values of flags and configuration files. {@linkcode valueTypes} has their schemas and formatters. */

export {
  parseFraction,
  parseImageReference as image,
  parseNameList as names,
  parseObjectName,
  parsePortNumber as port,
  parseWholeNumber,
} from "../../base/values/mod.ts";

/** Parses a duration such as `90`, `60s`, `2m`, `1h 30m` or `500ms` into milliseconds. */
export function duration(text: string): number {
  return values.parseDurationMs(text, "s");
}

/** Parses a path, expanding `~` and variables, which the shell does not do in `--flag=~/x` or in a file. */
export function path(text: string): string {
  return values.expandFilePath(text, {
    home: environmentVariable("HOME") ?? environmentVariable("USERPROFILE"),
    variable: environmentVariable,
    isWindows: isWindows(),
  });
}

const maxCpuMillis = 10_000_000;
/** The kubelet evicts pods when 100Mi are left, so a smaller node could run none. */
const minMemoryBytes = 128 * 2 ** 20;

/** Parses a number of CPUs such as `2`, `1.5` or `500m` into millicores. */
export function parseCpuMillis(text: string): number {
  const [, whole, millis] =
    /^(?:(\d+(?:\.\d{1,3}|,\d{1,2})?|\.\d{1,3})|(\d+) ?m)$/.exec(values.normalizeToAscii(text)) ?? [];
  const value = millis === undefined ? Math.round(Number(whole?.replace(",", ".")) * 1_000) : Number(millis);
  if (value >= 10 && value <= maxCpuMillis) return value;
  throw new values.ValueError(`Not a number of CPUs from 10m to ${maxCpuMillis / 1_000}, such as 2, 1.5 or 500m.`);
}

export function formatCpus(millis: unknown): number {
  return Number(millis) / 1_000;
}

/** Parses a node's memory such as `2Gi` into bytes. */
export function parseMemoryBytes(text: string): number {
  const bytes = values.parseByteCount(text);
  if (bytes < minMemoryBytes) throw new values.ValueError("A node needs 128Mi or more, such as 2Gi.");
  return bytes;
}

export function formatMemory(bytes: unknown): string {
  return formatQuantity(quantityFromInteger(Number(bytes), "BinarySI"));
}

/** Parses an absolute path in a node, and normalizes it. */
export function nodePath(text: string): string {
  const parts = values.trimSpaceAndQuotes(text).split("/");
  const names = parts.filter((part) => part !== "" && part !== ".");
  if (parts[0] !== "" || names.length === 0 || names.includes("..") || text.includes("\0")) {
    throw new values.ValueError("Not an absolute path below the node's root, such as /data.");
  }
  return `/${names.join("/")}`;
}

/** Parses Docker's `HOST[:NODE][:OPTIONS]`. Only the option `ro` has an effect. */
export function mount(text: string): NodeMount {
  // The colon of a Windows drive separates nothing.
  const [host = "", ...rest] = values.trimSpaceAndQuotes(text).split(/(?<!^[a-z]):|:(?![\\/])/i);
  const options = rest.at(-1)?.startsWith("/") === false ? rest.pop()?.split(",") ?? [] : [];
  const isKnown = (option: string) =>
    /^(r?ro|readonly|rw|z|r?(shared|slave|private)|cached|delegated|consistent|nocopy)$/i.test(option);
  if (host === "" || rest.length > 1 || !options.every(isKnown)) {
    throw new values.ValueError("Not a mount such as ./data:/data or /srv:/srv:ro.");
  }
  const hostPath = path(host);
  return {
    hostPath,
    nodePath: nodePath(rest[0] ?? hostPath),
    readOnly: options.some((option) => /^(r?ro|readonly)$/i.test(option)),
  };
}

const addOnChoices = [...addOns, "none"] as const;

/** Parses a list of add-ons, such as `ingress,metrics`. */
export function parseAddOnNames(text: string): (AddOn | "none")[] {
  return values.parseNameList(text).map((name) => values.parseChoice(addOnChoices, name));
}

/**
 * Parses a text such as `A=true,B,C=false` into `["A", "B", "C=false"]`. The names are checked later, because they
 * depend on the version.
 */
export function parseFeatureGates(text: string): string[] {
  return values.parseNameList(text.replace(/\s*=\s*/g, "=")).map((each) => {
    const [, name, isOn = "true"] = /^(?:kube:)?(\w+)(?:=(.*))?$/.exec(each) ?? [];
    if (name === undefined) throw new values.ValueError("Not a feature gate such as NAME or NAME=false.");
    return values.parseBoolean(isOn) ? name : `${name}=false`;
  });
}

/** Parses a text such as `nodeMonitorGrace=20s,podEviction=1m`, and writes each duration with its unit. */
export function parseTimerOverrides(text: string): string[] {
  // A comma between digits is a decimal separator.
  return text.split(/,(?!\d)/).filter((each) => each.trim() !== "").map((each) => {
    const [, name, value] = /^([^=]+)=(.+)$/s.exec(values.trimSpaceAndQuotes(each)) ?? [];
    if (name === undefined || value === undefined) {
      throw new values.ValueError("Not a timer such as nodeMonitorGrace=20s.");
    }
    const ms = values.parseDurationMs(value);
    return timerOverrideOf(values.parseChoice(timerNames, name.trim()), ms);
  });
}

/** Parses `none`, or a text such as `upstream,schedulerQps=100`. */
export function parseClientRateLimits(text: string): string[] {
  if (/^(none|off|false)$/i.test(values.trimSpaceAndQuotes(text))) return [];
  return text.split(",").map(values.trimSpaceAndQuotes).filter((each) => each !== "").map((each) => {
    if (each.toLowerCase() === "upstream") return "upstream";
    const [, given, value] = /^([^=]+)=(.+)$/s.exec(each) ?? [];
    if (given === undefined || value === undefined) {
      throw new values.ValueError("Not none, upstream or a limit such as schedulerQps=50.");
    }
    const name = values.parseChoice(clientRateLimitNames, given.trim());
    if (name.endsWith("Burst")) return `${name}=${values.parseIntegerBetween(value, 1, 1_000_000)}`;
    const qps = Number(value);
    if (!(qps >= 0.01 && qps <= 1_000_000)) throw new values.ValueError(`${name} must be from 0.01 to 1000000.`);
    return `${name}=${qps}`;
  });
}

export function parsePodCount(text: string): number {
  return values.parseIntegerBetween(text, 1, maxPodsLimit);
}

export function parseZone(given: string): string {
  const text = values.trimSpaceAndQuotes(given);
  if (text === "" || labelValueProblems(text).length > 0) throw new values.ValueError("Not a zone such as zone-a.");
  return text;
}

/** Parses a text such as `nvidia.com/gpu=8,hugepages-2Mi=1Gi`, and writes each quantity in its canonical form. */
export function parseNodeResources(text: string): string[] {
  const items = values.normalizeToAscii(text).split(",").map(values.trimSpaceAndQuotes).filter((each) => each !== "");
  return items.map((each) => {
    const [, name = "", amount = ""] = /^([^=\s]+)\s*=\s*(\S+)$/.exec(each) ?? [];
    if (["cpu", "memory", "pods"].includes(name)) throw new values.ValueError(`${name} has an option of its own.`);
    const isNamed = name === "ephemeral-storage" || name.startsWith("hugepages-")
      ? name === "ephemeral-storage" || tryParseQuantity(name.slice("hugepages-".length))
      : name.includes("/");
    if (!isNamed || qualifiedNameProblems(name).length > 0) {
      throw new values.ValueError("Not a resource with a domain and an amount, such as nvidia.com/gpu=8.");
    }
    const quantity = tryParseQuantity(amount);
    const unit = 10n ** 9n;
    const most = BigInt(Number.MAX_SAFE_INTEGER);
    if (!quantity || quantity.nanos < 0n || quantity.nanos % unit !== 0n || quantity.nanos > most * unit) {
      throw new values.ValueError(`The amount of ${name} must be a whole number below 8Pi, such as 8 or 16Gi.`);
    }
    return `${name}=${formatQuantity(quantity)}`;
  });
}

/** Parses a list of DNS names and IPv4 addresses, such as `api.example.org,192.168.1.10`. */
export function parseHostNames(text: string): string[] {
  const names = values.parseNameList(text.toLowerCase());
  const isName = (name: string) =>
    /^[\d.]+$/.test(name) ? isIpv4(name) : /^[a-z\d]([a-z\d.-]{0,251}[a-z\d])?$/.test(name);
  const invalidName = names.find((name) => !isName(name));
  if (invalidName?.startsWith("*.")) throw new values.ValueError(`"${invalidName}": wildcards are not supported`);
  if (invalidName !== undefined) {
    throw new values.ValueError(`"${invalidName}" is neither a DNS name nor an IPv4 address`);
  }
  return names;
}

/** Parses a controller list such as `*,-ttl` or `namespace,garbagecollector`. `none` or "" selects no controller. */
export function parseControllerList(text: string): string[] {
  const items = text.split(/[\s,]+/).filter((item) => !["", "none"].includes(item));
  const checked = items.map((item) =>
    item === "*" ? item : (item[0] === "-" ? "-" : "") + values.parseChoice(controllerNames, item.replace(/^-/, ""))
  );
  return checked.length === 0 ? ["none"] : checked;
}

export interface ValueType {
  /** JSON Schema, draft 7. */
  readonly schema: Readonly<Record<string, unknown>>;
  /** Converts a parsed value back to its configuration-file form. */
  readonly write: (value: unknown) => unknown;
}

const identity = (value: unknown) => value;

export const valueTypes: ReadonlyMap<unknown, ValueType> = new Map<unknown, ValueType>([
  [values.parseWholeNumber, { schema: { type: "integer", minimum: 0 }, write: identity }],
  [values.parsePortNumber, { schema: { type: "integer", minimum: 1, maximum: 65_535 }, write: identity }],
  [values.parseNameList, { schema: { type: "array", items: { type: "string" } }, write: identity }],
  [parseControllerList, { schema: { type: "array", items: { type: "string" } }, write: identity }],
  [parsePodCount, { schema: { type: "integer", minimum: 1, maximum: maxPodsLimit }, write: identity }],
  [parseNodeResources, { schema: { type: "array", items: { type: "string" } }, write: identity }],
  [parseHostNames, { schema: { type: "array", items: { type: "string" } }, write: identity }],
  [parseTimerOverrides, { schema: { type: "array", items: { type: "string" } }, write: identity }],
  [parseClientRateLimits, { schema: { type: "array", items: { type: "string" } }, write: identity }],
  [parseFeatureGates, { schema: { type: "array", items: { type: "string" } }, write: identity }],
  [parseKubernetesVersion, { schema: { type: ["string", "number"], examples: kubernetesVersions }, write: identity }],
  [parseAddOnNames, { schema: { type: "array", items: { enum: addOnChoices } }, write: identity }],
  [parseCpuMillis, { schema: { type: ["number", "string"], examples: [2, "500m"] }, write: formatCpus }],
  [parseMemoryBytes, { schema: { type: ["string", "integer"], examples: ["2Gi"] }, write: formatMemory }],
  [duration, {
    schema: { type: ["string", "integer"], examples: ["60s", "1m30s"] },
    write: (value) => typeof value === "number" && value % 1_000 === 0 ? `${value / 1_000}s` : `${value}ms`,
  }],
]);

/** The type of readers that are not listed, which accept any text. */
export const textType: ValueType = { schema: { type: "string" }, write: identity };

/**
 * Parses a flag's value from the command line, the environment or a file.
 * @param before the value so far, for a repeated flag @throws {ValueError}
 */
export function parseFlagValue(
  { value, choices, parse, max }: Omit<Flag, "help">,
  text: string,
  before?: unknown,
): unknown {
  if (choices !== undefined) return values.parseChoice(choices, text);
  if (max !== undefined) return parseBoundedCount(max, text);
  // A repeatable flag's parser appends to its earlier values.
  if (parse !== undefined) return Reflect.apply(parse, undefined, [text, before]);
  return value === undefined ? values.parseBoolean(text) : text;
}

/** @throws {ValueError} */
export function parseBoundedCount(max: number, text: string): number {
  const count = values.parseWholeNumber(text);
  if (count > max) throw new values.ValueError(`Too many: the limit is ${max}.`);
  return count;
}
