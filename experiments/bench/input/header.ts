/** Finds the header of a table, recognises its format, and decides which columns hold which fields. */
import { normalizeToAscii } from "../../../base/values/mod.ts";
import * as limits from "../limits.ts";
import { textOf } from "./cells.ts";
import type { ColumnMapping } from "./columns.ts";
import type { Source, TableFormat } from "./formats/format.ts";
import { cellsOf, type Syntax, syntaxesOf } from "./rows.ts";

export interface Column extends Source {
  readonly index: number;
  /** Whether the user chose the column. */
  readonly isMapped?: boolean;
}

export type Columns<Field extends string> = Partial<Record<Field, readonly Column[]>>;

export interface Header<Field extends string, Format> {
  readonly format: Format;
  readonly recognisedBy: "titles" | "rows" | "numbers";
  readonly titles: readonly string[];
  readonly syntax: Syntax;
  readonly columns: Columns<Field>;
  /** The offsets in the text of the header's line and of the first row. They are equal if there is no such line. */
  readonly start: number;
  readonly end: number;
}

export interface HeaderQuery<Field extends string, Format> {
  readonly formats: readonly Format[];
  readonly fields: readonly Field[];
  /** A table must have one of these fields. */
  readonly needed: readonly Field[];
  readonly mapping: ColumnMapping;
  /** The titles that the user gave for a table without a header. */
  readonly titles?: readonly string[] | undefined;
}

function plainName(title: string): string {
  // The formats' own titles are looked up for each line that may be a header, and most need no more than this.
  if (/^[a-z\d]+(_[a-z\d]+)*$/i.test(title)) return title.toLowerCase();
  return normalizeToAscii(title).toLowerCase().replace(/[^\p{L}\p{N}]+/gu, "_").replace(/^_|_$/g, "");
}

/** Returns a function that gives the indexes of the columns with a title. */
export function titleIndex(titles: readonly string[]): (title: string) => readonly number[] {
  const indexes = Map.groupBy(titles.keys(), (index) => plainName(titles[index] ?? ""));
  return (title) => indexes.get(plainName(title)) ?? [];
}

export function isColumnNumber(column: string): boolean {
  return /^[1-9]\d*$/.test(column);
}

function columnsOf<Field extends string>(
  titles: readonly string[],
  format: TableFormat<Field>,
  { fields, mapping }: Pick<HeaderQuery<Field, unknown>, "fields" | "mapping">,
): Columns<Field> {
  const find = titleIndex(titles);
  function chosenFor(field: string): readonly number[] {
    const column = mapping[field]?.column ?? "";
    const titled = column === "" ? [] : find(column);
    return titled.length === 0 && isColumnNumber(column) && Number(column) <= titles.length
      ? [Number(column) - 1]
      : titled;
  }
  const chosen = new Set(Object.keys(mapping).flatMap(chosenFor));
  const columns: Columns<Field> = {};
  for (const field of fields.filter((each) => mapping[each]?.column !== "")) {
    const known = (format.columns[field] ?? []).flatMap((source) =>
      find(source.title).map((index) => ({ ...source, index, title: titles[index]?.trim() ?? "" }))
    );
    const mapped = chosenFor(field).flatMap((index): Column[] => {
      const unit = mapping[field]?.unit ?? "";
      const own = known.filter((each) => each.index === index);
      if (unit === "" && own.length > 0) return own;
      const per = own.length === 1 ? own[0]?.per : undefined;
      return [{ index, title: titles[index]?.trim() ?? "", unit, ...per && { per } }];
    });
    // One column of a known format may hold several fields, as Slurm's AllocTRES does.
    const isFree = ({ index }: Column) => format.signature !== undefined || !chosen.has(index);
    const isTaken = (each: Column) => !each.isOnRequest && (each.ambiguous !== "ignored" || each.title === field);
    const found = mapped.length > 0
      ? mapped.map((each) => ({ ...each, isMapped: true }))
      : known.filter((each) => isTaken(each) && isFree(each)).filter((each, i) => i === 0 || !each.isFallback);
    if (found.length > 0) columns[field] = found;
  }
  return columns;
}

/** Returns why the titles of a generic table leave its meaning open, or null. */
export function ambiguityOf(columns: Columns<string>, hasOtherTitles: boolean): string | null {
  const all = Object.entries(columns);
  const isOwnTable = !hasOtherTitles && all.every(([, found]) => !found?.[0]?.isMapped);
  for (const [field, found = []] of all) {
    const titles = found.map(({ title }) => title);
    if (found.length > 1 && field !== "name") {
      return `${titles.join(" and ")} could both be ${field}: choose with --columns ${field}=NAME`;
    }
    const { ambiguous, isMapped, title } = found[0] ?? {};
    if (isMapped || title === field || !(ambiguous === "always" || ambiguous === "inOwnTable" && !isOwnTable)) continue;
    return `the title ${title} is ambiguous: --columns ${field}=${title} reads it as ${field}, and --columns ${field}= ignores it`;
  }
  return null;
}

/** Returns a note for each title whose meaning was open, and that was read or ignored without a question. */
export function ambiguityNotes<Field extends string>(
  { format, titles, columns }: Header<Field, TableFormat<Field>>,
  mapping: ColumnMapping,
): string[] {
  const find = titleIndex(titles);
  const taken = new Set(
    Object.values<readonly Column[] | undefined>(columns).flat().filter((each) => each?.isMapped).map((each) =>
      each?.index
    ),
  );
  return Object.entries<readonly Source[] | undefined>(format.columns).flatMap(([field, sources = []]) =>
    sources.flatMap(({ title: own, ambiguous }) =>
      find(own).flatMap((index) => {
        const title = titles[index]?.trim();
        if (title === field || field in mapping || taken.has(index)) return [];
        if (ambiguous === "read") {
          return [
            `The column ${title} is read as ${field}. If it means something else, --columns ${field}= ignores it.`,
          ];
        }
        return ambiguous === "ignored"
          ? [`The column ${title} is not used. --columns ${field}=${title} reads it as ${field}.`]
          : [];
      })
    )
  );
}

interface Line {
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

/** Returns the lines that may be a header or the first row. The comments of an SWF log may run to hundreds of lines. */
function firstLines(text: string): Line[] {
  const lines: Line[] = [];
  for (let start = 0, count = 0; start < text.length && count < limits.maxTitleLines;) {
    const end = text.indexOf("\n", start) + 1 || text.length + 1;
    const line = end - start > limits.maxHeaderLength ? "" : text.slice(start, end - 1);
    const isComment = line.startsWith(";");
    // A header may begin with a semicolon too, if its first title is empty.
    const mayBeHeader = !isComment || /^;(\S|.*;)/.test(line) && lines.length < limits.maxTitleLines;
    if (line.trim() !== "" && mayBeHeader) lines.push({ text: line, start, end });
    if (line.trim() !== "" && !isComment) count++;
    start = end;
  }
  return lines;
}

/** Returns the header of the first format that the text matches, or null. */
export function findHeader<Field extends string, Format extends TableFormat<Field>>(
  text: string,
  query: HeaderQuery<Field, Format>,
): Header<Field, Format> | null {
  type Found = Header<Field, Format>;
  const { formats, needed, mapping } = query;
  const lines = firstLines(text);
  const first = lines.find((line) => !/^[;#]/.test(line.text));
  const isUsable = ({ columns }: Found) => needed.some((field) => field in columns);

  /** Returns the reading of a list of titles in each format whose signature they have. */
  function byTitles(titles: readonly string[], place: Pick<Found, "syntax" | "start" | "end">): Found[] {
    const find = titleIndex(titles);
    return formats
      .filter(({ signature = [] }) => formats.length === 1 || signature.every((any) => any.some((t) => find(t).length)))
      .map((format): Found => (
        { ...place, format, titles, recognisedBy: "titles", columns: columnsOf(titles, format, query) }
      )).filter(isUsable);
  }

  /** Reads the table from its first line on. Columns beyond the known titles are called by their numbers. */
  function withoutHeader({ text, start }: Line, format: Format, known: readonly string[], syntax: Syntax): Found {
    const width = Math.max(known.length, cellsOf(text, syntax).length);
    const titles = Array.from({ length: width }, (_, i) => known[i] ?? `column ${i + 1}`);
    const recognisedBy = known.length > 0 ? "rows" : "numbers";
    return { format, recognisedBy, titles, syntax, columns: columnsOf(titles, format, query), start, end: start };
  }

  if (first === undefined) return null;
  const widest = syntaxesOf(first.text, "").map((syntax) => ({ syntax, cells: cellsOf(first.text, syntax) }))
    .reduce((best, each) => each.cells.length > best.cells.length ? each : best);
  const syntax = widest.cells.length > 1 ? widest.syntax : { delimiter: /\S\s+\S/.test(first.text) ? " " : "," };
  const noHeader = { syntax, start: first.start, end: first.start };
  if (query.titles !== undefined) return byTitles(query.titles, noHeader)[0] ?? null;

  const byRow = formats.find(({ headerless }) => headerless?.row.test(first.text.trim()));
  if (byRow?.headerless) return withoutHeader(first, byRow, byRow.headerless.titles, byRow.headerless);

  const numbered = needed.map((field) => mapping[field]?.column ?? "").find(isColumnNumber);
  const firstCells = cellsOf(first.text, syntax);
  // pandas calls the columns of a table without titles 0, 1, 2 and so on.
  const isNumberedHeader = firstCells.length > 2 && firstCells.every((cell, i) => cell === `${i}`);
  const last = formats.at(-1);
  if (last && numbered && !isNumberedHeader && !/^\p{L}/u.test(textOf(firstCells[Number(numbered) - 1]))) {
    const found = withoutHeader(first, last, last.headerless?.titles ?? [], syntax);
    return isUsable(found) ? found : null;
  }

  for (const [i, line] of lines.entries()) {
    const next = lines[i + 1];
    const candidates = syntaxesOf(line.text, next?.text ?? "").flatMap((syntax) => {
      const end = syntax.spans && next ? next.end : line.end;
      return byTitles(cellsOf(line.text, syntax), { syntax, start: line.start, end }).slice(0, 1);
    });
    const [best] = candidates.sort((a, b) => Object.keys(b.columns).length - Object.keys(a.columns).length);
    if (best !== undefined) return best;
  }
  // A format that the user named is not asked to prove itself by its first row, which may be a bad one.
  const named = formats.length === 1 ? last : undefined;
  return named?.headerless ? withoutHeader(first, named, named.headerless.titles, named.headerless) : null;
}
