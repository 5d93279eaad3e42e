/** Formats values as Go does. Kubernetes builds its messages with fmt's %q and %v, and clients match on them. */

/** fmt's `%q`: a double-quoted string with Go's escapes. */
export function quote(text: string): string {
  if (/^[ !#-[\]-~]*$/.test(text)) return `"${text}"`;
  let out = '"';
  for (const char of text) {
    const code = char.codePointAt(0) as number;
    if (char === '"' || char === "\\") out += `\\${char}`;
    else if (code >= 0x20 && code < 0x7f) out += char;
    else out += escapeUnusual(char, code);
  }
  return `${out}"`;
}

function escapeUnusual(char: string, code: number): string {
  switch (char) {
    case "\n":
      return "\\n";
    case "\t":
      return "\\t";
    case "\r":
      return "\\r";
    case "\x07":
      return "\\a";
    case "\b":
      return "\\b";
    case "\f":
      return "\\f";
    case "\v":
      return "\\v";
  }
  if (code < 0x20 || code === 0x7f) return `\\x${code.toString(16).padStart(2, "0")}`;
  if (/[\p{L}\p{M}\p{N}\p{P}\p{S}]/u.test(char)) return char;
  return code > 0xffff ? `\\U${code.toString(16).padStart(8, "0")}` : `\\u${code.toString(16).padStart(4, "0")}`;
}

/** Formats a value for a validation message: strings quoted, numbers and booleans plain, the rest as JSON. */
export function formatQuotedValue(value: unknown): string {
  if (value === undefined || value === null) return "null";
  if (typeof value === "string") return quote(value);
  if (typeof value === "number" || typeof value === "boolean" || typeof value === "bigint") return String(value);
  return stringifyWithBigints(value);
}

/** Like JSON.stringify, but also supports bigints, which hold the integers that a double cannot. */
export function stringifyWithBigints(value: unknown, indent?: number): string {
  try {
    // With any replacer, null too, V8 leaves its fast path and takes 2.5 times as long.
    return JSON.stringify(value, undefined, indent);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return JSON.stringify(value, (_, each) => typeof each === "bigint" ? rawJSON(String(each)) : each, indent);
  }
}

/** `JSON.rawJSON` belongs to ECMAScript 2026, which the type library does not know. */
const { rawJSON } = JSON as typeof JSON & { rawJSON(text: string): unknown };

/**
 * Formats a client-supplied value: strings unquoted, the rest as JSON. `String(value)` is unsafe here, because the
 * value may have a `toString` property that is not a function.
 */
export function formatUnquotedValue(value: unknown): string {
  return typeof value === "string" ? value : formatQuotedValue(value);
}

/** The length in UTF-8 bytes, which is what Go's `len` of a string means in every limit. */
export function byteLength(text: string): number {
  let length = text.length;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) continue;
    // A surrogate pair is two units and four bytes; any other unit from 0x800 on is three bytes.
    length += unit < 0x800 ? 1 : unit >= 0xd800 && unit <= 0xdfff ? 1 : 2;
  }
  return length;
}

/** Sorts as Go sorts strings, by bytes. Equal to code-point order for well-formed text. */
export function compareStrings(a: string, b: string): number {
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const x = a.charCodeAt(i);
    const y = b.charCodeAt(i);
    if (x === y) continue;
    const xSurrogate = x >= 0xd800 && x <= 0xdfff;
    const ySurrogate = y >= 0xd800 && y <= 0xdfff;
    // Surrogates encode code points above 0xffff, so they sort after the units 0xe000-0xffff.
    if (xSurrogate !== ySurrogate) return xSurrogate ? 1 : -1;
    return x - y;
  }
  return a.length - b.length;
}

/** Formats decoded JSON as Go's `%v` does. */
export function formatGoValue(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatGoValue).join(" ")}]`;
  if (typeof value !== "object" || value === null) return value === null ? "<nil>" : String(value);
  const fields = Object.entries(value).sort(([a], [b]) => compareStrings(a, b));
  return `map[${fields.map(([name, field]) => `${name}:${formatGoValue(field)}`).join(" ")}]`;
}
