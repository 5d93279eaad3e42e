import type { InclusiveRange } from "../types.ts";
import { expectString, illegalArgument } from "./errors.ts";

/** Parses dates as Elasticsearch does: ISO 8601, epoch time and date math. */

/** Times use 43 bits (until the year 2248), leaving 20 bits of a row ID for lines within one millisecond. */
export const allTime: InclusiveRange = { from: -(2 ** 43), to: 2 ** 43 - 1 };

const units = { y: "year", q: "quarter", M: "month", w: "week", d: "day", h: "hour", m: "minute", s: "second" };
const iso = /^\d{4}-\d\d-\d\d(T\d\d(?::\d\d(?::\d\d(?:[.,]\d{1,9})?)?)?)?(Z|[+-]\d\d(?::?\d\d)?)?$/;
const formats = /^(epoch_(millis|second)|(strict_)?date(_optional_time(_nanos)?|_time)?)$/;

export interface DateOptions {
  readonly zone: string;
  /** The unit of a date that is given as a number, in milliseconds. */
  readonly numberMs: number;
  /** Whether missing parts of a date take their highest value, as `lte` and `gt` need. */
  readonly roundsUp: boolean;
}

export const defaultDateOptions: DateOptions = { zone: "UTC", numberMs: 1, roundsUp: false };

export function dateOptions({ format = "epoch_millis", time_zone = "UTC" }: Record<string, unknown>): DateOptions {
  const names = expectString(format, "format").split("||");
  if (!names.every((each) => formats.test(each))) throw illegalArgument(`the date format [${format}] is not supported`);
  const zone = catchDateError(
    `time zone`,
    () => zoned(0, expectString(time_zone, "time_zone").replace(/^Z$/, "UTC")).timeZoneId,
  );
  return { zone, numberMs: names.includes("epoch_second") ? 1000 : 1, roundsUp: false };
}

/** Parses a date into milliseconds since the epoch. Returns NaN if it is invalid. */
export function readDate(text: string, { zone, numberMs, roundsUp }: DateOptions = defaultDateOptions): number {
  if (/^-?\d{1,16}(\.\d+)?$/.test(text)) return Math.floor(Number(text) * numberMs);
  const [whole, time = "", offset] = iso.exec(text) ?? [];
  if (whole === undefined) return NaN;
  const rest = time.length > 9 ? "" : (roundsUp ? "T23:59:59.999" : "T00:00:00").slice(time.length);
  const local = text.slice(0, 10) + time + rest;
  try {
    const exact = offset ? Temporal.Instant.from(local + offset) : Temporal.ZonedDateTime.from(`${local}[${zone}]`);
    return exact.epochMilliseconds;
  } catch {
    return NaN;
  }
}

/** Parses a date or a date math expression such as `now-1h`, `now/d` or `2026-01-01||+1M/d`. */
export function evaluateDateMath(text: string, nowMs: number, options: DateOptions): number {
  const [, anchor, math] = /^(?:now|([^|]+)\|\|)((?:[+-]\d{0,9}[yMwdhHms]|\/[yMwdhHms]){0,8})$/.exec(text) ?? [];
  let at = math === undefined ? readDate(text, options) : nowMs;
  if (anchor !== undefined) at = readDate(anchor, { ...options, roundsUp: false });
  if (Number.isNaN(at)) throw illegalArgument(`failed to parse date [${text}]`);
  for (const [, sign, count, letter = ""] of (math ?? "").replaceAll("H", "h").matchAll(/(.)(\d*)(.)/g)) {
    const unit = calendarUnit(`1${letter}`) ?? "";
    const moved = () => zoned(at, options.zone).add({ [`${unit}s`]: Number(`${sign}${count || 1}`) }).epochMilliseconds;
    at = sign === "/"
      ? intervalContaining(at, unit, options.zone)[options.roundsUp ? "to" : "from"]
      : catchDateError(text, moved);
  }
  return at;
}

/** Returns the unit of a calendar interval: "month" for both `1M` and `month`. */
export function calendarUnit(text: string): string | undefined {
  return Object.entries(units).find(([letter, name]) => text === name || text === `1${letter}`)?.[1];
}

const msPerUnit = new Map([["ms", 1], ["s", 1e3], ["m", 6e4], ["h", 36e5], ["d", 864e5]]);

/** Parses a fixed interval such as `30s` or `7d`. */
export function intervalMs(value: unknown, what: string): number {
  const [, count, unit = ""] = /^(\d{1,9})([a-z]+)$/.exec(expectString(value, what)) ?? [];
  const ms = msPerUnit.get(unit);
  if (ms === undefined) throw illegalArgument(`[${what}] must be a time such as 30s or 7d, not [${value}]`);
  return Number(count) * ms;
}

/** Returns the interval that contains `ms`. @param unit a calendar unit, or a length in milliseconds of local time */
export function intervalContaining(ms: number, unit: string | number, zone: string): InclusiveRange {
  if (unit === "hour" || unit === "minute" || unit === "second") unit = intervalMs(`1${unit[0]}`, unit);
  return catchDateError("date", () => {
    const at = zoned(ms, zone);
    if (typeof unit === "number") return fixedSpan(at, unit);
    let first = at.toPlainDate();
    const months = { year: 12, quarter: 3, month: 1 }[unit];
    if (unit === "week") first = first.subtract({ days: first.dayOfWeek - 1 });
    if (months !== undefined) first = first.with({ day: 1, month: first.month - (first.month - 1) % months });
    const next = first.add(months === undefined ? { days: unit === "week" ? 7 : 1 } : { months });
    return {
      from: first.toZonedDateTime(zone).epochMilliseconds,
      to: next.toZonedDateTime(zone).epochMilliseconds - 1,
    };
  });
}

function fixedSpan(at: Temporal.ZonedDateTime, lengthMs: number): InclusiveRange {
  const offsetMs = at.offsetNanoseconds / 1e6;
  const start = Math.floor((at.epochMilliseconds + offsetMs) / lengthMs) * lengthMs;
  // An interval longer than an hour may span a DST change, so each end needs its own offset.
  const instant = (local: number) =>
    lengthMs <= 36e5
      ? local - offsetMs
      : zoned(local, "UTC").toPlainDateTime().toZonedDateTime(at.timeZoneId).epochMilliseconds;
  return { from: instant(start), to: Math.max(at.epochMilliseconds, instant(start + lengthMs) - 1) };
}

export function dateText(ms: number, zone = "UTC"): string {
  const options = { timeZoneName: "never", fractionalSecondDigits: 3 } as const;
  return catchDateError("date", () => zoned(Math.floor(ms), zone).toString(options).replace("+00:00", "Z"));
}

function zoned(ms: number, zone: string): Temporal.ZonedDateTime {
  return Temporal.Instant.fromEpochMilliseconds(ms).toZonedDateTimeISO(zone);
}

function catchDateError<T>(what: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw error instanceof RangeError ? illegalArgument(`cannot use [${what}]: ${error.message}`) : error;
  }
}
