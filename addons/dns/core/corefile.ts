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
  constructor(line: number, message: string) {
    super(`Corefile line ${line}: ${message}`);
  }
}

interface Line {
  readonly words: readonly string[];
  readonly number: number;
}

/** @throws {CorefileError} */
export function parseCorefile(text: string): Block[] {
  const lines = linesOf(text);
  const blocks: Block[] = [];
  for (let at = 0; at < lines.length;) {
    const { words, number } = lines[at] ?? { words: [], number: 0 };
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
    if (name === "}") {
      if (args.length > 0) throw new CorefileError(line.number, `"${args.join(" ")}" after }`);
      return { directives, next: at + 1 };
    }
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

function linesOf(text: string): Line[] {
  return text.split("\n").flatMap((line, i) => {
    const words = wordsOf(line, i + 1);
    return words.length === 0 ? [] : [{ words, number: i + 1 }];
  });
}

/** Splits a line into words, which may be quoted. A `#` at the start of a word begins a comment. */
function wordsOf(line: string, number: number): string[] {
  const words: string[] = [];
  let rest = line.trimStart();
  while (rest !== "" && !rest.startsWith("#")) {
    const quoted = /^"((?:[^"\\]|\\.)*)"/.exec(rest);
    if (rest.startsWith('"') && quoted === null) throw new CorefileError(number, "a quote has no end");
    const word = quoted?.[0] ?? /^\S+/.exec(rest)?.[0] ?? "";
    words.push(quoted === null ? word : (quoted[1] ?? "").replace(/\\(["\\])/g, "$1"));
    rest = rest.slice(word.length).trimStart();
  }
  return words;
}
