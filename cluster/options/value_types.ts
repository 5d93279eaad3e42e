import { controllerNames } from "../../api/controller_names.ts";
import { type FeatureGate, featureGates } from "../../api/feature_gates.ts";
import { isIpv4 } from "../../api/names.ts";
import * as values from "../../base/values/mod.ts";
import { type AddOn, addOns, type Flag } from "../model/mod.ts";

/**
 * These readers parse the values of flags and configuration files. {@linkcode valueTypes} has their schemas and
 * writers.
 */

export {
  imageReference as image,
  nameList as names,
  objectName,
  portNumber as port,
  share,
  wholeNumber,
} from "../../base/values/mod.ts";

/** `90`, `60s`, `2m`, `1h 30m`, `500ms` -> milliseconds. */
export function duration(text: string): number {
  return values.duration(text, "s");
}

/** A file or directory, as the shell would name it: it sees neither `--flag=~/x` nor what a configuration says. */
export function path(text: string): string {
  return values.filePath(text, {
    home: Deno.env.get("HOME") ?? Deno.env.get("USERPROFILE"),
    variable: (name) => Deno.env.get(name),
    isWindows: Deno.build.os === "windows",
  });
}

const addOnChoices = [...addOns, "none"] as const;

/** `ingress,metrics` */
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
    return values.truth(isOn) ? gate : [];
  });
}

/** `api.example.org,192.168.1.10` */
export function hostNames(text: string): string[] {
  const names = values.nameList(text.toLowerCase());
  const isName = (name: string) =>
    /^[\d.]+$/.test(name) ? isIpv4(name) : /^[a-z\d]([a-z\d.-]{0,251}[a-z\d])?$/.test(name);
  const wrong = names.find((name) => !isName(name));
  if (wrong !== undefined) throw new values.ValueError(`"${wrong}" is neither a DNS name nor an IPv4 address`);
  return names;
}

/** `*,-ttl` or `namespace,garbagecollector`; `none` or nothing selects no controller. */
export function controllerSelection(text: string): string[] {
  const items = text.split(/[\s,]+/).filter((item) => !["", "none"].includes(item));
  const checked = items.map((item) =>
    item === "*" ? item : (item[0] === "-" ? "-" : "") + choiceOf(controllerNames, item.replace(/^-/, ""))
  );
  return checked.length === 0 ? ["none"] : checked;
}

/** A type of value, by its reader: how an editor checks it, and how it is written again. */
export interface ValueType {
  /** JSON Schema, draft 7. */
  readonly schema: Readonly<Record<string, unknown>>;
  /** @param value what the reader gave */
  readonly write: (value: unknown) => unknown;
}

const asItIs = (value: unknown) => value;

export const valueTypes: ReadonlyMap<unknown, ValueType> = new Map<unknown, ValueType>([
  [values.wholeNumber, { schema: { type: "integer", minimum: 0 }, write: asItIs }],
  [values.portNumber, { schema: { type: "integer", minimum: 1, maximum: 65_535 }, write: asItIs }],
  [values.nameList, { schema: { type: "array", items: { type: "string" } }, write: asItIs }],
  [controllerSelection, { schema: { type: "array", items: { type: "string" } }, write: asItIs }],
  [hostNames, { schema: { type: "array", items: { type: "string" } }, write: asItIs }],
  [gateNames, { schema: { type: "array", items: { enum: featureGates } }, write: asItIs }],
  [addOnNames, { schema: { type: "array", items: { enum: addOnChoices } }, write: asItIs }],
  [duration, {
    schema: { type: ["string", "integer"], examples: ["60s", "1m30s"] },
    write: (value) => typeof value === "number" && value % 1_000 === 0 ? `${value / 1_000}s` : `${value}ms`,
  }],
]);

/** The type of readers that are not listed, which accept any text. */
export const textType: ValueType = { schema: { type: "string" }, write: asItIs };

/**
 * Parses a flag's value, whether it comes from the command line, the environment or a file.
 * @param before what it was given already @throws {ValueError}
 */
export function readValue({ value, choices, parse, max }: Omit<Flag, "help">, text: string, before?: unknown): unknown {
  if (choices !== undefined) return choiceOf(choices, text);
  if (max !== undefined) return countUpTo(max, text);
  // A flag that may come again adds to what was said before.
  if (parse !== undefined) return Reflect.apply(parse, undefined, [text, before]);
  return value === undefined ? values.truth(text) : text;
}

/** @throws {ValueError} */
export function countUpTo(max: number, text: string): number {
  const count = values.wholeNumber(text);
  if (count > max) throw new values.ValueError(`Too many: the limit is ${max}.`);
  return count;
}

/** @throws {ValueError} with what was meant */
export function choiceOf<T extends string>(choices: readonly T[], text: string): T {
  const wanted = values.plain(text);
  const found = choices.find((each) => each === wanted) ??
    choices.find((each) => each.toLowerCase() === wanted.toLowerCase());
  if (found !== undefined) return found;
  const near = values.nearest(wanted, choices);
  const hint = near === null ? "" : ` Did you mean ${near}?`;
  throw new values.ValueError(`Allowed choices are ${choices.join(", ")}.${hint}`);
}
