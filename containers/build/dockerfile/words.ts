import { maxNesting, maxPatternLength, maxWordLength } from "../limits.ts";
import { splitAtPattern, trimPattern } from "./string_patterns.ts";

/** Splits and expands Dockerfile words, which support a shell's quotes and variables but no other shell syntax. */

export class WordError extends Error {
  override readonly name = "WordError";
}

const isBlank = (character: string | undefined) => character !== undefined && /\s/.test(character);

/** Splits text at unquoted whitespace, keeping quotes and escapes. @param limit the maximum number of words */
export function splitWords(text: string, escape: string, limit = Infinity): string[] {
  const words: string[] = [];
  let start = -1;
  let quote = "";
  for (let at = 0; at < text.length; at++) {
    const character = text[at] ?? "";
    if (quote === "" && isBlank(character)) {
      if (start >= 0) words.push(text.slice(start, at));
      if (words.length >= limit) return words;
      start = -1;
      continue;
    }
    if (start < 0) start = at;
    if (character === escape && quote !== "'") at++;
    else if (quote === "" && (character === '"' || character === "'")) quote = character;
    else if (character === quote) quote = "";
  }
  if (start >= 0) words.push(text.slice(start));
  return words;
}

export type VariableLookup = (name: string) => string | undefined;

/**
 * Removes the quotes from a word and expands its variables.
 * @param options.keepsQuotes treats quotes as ordinary characters, as in a heredoc @throws {WordError}
 */
export function expandVariables(
  word: string,
  escape: string,
  lookup: VariableLookup,
  { keepsQuotes = false } = {},
): string {
  return new Expander(word, escape, lookup, keepsQuotes).all();
}

/** Removes the quotes and escape characters from a word, and leaves its variables. */
export function removeQuotes(word: string, escape: string): string {
  let text = "";
  let quote = "";
  for (let at = 0; at < word.length; at++) {
    const character = word[at] ?? "";
    if (character === escape && quote !== "'" && at + 1 < word.length) {
      const next = word[++at] ?? "";
      text += quote === '"' && !['"', "$", escape].includes(next) ? character + next : next;
    } else if (quote === "" && (character === '"' || character === "'")) quote = character;
    else if (character === quote) quote = "";
    else text += character;
  }
  return text;
}

class Expander {
  readonly #word: string;
  readonly #escape: string;
  readonly #lookup: VariableLookup;
  readonly #keepsQuotes: boolean;
  #position = 0;
  #nesting = 0;

  constructor(word: string, escape: string, lookup: VariableLookup, keepsQuotes: boolean) {
    this.#keepsQuotes = keepsQuotes;
    this.#word = word;
    this.#escape = escape;
    this.#lookup = lookup;
  }

  all(): string {
    return this.#readUntil("");
  }

  /**
   * Expands the text up to and including the terminator `end`; "" means the end of the word.
   * @param escaped a prefix to emit before each escaped character
   */
  #readUntil(end: string, escaped = ""): string {
    let text = "";
    while (this.#position < this.#word.length) {
      const character = this.#word[this.#position++] ?? "";
      if (character === end) return text;
      if (character === "'" && !this.#keepsQuotes) text += this.#literal();
      else if (character === '"' && !this.#keepsQuotes) text += this.#quoted();
      else if (character === "$") text += this.#variable();
      else if (character === this.#escape) text += escaped + (this.#word[this.#position++] ?? "");
      else text += character;
      if (text.length > maxWordLength) throw new WordError(`a value is longer than ${maxWordLength} characters`);
    }
    if (end === "") return text;
    throw new WordError(`${this.#word.slice(0, 80)}: a ${end} is missing`);
  }

  #literal(): string {
    const end = this.#word.indexOf("'", this.#position);
    if (end < 0) throw new WordError(`${this.#word.slice(0, 80)}: the other ' is missing`);
    const text = this.#word.slice(this.#position, end);
    this.#position = end + 1;
    return text;
  }

  #quoted(): string {
    let text = "";
    while (this.#position < this.#word.length) {
      const character = this.#word[this.#position++] ?? "";
      if (character === '"') return text;
      const next = this.#word[this.#position] ?? "";
      if (character === "$") text += this.#variable();
      else if (character === this.#escape && ['"', "$", this.#escape].includes(next)) {
        text += next;
        this.#position++;
      } else text += character;
      if (text.length > maxWordLength) throw new WordError(`a value is longer than ${maxWordLength} characters`);
    }
    throw new WordError(`${this.#word.slice(0, 80)}: the other " is missing`);
  }

  /** Expands the variable reference whose `$` was just consumed. */
  #variable(): string {
    if (this.#word[this.#position] !== "{") {
      const name = this.#name();
      return name === "" ? "$" : this.#lookup(name) ?? "";
    }
    this.#position++;
    const name = this.#name();
    if (name === "") throw new WordError(`${this.#word.slice(0, 80)}: \${ wants the name of a variable`);
    const value = this.#lookup(name);
    let modifier = this.#word[this.#position++] ?? "";
    if (modifier === "}") return value ?? "";
    if (["#", "%", "/"].includes(modifier)) return this.#applyPattern(value ?? "", modifier);
    const treatsEmptyAsUnset = modifier === ":";
    if (treatsEmptyAsUnset) modifier = this.#word[this.#position++] ?? "";
    if (!["-", "+", "?"].includes(modifier)) {
      const hint = modifier === "" ? "a } is missing" : "write ${X}, ${X:-otherwise} or ${X:+instead}";
      throw new WordError(`\${${name}${treatsEmptyAsUnset ? ":" : ""}${modifier}: ${hint}`);
    }
    const word = this.#nested("}");
    const isSet = value !== undefined && !(treatsEmptyAsUnset && value === "");
    if (modifier === "-") return isSet ? value : word;
    if (modifier === "+") return isSet ? word : "";
    if (isSet) return value;
    throw new WordError(`${name}: ${word === "" ? "it has no value" : word}`);
  }

  /** Applies the pattern operation that follows `${X#`, `${X%` or `${X/`. */
  #applyPattern(value: string, modifier: string): string {
    const isDoubled = this.#word[this.#position] === modifier;
    if (isDoubled) this.#position++;
    if (modifier !== "/") return trimPattern(value, modifier.repeat(isDoubled ? 2 : 1), this.#pattern("}"));
    const parts = splitAtPattern(value, this.#pattern("/"), isDoubled);
    const replacement = this.#nested("}", this.#escape); // BuildKit keeps the escape characters here.
    if ((parts.length - 1) * replacement.length <= maxWordLength) return parts.join(replacement);
    throw new WordError(`a value is longer than ${maxWordLength} characters`);
  }

  #pattern(end: string): string {
    const pattern = this.#nested(end, "\\");
    if (pattern.length > maxPatternLength) {
      throw new WordError(`a pattern is longer than ${maxPatternLength} characters`);
    }
    // This happens to `\/` if `# escape=` names another character.
    if (!pattern.replaceAll(/\\./gs, "").includes("\\")) return pattern;
    throw new WordError(`${this.#word.slice(0, 80)}: a pattern ends in a backslash`);
  }

  #nested(end: string, escaped = ""): string {
    if (++this.#nesting > maxNesting) throw new WordError(`variables are nested more than ${maxNesting} deep`);
    const word = this.#readUntil(end, escaped);
    this.#nesting--;
    return word;
  }

  #name(): string {
    const pattern = /[\p{L}_][\p{L}\p{Nd}_]*|\p{Nd}+|[@*#?!$-]/uy;
    pattern.lastIndex = this.#position;
    const [name = ""] = pattern.exec(this.#word) ?? [];
    this.#position += name.length;
    return name;
  }
}
