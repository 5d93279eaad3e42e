/** Parses the amounts and times of a trace. A value that has two readings is refused. */
import { integerValue, milliValue, tryParseQuantity } from "../../../api/quantity.ts";
import { normalizeToAscii, parseDurationMs, ValueError } from "../../../base/values/mod.ts";

/** The factor of each unit to millicores, bytes, thousandths of a GPU and milliseconds. "" is the default. */
export const units = {
  cpu: { "": 1_000, cores: 1_000, m: 1, milli: 1, percent: 10 },
  memory: {
    "": 1,
    b: 1,
    kb: 1e3,
    mb: 1e6,
    gb: 1e9,
    kib: 2 ** 10,
    mib: 2 ** 20,
    gib: 2 ** 30,
    ki: 2 ** 10,
    mi: 2 ** 20,
    gi: 2 ** 30,
  },
  gpu: { "": 1_000, m: 1, milli: 1, percent: 10 },
  time: { "": 1_000, ns: 1e-6, us: 1e-3, ms: 1, s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 },
  count: { "": 1 },
} as const satisfies Record<string, Record<string, number>>;
export type Dimension = keyof typeof units;

const plainNumber = /^\d+$/;
const decimal = /^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i;
const emptyWords = /^(|-|n\/?a|nan|null|none|#n\/a)$/i;

/** Returns a cell's text without surrounding space, or "" for the usual words for no value. */
export function textOf(cell = ""): string {
  const text = cell.trim();
  return emptyWords.test(text) ? "" : text;
}

/** @returns undefined if the text is no number @throws ValueError if a separator could mark decimals or thousands */
function numberOf(given: string, delimiter: string, isWhole: boolean): number | undefined {
  const text = given.replace(/(?<=\d)[ '_](?=\d{3}(\D|$))/g, "");
  const mark = /^[1-9]\d{0,2}([.,])\d{3}$/.exec(text)?.[1];
  if (mark === "," ? delimiter !== "," : mark === "." && (isWhole || delimiter === ";")) {
    throw new ValueError(`is ambiguous: write ${text.replace(/[.,]/, "")} or ${text.replace(",", ".")}0`);
  }
  if (decimal.test(text)) return Number(text);
  if (/^[1-9]\d{0,2}(,\d{3})+(\.\d+)?$/.test(text)) return Number(text.replaceAll(",", ""));
  if (/^([1-9]\d{0,2}(\.\d{3})+|\d+)(,\d+)?(e[+-]?\d+)?$/i.test(text)) {
    return Number(text.replaceAll(".", "").replace(",", "."));
  }
  return undefined;
}

const isoTime = /^(\d{4})[-/](\d\d)[-/](\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|UTC|[+-]\d\d:?\d\d)?)?$/i;

function timeOf(text: string): number {
  const [, year, month, day, clock = "00:00", zone = "Z"] = isoTime.exec(text) ?? [];
  if (year !== undefined) {
    // Date.parse() would take 30 February for a day of March.
    if (new Date(`${year}-${month}-${day}`).getUTCDate() !== Number(day)) return NaN;
    return Date.parse(`${year}-${month}-${day}T${clock}${zone.toUpperCase().replace("UTC", "Z")}`);
  }
  const [, days = 0, hours, minutes, seconds] = /^(?:(\d+)-)?(\d+):(\d\d):(\d\d(?:\.\d+)?)$/.exec(text) ?? [];
  if (hours !== undefined) {
    return (((Number(days) * 24 + Number(hours)) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000;
  }
  try {
    return parseDurationMs(text);
  } catch {
    return NaN;
  }
}

const expected: Readonly<Record<Dimension, string>> = {
  cpu: "a number of cores, such as 2 or 500m",
  memory: "an amount of memory, such as 512Mi",
  gpu: "a number of GPUs, such as 2 or 0.5",
  time: "a time, such as 90, 1m30s or 2026-01-31T12:00:00Z",
  count: "a whole number",
};

/** Batch systems write millions of dates in this form, which is worth a faster path. Every month has 28 days. */
const simpleTime = /^\d{4}-\d\d-(0[1-9]|1\d|2[0-8])T\d\d:\d\d:\d\d$/;

/** This many seconds are over 3,000 years, and this many milliseconds after 1970 are in 1973. */
const maxSeconds = 1e11;

/** @param isSigned whether the amount may be negative @throws ValueError whose message continues the cell's text */
export function parseAmount(given: string, dimension: Dimension, unit = "", delimiter = ",", isSigned = false): number {
  if (dimension === "time" && simpleTime.test(given)) {
    const ms = Date.parse(`${given}Z`);
    if (ms >= 0) return ms;
  }
  const factors: Readonly<Record<string, number>> = units[dimension];
  const factor = factors[unit] ?? 1;
  const text = plainNumber.test(given) ? given : normalizeToAscii(given);
  const isWhole = dimension === "count" || dimension !== "time" && (factor === 1 || unit === "mib");
  const number = plainNumber.test(text) ? Number(text) : numberOf(text, delimiter, isWhole);
  if (dimension === "memory" && unit === "" && number !== undefined && number > 0 && number < 2 ** 20) {
    throw new ValueError(`has no unit: write ${number}Mi, or name the column's, as in --columns memory=COLUMN:GiB`);
  }
  if (isSigned && unit === "" && number !== undefined && number >= maxSeconds) {
    throw new ValueError("is too large for seconds: name the column's unit, as in --columns arrival=COLUMN:ms");
  }
  let amount = (number ?? NaN) * factor;
  if (number === undefined && dimension === "time") amount = timeOf(text);
  else if (number === undefined && unit === "" && dimension !== "count" && /\d/.test(text)) {
    // The test for a digit is needed, because Kubernetes takes a bare suffix such as `Mi` for 0.
    const quantity = tryParseQuantity(text.replace(" ", "").replace(/(?<=[kKMGT]i?)B$/, ""));
    if (quantity !== undefined) amount = dimension === "memory" ? integerValue(quantity) : milliValue(quantity);
  }
  const isInRange = (isSigned || amount >= 0) && Math.abs(amount) <= 2 ** 53;
  const isValid = dimension === "count" ? Number.isSafeInteger(amount) : isInRange;
  if (!isValid) {
    throw new ValueError(`is not ${unit === "" || isSigned ? expected[dimension] : "a number of 0 or more"}`);
  }
  return dimension === "time" ? amount : Math.round(amount);
}

const unitWords = /^(v?cpus?|gpus?|cores?|millicores?|bytes|sec(ond)?s?|min(ute)?s?|hours?|days?|count|%|-)$/;

/** Returns whether a cell is the name of a unit, such as `GiB` or `[s]`, or the dash that stands for none. */
export function isUnitName(cell: string): boolean {
  const word = cell.replace(/^[[(]|[\])]$/g, "").toLowerCase();
  return word !== "" && (unitWords.test(word) || Object.values(units).some((names) => Object.hasOwn(names, word)));
}
