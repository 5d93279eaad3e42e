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

/** A dialect defines the tokens that JavaScript lacks, or reads differently. */
interface Dialect {
  readonly tokens: ReadonlyMap<string, string>;
  /** The members of `\s` and `\S`. JavaScript's `\s` includes U+00A0, which is also a byte of many UTF-8 characters. */
  readonly classes: ReadonlyMap<string, string>;
}

const commonTokens = [["\\A", "^"], ["\\z", "$"], ["\\Z", "\\n?$"]] as const;

const re2: Dialect = {
  tokens: new Map(commonTokens),
  classes: new Map([["\\s", "\\t\\n\\f\\r "], ["\\S", "\\x00-\\x08\\v\\x0e-\\x1f!-\\uffff"]]),
};

/** A decoded path may have line breaks, which must not let it slip past an expression. */
const pcreInPaths: Dialect = {
  tokens: new Map([...commonTokens, [".", "[^]"], ["$", "\\n?$"]]),
  classes: new Map([["\\s", "\\t-\\r "], ["\\S", "\\x00-\\x08\\x0e-\\x1f!-\\uffff"]]),
};

const escape = String.raw`\\(?:x[\da-fA-F]{2}|x\{|u[\da-fA-F]{4}|c[a-zA-Z]|[0-3][0-7]{0,2}|[4-7][0-7]?|.)`;
const posixClass = String.raw`\[:\^?\w+:\]`;
/** In RE2 and PCRE a class may begin with `]`. It is read so if another `]` would otherwise be left over. */
const classWithBracket = String.raw`\[\^?\](?:\\.|[^\\[\]])*\]`;
const otherClass = String.raw`\[(?:${posixClass}|\\.|[^\\\]])*\]?`;
const groupStart = String.raw`\(\?(?:P?<\w+>|[ims-]{1,4}:)`;
const token = new RegExp(
  String.raw`\\Q.*?(?:\\E|$)|${escape}|${groupStart}|\[\^\]\[:|${classWithBracket}|${otherClass}|.`,
  "gs",
);
/** A member of a class is a named class, or a character that may begin a range. */
const member = new RegExp(
  String.raw`(${posixClass}|\\[dDsSwW])|(${escape}|.)(?:-(?!\\[dDsSwW])(${escape}|.))?`,
  "gs",
);

/** JavaScript would take these for other text: an escaped letter that it does not define, such as `\h`, for that letter. */
const unsupportedToken = /^(?:\\(?![bBcdDfknrsStuvwWx])[a-zA-Z]|\\x\{|\[\]|\[\^\]\[:)$/;

export interface RegexOptions {
  readonly letterCase: LetterCase;
  readonly isDecodedPath: boolean;
}

/** @throws UnsupportedError for syntax that JavaScript would accept with another meaning, or SyntaxError */
export function toJavaScript(written: string, { letterCase, isDecodedPath }: RegexOptions): string {
  const dialect = isDecodedPath ? pcreInPaths : re2;
  const withoutFlag = written.replace(/^(\^?)\(\?i\)/, "$1");
  const ignoresCase = letterCase === "any" || withoutFlag !== written;
  const inCase = ignoresCase ? inAnyCase : (text: string) => text;
  return withoutFlag.replace(token, (text) => {
    if (text.startsWith("\\Q")) return text.slice(2).replace(/\\E$/, "").replace(/./gs, (it) => inCase(quoted(it)));
    const translated = dialect.tokens.get(text);
    if (translated !== undefined) return translated;
    // Both cases are spelled out before V8 sees the expression, so a group cannot turn that off.
    if (ignoresCase && text.startsWith("(?") && text.endsWith(":") && text.includes("i")) throw unsupported(text);
    if (text.startsWith("(?")) return text.replace("(?P<", "(?<");
    refuseIfUnsupported(text);
    if (dialect.classes.has(text)) return `[${dialect.classes.get(text)}]`;
    return inCase(text.startsWith("[") ? translateClass(text, dialect) : text);
  });
}

function unsupported(text: string): UnsupportedError {
  return new UnsupportedError(`${text} is not supported in a regular expression`);
}

function refuseIfUnsupported(text: string): void {
  if (unsupportedToken.test(text)) throw unsupported(text);
}

function quoted(character: string): string {
  return `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}

/** Writes each member so that it cannot form a range with its neighbours. */
function translateClass(text: string, dialect: Dialect): string {
  const [, negation, members] = /^\[(\^?)((?:\\.|[^\\])*)\]$/s.exec(text) ?? [];
  if (members === undefined) throw new SyntaxError("Unterminated character class");
  const translated = members.replace(member, (_, name?: string, first?: string, last?: string) => {
    if (name !== undefined) return membersOf(name, dialect);
    const ends = [first, last].filter((end) => end !== undefined);
    ends.forEach(refuseIfUnsupported);
    return ends.map((end) => /^[-^[\]]$/.test(end) ? `\\${end}` : end).join("-");
  });
  return `[${negation}${translated}]`;
}

function membersOf(name: string, { classes }: Dialect): string {
  const members = name.startsWith("[") ? posixClasses.get(name.slice(2, -2)) : classes.get(name) ?? name;
  if (members === undefined) throw unsupported(name);
  return members;
}

const letters = [..."abcdefghijklmnopqrstuvwxyz"].flatMap((letter) => [letter, letter.toUpperCase()]);

/** Adds the other case of each ASCII letter to a token, because V8's linear-time engine lacks the flag `i`. */
function inAnyCase(text: string): string {
  if (/^[a-z]$/i.test(text)) return `[${text.toLowerCase()}${text.toUpperCase()}]`;
  const [, negation = "", members] = /^\[(\^?)(.*)\]$/s.exec(/^\\../.test(text) ? `[${text}]` : text) ?? [];
  if (!members) return text;
  const anyCase = new RegExp(`[${members}]`, "i");
  const added = letters.filter((letter) => anyCase.test(letter)).join("");
  return added === "" ? text : `[${negation}${added}${members}]`;
}
