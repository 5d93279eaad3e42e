/**
 * `${X#a}`, `${X%a}` and `${X/a/b}`: `?` is any character and `*` any number of them, unless a backslash precedes. Nothing
 * backtracks, so matching costs at most the pattern's length times the value's.
 */

/** The characters of a pattern between two `*`. Null stands for `?`. */
type Segment = readonly (string | null)[];

/** @param operator `#`, `##`, `%` or `%%`: the shortest or longest match at the start or the end */
export function trimPattern(value: string, operator: string, pattern: string): string {
  const inOrder = <T>(items: readonly T[]) => operator.startsWith("#") ? items : items.toReversed();
  const text = inOrder([...value]);
  const segments = inOrder(segmentsOf(pattern).map(inOrder));
  const end = matchesAt(text, segments[0] ?? [], 0) ? endOfMatch(text, segments, 0, operator.length === 2) : -1;
  return inOrder(text.slice(Math.max(end, 0))).join("");
}

/** The parts of `value` around the first match, or around every match. */
export function splitAtPattern(value: string, pattern: string, isEvery: boolean): string[] {
  const text = [...value];
  const segments = segmentsOf(pattern);
  const parts: string[] = [];
  let rest = 0;
  while (isEvery || parts.length === 0) {
    const start = find(text, segments[0] ?? [], rest, false);
    const end = start < 0 ? -1 : endOfMatch(text, segments, start, true);
    if (end <= start) break;
    parts.push(text.slice(rest, start).join(""));
    rest = end;
  }
  return [...parts, text.slice(rest).join("")];
}

function segmentsOf(pattern: string): Segment[] {
  const segments: (string | null)[][] = [[]];
  for (const [token, character = ""] of pattern.matchAll(/\\?(.)/gsu)) {
    if (token === "*") segments.push([]);
    else segments.at(-1)?.push(token === "?" ? null : character);
  }
  return segments;
}

/** Returns the end of a match whose first segment is at `start`, or -1 if the other segments do not match. */
function endOfMatch(text: readonly string[], segments: readonly Segment[], start: number, isLongest: boolean): number {
  let end = start;
  for (const [index, segment] of segments.entries()) {
    const at = index === 0 ? start : find(text, segment, end, isLongest && index === segments.length - 1);
    if (at < 0) return -1;
    end = at + segment.length;
  }
  return end;
}

function find(text: readonly string[], segment: Segment, from: number, isLast: boolean): number {
  const to = text.length - segment.length;
  for (let at = isLast ? to : from; from <= at && at <= to; at += isLast ? -1 : 1) {
    if (matchesAt(text, segment, at)) return at;
  }
  return -1;
}

function matchesAt(text: readonly string[], segment: Segment, at: number): boolean {
  return at + segment.length <= text.length && segment.every((each, i) => each === null || each === text[at + i]);
}
