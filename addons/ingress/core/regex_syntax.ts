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

const replacements: ReadonlyMap<string, string> = new Map([
  ["\\A", "^"],
  ["\\z", "$"],
  ["\\Z", "\\n?$"],
  ["(?P<", "(?<"],
]);

/** A decoded path may have line breaks, which must not let it slip past an expression. */
const replacementsInPaths: ReadonlyMap<string, string> = new Map([...replacements, [".", "[^]"], ["$", "\\n?$"]]);

/** In RE2 and PCRE a class may begin with `]`. It is read so if another `]` would otherwise be left over. */
const classWithBracket = /\[\^?\](?:\\.|[^\\[\]])*\]/;
const otherClass = /\[(?:\[:\^?\w+:\]|\\.|[^\\\]])*\]?/;
const token = new RegExp(
  String.raw`\\Q.*?(?:\\E|$)|\\.|\(\?P<|${classWithBracket.source}|${otherClass.source}|[.$]`,
  "gs",
);

/** JavaScript takes an escaped letter that it does not define, such as `\h` or `\p`, for that letter. */
const undefinedEscape = /^\\(?![bBcdDfknrsStuvwWx])[a-zA-Z]/;

export interface RegexOptions {
  readonly letterCase: LetterCase;
  readonly isDecodedPath: boolean;
}

/** @throws UnsupportedError for syntax that JavaScript would accept with another meaning, or SyntaxError */
export function toJavaScript(written: string, { letterCase, isDecodedPath }: RegexOptions): string {
  const [unreadable] = /\\x\{|\[\^?\]\[[:\]]/.exec(written.replace(/\\[^x]/gs, "__")) ?? [];
  if (unreadable !== undefined) throw new UnsupportedError(`${unreadable} is not supported in a regular expression`);
  const withoutFlag = written.replace(/^(\^?)\(\?i\)/, "$1");
  const expression = withoutFlag.replace(token, (text) => {
    if (text.startsWith("\\Q")) return text.slice(2).replace(/\\E$/, "").replace(/[^\w/]/g, "\\$&");
    return (isDecodedPath ? replacementsInPaths : replacements).get(text) ??
      text.replace(/^(\[\^?)\](?=.)/s, "$1\\]").replace(/\\.|(?<!^)\[:\^?\w+:\]/gs, translateMember);
  });
  return letterCase === "any" || withoutFlag !== written ? inAnyCase(expression) : expression;
}

/** Translates an escape, or a POSIX class within a class. */
function translateMember(text: string): string {
  const translated = text.startsWith("[") ? posixClasses.get(text.slice(2, -2)) : text;
  if (translated !== undefined && !undefinedEscape.test(text)) return translated;
  throw new UnsupportedError(`${text} is not supported in a regular expression`);
}

const letters = [..."abcdefghijklmnopqrstuvwxyz"].flatMap((letter) => [letter, letter.toUpperCase()]);

/** Spells out both cases of each letter, because V8's linear-time engine lacks the flag `i`. @throws SyntaxError */
function inAnyCase(expression: string): string {
  return expression.replace(/\\x[\da-f]{2}|\\.|\(\?<\w+>|\[(?:\\.|[^\\\]])*\]?|[a-z]/gi, (text) => {
    if (/^[a-z]$/i.test(text)) return `[${text.toLowerCase()}${text.toUpperCase()}]`;
    const [, negation = "", members] = /^\[(\^?)(.+)\]$/s.exec(/^\\x../.test(text) ? `[${text}]` : text) ?? [];
    if (members === undefined || text === "[^]") return text;
    const anyCase = new RegExp(`[${members.replace(/^\^/, "\\^")}]`, "i");
    return `[${negation}${letters.filter((letter) => anyCase.test(letter)).join("")}${members.replace(/^-/, "\\-")}]`;
  });
}
