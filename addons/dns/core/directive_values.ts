import { goDurationMs } from "../../../base/go_duration.ts";
import { parseCidr } from "../../../base/ip.ts";
import { maxZones } from "../limits.ts";
import { reverseZones } from "./addresses.ts";
import { CorefileError, type Directive } from "./corefile.ts";
import { type Name, parseName } from "./names.ts";

/** These functions parse the arguments of directives and options. All throw {@linkcode CorefileError}. */

/**
 * Parses a zone. A CIDR range stands for the reverse zones that cover it. CoreDNS allows a port here, without a meaning.
 * @param text the original text, for the error message
 */
export function readZone(zone: string, line: number, text = zone): Name[] {
  const plain = zone.replace(/:\d+$/, "");
  const range = parseCidr(plain);
  if (range !== undefined) return reverseZones(range);
  const name = parseName(plain.toLowerCase());
  if (name === null) throw new CorefileError(line, `"${text}" is no zone: write a domain, or . for all`);
  return [name];
}

export function readZones(args: readonly string[], line: number, otherwise: readonly Name[]): readonly Name[] {
  const zones: Name[] = [];
  for (const each of args) {
    if (zones.push(...readZone(each, line)) > maxZones) throw new CorefileError(line, `more than ${maxZones} zones`);
  }
  return args.length === 0 ? otherwise : zones;
}

/** Parses a duration such as `5s` into milliseconds. A bare number means seconds. */
export function readDuration({ name, args, line }: Directive): number {
  const text = args[0] ?? "";
  if (/^\d+$/.test(text)) return Number(text) * 1000;
  if (/^(?:(?:\d+(?:\.\d*)?|\.\d+)(?:[nuµm]?s|m|h))+$/.test(text)) return goDurationMs(text);
  throw new CorefileError(line, `${name} needs one time, as 5s, not "${args.join(" ")}"`);
}

export function readNumber(text: string | undefined, { name, line }: Directive, max = 2 ** 31 - 1): number {
  if (text !== undefined && /^\d+$/.test(text) && Number(text) <= max) return Number(text);
  throw new CorefileError(line, `${name} needs a whole number up to ${max}, not "${text ?? ""}"`);
}

export function readChoice<const T extends string>(text: string | undefined, of: Directive, choices: readonly T[]): T {
  const found = choices.find((each) => each === text);
  if (found !== undefined) return found;
  throw new CorefileError(of.line, `${of.name} needs ${choices.join(" or ")}, not "${text ?? ""}"`);
}
