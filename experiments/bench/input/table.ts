/**
 * Reads a table as programs and spreadsheets write it: any delimiter, titles above the header, and empty rows. It keeps
 * account of the columns and rows that it uses and leaves out.
 */
import { ValueError } from "../../../base/values/mod.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import * as limits from "../limits.ts";
import type { ColumnReading, Lookalike, TableReading } from "../report/reading_types.ts";
import { isUnitName, textOf } from "./cells.ts";
import type { ColumnMapping, FieldInfo } from "./columns.ts";
import { FieldReader } from "./field_reader.ts";
import type { RowRule, Source, TableFormat } from "./formats/format.ts";
import { unsupportedTextOf } from "./formats/unsupported.ts";
import { ambiguityNotes, ambiguityOf, type Column, findHeader, type Header, titleIndex } from "./header.ts";
import { cellsOf, type FreeText, lineAt, rejoined, splitRows, type Syntax } from "./rows.ts";
import { choiceFor, lookalikesOf } from "./unread_columns.ts";

type Cells = readonly string[];

export interface TableOptions {
  readonly file: string;
  readonly mapping?: ColumnMapping | undefined;
  /** The titles of a table that has no header. */
  readonly titles?: readonly string[] | undefined;
  readonly skipBadRows?: boolean | undefined;
}

export interface TableKind<Field extends string, Format> {
  readonly fields: Readonly<Record<Field, FieldInfo>>;
  /** The formats to choose from. A single one is taken without a test. */
  readonly formats: readonly Format[];
  /** Whether the text was made from a list of entries, so that messages count those and not lines. */
  readonly isConverted?: boolean;
}

/** A rule with the indexes of its columns. */
interface CompiledRule {
  readonly reason: string;
  readonly tests: readonly (readonly [index: number, pattern: RegExp])[];
  readonly equal: readonly number[];
}

/** Thrown for a row after which nothing more can be read, so that `--skip-bad-rows` does not apply. */
export class FatalRowError extends ValueError {}

const needed = ["cpu", "memory", "gpu"] as const;
/** With this factor between the numbers of sampled rows, a million rows give 700 samples. */
const sampleGrowth = 1.02;
const resourceTitle = /^([a-z0-9.-]+\.[a-z]+\/[\w.-]+|ephemeral-storage|hugepages-\w+)$/;

/** @throws CliError if no line is a header of one of the formats, or if its titles are ambiguous */
export function openTable<Field extends string, Format extends TableFormat<Field>>(
  text: string,
  options: TableOptions,
  kind: TableKind<Field, Format>,
): InputTable<Field, Format> {
  const { file, mapping = {}, titles } = options;
  const fields = Object.keys(kind.fields).filter((name): name is Field => name in kind.fields);
  const query = { formats: kind.formats, fields, mapping, titles };
  const header = findHeader(text, { ...query, needed: fields.filter((field) => needed.some((is) => is === field)) });
  if (header !== null) return new InputTable(text, withoutOtherColumns(text, header, kind.fields), options, kind);
  const other = unsupportedTextOf(text);
  if (other) throw usageError(`Cannot use ${file}: it is ${other.what}, which is not a known format`, other);
  const format = kind.formats.length === 1 ? ` as ${kind.formats[0]?.label}` : "";
  throw usageError(`Cannot use ${file}${format}: no line names a column for ${needed.join(" or ")}`, {
    hint:
      "name yours with --columns cpu=TITLE or cpu=NUMBER, or give --header or --format; cells must be separated by commas, semicolons, tabs or |. docs/traces.md has the details",
  });
}

/** Drops each column whose title may stand for something else, if it has values in the first rows and none of them parses. */
function withoutOtherColumns<Field extends string, Format extends TableFormat<Field>>(
  text: string,
  header: Header<Field, Format>,
  fields: Readonly<Record<Field, FieldInfo>>,
): Header<Field, Format> {
  const { end, syntax } = header;
  const columns = { ...header.columns };
  for (const field in header.columns) {
    const [column, ...others] = header.columns[field] ?? [];
    if (!column?.mayBeOther || column.isMapped || others.length > 0) continue;
    const reader = new FieldReader(field, fields[field], [column], { delimiter: syntax.delimiter, empty: undefined });
    const counts = { valid: 0, invalid: 0 };
    splitRows(text.slice(0, end + limits.maxHeaderLength), end, syntax, (cells) => {
      try {
        if (reader.amount(cells) !== undefined) counts.valid++;
      } catch (error) {
        if (!(error instanceof ValueError)) throw error;
        counts.invalid++;
      }
    });
    if (counts.valid === 0 && counts.invalid > 0) delete columns[field];
  }
  return { ...header, columns };
}

export class InputTable<Field extends string, Format extends TableFormat<Field>> {
  readonly format: Format;
  /** The columns whose titles, such as `example.com/fpga`, name extended resources. */
  readonly resources: readonly Column[];
  readonly #text: string;
  readonly #header: Header<Field, Format>;
  readonly #options: TableOptions;
  readonly #kind: TableKind<Field, Format>;
  readonly #syntax: Syntax;
  readonly #freeText: FreeText | undefined;
  readonly #find: (title: string) => readonly number[];
  /** The number of cells up to the last title. */
  readonly #width: number;
  readonly #readers = new Map<Field, FieldReader>();
  readonly #rules: readonly CompiledRule[];
  readonly #leftOut = new Map<string, { reason: string; rows: number; firstLine: number }>();
  /** Some of the rows that were used: the first ones, and then ever fewer. */
  readonly #samples: Cells[] = [];
  #rows = 0;

  constructor(text: string, header: Header<Field, Format>, options: TableOptions, kind: TableKind<Field, Format>) {
    const { format, titles, syntax, columns } = header;
    this.format = format;
    this.#text = text;
    this.#header = header;
    this.#options = options;
    this.#kind = kind;
    this.#find = titleIndex(titles);
    this.#width = titles.findLastIndex((title) => title.trim() !== "") + 1;
    // A spreadsheet that has saved the table again may have added quotes, and then the header has them too.
    const isUnquoted = format.unquoted?.delimiter === syntax.delimiter && text[header.start] !== '"';
    this.#syntax = { ...syntax, isUnquoted };
    this.#freeText = isUnquoted && format.unquoted
      ? {
        width: titles.length,
        delimiter: syntax.delimiter,
        columns: new Set(format.unquoted.freeText.flatMap(this.#find)),
        shapes: new Map(this.#testsOf(format.unquoted.shapes)),
      }
      : undefined;
    this.#rules = (format.leftOut ?? []).flatMap((rule) => this.#compiled(rule) ?? []);
    const taken = new Set(Object.values<readonly Column[] | undefined>(columns).flat().map((each) => each?.index));
    const others = titles.map((title, index) => ({ index, title: title.trim() }))
      .filter(({ index, title }) => title !== "" && !taken.has(index));
    this.resources = others.filter(({ title }) => resourceTitle.test(title));
    const ignored = Object.values<readonly Source[] | undefined>(format.columns).flat()
      .flatMap((source) => source?.ambiguous === "ignored" ? this.#find(source.title) : []);
    const hasOtherTitles = others.some(({ index, title }) => !resourceTitle.test(title) && !ignored.includes(index));
    const ambiguity = format.signature ? null : ambiguityOf(columns, hasOtherTitles);
    if (ambiguity !== null) throw usageError(`Cannot use ${this.#placeOf(header.start)}: ${ambiguity}`);
  }

  /** Returns the patterns of those titles that the table has, by their columns. */
  #testsOf(patterns: Readonly<Record<string, RegExp>>): (readonly [index: number, pattern: RegExp])[] {
    return Object.entries(patterns)
      .flatMap(([title, pattern]) => this.#find(title).slice(0, 1).map((index) => [index, pattern] as const));
  }

  /** Returns null if the table lacks a column of the rule. */
  #compiled({ reason, when, equal: titles }: RowRule): CompiledRule | null {
    const tests = this.#testsOf(when);
    const equal = titles?.flatMap((title) => this.indexOf(title) ?? []) ?? [];
    return tests.length === Object.keys(when).length && equal.length === (titles?.length ?? 0)
      ? { reason, tests, equal }
      : null;
  }

  #lineAt(offset: number): number {
    return lineAt(this.#text, offset) - (this.#kind.isConverted ? 1 : 0);
  }

  #placeOf(offset: number): string {
    return `${this.#options.file}, ${this.#kind.isConverted ? "entry" : "line"} ${this.#lineAt(offset)}`;
  }

  columnsOf(field: Field): readonly Column[] {
    return this.#header.columns[field] ?? [];
  }

  /** The fields for which the table has the column that the user named. */
  get mappedFields(): string[] {
    const columns = Object.entries<readonly Column[] | undefined>(this.#header.columns);
    return columns.filter(([, found]) => found?.[0]?.isMapped).map(([field]) => field);
  }

  indexOf(title: string | undefined): number | undefined {
    return title === undefined ? undefined : this.#find(title)[0];
  }

  field(field: Field): FieldReader {
    const notation = { delimiter: this.#syntax.delimiter, empty: this.format.empty };
    return this.#readers.getOrInsertComputed(
      field,
      () => new FieldReader(field, this.#kind.fields[field], this.columnsOf(field), notation),
    );
  }

  #rejoined(cells: Cells): Cells {
    return this.#freeText && cells.length > this.#freeText.width && rejoined(cells, this.#freeText) || cells;
  }

  #isData(cells: Cells): boolean {
    const { titles } = this.#header;
    const first = cells[0] ?? "";
    const filled = cells.findLastIndex((cell) => cell.trim() !== "") + 1;
    if (filled === 0 || first === titles[0] && titles.every((title, i) => title === (cells[i] ?? ""))) return false;
    if (this.format.comment !== undefined && first.startsWith(this.format.comment)) return false;
    if (this.#syntax.spans && cells.every((cell) => /^-+$/.test(cell))) return false;
    return !(first.startsWith("#") && (filled === 1 || this.#syntax.delimiter === " "));
  }

  /** @throws ValueError */
  #checkShape(cells: Cells): void {
    const filled = cells.findLastIndex((cell) => cell.trim() !== "") + 1;
    if (filled > this.#header.titles.length || cells.length < this.#width) {
      const count = Math.max(filled, Math.min(cells.length, this.#width));
      const model = this.#header.start < this.#header.end ? "the header" : "the table";
      throw new ValueError(`the row has ${count} cells, and ${model} ${this.#width}`);
    }
    if (this.#rows > 1) return;
    const amounts = [...this.#readers.keys()].filter((field) => this.#kind.fields[field].dimension !== undefined)
      .flatMap((field) => this.columnsOf(field)).map(({ index }) => cells[index]?.trim() ?? "");
    if (amounts.some(isUnitName) && !amounts.some((cell) => /\d/.test(cell))) {
      throw new ValueError("this looks like a row of units: remove it, and put each unit in its title, as memory_gib");
    }
  }

  #ruleFor(cells: Cells): string | undefined {
    for (const { reason, tests, equal } of this.#rules) {
      if (equal.length > 0 && cells[equal[0] ?? 0]?.trim() !== cells[equal[1] ?? 0]?.trim()) continue;
      if (tests.every(([index, pattern]) => pattern.test(cells[index]?.trim() ?? ""))) return reason;
    }
    return undefined;
  }

  #leaveOut(reason: string, offset: number, key = reason): void {
    const isOther = !this.#leftOut.has(key) && key !== reason && this.#leftOut.size >= limits.maxLeftOutReasons;
    this.#leftOut.getOrInsertComputed(isOther ? "" : key, () => ({
      reason: isOther ? "other bad rows" : reason,
      rows: 0,
      firstLine: this.#lineAt(offset),
    })).rows++;
  }

  /**
   * Calls `onRow` for each row of data, with its offsets for `cellsBetween`. The callback returns a reason if it leaves
   * the row out, and throws a ValueError for a bad row. All fields must have been asked for before.
   * @throws CliError with the line
   */
  forEach(onRow: (cells: Cells, start: number, end: number) => string | undefined): void {
    const readers = [...this.#readers.values()].filter(({ title }) => title !== undefined);
    splitRows(this.#text, this.#header.end, this.#syntax, (split, start, end, quoteError) => {
      let used: Cells | null = null;
      try {
        if (quoteError !== undefined) throw new FatalRowError(`a quote is misplaced or not closed (${quoteError})`);
        if (!this.#isData(split)) return;
        this.#rows++;
        const cells = this.#rejoined(split);
        this.#checkShape(cells);
        const reason = this.#ruleFor(cells) ?? onRow(cells, start, end);
        if (reason === undefined) used = cells;
        else this.#leaveOut(reason, start);
      } catch (cause) {
        if (!(cause instanceof ValueError)) throw cause;
        const isFatal = cause instanceof FatalRowError;
        if (isFatal || !this.#options.skipBadRows) {
          const hint = "--skip-bad-rows leaves out such rows and counts them, and --columns FIELD= ignores a column";
          throw usageError(`Cannot use ${this.#placeOf(start)}: ${cause.message}`, { cause, ...!isFatal && { hint } });
        }
        // Rows whose messages differ only in their values have the same fault.
        this.#leaveOut(`bad rows, such as: ${cause.message}`, start, cause.message.replace(/".*"|[\d.]+/gs, ""));
      }
      if (used !== null && this.#rows >= sampleGrowth ** this.#samples.length) this.#samples.push(used);
      for (const reader of readers) reader.endRow(used);
    });
  }

  /** Returns the cells of a row by their titles. */
  cellsBetween(start: number, end: number): Record<string, string> {
    const cells = this.#rejoined(cellsOf(this.#text.slice(start, end), this.#syntax));
    const entries = this.#header.titles.map((title, i) => [title.trim(), cells[i]?.trim() ?? ""] as const);
    return Object.fromEntries(entries.filter(([title]) => title !== ""));
  }

  /** A known format has none, because its columns were chosen with knowledge of all of them. */
  #lookalikes(unused: readonly Column[]): Lookalike[] {
    if (this.format.signature ?? this.format.headerless ?? this.#kind.isConverted) return [];
    const settled = { ...this.#header.columns, ...this.#options.mapping };
    const columns = unused.map(({ title, index }) => (
      { title, values: [...new Set(this.#samples.map((cells) => textOf(cells[index])))].filter(Boolean) }
    ));
    return lookalikesOf(columns, new Map(Object.keys(this.#kind.fields).map((field) => [field, !(field in settled)])));
  }

  /** Says how the table was read. It is complete after `forEach`. */
  reading(): Omit<TableReading, "holds" | "jobs" | "nodes"> {
    const { titles, recognisedBy } = this.#header;
    const other = (index: number, field: string, meaning: string): ColumnReading & { index: number } => (
      { index, title: titles[index]?.trim() ?? "", field, meaning, unit: "", isMapped: false, emptyCells: 0 }
    );
    const used = [
      ...[...this.#readers.values()].flatMap((reader) => reader.readings()),
      ...this.resources.map(({ index, title }) => other(index, title, "extended resource")),
      ...[...this.#readers.keys()].flatMap((field) =>
        this.columnsOf(field).flatMap(({ suffix }) => this.indexOf(suffix) ?? []).map((at) => other(at, field, field))
      ),
    ];
    const indexes = new Set(used.map(({ index }) => index));
    const tested = new Set(this.#rules.flatMap(({ tests }) => tests.map(([index]) => index))).difference(indexes);
    used.push(...[...tested].map((index) => other(index, "", "which rows to leave out")));
    const unused = titles.map((title, index) => ({ title: title.trim(), index }))
      .filter(({ title, index }) => title !== "" && !indexes.has(index) && !tested.has(index));
    const lookalikes = this.#lookalikes(unused);
    const isNamed = this.#kind.formats.length === 1 && !this.#kind.isConverted;
    return {
      file: this.#options.file,
      format: this.format.name,
      formatLabel: this.format.label,
      recognisedBy: isNamed ? "flag" : this.#kind.isConverted ? "entries" : recognisedBy,
      columns: used.sort((a, b) => a.index - b.index).map(({ index: _index, ...column }) => column),
      unusedColumns: unused.map(({ title }) => title),
      lookalikes,
      warnings: lookalikes.map((each) =>
        `The column ${each.title} is not read, but looks like the field ${each.field}: ${choiceFor(each)}.`
      ),
      rows: this.#rows,
      leftOut: [...this.#leftOut.values()],
      notes: [...this.format.notes ?? [], ...ambiguityNotes(this.#header, this.#options.mapping ?? {})],
    };
  }
}
