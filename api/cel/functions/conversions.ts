import { cidrText, ipText } from "../../../base/ip.ts";
import {
  CelError,
  checkedInt64,
  checkedUint64,
  CidrValue,
  Duration,
  IpValue,
  isList,
  isMap,
  Optional,
  Timestamp,
  typeName,
  TypeValue,
  Uint,
  unwrapOptionals,
  UrlValue,
  type Value,
} from "../values.ts";
import { compareStrings, quote } from "../../go_text.ts";
import { goDurationNanos } from "../../string_formats.ts";
import { instanceArgument, listArgument, throwNoSuchOverload } from "./arguments.ts";
import type { Functions } from "./types.ts";

const second = 1_000_000_000n;

/** Parses a Go duration such as `1h2m3.5s`. Returns undefined if it is invalid. */
export function parseDuration(text: string): Duration | undefined {
  const nanos = goDurationNanos(text);
  return nanos === undefined ? undefined : new Duration(nanos);
}

export function parseTimestamp(text: string): Timestamp | undefined {
  const match = /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}(?:\.(\d{1,9}))?(?:Z|[+-]\d{2}:\d{2})$/.exec(text);
  const milliseconds = match === null ? NaN : Date.parse(text.replace(/\.\d+/, ""));
  if (Number.isNaN(milliseconds)) return undefined;
  // JavaScript rolls 30 February and 24:00 over into the next day, and Go refuses them.
  if (new Date(`${text.slice(0, 19)}Z`).getUTCDate() !== Number(text.slice(8, 10))) return undefined;
  return new Timestamp(BigInt(milliseconds) * 1_000_000n + BigInt((match?.[1] ?? "").padEnd(9, "0")));
}

function parsed<T>(value: T | undefined, type: string): T {
  if (value === undefined) {
    throw new CelError(`type conversion error from 'string' to '${type}'`);
  }
  return value;
}

function int(value: Value | undefined, type = "int"): bigint {
  if (typeof value === "bigint") return value;
  if (value instanceof Uint) return value.value;
  if (typeof value === "number" && Number.isFinite(value)) return BigInt(Math.trunc(value));
  if (value instanceof Timestamp) return value.nanos / 1_000_000_000n;
  if (typeof value === "string" && /^[+-]?\d{1,20}$/.test(value)) return BigInt(value.replace("+", ""));
  if (value instanceof Duration) return value.nanos;
  return typeof value === "string" ? parsed<bigint>(undefined, type) : throwNoSuchOverload();
}

function uint(value: Value | undefined): Uint {
  if (typeof value === "string" && /^[+-]/.test(value)) return parsed<Uint>(undefined, "uint");
  // Rounding down makes a negative fraction overflow, as it does in cel-go.
  return checkedUint64(int(typeof value === "number" ? Math.floor(value) : value, "uint"));
}

function double(value: Value | undefined): number {
  if (typeof value === "number") return value;
  if (typeof value === "bigint") return Number(value);
  if (value instanceof Uint) return Number(value.value);
  return typeof value === "string" ? parsed(parseDouble(value), "double") : throwNoSuchOverload();
}

/** Go reads the names of infinity and NaN in any case, and refuses a number that overflows. */
function parseDouble(text: string): number | undefined {
  if (/^[+-]?inf(inity)?$/i.test(text)) return text.startsWith("-") ? -Infinity : Infinity;
  if (/^nan$/i.test(text)) return NaN;
  return !/^$|\s|^0[box]/i.test(text) && Number.isFinite(Number(text)) ? Number(text) : undefined;
}

function decodeText(bytes: Uint8Array): string {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    throw new CelError("invalid UTF-8 in bytes, cannot convert to string");
  }
}

/** Converts a value to text, as `string()` and `%s` do. */
export function textOf(value: Value | undefined): string {
  if (value === undefined) return throwNoSuchOverload();
  if (typeof value === "string") return value;
  if (value === null) return "null";
  if (typeof value === "number") return doubleText(value);
  if (typeof value === "bigint" || typeof value === "boolean") return String(value);
  if (value instanceof Uint) return String(value.value);
  if (value instanceof Uint8Array) return decodeText(value);
  if (value instanceof Duration) return `${Number(value.nanos) / 1e9}s`;
  if (value instanceof Timestamp) return timestampText(value);
  if (value instanceof TypeValue) return value.name;
  if (value instanceof UrlValue) return value.text;
  if (value instanceof IpValue) return ipText(value);
  if (value instanceof CidrValue) return cidrText(value);
  if (isList(value)) return `[${value.map(memberText).join(", ")}]`;
  if (!isMap(value)) return throwNoSuchOverload();
  const entries = [...value].map(([key, it]) => [memberText(key), memberText(it)] as const);
  return `{${entries.sort(([a], [b]) => compareStrings(a, b)).map((entry) => entry.join(":")).join(", ")}}`;
}

/** Formats a double as Go's `%g` does. */
function doubleText(value: number): string {
  const size = Math.abs(value);
  if (size === Infinity) return value > 0 ? "+Inf" : "-Inf";
  if (size === 0 || (size >= 1e-4 && size < 1e6)) return String(value);
  return value.toExponential().replace(/(?<=e[+-])\d$/, "0$&");
}

/** Formats a member of a list or a map, which is written much like a literal. */
function memberText(value: Value): string {
  const text = textOf(value);
  if (typeof value === "string") return quote(text);
  if (typeof value === "number") return Number.isFinite(value) ? value.toFixed(6) : quote(text);
  if (value instanceof Uint8Array) return `b${quote(text)}`;
  if (value instanceof Duration) return `duration(${quote(text)})`;
  return value instanceof Timestamp ? `timestamp(${quote(text)})` : text;
}

/** Formats a timestamp as RFC 3339, without trailing zeros in the fractional seconds. */
function timestampText({ nanos }: Timestamp): string {
  const fraction = (nanos % second + second) % second;
  const digits = `.${String(fraction).padStart(9, "0")}`.replace(/\.?0*$/, "");
  return new Date(Number((nanos - fraction) / 1_000_000n)).toISOString().replace(".000", digits);
}

function fromSeconds(seconds: bigint): Timestamp {
  // CEL timestamps are limited to the years 1 to 9999.
  if (seconds < -62_135_596_800n || seconds > 253_402_300_799n) throw new CelError("timestamp overflow");
  return new Timestamp(seconds * second);
}

export const conversionFunctions: Functions = {
  "int": (args) => checkedInt64(int(args[0])),
  "uint": (args) => uint(args[0]),
  "double": (args) => double(args[0]),
  "string": ([value]) =>
    value === null || isList(value) || isMap(value) || value instanceof UrlValue
      ? throwNoSuchOverload()
      : textOf(value),
  "bool": ([value]) => {
    if (typeof value === "boolean") return value;
    if (typeof value !== "string") return throwNoSuchOverload();
    return parsed(
      /^(1|t|T|true|True|TRUE)$/.test(value) || (/^(0|f|F|false|False|FALSE)$/.test(value) ? false : undefined),
      "bool",
    );
  },
  "bytes": ([value]) => {
    if (value instanceof Uint8Array) return value;
    return typeof value === "string" ? new TextEncoder().encode(value) : throwNoSuchOverload();
  },
  "dyn": ([value]) => value ?? null,
  "type": ([value]) => value === undefined ? throwNoSuchOverload() : new TypeValue(typeName(value)),
  "duration": ([value]) => {
    if (value instanceof Duration) return value;
    return typeof value === "string" ? parsed(parseDuration(value), "google.protobuf.Duration") : throwNoSuchOverload();
  },
  "timestamp": ([value]) => {
    if (value instanceof Timestamp) return value;
    if (typeof value === "bigint") return fromSeconds(value);
    return typeof value === "string"
      ? parsed(parseTimestamp(value), "google.protobuf.Timestamp")
      : throwNoSuchOverload();
  },
  "optional.unwrap": (args) => unwrapOptionals(listArgument(args, 0)),
  "_.unwrapOpt": (args) => unwrapOptionals(listArgument(args, 0)),
  "optional.of": ([value]) => new Optional(value ?? null),
  "optional.none": () => new Optional(undefined),
  "optional.ofNonZeroValue": ([value]) => new Optional(isZero(value) ? undefined : value),
  "_.hasValue": (args) => instanceArgument(args, 0, Optional).value !== undefined,
  "_.value": (args) => {
    const { value } = instanceArgument(args, 0, Optional);
    if (value === undefined) throw new CelError("optional.none() dereference");
    return value;
  },
};

/** Go's zero time, the start of the year 1, in nanoseconds from 1970. */
const zeroTime = -62_135_596_800n * 1_000_000_000n;

function isZero(value: Value | undefined): boolean {
  if (value === undefined || value === null || value === "" || value === 0 || value === 0n || value === false) {
    return true;
  }
  if (value instanceof Uint) return value.value === 0n;
  if (value instanceof Duration) return value.nanos === 0n;
  if (value instanceof Timestamp) return value.nanos === zeroTime;
  return (isList(value) && value.length === 0) || (isMap(value) && value.size === 0);
}
