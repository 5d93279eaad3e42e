import { tryParseJson } from "../../../base/json.ts";
import { BuildError } from "../errors.ts";
import { maxDockerfileLength, maxInstructions } from "../limits.ts";
import { removeQuotes, splitWords } from "./words.ts";

/** Text that stands below an instruction, up to a line with its name: `COPY <<EOF /motd`. */
export interface Heredoc {
  readonly name: string;
  /** As it stands, with its last line break. */
  readonly content: string;
  /** `<<-`: tabs at the beginning of lines do not count. */
  readonly chomp: boolean;
  /** Whether variables in the text are expanded, as they are if its delimiter is not quoted. */
  readonly expand: boolean;
}

/** One instruction, its lines joined. */
export interface Statement {
  /** Where it begins, counted from 1. */
  readonly line: number;
  /** In capitals. */
  readonly keyword: string;
  readonly flags: readonly Flag[];
  /** The text after the keyword and the flags. */
  readonly rest: string;
  readonly heredocs: readonly Heredoc[];
}

export interface Flag {
  readonly name: string;
  /** "" for a flag alone. */
  readonly value: string;
}

export interface Statements {
  /** The escape character, which also joins lines. */
  readonly escape: string;
  readonly statements: readonly Statement[];
}

const withHeredocs = new Set(["ADD", "COPY", "RUN"]);

/** The outermost form of a Dockerfile: lines, comments, directives. @throws {BuildError} */
export function readStatements(text: string): Statements {
  if (text.length > maxDockerfileLength) throw new BuildError(1, "the Dockerfile is larger than 1 MiB");
  const lines = text.replace(/^\ufeff/, "").split("\n").map((line) => line.endsWith("\r") ? line.slice(0, -1) : line);
  const escape = escapeOf(lines);
  const statements: Statement[] = [];
  for (let at = 0; at < lines.length;) {
    const first = (lines[at++] ?? "").trimStart();
    if (first === "" || first.startsWith("#")) continue;
    const line = at;
    const parts: string[] = [];
    let joined = joinedTo(first, escape);
    parts.push(joined ?? first);
    while (joined !== null && at < lines.length) {
      const next = lines[at++] ?? "";
      // Comments and empty lines do not end what goes on.
      if (next.trim() === "" || next.trimStart().startsWith("#")) continue;
      joined = joinedTo(next, escape);
      parts.push(joined ?? next);
    }
    const whole = parts.join("").trim();
    if (whole === "") continue;
    const statement = readStatement(whole, line, escape);
    const { heredocs, next } = readHeredocs(statement, { lines, at, escape });
    at = next;
    statements.push({ ...statement, heredocs });
    if (statements.length > maxInstructions) throw new BuildError(line, `more than ${maxInstructions} instructions`);
  }
  return { escape, statements };
}

/** Directives stand before everything else: `# escape=`, `# syntax=` and `# check=`, the last two of which ask nothing of us. */
function escapeOf(lines: readonly string[]): string {
  const seen = new Map<string, string>();
  for (const [index, line] of lines.entries()) {
    const [, name = "", value = ""] = /^\s*#\s*([A-Za-z][A-Za-z0-9]*)\s*=\s*(\S.*)$/.exec(line) ?? [];
    const key = name.toLowerCase();
    if (!["escape", "syntax", "check"].includes(key)) break;
    if (seen.has(key)) throw new BuildError(index + 1, `there is a second # ${key}= directive: leave one`);
    seen.set(key, value.trim());
    if (key === "escape" && value.trim() !== "\\" && value.trim() !== "`") {
      throw new BuildError(index + 1, `# escape=${value.trim()} is neither \\ nor \``);
    }
  }
  return seen.get("escape") ?? "\\";
}

/** The line without the character that joins it to the next one; null: it ends here. Two of them are one of the text's. */
function joinedTo(line: string, escape: string): string | null {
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
    flags.push({ name, value: at < 0 ? "" : removeQuotes(word.slice(at + 1), escape) });
  }
  return { line, keyword, flags, rest };
}

function readHeredocs(
  { keyword, rest, line }: Omit<Statement, "heredocs">,
  { lines, at, escape }: { readonly lines: readonly string[]; readonly at: number; readonly escape: string },
): { readonly heredocs: Heredoc[]; readonly next: number } {
  const heredocs: Heredoc[] = [];
  let next = at;
  const inner = keyword === "ONBUILD" ? rest.split(/\s/, 1)[0]?.toUpperCase() ?? "" : keyword;
  if (!withHeredocs.has(inner) || !rest.includes("<<") || readTexts(rest) !== null) return { heredocs, next };
  for (const word of splitWords(rest, escape)) {
    const named = heredocOf(word, escape);
    if (named === null) continue;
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

/** Null: the word is none. */
export function heredocOf(word: string, escape: string): Omit<Heredoc, "content"> | null {
  const [, dash = "", written = ""] = /^\d*<<(-?)([^<]+)$/.exec(word) ?? [];
  const name = removeQuotes(written, escape);
  return name === "" ? null : { name, chomp: dash === "-", expand: name === written };
}

export function withoutTabs(content: string): string {
  return content.replaceAll(/^\t+/gm, "");
}

/** `["a", "b"]`; null: it is no such list, and means what it says. */
export function readTexts(text: string): string[] | null {
  if (!text.startsWith("[")) return null;
  const value = tryParseJson(text);
  return Array.isArray(value) && value.every((each) => typeof each === "string") ? value : null;
}
