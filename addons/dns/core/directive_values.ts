import { goDurationMs } from "../../../base/go_duration.ts";
import { CorefileError, type Directive } from "./corefile.ts";
import { type Name, parseName } from "./names.ts";

/** These functions parse the arguments of directives and options. All throw {@linkcode CorefileError}. */

/** @param text the original text, for the error message */
export function readZone(zone: string, line: number, text = zone): Name {
  const name = parseName(zone);
  if (name === null) throw new CorefileError(line, `"${text}" is no zone: write a domain, or . for all`);
  return name;
}

export function readZones(args: readonly string[], line: number, otherwise: readonly Name[]): readonly Name[] {
  return args.length === 0 ? otherwise : args.map((zone) => readZone(zone, line));
}

/** Parses a duration such as `5s` into milliseconds. A bare number means seconds. */
export function readDuration({ name, args, line }: Directive): number {
  const text = args[0] ?? "";
  if (args.length === 1 && /^\d+$/.test(text)) return Number(text) * 1000;
  if (args.length === 1 && /^(?:\d+(?:\.\d+)?(?:ms|s|m|h))+$/.test(text)) return goDurationMs(text);
  throw new CorefileError(line, `${name} needs one time, as 5s, not "${args.join(" ")}"`);
}

export function readNumber(text: string | undefined, { name, line }: Directive, max: number): number {
  if (text !== undefined && /^\d+$/.test(text) && Number(text) <= max) return Number(text);
  throw new CorefileError(line, `${name} needs a whole number up to ${max}, not "${text ?? ""}"`);
}
