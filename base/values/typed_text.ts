/** Cleans up Unicode characters that chat apps, word processors and keyboard layouts add to pasted values. */

/** Non-ASCII spaces, such as no-break, figure, thin and ideographic. */
const unicodeSpaces = /[\u00a0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000]/g;
/** Zero-width characters: joiners, soft hyphens, direction marks and the byte-order mark. */
const invisible = /[\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufeff]/g;
const edgeWhitespace =
  /^[\s\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufeff]+|[\s\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufeff]+$/g;
const unicodeDashes = /[\u2010-\u2015\u2212\ufe58\ufe63\uff0d]/g;
const quotes: readonly (readonly [string, string])[] = [
  ['"', '"'],
  ["'", "'"],
  ["`", "`"],
  ["\u201c", "\u201d"],
  ["\u201d", "\u201d"],
  ["\u201e", "\u201c"],
  ["\u201e", "\u201d"],
  ["\u2018", "\u2019"],
  ["\u2019", "\u2019"],
  ["\u201a", "\u2018"],
  ["\u00ab", "\u00bb"],
  ["\u00bb", "\u00ab"],
];

/** Strips surrounding whitespace and quotes only. Use it where every other character matters, as in a file name. */
export function trimSpaceAndQuotes(text: string): string {
  const trimmed = text.replace(edgeWhitespace, "");
  const isQuoted = trimmed.length > 1 &&
    quotes.some(([open, close]) => trimmed.startsWith(open) && trimmed.endsWith(close));
  return isQuoted ? trimmed.slice(1, -1).replace(edgeWhitespace, "") : trimmed;
}

/** Replaces Unicode lookalikes with ASCII characters. Use it for numbers, units and names that must be ASCII. */
export function normalizeToAscii(text: string): string {
  return trimSpaceAndQuotes(text)
    .replace(invisible, "")
    .replace(unicodeSpaces, " ")
    .replace(unicodeDashes, "-")
    .replace(/[\uff01-\uff5e]/g, (wide) => String.fromCharCode(wide.charCodeAt(0) - 0xfee0));
}

/** Restores the hyphens of a flag that autocorrection changed, such as `—workers` to `--workers`. */
export function withPlainDashes(flag: string): string {
  const [, name] = /^[-\u2010-\u2015\u2212]*[\u2010-\u2015\u2212][-\u2010-\u2015\u2212]*([A-Za-z].*)$/s.exec(flag) ??
    [];
  if (name === undefined) return flag;
  return /^[A-Za-z](=|$)/.test(name) ? `-${name}` : `--${name}`;
}

/** Splits a flag at no-break spaces, which the shell does not treat as separators: `--workers\u00a03`. */
export function splitAtNoBreakSpaces(flag: string): string[] {
  const isFlag = /^[-\u2010-\u2015\u2212]+[A-Za-z]/.test(flag);
  return isFlag && !flag.includes("=") ? flag.split(/[\u00a0\u202f]+/).filter((part) => part !== "") : [flag];
}

/**
 * Repairs pasted YAML: removes Markdown fences, and replaces no-break spaces in indentation and after colons. This also
 * alters multi-line strings, so use it only for a file that fails to parse.
 */
export function cleanPastedYaml(text: string): string {
  return text.replace(/^```.*$/gm, "")
    .replace(/^[ \u00a0\u202f]+|(?<=:)[\u00a0\u202f]/gm, (spaces) => " ".repeat(spaces.length));
}
