/** A header as received. The name keeps its case, and the value is latin1 (one character per byte). */
export type HeaderLine = readonly [name: string, value: string];

const listKey = Object.getOwnPropertySymbols(new Headers()).find(({ description }) => description === "header list");

/**
 * Returns the raw header lines from the internals of Deno 2.9.6, or null if this version stores them elsewhere.
 * Authentication needs them because Headers joins repeated names with ", ", which is ambiguous if a value contains a
 * comma. A Request built from another's Headers no longer has the raw lines.
 */
export function headerLines(headers: Headers): readonly HeaderLine[] | null {
  // Deno loads a served request's headers lazily, and this call forces the load.
  headers.has("host");
  const list: unknown = listKey === undefined ? null : Reflect.get(headers, listKey);
  return Array.isArray(list) && list.every(isLine) ? list : null;
}

function isLine(line: unknown): line is HeaderLine {
  return Array.isArray(line) && typeof line[0] === "string" && typeof line[1] === "string";
}

/**
 * Whether any header name starts with the lower-case `prefix`. This runs for every request, so it scans the raw lines:
 * iterating over Headers would first sort and join them.
 */
export function hasHeaderWithPrefix(headers: Headers, prefix: string): boolean {
  const lines = headerLines(headers);
  if (lines === null) return [...headers.keys()].some((name) => name.startsWith(prefix));
  const first = prefix.charCodeAt(0);
  for (const [name] of lines) {
    // 0x20 makes a letter lower case.
    if ((name.charCodeAt(0) | 0x20) !== first || name.length < prefix.length) continue;
    if (name.slice(0, prefix.length).toLowerCase() === prefix) return true;
  }
  return false;
}
