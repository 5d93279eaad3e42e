/** Reads CSV as programs and spreadsheets write it: any delimiter, titles above the header, and empty rows. */
// @ts-types="@types/papaparse"
import Papa from "papaparse";
import { normalizeToAscii, ValueError } from "../../../base/values/mod.ts";
import { usageError } from "../../../cluster/system/mod.ts";

/** The names of the columns that can hold each field, with the unit that each name implies, or "". */
export type ColumnNames<Field extends string> = Readonly<Record<Field, Readonly<Record<string, string>>>>;

/** The user's choice of columns, by field. */
export type ColumnMapping = Readonly<Record<string, { readonly column: string; readonly unit: string }>>;

export interface Column {
  readonly index: number;
  readonly title: string;
  readonly unit: string;
  /** Whether the user chose the column. */
  readonly isMapped?: boolean;
}

export interface Header<Field extends string> {
  readonly columns: Partial<Record<Field, Column>>;
  /** The columns that no field uses. */
  readonly others: readonly Column[];
  readonly delimiter: string;
}

export interface Table<Field extends string> extends Header<Field> {
  /** Calls `onRow` for each row of data. @throws CliError with the line, also for a ValueError of `onRow` */
  forEach(onRow: (cells: readonly string[]) => void): void;
}

const delimiters = [",", ";", "\t", "|"];
/** The header must be among this many lines. */
const maxTitleLines = 50;

function plainName(title: string): string {
  return normalizeToAscii(title).toLowerCase().replace(/[^\p{L}\p{N}]+/gu, "_").replace(/^_|_$/g, "");
}

function headerOf<Field extends string>(
  titles: readonly string[],
  names: ColumnNames<Field>,
  mapping: ColumnMapping,
): { columns: Partial<Record<Field, Column>>; clash: string | null } {
  const plain = titles.map(plainName);
  const chosen = new Set(Object.values(mapping).map(({ column }) => plainName(column)));
  const columns: Partial<Record<Field, Column>> = {};
  let clash = null;
  for (const field in names) {
    const mapped = mapping[field];
    const wanted = plainName(mapped?.column ?? "");
    const isMapped = mapped !== undefined && plain.includes(wanted);
    const found = plain.flatMap((name, index) => {
      const isKnown = Object.hasOwn(names[field], name);
      if (isMapped ? name !== wanted : !isKnown || chosen.has(name)) return [];
      const unit = (isMapped && mapped.unit) || (isKnown && names[field][name]) || "";
      return { index, title: titles[index]?.trim() ?? "", unit, isMapped };
    });
    if (found[0] !== undefined) columns[field] = found[0];
    if (found.length > 1 && field !== "name") {
      clash = `${
        found.map(({ title }) => title).join(" and ")
      } could both be ${field}: choose with --columns ${field}=NAME`;
    }
  }
  return { columns, clash };
}

/** @param needed the header must have one of these fields @throws CliError if there is no such header */
export function openTable<Field extends string>(
  text: string,
  file: string,
  { names, needed, mapping }: { names: ColumnNames<Field>; needed: readonly NoInfer<Field>[]; mapping: ColumnMapping },
): Table<Field> {
  let offset = 0;
  for (const [i, line] of text.split("\n", maxTitleLines).entries()) {
    offset += line.length + 1;
    const [best] = delimiters.map((delimiter) => {
      const titles = Papa.parse<string[]>(line, { delimiter }).data[0] ?? [];
      return { delimiter, titles, ...headerOf(titles, names, mapping) };
    }).filter(({ columns }) => needed.some((field) => field in columns))
      .sort((a, b) => Object.keys(b.columns).length - Object.keys(a.columns).length);
    if (best === undefined) continue;
    const { delimiter, titles, columns, clash } = best;
    if (clash !== null) throw usageError(`Cannot use ${file}, line ${i + 1}: ${clash}`);
    const used = Object.values<Column | undefined>(columns).map((column) => column?.index);
    const others = titles.map((title, index) => ({ index, title: title.trim(), unit: "" }))
      .filter(({ index, title }) => title !== "" && !used.includes(index));
    const rows = { body: text.slice(offset), firstLine: i + 2, file, delimiter, titles };
    return { columns, others, delimiter, forEach: (onRow) => readRows(rows, onRow) };
  }
  throw usageError(`Cannot use ${file}: no line names a column for ${needed.join(" or ")}`, {
    hint: `name yours with --columns ${needed[0]}=COLUMN; docs/traces.md lists the fields`,
  });
}

function readRows(
  { body, firstLine, file, delimiter, titles }: {
    body: string;
    firstLine: number;
    file: string;
    delimiter: string;
    titles: readonly string[];
  },
  onRow: (cells: readonly string[]) => void,
): void {
  const width = titles.findLastIndex((title) => title.trim() !== "") + 1;
  let rowStart = 0;
  function onCells(cells: readonly string[], quoteError: string | undefined): void {
    if (quoteError !== undefined) throw new ValueError(`a quote is misplaced or not closed (${quoteError})`);
    const filled = cells.findLastIndex((cell) => cell.trim() !== "") + 1;
    const isRepeatedHeader = cells[0] === titles[0] && titles.every((title, i) => title === (cells[i] ?? ""));
    if (filled === 0 || isRepeatedHeader || filled === 1 && cells[0]?.startsWith("#")) return;
    if (filled > titles.length || cells.length < width) {
      throw new ValueError(
        `the row has ${Math.max(filled, Math.min(cells.length, width))} cells, and the header ${width}`,
      );
    }
    onRow(cells);
  }
  try {
    Papa.parse<string[]>(body, {
      delimiter,
      newline: "\n",
      // The fast mode splits the whole text at once, which doubles the memory.
      fastMode: false,
      step({ data, errors, meta }) {
        onCells(data, errors[0]?.code);
        rowStart = meta.cursor;
      },
    });
  } catch (cause) {
    if (!(cause instanceof ValueError)) throw cause;
    const line = firstLine + body.slice(0, rowStart).split("\n").length - 1;
    throw usageError(`Cannot use ${file}, line ${line}: ${cause.message}`, { cause });
  }
}
