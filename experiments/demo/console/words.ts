/** Splits a command line into words, with the quoting of a POSIX shell and none of its expansions. */
import { CommandError, needsInstalledVersion } from "./types.ts";

/** The exit code of a shell for a syntax error. */
const syntaxErrorCode = 2;

/** The alternatives are blanks, single quotes, double quotes, an escaped character and any other character. */
const pieces = /(\s+)|'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)|(.)/gsu;

/**
 * @param options.joinsSides takes a `|` inside a word as text, since it separates the sides of a partition
 * @throws CommandError for a quote that is not closed, or syntax that needs a shell
 */
export function splitCommandLine(line: string, { joinsSides = false } = {}): string[] {
  const words: string[] = [];
  let word: string | null = null;
  for (const match of line.matchAll(pieces)) {
    const [, blanks, singleQuoted, doubleQuoted, escaped, plain] = match;
    if (escaped === "\n") continue;
    if (blanks !== undefined) {
      if (word !== null) words.push(word);
      word = null;
      const separatesCommands = blanks.includes("\n") && words.length > 0 && match.index + blanks.length < line.length;
      if (separatesCommands) throw needsInstalledVersion("A second command", syntaxErrorCode);
      continue;
    }
    if (plain === "#" && word === null) {
      if (!line.trimEnd().includes("\n", match.index)) break;
      throw needsInstalledVersion("A second command", syntaxErrorCode);
    }
    const isBetweenSides = joinsSides && plain === "|" && word !== null && /[^\s|]/.test(line[match.index + 1] ?? "");
    if (plain !== undefined && !isBetweenSides) requireOrdinary(plain);
    word = (word ?? "") + (singleQuoted ?? escaped ?? plain ?? withoutEscapes(doubleQuoted ?? ""));
  }
  return word === null ? words : [...words, word];
}

function requireOrdinary(character: string): void {
  if (character === "\\") throw new CommandError("The line ends with a backslash.", syntaxErrorCode);
  if (`'"`.includes(character)) throw new CommandError(`A quote (${character}) is not closed.`, syntaxErrorCode);
  if ("|&;<>()$`".includes(character)) throw needsShell(character);
}

function withoutEscapes(doubleQuoted: string): string {
  return doubleQuoted.replace(/\\(.)|[$`]/gs, (whole, escaped: string | undefined) => {
    if (escaped === undefined) throw needsShell(whole);
    if (escaped === "\n") return "";
    return '"\\$`'.includes(escaped) ? escaped : whole;
  });
}

function needsShell(character: string): CommandError {
  return needsInstalledVersion(`Shell syntax such as ${character}`, syntaxErrorCode);
}
