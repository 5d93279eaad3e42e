/** The string formats of custom resources' schemas. @see kube-openapi pkg/validation/strfmt */
import { byteLength } from "./go_text.ts";
import { dns1123LabelProblems, dns1123SubdomainProblems, isIpAddress } from "./names.ts";

const uuid = /^[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}$/i;
const channel = String.raw`\s*(?:0|[1-9]\d?|1\d\d|2[0-4]\d|25[0-5])\s*`;
const rgbColor = new RegExp(String.raw`^rgb\(${channel},${channel},${channel}\)$`);

/** Validators by format name, with dashes removed. None of the regexes backtracks significantly. */
const checks = new Map<string, (text: string) => boolean>([
  ["bsonobjectid", (text) => /^[0-9a-f]{24}$/i.test(text)],
  ["byte", (text) => text.length % 4 === 0 && /^[A-Za-z0-9+/]+={0,2}$/.test(text)],
  ["cidr", isCidr],
  ["creditcard", isCardNumber],
  ["date", isDate],
  ["datetime", isDateTime],
  ["duration", (text) => durationNanos(text) !== undefined],
  ["email", isEmail],
  ["hexcolor", (text) => /^#?(?:[0-9a-f]{3}|[0-9a-f]{6})$/i.test(text)],
  ["hostname", isHostname],
  ["ipv4", (text) => isPaddedIp(text) && text.includes(".")],
  ["ipv6", (text) => isIpAddress(text) && text.includes(":")],
  ["isbn", (text) => isIsbn10(text) || isIsbn13(text)],
  ["isbn10", isIsbn10],
  ["isbn13", isIsbn13],
  ["k8slongname", (text) => dns1123SubdomainProblems(text).length === 0],
  ["k8sshortname", (text) => dns1123LabelProblems(text).length === 0],
  ["mac", isMac],
  ["password", () => true],
  ["rgbcolor", (text) => rgbColor.test(text)],
  ["ssn", (text) => /^\d{3}[- ]\d{2}[- ]\d{4}$/.test(text)],
  ["uri", isRequestUri],
  ["uuid", (text) => uuid.test(text)],
  ["uuid3", (text) => uuid.test(text) && /^.{12}3/.test(text.replaceAll("-", ""))],
  ["uuid4", (text) => uuid.test(text) && /^.{12}4...[89ab]/i.test(text.replaceAll("-", ""))],
  ["uuid5", (text) => uuid.test(text) && /^.{12}5...[89ab]/i.test(text.replaceAll("-", ""))],
]);

export function isStringFormat(format: string): boolean {
  return checks.has(format.replaceAll("-", ""));
}

/** Returns whether `text` is valid for the format. Unknown formats accept anything. */
export function matchesFormat(format: string, text: string): boolean {
  return checks.get(format.replaceAll("-", ""))?.(text) ?? true;
}

/** Returns whether the text is an IP address, allowing leading zeros in IPv4 octets. */
function isPaddedIp(text: string): boolean {
  return isIpAddress(text.replace(/(?<=^|[.:])0+(?=\d)/g, ""));
}

function isCidr(text: string): boolean {
  const [address = "", bits = "", surplus] = text.split("/");
  return surplus === undefined && isPaddedIp(address) && /^\d+$/.test(bits) &&
    Number(bits) <= (address.includes(":") ? 128 : 32);
}

function isDate(text: string): boolean {
  const time = /^\d{4}-\d\d-\d\d$/.test(text) ? Date.parse(text) : NaN;
  return !Number.isNaN(time) && new Date(time).toISOString().startsWith(text);
}

function isDateTime(text: string): boolean {
  const [date = "", time = ""] = text.split(/t/i);
  return isDate(date) && /^(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:.\d+)?(?:z|[+-]\d\d:\d\d)$/i.test(time);
}

function isHostname(text: string): boolean {
  const labels = text.split(".");
  if (byteLength(text) > 255 || labels.some((label) => byteLength(label) > 63)) return false;
  const last = labels.pop() ?? "";
  if (labels.length === 0) return /^[\d\p{S}\p{L}]-?[\d\p{S}\p{L}]*$/u.test(last);
  return /^\p{L}{2,}$/u.test(last) && labels.every((label) => /^(?!-)[-\d\p{S}\p{L}]+(?<!-)$/u.test(label));
}

/** Returns whether the text is a MAC address of 6, 8 or 20 bytes. */
function isMac(text: string): boolean {
  const pairs = /^[0-9a-f]{2}([:-])[0-9a-f]{2}(?:\1[0-9a-f]{2})+$/i.test(text);
  const isWellFormed = pairs || /^[0-9a-f]{4}(?:\.[0-9a-f]{4})+$/i.test(text);
  return isWellFormed && [12, 16, 40].includes(text.replace(/[.:-]/g, "").length);
}

const dotAtom = String.raw`[^\s\p{Cc}()<>[\]:;@\\,."]+(?:\.[^\s\p{Cc}()<>[\]:;@\\,."]+)*`;
const address = new RegExp(String.raw`^(?:${dotAtom}|"(?:[^"\\]|\\.)+")@(?:${dotAtom}|\[[\da-f.:]+\])$`, "u");

/** Returns whether the text is an RFC 5322 address, with or without a display name. */
function isEmail(text: string): boolean {
  const trimmed = text.trim();
  return address.test(/^(?:"[^"]*"\s*|[^<>@,;:"]*)<([^<>]*)>$/.exec(trimmed)?.[1] ?? trimmed);
}

/** Returns whether the text is an absolute URI or path, as Go's ParseRequestURI defines them. */
function isRequestUri(text: string): boolean {
  if (/\p{Cc}/u.test(text)) return false;
  const [, scheme, rest = ""] = /^([a-z][a-z\d+.-]*:)?([^?]*)/i.exec(text) ?? [];
  if (!rest.startsWith("/")) return scheme !== undefined || text === "*";
  if (/%(?![\da-f]{2})/i.test(rest)) return false;
  const authority = scheme === undefined ? "" : /^\/\/([^/]*)/.exec(rest)?.[1] ?? "";
  const host = authority.slice(authority.lastIndexOf("@") + 1);
  return !/[ #\\^`{|}]/.test(authority) && /^(?:\[.*\]|[^[:]*)(?::\d*)?$/.test(host);
}

function weightedSum(digits: string, weigh: (digit: number, index: number) => number): number {
  return [...digits].reduce((sum, digit, i) => sum + weigh(digit === "X" ? 10 : Number(digit), i), 0);
}

function isIsbn10(text: string): boolean {
  const digits = text.replace(/[\s-]/g, "");
  return /^\d{9}[\dX]$/.test(digits) && weightedSum(digits, (digit, i) => digit * (i + 1)) % 11 === 0;
}

function isIsbn13(text: string): boolean {
  const digits = text.replace(/[\s-]/g, "");
  return /^\d{13}$/.test(digits) && weightedSum(digits, (digit, i) => digit * (i % 2 === 0 ? 1 : 3)) % 10 === 0;
}

const cardPrefixes: Readonly<Record<number, RegExp>> = {
  13: /^4/,
  14: /^3(0[0-5]|[68])/,
  15: /^(3[47]|2131|1800)/,
  16: /^(4|5[1-5]|6011|65|35)/,
};

function isCardNumber(text: string): boolean {
  const digits = text.replace(/\D/g, "");
  const luhn = (digit: number, i: number) => (digits.length - i) % 2 === 1 ? digit : 2 * digit - (digit > 4 ? 9 : 0);
  return cardPrefixes[digits.length]?.test(digits) === true && weightedSum(digits, luhn) % 10 === 0;
}

const second = 1_000_000_000n;

/** The spellings of each duration unit, and its length in nanoseconds. */
const units: readonly (readonly [RegExp, bigint])[] = [
  [/^(ns$|nano)/, 1n],
  [/^([uµμ]s$|micro)/, 1_000n],
  [/^(ms$|milli)/, 1_000_000n],
  [/^(s$|sec)/, second],
  [/^(m$|min)/, 60n * second],
  [/^(hr?$|hour)/, 3_600n * second],
  [/^(d$|day)/, 86_400n * second],
  [/^(wk?$|week)/, 604_800n * second],
];

function unitNanos(unit: string): bigint | undefined {
  return units.find(([spelling]) => spelling.test(unit))?.[1];
}

/** Parses a Go duration such as `1h2m3.5s`. Returns undefined if it is invalid. */
export function goDurationNanos(text: string): bigint | undefined {
  if (!/^[+-]?(?:(?:(?:\d{1,19}(?:\.\d{0,30})?|\.\d{1,30})(?:[nuµμm]s|[smh]))+|0)$/.test(text)) return undefined;
  let nanos = 0n;
  for (const [, whole = "", fraction = "", unit = ""] of text.matchAll(/(\d*)(?:\.(\d*))?([nuµμm]s|[smh])/g)) {
    nanos += BigInt(whole + fraction) * (unitNanos(unit) ?? 0n) / 10n ** BigInt(fraction.length);
  }
  if (text.startsWith("-")) nanos = -nanos;
  return BigInt.asIntN(64, nanos) === nanos ? nanos : undefined;
}

/** Parses the `duration` format: a Go duration, or any text that contains whole units, such as `2 weeks 1d`. */
export function durationNanos(text: string): bigint | undefined {
  let nanos = goDurationNanos(text);
  if (nanos !== undefined) return nanos;
  for (const [, count = "", unit = ""] of text.matchAll(/(?<!\d)(\d+)\s*([A-Za-zµ]+)/g)) {
    if (count.length > 18) return undefined;
    const scale = unitNanos(unit.toLowerCase());
    if (scale !== undefined) nanos = (nanos ?? 0n) + BigInt(count) * scale;
  }
  return nanos;
}
