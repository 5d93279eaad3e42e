import { quote } from "../../go_text.ts";
import { CelError, equals, type Value } from "../values.ts";
import { intArgument, stringArgument, stringListArgument, throwNoSuchOverload } from "./arguments.ts";
import { textOf } from "./conversions.ts";
import type { Functions } from "./types.ts";

/** Splits text into code points, which is how CEL counts characters. */
function codePoints(text: string): string[] {
  return [...text];
}

function indexIn(text: string, part: string, from: number, last: boolean): bigint {
  if (from < 0 && part !== "") throw new CelError(`index out of range: ${from}`);
  const at = last ? text.lastIndexOf(part, from) : text.indexOf(part, from);
  return at < 0 ? -1n : BigInt(codePoints(text.slice(0, at)).length);
}

function checkRange(length: number, from: number, to: number): void {
  if (from < 0 || to < from || to > length) {
    throw new CelError(`index out of range: ${from < 0 || from > length ? from : to}`);
  }
}

function substring(args: readonly Value[]): string {
  const all = codePoints(stringArgument(args, 0));
  const from = intArgument(args, 1);
  const to = args.length > 2 ? intArgument(args, 2) : all.length;
  if (args.length > 2 && from > to) throw new CelError(`invalid substring range. start: ${from}, end: ${to}`);
  checkRange(all.length, from, to);
  return all.slice(from, to).join("");
}

function replace(args: readonly Value[]): string {
  const text = stringArgument(args, 0);
  const from = stringArgument(args, 1);
  const to = stringArgument(args, 2);
  let left = args.length > 3 ? intArgument(args, 3) : -1;
  if (left < 0) return text.replaceAll(from, () => to);
  let result = "";
  let rest = text;
  for (let at = rest.indexOf(from); left > 0 && at >= 0; at = rest.indexOf(from)) {
    result += rest.slice(0, at) + to;
    rest = rest.slice(at + from.length);
    left--;
    if (from === "") break;
  }
  return result + rest;
}

function split(args: readonly Value[]): string[] {
  const text = stringArgument(args, 0);
  const by = stringArgument(args, 1);
  const parts = by === "" ? codePoints(text) : text.split(by);
  const limit = args.length > 2 ? intArgument(args, 2) : -1;
  if (limit < 0 || parts.length <= limit) return parts;
  return limit === 0 ? [] : [...parts.slice(0, limit - 1), parts.slice(limit - 1).join(by)];
}

function ascii(text: string, change: (part: string) => string): string {
  return text.replace(/[A-Za-z]+/g, change);
}

/** Implements `"%s is %d".format([...])` with the verbs s, d, f, e, b, o, x, X and %%. */
function format(args: readonly Value[]): string {
  const values = args[1];
  if (!Array.isArray(values)) return throwNoSuchOverload();
  let next = 0;
  return stringArgument(args, 0).replace(
    /%(?:\.(\d{1,3}))?([a-zA-Z%])/g,
    (_, precision: string | undefined, verb: string) => {
      if (verb === "%") return "%";
      if (next >= values.length) throw new CelError(`index ${next} out of range`);
      const value: Value = values[next++];
      const number = typeof value === "number" || typeof value === "bigint" ? value : undefined;
      switch (verb) {
        case "s":
          return textOf(value);
        case "d":
          return number === undefined ? throwNoSuchOverload() : String(number);
        case "f":
          return number === undefined ? throwNoSuchOverload() : Number(number).toFixed(Number(precision ?? 6));
        case "e":
          return number === undefined ? throwNoSuchOverload() : Number(number).toExponential(Number(precision ?? 6));
        case "b":
          return typeof value === "boolean" ? String(Number(value)) : number?.toString(2) ?? throwNoSuchOverload();
        case "o":
          return number?.toString(8) ?? throwNoSuchOverload();
        case "x":
          return number?.toString(16) ?? throwNoSuchOverload();
        case "X":
          return number?.toString(16).toUpperCase() ?? throwNoSuchOverload();
      }
      throw new CelError(`could not parse formatting clause: unrecognized formatting clause "${verb}"`);
    },
  );
}

/** cel-go's string extensions, and Kubernetes's regular expressions. */
export const stringFunctions: Functions = {
  "strings.quote": (args) => quote(stringArgument(args, 0)),
  "_.contains": (args) => stringArgument(args, 0).includes(stringArgument(args, 1)),
  "_.startsWith": (args) => stringArgument(args, 0).startsWith(stringArgument(args, 1)),
  "_.endsWith": (args) => stringArgument(args, 0).endsWith(stringArgument(args, 1)),
  "_.matches": (args, _budget, { patterns }) => patterns.compile(stringArgument(args, 1))(stringArgument(args, 0)),
  "matches": (args, _budget, { patterns }) => patterns.compile(stringArgument(args, 1))(stringArgument(args, 0)),
  "_.find": (args, _budget, { patterns }) =>
    patterns.findAll(stringArgument(args, 1), stringArgument(args, 0), 1)[0] ?? "",
  "_.findAll": (args, _budget, { patterns }) =>
    patterns.findAll(stringArgument(args, 1), stringArgument(args, 0), args.length > 2 ? intArgument(args, 2) : -1),
  "_.charAt": (args) => {
    const all = codePoints(stringArgument(args, 0));
    const at = intArgument(args, 1);
    checkRange(all.length, at, at);
    return all[at] ?? "";
  },
  "_.indexOf": (args) => {
    if (Array.isArray(args[0])) return listIndex(args, false);
    return indexIn(stringArgument(args, 0), stringArgument(args, 1), args.length > 2 ? intArgument(args, 2) : 0, false);
  },
  "_.lastIndexOf": (args) => {
    if (Array.isArray(args[0])) return listIndex(args, true);
    return indexIn(
      stringArgument(args, 0),
      stringArgument(args, 1),
      args.length > 2 ? intArgument(args, 2) : Infinity,
      true,
    );
  },
  "_.lowerAscii": (args) => ascii(stringArgument(args, 0), (part) => part.toLowerCase()),
  "_.upperAscii": (args) => ascii(stringArgument(args, 0), (part) => part.toUpperCase()),
  "_.trim": (args) => stringArgument(args, 0).trim(),
  "_.substring": substring,
  "_.replace": (args, budget) => {
    // The result may be many times as large as the input, so its cost is charged before it is built.
    const text = stringArgument(args, 0);
    const from = stringArgument(args, 1);
    const to = stringArgument(args, 2);
    budget.spendText((text.length / Math.max(1, from.length) + 1) * to.length);
    return replace(args);
  },
  "_.split": (args, budget) => {
    // Kubernetes charges the text a second time, for building the parts.
    budget.spend(Math.ceil(stringArgument(args, 0).length / 10));
    return split(args);
  },
  "_.join": (args) => stringListArgument(args, 0).join(args.length > 1 ? stringArgument(args, 1) : ""),
  "_.format": format,
};

function listIndex(args: readonly Value[], last: boolean): bigint {
  const list = args[0] as readonly Value[];
  const wanted = args[1];
  const same = (item: Value) => equals(item, wanted ?? null);
  return BigInt(last ? list.findLastIndex(same) : list.findIndex(same));
}
