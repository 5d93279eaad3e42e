/** Parses the syntax of a Corefile (words, lines and braces) without interpreting its directives. */

export interface Directive {
  readonly name: string;
  readonly args: readonly string[];
  readonly block: readonly Directive[];
  /** The 1-based line number. */
  readonly line: number;
}

export interface Block {
  /** The block's keys as written, such as `.:53` or `example.org`. */
  readonly keys: readonly string[];
  readonly directives: readonly Directive[];
  readonly line: number;
}

export class CorefileError extends Error {
  override readonly name = "CorefileError";
  constructor(line: number | null, message: string) {
    super(`Corefile${line === null ? "" : ` line ${line}`}: ${message}`);
  }
}

interface Line {
  readonly words: readonly string[];
  readonly number: number;
}

/** The values for `{$NAME}`. */
export type Environment = Readonly<Record<string, string>>;

/** @param skipsImports leaves out an `import` between the blocks, which is otherwise refused @throws {CorefileError} */
export function parseCorefile(text: string, environment: Environment, skipsImports = false): Block[] {
  const lines = linesOf(text, environment);
  const blocks: Block[] = [];
  for (let at = 0; at < lines.length;) {
    const { words: first, number } = lines[at] ?? { words: [], number: 0 };
    const words = [...first];
    if (words[0] === "import") {
      if (!skipsImports) throw new CorefileError(number, '"import" is not supported: paste the blocks here');
      at++;
      continue;
    }
    // The keys go on in the next line after a comma, and their brace may stand alone.
    while (words.at(-1)?.endsWith(",") || (words.at(-1) !== "{" && lines[at + 1]?.words[0] === "{")) {
      words.push(...lines[++at]?.words ?? [""]);
    }
    if (words.at(-1) !== "{") {
      throw new CorefileError(number, `"${words.join(" ")}" needs a block: end the line with {`);
    }
    const keys = words.slice(0, -1).flatMap((word) => word.split(",")).filter((key) => key !== "");
    if (keys.length === 0) throw new CorefileError(number, "a server block needs a zone before its {");
    const { directives, next } = readBlock(lines, at + 1, 1);
    blocks.push({ keys, directives, line: number });
    at = next;
  }
  return blocks;
}

const maxDepth = 3;

function readBlock(lines: readonly Line[], from: number, depth: number): { directives: Directive[]; next: number } {
  const directives: Directive[] = [];
  for (let at = from;;) {
    const line = lines[at];
    if (line === undefined) {
      throw new CorefileError(lines[from - 1]?.number ?? 1, "the block that begins here has no end");
    }
    const [name = "", ...args] = line.words;
    if (name === "}") return { directives, next: at + 1 };
    if (name === "{") throw new CorefileError(line.number, "a block needs a name before its {");
    if (args.at(-1) !== "{") {
      directives.push({ name, args, block: [], line: line.number });
      at++;
      continue;
    }
    if (depth === maxDepth) throw new CorefileError(line.number, "blocks are nested too deeply");
    const inner = readBlock(lines, at + 1, depth + 1);
    directives.push({ name, args: args.slice(0, -1), block: inner.directives, line: line.number });
    at = inner.next;
  }
}

/** Splits a text into lines of words. A `{` ends its line, and a `}` is a line of its own. */
function linesOf(text: string, environment: Environment): Line[] {
  const lines: Line[] = [];
  for (const [i, line] of text.split("\n").entries()) {
    let words: string[] = [];
    for (const word of wordsOf(line, i + 1)) {
      if (word === "}") words = [];
      if (words.length === 0) lines.push({ words, number: i + 1 });
      words.push(
        word.replace(/\{\$(\w+)\}/g, (_, name) => Object.hasOwn(environment, name) ? environment[name] ?? "" : ""),
      );
      if (word === "{" || word === "}") words = [];
    }
  }
  return lines;
}

/** Splits a line into words, which may be quoted. A `#` outside quotes begins a comment. */
function wordsOf(line: string, number: number): string[] {
  const words: string[] = [];
  for (const [word, quoted] of line.matchAll(/#.*|"((?:[^"\\]|\\.)*)"|[^\s#]+/gs)) {
    if (word.startsWith("#")) break;
    if (word.startsWith('"') && quoted === undefined) throw new CorefileError(number, "a quote has no end");
    words.push(quoted?.replace(/\\(["\\])/g, "$1") ?? word);
  }
  return words;
}
