import { stringifyWithBigints } from "../../../../../api/go_text.ts";
import { isRecord, sortKeys } from "../../../../../api/json_value.ts";

/** Go's encoder sorts keys, and escapes the characters that are special in HTML. */
export function jsonText(value: unknown, indent?: number): string {
  return stringifyWithBigints(sortKeys(value), indent).replace(
    /[<>&]/g,
    (each) => `\\u00${each.charCodeAt(0).toString(16)}`,
  );
}

export function sortedEntries<T>(map: Readonly<Record<string, T>> = {}): [string, T][] {
  return Object.entries(map).sort(([a], [b]) => a < b ? -1 : 1);
}

/** Formats a JSON value as Go's `%v` does. */
export function goText(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(goText).join(" ")}]`;
  if (!isRecord(value)) return String(value ?? "<nil>");
  return `map[${sortedEntries(value).map(([key, each]) => `${key}:${goText(each)}`).join(" ")}]`;
}
