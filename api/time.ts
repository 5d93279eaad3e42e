/** Converts between API timestamps, which are in UTC, and Unix milliseconds. */

/** metav1.Time: `2006-01-02T15:04:05Z`. Fractions of a second are cut off. */
export function formatTime(unixMs: number): string {
  const date = new Date(Math.floor(unixMs));
  const year = date.getUTCFullYear();
  // Use toISOString only for unusual years: it calls printf, which is slow enough to show in write profiles.
  if (!(year >= 1000 && year <= 9999)) return `${date.toISOString().slice(0, 19)}Z`;
  const day = `${year}-${twoDigits(date.getUTCMonth() + 1)}-${twoDigits(date.getUTCDate())}`;
  return `${day}T${twoDigits(date.getUTCHours())}:${twoDigits(date.getUTCMinutes())}:${
    twoDigits(date.getUTCSeconds())
  }Z`;
}

function twoDigits(value: number): string {
  return value < 10 ? `0${value}` : `${value}`;
}

/** Formats RFC 3339 local time with the zone's offset. @param timeZone IANA name */
export function formatZonedTime(unixMs: number, timeZone: string): string {
  if (timeZone === "UTC") return formatTime(unixMs);
  const format = new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  const name = format.formatToParts(unixMs).find(({ type }) => type === "timeZoneName")?.value ?? "";
  const [, sign = "+", hours = "00", minutes = "00"] = /([+-])(\d{2}):(\d{2})$/.exec(name) ?? [];
  const offsetMs = (sign === "-" ? -1 : 1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
  const wall = formatTime(unixMs + offsetMs);
  return offsetMs === 0 ? wall : `${wall.slice(0, -1)}${sign}${hours}:${minutes}`;
}

/** metav1.MicroTime: six digits. @param micros microseconds beyond `unixMs`, 0-999 */
export function formatMicroTime(unixMs: number, micros = 0): string {
  const millis = (Math.floor(unixMs) % 1_000 + 1_000) % 1_000;
  return `${formatTime(unixMs).slice(0, -1)}.${String(millis * 1_000 + micros).padStart(6, "0")}Z`;
}

const rfc3339 = /^(\d{4})-(\d{2})-(\d{2})T(\d{2}):(\d{2}):(\d{2})(?:[.,](\d{1,9}))?(Z|[+-]\d{2}:\d{2})$/;

/** Matches the month and day of every date but 29 February. */
const dayOfAnyYear = /(?:0[1-9]|1[0-2])-(?:0[1-9]|1\d|2[0-8])|(?:0[13-9]|1[0-2])-(?:29|30)|(?:0[13578]|1[02])-31/;
const plainTime = new RegExp(String.raw`^[12]\d{3}-(?:${dayOfAnyYear.source})T(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\dZ$`);

/** Whether the text is a valid time as {@linkcode formatTime} writes it. A leap day needs the parser, and gives false. */
export function isPlainTime(text: string): boolean {
  return plainTime.test(text);
}

export interface ParsedTime {
  readonly unixMs: number;
  /** Microseconds beyond `unixMs`, 0-999. */
  readonly micros: number;
}

/** Reads RFC 3339 with any offset and up to nine digits of fraction; undefined for anything else. */
export function parseTimeExact(text: string): ParsedTime | undefined {
  if (isPlainTime(text)) return { unixMs: Date.parse(text), micros: 0 };
  const match = rfc3339.exec(text);
  if (match === null) return undefined;
  const [, year, month, day, hour, minute, second, fraction = "", zone = "Z"] = match;
  const utc = Date.UTC(Number(year), Number(month) - 1, Number(day), Number(hour), Number(minute), Number(second));
  const check = new Date(utc);
  // Detect out-of-range fields by round trip: Date.UTC rolls 31 February over and maps years below 100 to 19xx.
  if (
    check.getUTCFullYear() !== Number(year) || check.getUTCMonth() + 1 !== Number(month) ||
    check.getUTCDate() !== Number(day) || check.getUTCHours() !== Number(hour) ||
    check.getUTCMinutes() !== Number(minute) || check.getUTCSeconds() !== Number(second)
  ) return undefined;
  let offsetMs = 0;
  if (zone !== "Z") {
    const hours = Number(zone.slice(1, 3));
    const minutes = Number(zone.slice(4, 6));
    if (hours > 23 || minutes > 59) return undefined;
    offsetMs = (zone.startsWith("-") ? -1 : 1) * (hours * 60 + minutes) * 60_000;
  }
  const digits = fraction.padEnd(6, "0");
  return {
    unixMs: utc - offsetMs + Number(digits.slice(0, 3)),
    micros: Number(digits.slice(3, 6)),
  };
}

/** Parses an RFC 3339 time to Unix milliseconds. Returns undefined if it is invalid. */
export function parseTime(text: string): number | undefined {
  return parseTimeExact(text)?.unixMs;
}

/** Adjusts a stored timestamp for later jumps of the wall clock, so that computed ages exclude them. */
export type ClockJumpCorrection = (timeMs: number) => number;

/** The {@linkcode ClockJumpCorrection} of a clock that has never stepped. */
export const noClockJumpCorrection: ClockJumpCorrection = (timeMs) => timeMs;

/** Returns whether a past event's timestamp is too far ahead to be clock skew, meaning that a clock was set back. */
export function isFromTheFuture(timeMs: number, nowMs: number): boolean {
  return timeMs > nowMs + 30_000;
}
