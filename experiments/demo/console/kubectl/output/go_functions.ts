/** The functions of `-o go-template`. A call that Go would reject, or whose result is not certain, is refused. */
import { byteLength } from "../../../../../api/go_text.ts";
import { isRecord } from "../../../../../api/json_value.ts";
import { decodeBase64 } from "../../../../../base/base64.ts";
import { fromUtf8 } from "../../../../../base/bytes.ts";
import { kubectlError } from "../errors.ts";
import { goText } from "./json.ts";

export function refuse(what: string): never {
  throw kubectlError(`the template is wrong, or uses something that is not modelled: ${what}`);
}

export function isTrue(value: unknown): boolean {
  return typeof value === "object" && value !== null ? Object.keys(value).length > 0 : Boolean(value);
}

export function fieldOf(value: unknown, name: string): unknown {
  if (isRecord(value)) return Object.hasOwn(value, name) ? value[name] : undefined;
  return value === undefined ? undefined : refuse(`the field ${name} of something that is no object`);
}

function itemOf(value: unknown, key: unknown): unknown {
  if (isRecord(value) && typeof key === "string") return fieldOf(value, key);
  return Array.isArray(value) && typeof key === "number" && key in value
    ? value[key]
    : refuse(`no item has the index ${goText(key)}`);
}

function equals(a: unknown, b: unknown): boolean {
  const isComparable = a === undefined || b === undefined || typeof a === typeof b && typeof a !== "object";
  return isComparable ? a === b : refuse("a comparison of different types");
}

function isLess(a: unknown, b: unknown): boolean {
  return typeof a === "number" && typeof b === "number" ? a < b : refuse("an ordering of something other than numbers");
}

function printf(...[format, ...values]: unknown[]): string {
  if (typeof format !== "string") return refuse("printf without a format");
  const text = format.replace(/%(-?)([1-9]\d?)?(.?)/gs, (all, left: string, width = "0", verb: string) => {
    if (all === "%%") return "%";
    const value = values.shift();
    const fits = verb === "v"
      ? value !== undefined && (all === "%v" || typeof value !== "object")
      : ["s string", "d number", "t boolean"].includes(`${verb} ${typeof value}`);
    return fits ? goText(value)[left ? "padEnd" : "padStart"](Number(width)) : refuse(`printf ${all} with this value`);
  });
  return values.length === 0 ? text : refuse("printf with too many values");
}

/** A function's `length` is the number of its arguments, or zero if it takes one or more. */
export const goFunctions = new Map(Object.entries<(...values: unknown[]) => unknown>({
  index: (...values) => values.reduce(itemOf),
  len: (value) =>
    typeof value === "string"
      ? byteLength(value)
      : typeof value === "object" && value !== null
      ? Object.keys(value).length
      : refuse("len of this value"),
  eq: equals,
  ne: (a, b) => !equals(a, b),
  lt: isLess,
  gt: (a, b) => isLess(b, a),
  le: (a, b) => !isLess(b, a),
  ge: (a, b) => !isLess(a, b),
  not: (value) => !isTrue(value),
  and: (...values) => values.reduce((a, b) => isTrue(a) ? b : a),
  or: (...values) => values.reduce((a, b) => isTrue(a) ? a : b),
  printf,
  println: (...values) => `${values.map(goText).join(" ")}\n`,
  base64decode: (value) =>
    fromUtf8(typeof value === "string" && decodeBase64(value) || refuse("base64decode of this value")),
}));
