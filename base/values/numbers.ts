import { plain } from "./typed_text.ts";
import { ValueError } from "./value_error.ts";

/** ` 3 ` -> 3. What could be meant otherwise is refused: `0x50`, `5,000`. */
export function wholeNumber(text: string): number {
  const value = plain(text);
  if (/^\+?\d+$/.test(value) && Number.isSafeInteger(Number(value))) return Number(value);
  throw new ValueError(`Not a whole number${instead(value)}.`);
}

/** Between `low` and `high`, both included. */
export function numberBetween(text: string, low: number, high: number): number {
  const value = wholeNumber(text);
  if (value < low || value > high) throw new ValueError(`Between ${low} and ${high}.`);
  return value;
}

/** Parses a TCP or UDP port. */
export function portNumber(text: string): number {
  const value = plain(text);
  const [, last] = /^[\w.-]*:(\d+)$/.exec(value) ?? [];
  if (last !== undefined) throw new ValueError(`Only the port is said here: write ${Number(last)}.`);
  const port = wholeNumber(value);
  if (port < 1 || port > 65_535) throw new ValueError("Not a port: they go from 1 to 65535.");
  return port;
}

/** `50%`, `0.5`, `0,5` -> a share of 1, above 0. */
export function share(text: string): number {
  const [, number = "", percent] = /^(\d*[.,]?\d+) ?(%?)$/.exec(plain(text)) ?? [];
  const value = Number(number.replace(",", ".")) / (percent === "%" ? 100 : 1);
  if (number !== "" && value > 0 && value <= 1) return value;
  throw new ValueError("Not a share such as 50% or 0.5.");
}

/** `true`, and the other words that people and programs have for it. */
export function truth(text: string): boolean {
  const value = plain(text).toLowerCase();
  if (["true", "yes", "on", "1"].includes(value)) return true;
  if (["false", "no", "off", "0"].includes(value)) return false;
  throw new ValueError("Neither true nor false.");
}

/** Returns half a sentence that gives a number of another notation in plain digits, or "" if the text is no number. */
function instead(value: string): string {
  const grouped = /^\d{1,3}(?:([ ,._'’])\d{3})(?:\1\d{3})*$/.test(value) ? value.replace(/\D/g, "") : value;
  const number = /^(0[xob][0-9a-f]+|\d[\d_]*|\d+[.,]0+|\d+(\.\d+)?e\d+)$/i.test(grouped)
    ? Number(grouped.replace(/[.,]0+$/, "").replaceAll("_", ""))
    : NaN;
  return Number.isSafeInteger(number) ? `: write ${number}` : "";
}
