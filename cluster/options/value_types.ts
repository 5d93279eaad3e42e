import { controllerNames } from "../../api/controller_names.ts";
import { type FeatureGate, featureGates } from "../../api/feature_gates.ts";
import { isIpv4 } from "../../api/names.ts";
import * as values from "../../base/values/mod.ts";
import { type AddOn, addOns, type Flag } from "../model/mod.ts";

/** Parsers for the values of flags and configuration files. {@linkcode valueTypes} has their schemas and formatters. */

export {
  imageReference as image,
  nameList as names,
  objectName,
  parseFraction,
  portNumber as port,
  wholeNumber,
} from "../../base/values/mod.ts";

/** Parses a duration such as `90`, `60s`, `2m`, `1h 30m` or `500ms` into milliseconds. */
export function duration(text: string): number {
  return values.duration(text, "s");
}

/** Parses a path, expanding `~` and variables, which the shell does not do in `--flag=~/x` or in a file. */
export function path(text: string): string {
  return values.filePath(text, {
    home: Deno.env.get("HOME") ?? Deno.env.get("USERPROFILE"),
    variable: (name) => Deno.env.get(name),
    isWindows: Deno.build.os === "windows",
  });
}

const addOnChoices = [...addOns, "none"] as const;

/** Parses a list of add-ons, such as `ingress,metrics`. */
export function addOnNames(text: string): (AddOn | "none")[] {
  return values.nameList(text).map((name) => choiceOf(addOnChoices, name));
}

/**
 * Returns the gates that a text such as `GangScheduling=true,GenericWorkload=false` switches on. A name alone means on.
 */
export function gateNames(text: string): FeatureGate[] {
  return values.nameList(text.replace(/\s*=\s*/g, "=")).flatMap((each) => {
    const [name = "", isOn = "true"] = each.split("=");
    const gate = choiceOf(featureGates, name);
    return values.parseBoolean(isOn) ? gate : [];
  });
}

/** Parses a list of DNS names and IPv4 addresses, such as `api.example.org,192.168.1.10`. */
export function hostNames(text: string): string[] {
  const names = values.nameList(text.toLowerCase());
  const isName = (name: string) =>
    /^[\d.]+$/.test(name) ? isIpv4(name) : /^[a-z\d]([a-z\d.-]{0,251}[a-z\d])?$/.test(name);
  const invalidName = names.find((name) => !isName(name));
  if (invalidName !== undefined) {
    throw new values.ValueError(`"${invalidName}" is neither a DNS name nor an IPv4 address`);
  }
  return names;
}

/** Parses a controller list such as `*,-ttl` or `namespace,garbagecollector`. `none` or "" selects no controller. */
export function controllerSelection(text: string): string[] {
  const items = text.split(/[\s,]+/).filter((item) => !["", "none"].includes(item));
  const checked = items.map((item) =>
    item === "*" ? item : (item[0] === "-" ? "-" : "") + choiceOf(controllerNames, item.replace(/^-/, ""))
  );
  return checked.length === 0 ? ["none"] : checked;
}

/** The schema and formatter for the values of one parser. */
export interface ValueType {
  /** JSON Schema, draft 7. */
  readonly schema: Readonly<Record<string, unknown>>;
  /** Converts a parsed value back to its configuration-file form. */
  readonly write: (value: unknown) => unknown;
}

const identity = (value: unknown) => value;

export const valueTypes: ReadonlyMap<unknown, ValueType> = new Map<unknown, ValueType>([
  [values.wholeNumber, { schema: { type: "integer", minimum: 0 }, write: identity }],
  [values.portNumber, { schema: { type: "integer", minimum: 1, maximum: 65_535 }, write: identity }],
  [values.nameList, { schema: { type: "array", items: { type: "string" } }, write: identity }],
  [controllerSelection, { schema: { type: "array", items: { type: "string" } }, write: identity }],
  [hostNames, { schema: { type: "array", items: { type: "string" } }, write: identity }],
  [gateNames, { schema: { type: "array", items: { enum: featureGates } }, write: identity }],
  [addOnNames, { schema: { type: "array", items: { enum: addOnChoices } }, write: identity }],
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
export function readValue({ value, choices, parse, max }: Omit<Flag, "help">, text: string, before?: unknown): unknown {
  if (choices !== undefined) return choiceOf(choices, text);
  if (max !== undefined) return countUpTo(max, text);
  // A repeatable flag's parser appends to its earlier values.
  if (parse !== undefined) return Reflect.apply(parse, undefined, [text, before]);
  return value === undefined ? values.parseBoolean(text) : text;
}

/** @throws {ValueError} */
export function countUpTo(max: number, text: string): number {
  const count = values.wholeNumber(text);
  if (count > max) throw new values.ValueError(`Too many: the limit is ${max}.`);
  return count;
}

/** Matches one of the choices, ignoring case. @throws {ValueError} suggesting the closest one */
export function choiceOf<T extends string>(choices: readonly T[], text: string): T {
  const normalized = values.normalizeToAscii(text);
  const found = choices.find((each) => each === normalized) ??
    choices.find((each) => each.toLowerCase() === normalized.toLowerCase());
  if (found !== undefined) return found;
  const suggestion = values.nearest(normalized, choices);
  const hint = suggestion === null ? "" : ` Did you mean ${suggestion}?`;
  throw new values.ValueError(`Allowed choices are ${choices.join(", ")}.${hint}`);
}
