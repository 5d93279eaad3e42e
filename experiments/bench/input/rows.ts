/** Splits the text of a table into rows and cells. */
// @ts-types="@types/papaparse"
import Papa from "papaparse";
import * as limits from "../limits.ts";

export interface Syntax {
  /** A space stands for any run of white space. */
  readonly delimiter: string;
  /** The places of the cells in a line, if the columns have fixed widths. */
  readonly spans?: readonly (readonly [start: number, end: number])[];
  /** Whether a quotation mark is a character like any other. */
  readonly isUnquoted?: boolean;
}

const delimiters = [",", ";", "\t", "|"];

/** Returns the ways in which a header may be written. Dashes in the next line mark columns of fixed widths. */
export function syntaxesOf(line: string, nextLine: string): Syntax[] {
  const isRule = /^ *-+( +-+)+ *$/.test(nextLine) && line.trim() !== "";
  if (!isRule) return delimiters.map((delimiter) => ({ delimiter }));
  const spans = [...nextLine.matchAll(/-+/g)].map(({ index, 0: dashes }) => [index, index + dashes.length] as const);
  return [{ delimiter: " ", spans }];
}

function isQuoted({ delimiter, isUnquoted }: Syntax): boolean {
  return delimiter !== " " && !isUnquoted;
}

/** Returns the cells of one row. */
export function cellsOf(row: string, syntax: Syntax): string[] {
  const { delimiter, spans } = syntax;
  if (isQuoted(syntax)) return Papa.parse<string[]>(row, { delimiter, newline: "\n" }).data[0] ?? [];
  if (spans !== undefined) return spans.map(([start, end]) => row.slice(start, end).trim());
  return delimiter === " " ? row.trim().split(/\s+/) : row.split(delimiter);
}

/** Calls `onRow` for each row from an offset on, with the row's offsets and the kind of a mistake in its quotes. */
export function splitRows(
  text: string,
  from: number,
  syntax: Syntax,
  onRow: (cells: string[], start: number, end: number, quoteError?: string) => void,
): void {
  let start = from;
  if (isQuoted(syntax)) {
    Papa.parse<string[]>(text.slice(from), {
      delimiter: syntax.delimiter,
      newline: "\n",
      // The fast mode splits the whole text at once, which doubles the memory.
      fastMode: false,
      step({ data, errors, meta }) {
        onRow(data, start, from + meta.cursor, errors[0]?.code);
        start = from + meta.cursor;
      },
    });
    return;
  }
  while (start < text.length) {
    const newline = text.indexOf("\n", start);
    const end = newline < 0 ? text.length : newline;
    onRow(cellsOf(text.slice(start, end), syntax), start, end);
    start = end + 1;
  }
}

/** Returns the number, from 1, of the line in which an offset lies. */
export function lineAt(text: string, offset: number): number {
  let line = 1;
  for (let at = text.indexOf("\n"); at >= 0 && at < offset; at = text.indexOf("\n", at + 1)) line++;
  return line;
}

/** The columns of a table whose cells may hold its delimiter, and the patterns of others, by index. */
export interface FreeText {
  readonly width: number;
  readonly delimiter: string;
  readonly columns: ReadonlySet<number>;
  readonly shapes: ReadonlyMap<number, RegExp>;
}

/** Joins the pieces of cells of free text so that all other cells have their shapes. It returns null if none can. */
export function rejoined(pieces: readonly string[], { width, delimiter, columns, shapes }: FreeText): string[] | null {
  const surplus = pieces.length - width;
  if (surplus > limits.maxDelimitersInText) return null;
  const failed = new Set<string>();
  /** Returns the cells from a column on, if those before it have taken `taken` surplus pieces. */
  function cellsFrom(column: number, taken: number): string[] | null {
    const cells: string[] = [];
    for (; column < width && !columns.has(column); column++) {
      const cell = pieces[column + taken] ?? "";
      if (shapes.get(column)?.test(cell) === false) return null;
      cells.push(cell);
    }
    if (column === width) return taken === surplus ? cells : null;
    if (failed.has(`${column} ${taken}`)) return null;
    for (let next = surplus; next >= taken; next--) {
      const rest = cellsFrom(column + 1, next);
      if (rest !== null) return [...cells, pieces.slice(column + taken, column + next + 1).join(delimiter), ...rest];
    }
    failed.add(`${column} ${taken}`);
    return null;
  }
  return cellsFrom(0, 0);
}
