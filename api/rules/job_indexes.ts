import { quote } from "../go_text.ts";

/** Parses an index list such as `1,3-5` into closed intervals, or returns an error message. */
export function parseIntervals(text: string, completions: number): [number, number][] | string {
  const intervals: [number, number][] = [];
  for (const fragment of text === "" ? [] : text.split(",")) {
    const parts = fragment.split("-");
    if (parts.length > 2) {
      return `the fragment ${
        quote(fragment)
      } violates the requirement that an index interval can have at most two parts separated by '-'`;
    }
    for (const part of parts) {
      if (!/^\+?\d{1,18}$/.test(part)) return `cannot convert string to integer for index: ${quote(part)}`;
      if (Number(part) >= completions) return `too large index: ${quote(part)}`;
    }
    const [first = 0, last = first] = parts.map(Number);
    if (parts.length === 2 && first >= last) return `non-increasing order, previous: ${first}, current: ${last}`;
    const previous = intervals.at(-1)?.[1] ?? -1;
    if (previous >= first) return `non-increasing order, previous: ${previous}, current: ${first}`;
    intervals.push([first, last]);
  }
  return intervals;
}
