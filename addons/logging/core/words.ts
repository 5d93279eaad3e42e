import { patternLengthMax, tokenLengthMax } from "../limits.ts";
import type { Field } from "../types.ts";
import { illegalArgument } from "./errors.ts";

const ideograph = String.raw`[\p{sc=Han}\p{sc=Hiragana}]`;
const letter = String.raw`[\p{L}--${ideograph}]`;
const run = String.raw`[${letter}\p{N}\p{M}_]+`;
const wordJoiner = String.raw`(?<=${letter})[.:'’](?=${letter})|(?<=\d)[.,;'](?=\d)`;
const word = new RegExp(`${ideograph}|${run}(?:(?:${wordJoiner})${run})*`, "gv");

// deno-lint-ignore no-control-regex
const terminalCode = /\x1b(?:\[[0-?]*[ -/]*[@-~]|\(B)/g;

/** Removes ECMA-48's control sequences, such as colours, which leaves the text that a terminal would show. */
export function withoutTerminalCodes(text: string): string {
  return text.replace(terminalCode, "");
}

/** Tokenizes like Elasticsearch's standard analyzer (UAX #29): `10.0.0.1` and `db.local` are one word, `web-1` two. */
export function wordsOf(text: string): string[] {
  return withoutTerminalCodes(text).toLowerCase().match(word) ?? [];
}

/** The characters, besides letters and digits, at which FTS5's tokenizer must not split. */
export const tokenCharacters = "%_./:-";
/** A token indexed for every line, because FTS5's NOT operator needs a left operand. */
export const matchAllToken = "all";

/** Returns the FTS5 token for a field's word or keyword, escaping all characters that have meaning in a query. */
export function ftsToken({ id }: Field, text: string): string {
  const escape = (each: string) => `%${each.charCodeAt(0).toString(36)}%`;
  return `${id}:${text.slice(0, tokenLengthMax).replace(/[^a-z0-9_./:\u0080-\ud7ff-]/g, escape)}`;
}

/** Compiles a pattern with `*`, `?` and backslash escapes. Matching takes O(pattern length × text length). */
export function compileWildcard(pattern: string): (text: string) => boolean {
  if (pattern.length > patternLengthMax) throw illegalArgument(`a pattern may have ${patternLengthMax} characters`);
  const parts = pattern.match(/\\?./gs) ?? [];
  return (text) => {
    let part = 0;
    let at = 0;
    let star = -1;
    let resume = 0;
    while (at < text.length) {
      if (parts[part] === "*") {
        star = part++;
        resume = at;
      } else if (parts[part] === "?" || parts[part]?.at(-1) === text[at]) {
        part++;
        at++;
      } else if (star >= 0) {
        part = star + 1;
        at = ++resume;
      } else return false;
    }
    while (parts[part] === "*") part++;
    return part === parts.length;
  };
}

export function removeBackslashEscapes(text: string): string {
  return text.replace(/\\(.)/gs, "$1");
}
