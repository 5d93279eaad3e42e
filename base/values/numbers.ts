import { normalizeToAscii } from "./typed_text.ts";
import { ValueError } from "./value_error.ts";

/** Parses a non-negative decimal integer. Ambiguous notations such as `0x50` and `5,000` are rejected. */
export function parseWholeNumber(text: string): number {
  const value = normalizeToAscii(text);
  if (/^\+?\d+$/.test(value) && Number.isSafeInteger(Number(value))) return Number(value);
  throw new ValueError(`Not a whole number${plainDigitsHint(value)}.`);
}

/** Parses an integer between `low` and `high`, inclusive. */
export function parseIntegerBetween(text: string, low: number, high: number): number {
  const value = parseWholeNumber(text);
  if (value < low || value > high) throw new ValueError(`Between ${low} and ${high}.`);
  return value;
}

export function parsePortNumber(text: string): number {
  const value = normalizeToAscii(text);
  const [, last] = /^[\w.-]*:(\d+)$/.exec(value) ?? [];
  if (last !== undefined) throw new ValueError(`Only the port is said here: write ${Number(last)}.`);
  const port = parseWholeNumber(value);
  if (port < 1 || port > 65_535) throw new ValueError("Not a port: they go from 1 to 65535.");
  return port;
}

/** Parses `50%`, `0.5` or `0,5` into a fraction in (0, 1]. */
export function parseFraction(text: string): number {
  const [, number = "", percent] = /^(\d*[.,]?\d+) ?(%?)$/.exec(normalizeToAscii(text)) ?? [];
  const value = Number(number.replace(",", ".")) / (percent === "%" ? 100 : 1);
  if (number !== "" && value > 0 && value <= 1) return value;
  throw new ValueError("Not a share such as 50% or 0.5.");
}

/** Parses a boolean: true/false, yes/no, on/off or 1/0. */
export function parseBoolean(text: string): boolean {
  const value = normalizeToAscii(text).toLowerCase();
  if (["true", "yes", "on", "1"].includes(value)) return true;
  if (["false", "no", "off", "0"].includes(value)) return false;
  throw new ValueError("Neither true nor false.");
}

/** Returns an error suffix that shows `value` in plain digits, such as ": write 5000", or "" if it is not a number. */
function plainDigitsHint(value: string): string {
  const grouped = /^\d{1,3}(?:([ ,._'’])\d{3})(?:\1\d{3})*$/.test(value) ? value.replace(/\D/g, "") : value;
  const number = /^(0[xob][0-9a-f]+|\d[\d_]*|\d+[.,]0+|\d+(\.\d+)?e\d+)$/i.test(grouped)
    ? Number(grouped.replace(/[.,]0+$/, "").replaceAll("_", ""))
    : NaN;
  return Number.isSafeInteger(number) ? `: write ${number}` : "";
}
