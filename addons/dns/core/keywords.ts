/** The tables by which a Corefile's directives and options are read. Each word in them has an effect or gets a note. */
import { CorefileError, type Directive } from "./corefile.ts";
import type { Name } from "./names.ts";

export type Mutable<T> = { -readonly [K in keyof T]: T[K] };

export interface Reading {
  /** The zones of the server block, which are the default for its directives. */
  readonly zones: readonly Name[];
  /** Reports a part of the Corefile that has no effect. */
  ignore(line: number, what: string, why: string): void;
  /** Throws the error, unless unsupported parts are to be skipped. */
  unsupported(error: CorefileError): void;
}

export interface Keyword<Target> {
  /** Further arguments get a note. */
  readonly maxArgs: number;
  /** The options of the keyword's block. Without this table, a block gets a note. */
  readonly options?: Keywords<never>;
  /** The reason why the keyword has no effect. Its `read` then only validates it. */
  readonly ignored?: string;
  /** The keyword replaces an earlier one of its name. CoreDNS refuses that. */
  readonly isSingle?: boolean;
  /** @throws {CorefileError} */
  read(target: Target, given: Directive, reading: Reading): void;
}

export type Keywords<Target> = Readonly<Record<string, Keyword<Target>>>;

/** Reads the lines of a block into `target`. @param parent the block's directive, or null for a server block */
export function readKeywords<Target>(
  { name: parent, block }: { readonly name: string | null; readonly block: readonly Directive[] },
  table: Keywords<Target>,
  target: Target,
  reading: Reading,
): Target {
  const lastLines = new Map<string, number>();
  for (const given of block) {
    const { name, args, line } = given;
    const keyword = Object.hasOwn(table, name) ? table[name] : undefined;
    if (keyword === undefined) {
      const problem = parent === null ? `"${name}" is not served here` : `${parent} has no "${name}" here`;
      reading.unsupported(new CorefileError(line, `${problem}; what is: ${Object.keys(table).join(", ")}`));
      continue;
    }
    keyword.read(target, given, reading);
    const earlierLine = lastLines.get(name);
    lastLines.set(name, line);
    if (keyword.isSingle && earlierLine !== undefined) reading.ignore(earlierLine, name, `line ${line} replaces it`);
    if (keyword.ignored !== undefined) reading.ignore(line, name, keyword.ignored);
    const surplus = args.slice(keyword.maxArgs).join(" ");
    if (surplus !== "") reading.ignore(line, surplus, `${name} does not use it`);
    for (const option of keyword.options === undefined ? given.block : []) {
      reading.ignore(option.line, option.name, `${name} has no options here`);
    }
  }
  return target;
}
