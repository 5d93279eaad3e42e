/** Reads the lines of a client with `check: registers`. */
import type { RegisterLine } from "../recording/rows.ts";

export const registerGrammar =
  '"write KEY VALUE START END ok|fail|unknown" or "read KEY VALUE START END", with times in seconds';

/** A later time is one in milliseconds or a smaller unit. */
const secondsMax = 1e11;

export function resemblesRegisterLine(text: string): boolean {
  return /^\s*(write|read)([\s:,=]|$)/.test(text);
}

/** Returns undefined for any other line, and for an operation that ends before it starts. */
export function parseRegisterLine(text: string): RegisterLine | undefined {
  const [word, key = "", value = "", start = "", end = "", outcome, ...rest] = text.trim().split(/\s+/);
  const startSeconds = secondsOf(start);
  const endSeconds = secondsOf(end);
  if (rest.length > 0 || !(startSeconds <= endSeconds && endSeconds < secondsMax)) return undefined;
  const common = { key, startSeconds, endSeconds };
  if (word === "read" && outcome === undefined) return { word, ...common, value: value === "-" ? null : value };
  const hasOutcome = outcome === "ok" || outcome === "fail" || outcome === "unknown";
  return word === "write" && hasOutcome && value !== "-" ? { word, ...common, value, outcome } : undefined;
}

/** Bash prints the decimal comma of its locale, and Go and Java print an exponent. */
function secondsOf(word: string): number {
  return /^\d+([.,]\d+)?(e\+?\d+)?$/i.test(word) ? Number(word.replace(",", ".")) : NaN;
}
