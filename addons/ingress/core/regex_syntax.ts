/** Translates the syntax of RE2 and PCRE, in which routes are written for other controllers, to JavaScript's. */
import { UnsupportedError } from "./rule.ts";

export type LetterCase = "exact" | "any";

const posixClasses: ReadonlyMap<string, string> = new Map([
  ["alnum", "0-9A-Za-z"],
  ["alpha", "A-Za-z"],
  ["ascii", "\\x00-\\x7f"],
  ["blank", "\\t "],
  ["cntrl", "\\x00-\\x1f\\x7f"],
  ["digit", "0-9"],
  ["graph", "!-~"],
  ["lower", "a-z"],
  ["print", " -~"],
  ["punct", "!-/:-@\\[-`{-~"],
  ["space", "\\t-\\r "],
  ["upper", "A-Z"],
  ["word", "\\w"],
  ["xdigit", "0-9A-Fa-f"],
]);

/** A decoded path may have line breaks, which must not let it slip past an expression. */
const replacements: ReadonlyMap<string, string> = new Map([
  [".", "[^]"],
  ["$", "\\n?$"],
  ["\\A", "^"],
  ["\\z", "$"],
  ["\\Z", "\\n?$"],
  ["(?P<", "(?<"],
]);

const token = /\\Q.*?(?:\\E|$)|\\.|\(\?P<|\[(?:\[:\^?\w+:\]|\\.|[^\\\]])*\]?|[.$]/gs;

/** @throws UnsupportedError for syntax that JavaScript would accept with another meaning, or SyntaxError */
export function toJavaScript(written: string, letterCase: LetterCase): string {
  const withoutFlag = written.replace(/^(\^?)\(\?i\)/, "$1");
  const expression = withoutFlag.replace(token, (text) => {
    if (text.startsWith("\\Q")) return text.slice(2).replace(/\\E$/, "").replace(/[^\w/]/g, "\\$&");
    return replacements.get(text) ?? text.replace(/\\.|(?<!^)\[:\^?\w+:\]/gs, translateInClass);
  });
  return letterCase === "any" || withoutFlag !== written ? inAnyCase(expression) : expression;
}

function translateInClass(text: string): string {
  const translated = text.startsWith("[")
    ? posixClasses.get(text.slice(2, -2))
    : /^\\[pPQ]/.test(text)
    ? undefined
    : text;
  if (translated === undefined) throw new UnsupportedError(`${text} is not supported in a regular expression`);
  return translated;
}

const letters = [..."abcdefghijklmnopqrstuvwxyz"].flatMap((letter) => [letter, letter.toUpperCase()]);

/** Spells out both cases of each letter, because V8's linear-time engine lacks the flag `i`. @throws SyntaxError */
function inAnyCase(expression: string): string {
  return expression.replace(/\\x[\da-f]{2}|\\.|\(\?<\w+>|\[(?:\\.|[^\\\]])*\]?|[a-z]/gi, (text) => {
    if (/^[a-z]$/i.test(text)) return `[${text.toLowerCase()}${text.toUpperCase()}]`;
    const [, negation = "", members] = /^\[(\^?)(.+)\]$/s.exec(/^\\x../.test(text) ? `[${text}]` : text) ?? [];
    if (members === undefined || text === "[^]") return text;
    const anyCase = new RegExp(`[${members}]`, "i");
    return `[${negation}${letters.filter((letter) => anyCase.test(letter)).join("")}${members.replace(/^-/, "\\-")}]`;
  });
}
