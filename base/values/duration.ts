import { normalizeToAscii } from "./typed_text.ts";
import { ValueError } from "./value_error.ts";

const unitMs: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  μs: 1e-3,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/** Maps spelled-out unit names to their abbreviations. */
const unitAliases: readonly (readonly [RegExp, string])[] = [
  [/^(msecs?|millis|milliseconds?)$/, "ms"],
  [/^(secs?|seconds?)$/, "s"],
  [/^(mins?|minutes?)$/, "m"],
  [/^(hrs?|hours?)$/, "h"],
  [/^days?$/, "d"],
];

const part = /\s*(\d+(?:[.,]\d+)?|[.,]\d+)\s*([a-zµμ]+)\s*,?/gy;

/**
 * Parses `1h30m`, `1h 30m`, `5min` or `1.5s` into whole milliseconds. A positive duration never rounds to 0.
 * @param bare the unit of a number that has none. If undefined, only 0 may omit its unit.
 */
export function parseDurationMs(text: string, bare?: "ms" | "s" | "h"): number {
  const value = normalizeToAscii(text).toLowerCase();
  const sum = /^\d+$/.test(value) ? withoutUnit(value, bare) : sumOfParts(value);
  const rounded = Math.round(sum);
  if (!Number.isSafeInteger(rounded)) throw new ValueError("Longer than anything lasts.");
  return rounded === 0 && sum > 0 ? 1 : rounded;
}

function withoutUnit(value: string, bare: "ms" | "s" | "h" | undefined): number {
  if (bare === undefined && Number(value) !== 0) throw new ValueError(`Without a unit: write ${value}s or ${value}m.`);
  return Number(value) * (unitMs[bare ?? "s"] ?? 0);
}

function sumOfParts(value: string): number {
  let sum = 0;
  let end = 0;
  for (const match of value.matchAll(part)) {
    const [whole, number = "", word = ""] = match;
    const unit = unitAliases.find(([pattern]) => pattern.test(word))?.[1] ?? word;
    const factor = unitMs[unit];
    if (factor === undefined) throw invalidDuration();
    if (/^\d+,\d{3}$/.test(number)) {
      throw new ValueError(`Ambiguous: write ${number.replace(",", "")}${unit} or ${number.replace(",", ".")}${unit}.`);
    }
    sum += Number(number.replace(",", ".")) * factor;
    end = match.index + whole.length;
  }
  if (end === 0 || end < value.length) throw invalidDuration();
  return sum;
}

function invalidDuration(): ValueError {
  return new ValueError("Not a duration such as 60s, 2m, 1h30m or 500ms.");
}
