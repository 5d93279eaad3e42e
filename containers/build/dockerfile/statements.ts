import { tryParseJson } from "../../../base/json.ts";
import { BuildError } from "../errors.ts";
import { maxDockerfileLength, maxInstructions } from "../limits.ts";
import { removeQuotes, splitWords } from "./words.ts";

/** A here-document, such as the text that follows `COPY <<EOF /motd`. */
export interface Heredoc {
  readonly name: string;
  /** The verbatim text, including the final newline. */
  readonly content: string;
  /** True for `<<-`, which strips leading tabs from each line. */
  readonly chomp: boolean;
  /** Whether variables in the text are expanded, as they are if its delimiter is not quoted. */
  readonly expand: boolean;
}

export interface Statement {
  /** The 1-based number of its first line. */
  readonly line: number;
  /** The instruction name in upper case. */
  readonly keyword: string;
  readonly flags: readonly Flag[];
  /** The text after the keyword and the flags. */
  readonly rest: string;
  readonly heredocs: readonly Heredoc[];
}

export interface Flag {
  readonly name: string;
  /** Null for a flag without `=`. */
  readonly value: string | null;
}

export interface Statements {
  /** The escape character, which also joins lines. */
  readonly escape: string;
  /** The parser directives, such as `syntax`, by their names in lower case. */
  readonly directives: ReadonlyMap<string, string>;
  readonly statements: readonly Statement[];
}

const heredocKeywords = new Set(["ADD", "COPY", "RUN"]);

/** Splits a Dockerfile into statements, handling continuations, comments and directives. @throws {BuildError} */
export function readStatements(text: string): Statements {
  if (text.length > maxDockerfileLength) throw new BuildError(1, "the Dockerfile is larger than 1 MiB");
  const lines = text.replace(/^\ufeff/, "").split("\n").map((line) => line.endsWith("\r") ? line.slice(0, -1) : line);
  const directives = directivesOf(lines);
  const escape = directives.get("escape") ?? "\\";
  const statements: Statement[] = [];
  const lastIndexOf = new Map(lines.map((line, index) => [line, index]));
  for (let at = 0; at < lines.length;) {
    const first = (lines[at++] ?? "").trimStart();
    if (first === "" || first.startsWith("#")) continue;
    const line = at;
    const parts: string[] = [];
    let joined = stripContinuation(first, escape);
    parts.push(joined ?? first);
    while (joined !== null && at < lines.length) {
      const next = lines[at++] ?? "";
      // Comments and blank lines do not end a continued instruction.
      if (next.trim() === "" || next.trimStart().startsWith("#")) continue;
      joined = stripContinuation(next, escape);
      parts.push(joined ?? next);
    }
    const whole = parts.join("").trim();
    if (whole === "") continue;
    const statement = readStatement(whole, line, escape);
    const { heredocs, next } = readHeredocs(statement, { lines, at, lastIndexOf });
    at = next;
    statements.push({ ...statement, heredocs });
    if (statements.length > maxInstructions) throw new BuildError(line, `more than ${maxInstructions} instructions`);
  }
  return { escape, directives, statements };
}

export const directiveNames: readonly string[] = ["escape", "syntax", "check"];

function directivesOf(lines: readonly string[]): Map<string, string> {
  const seen = new Map<string, string>();
  for (const [index, line] of lines.entries()) {
    const [, name = "", value = ""] = /^\s*#\s*([A-Za-z][A-Za-z0-9]*)\s*=\s*(\S.*)$/.exec(line) ?? [];
    const key = name.toLowerCase();
    if (!directiveNames.includes(key)) break;
    if (seen.has(key)) throw new BuildError(index + 1, `there is a second # ${key}= directive: leave one`);
    seen.set(key, value.trim());
    if (key === "escape" && value.trim() !== "\\" && value.trim() !== "`") {
      throw new BuildError(index + 1, `# escape=${value.trim()} is neither \\ nor \``);
    }
  }
  return seen;
}

/** Strips the line continuation character, or returns null if there is none. A doubled one is literal. */
function stripContinuation(line: string, escape: string): string | null {
  let end = line.length;
  while (end > 0 && (line[end - 1] === " " || line[end - 1] === "\t")) end--;
  return line[end - 1] !== escape || line[end - 2] === escape ? null : line.slice(0, end - 1);
}

function readStatement(text: string, line: number, escape: string): Omit<Statement, "heredocs"> {
  const gap = text.search(/\s/);
  const keyword = (gap < 0 ? text : text.slice(0, gap)).toUpperCase();
  let rest = gap < 0 ? "" : text.slice(gap).trimStart();
  const flags: Flag[] = [];
  while (rest.startsWith("--")) {
    const [word = ""] = splitWords(rest, escape, 1);
    rest = rest.slice(word.length).trimStart();
    if (word === "--") break;
    const at = word.indexOf("=");
    const name = word.slice(2, at < 0 ? undefined : at);
    flags.push({ name, value: at < 0 ? null : removeQuotes(word.slice(at + 1), escape) });
  }
  return { line, keyword, flags, rest };
}

function readHeredocs(
  { keyword, rest, line }: Omit<Statement, "heredocs">,
  { lines, at, lastIndexOf }: {
    readonly lines: readonly string[];
    readonly at: number;
    /** The last index of each line's text, so that no marker needs a search. */
    readonly lastIndexOf: ReadonlyMap<string, number>;
  },
): { readonly heredocs: Heredoc[]; readonly next: number } {
  const heredocs: Heredoc[] = [];
  let next = at;
  const inner = keyword === "ONBUILD" ? rest.split(/\s/, 1)[0]?.toUpperCase() ?? "" : keyword;
  if (!heredocKeywords.has(inner) || !rest.includes("<<") || parseStringArray(rest) !== null) return { heredocs, next };
  const words = splitWords(rest, "\\");
  for (const [index, word] of words.entries()) {
    const isSpaced = inner === "RUN" && /^\d*<<$/.test(word);
    const named = parseHeredocMarker(isSpaced ? `${word} ${words[index + 1] ?? ""}` : word);
    // Without a line that ends it, `<< 3` is taken for the shift in `$((1 << 3))`.
    if (named === null || isSpaced && (lastIndexOf.get(named.name) ?? -1) < next) continue;
    let content = "";
    for (;;) {
      const found = lines[next++];
      if (found === undefined) {
        throw new BuildError(line, `the text of <<${named.name} never ends: write ${named.name} on a line of its own`);
      }
      if ((named.chomp ? found.replace(/^\t+/, "") : found) === named.name) break;
      content += `${found}\n`;
    }
    heredocs.push({ ...named, content });
  }
  return { heredocs, next };
}

/** Parses a heredoc marker such as `<<EOF` or `<< "EOF"`. Returns null for any other text. */
export function parseHeredocMarker(text: string): Omit<Heredoc, "content"> | null {
  const [, dash = "", written = ""] = /^\d*<<(-?)\s*([^<\s][^<]*)?$/.exec(text) ?? [];
  const name = removeQuotes(written, "\\");
  if (name === "" || splitWords(written, "\\", 2).length > 1) return null;
  return { name, chomp: dash === "-", expand: !/["']/.test(written) };
}

export function withoutLeadingTabs(content: string): string {
  return content.replaceAll(/^\t+/gm, "");
}

/** Parses a JSON array of strings such as `["a", "b"]`. Returns null for any other text. */
export function parseStringArray(text: string): string[] | null {
  if (!text.startsWith("[")) return null;
  const value = tryParseJson(text);
  return Array.isArray(value) && value.every((each) => typeof each === "string") ? value : null;
}
