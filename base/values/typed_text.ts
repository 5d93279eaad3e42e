/** Chats, mail, word processors and other keyboards put these characters into values that people then paste. */

/** Spaces that are no space: no-break, figure, thin, ideographic. */
const foreignSpaces = /[\u00a0\u1680\u2000-\u200a\u2028\u2029\u202f\u205f\u3000]/g;
/** Without a width: joiners, soft hyphens, marks of direction and of byte order. */
const invisible = /[\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufeff]/g;
const edges =
  /^[\s\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufeff]+|[\s\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2069\ufeff]+$/g;
const foreignDashes = /[\u2010-\u2015\u2212\ufe58\ufe63\uff0d]/g;
/** Opening and closing marks that may stand around a whole value. */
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

/** Without spaces and quotes around it: for text whose every character counts, such as a file's name. */
export function unwrapped(text: string): string {
  const trimmed = text.replace(edges, "");
  const isQuoted = trimmed.length > 1 &&
    quotes.some(([open, close]) => trimmed.startsWith(open) && trimmed.endsWith(close));
  return isQuoted ? trimmed.slice(1, -1).replace(edges, "") : trimmed;
}

/** In the characters of a keyboard, as far as they look the same: for numbers, units and names that are plain ASCII. */
export function plain(text: string): string {
  return unwrapped(text)
    .replace(invisible, "")
    .replace(foreignSpaces, " ")
    .replace(foreignDashes, "-")
    .replace(/[\uff01-\uff5e]/g, (wide) => String.fromCharCode(wide.charCodeAt(0) - 0xfee0));
}

/** `--workers` that became `—workers` on its way through a chat. */
export function withPlainDashes(flag: string): string {
  const [, name] = /^[-\u2010-\u2015\u2212]*[\u2010-\u2015\u2212][-\u2010-\u2015\u2212]*([A-Za-z].*)$/s.exec(flag) ??
    [];
  if (name === undefined) return flag;
  return /^[A-Za-z](=|$)/.test(name) ? `-${name}` : `--${name}`;
}

/** Where a space that is no space joined what the shell should have parted: `--workers\u00a03`. */
export function parted(flag: string): string[] {
  const isFlag = /^[-\u2010-\u2015\u2212]+[A-Za-z]/.test(flag);
  return isFlag && !flag.includes("=") ? flag.split(/[\u00a0\u202f]+/).filter((part) => part !== "") : [flag];
}

/**
 * YAML as it was before a chat or a web page had it: no-break spaces where only spaces may be, and the fences of Markdown
 * around it. In a text of several lines that a value holds, spaces change too: for files that cannot be read as they are.
 */
export function unpastedYaml(text: string): string {
  return text.replace(/^```.*$/gm, "")
    .replace(/^[ \u00a0\u202f]+|(?<=:)[\u00a0\u202f]/gm, (spaces) => " ".repeat(spaces.length));
}
