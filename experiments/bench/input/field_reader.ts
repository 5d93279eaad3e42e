/** Reads one field from the rows of a table, and counts where its values came from, for the report. */
import { ValueError } from "../../../base/values/mod.ts";
import type { ColumnReading } from "../report/reading_types.ts";
import { type Dimension, parseAmount, textOf } from "./cells.ts";
import type { FieldInfo } from "./columns.ts";
import type { Column } from "./header.ts";

type Cells = readonly string[];

const defaultUnitNames: Readonly<Record<Dimension, string>> = {
  cpu: "cores",
  memory: "bytes",
  gpu: "",
  time: "s",
  count: "",
};

function unitNameOf({ unit = "", notation }: Column, { dimension }: FieldInfo, sample: string): string {
  if (notation !== undefined || dimension === undefined) return notation ?? "";
  if (dimension === "time" && /^\d{4}[-/]/.test(sample)) return "date";
  if (dimension === "time" && sample.includes(":")) return "D-HH:MM:SS";
  if (unit === "") return /^[^=]*[a-z]$/i.test(sample) ? "with its unit" : defaultUnitNames[dimension];
  if (dimension === "memory") return unit === "b" ? "bytes" : `${unit[0]?.toUpperCase()}${/i/.test(unit) ? "iB" : "B"}`;
  if (dimension === "time") return unit === "m" ? "min" : unit;
  return unit === "percent" ? "hundredths" : unit === "cores" ? unit : "thousandths";
}

export class FieldReader {
  readonly #field: string;
  readonly #info: FieldInfo;
  readonly #columns: readonly Column[];
  readonly #delimiter: string;
  readonly #empty: RegExp | undefined;
  /** The first text that each column gave. A column without one was never needed. */
  readonly #samples: (string | undefined)[] = [];
  #emptyCells = 0;
  /** The index in `#columns` of the present row's value. It is -1 if the row has none, and null if it was not read. */
  #found: number | null = null;

  constructor(
    field: string,
    info: FieldInfo,
    columns: readonly Column[],
    notation: { readonly delimiter: string; readonly empty: RegExp | undefined },
  ) {
    this.#field = field;
    this.#info = info;
    this.#columns = columns;
    this.#delimiter = notation.delimiter;
    this.#empty = notation.empty;
  }

  /** The title of the field's first column, or undefined if the table has none. */
  get title(): string | undefined {
    return this.#columns[0]?.title;
  }

  /** The column from which the present row's value came. */
  get column(): Column | undefined {
    return this.#found === null || this.#found < 0 ? undefined : this.#columns[this.#found];
  }

  #textIn(cells: Cells, { index }: Column): string {
    const text = textOf(cells[index]);
    return this.#empty?.test(text) ? "" : text;
  }

  text(cells: Cells): string {
    this.#found = -1;
    for (const [i, column] of this.#columns.entries()) {
      const text = this.#textIn(cells, column);
      if (text === "") continue;
      this.#found = i;
      return text;
    }
    return "";
  }

  /** @returns undefined for an empty cell or no column @throws ValueError */
  amount(cells: Cells): number | undefined {
    const { dimension = "count", isInstant } = this.#info;
    this.#found = -1;
    for (let i = 0; i < this.#columns.length; i++) {
      const column = this.#columns[i];
      const text = column === undefined ? "" : this.#textIn(cells, column);
      if (column === undefined || text === "") continue;
      try {
        const amount = column.parse === undefined
          ? parseAmount(text, dimension, column.unit, this.#delimiter, isInstant)
          : column.parse(text);
        if (amount === undefined) continue;
        if (!(Math.abs(amount) <= 2 ** 53)) throw new ValueError("is too large");
        this.#found = i;
        return amount;
      } catch (cause) {
        if (!(cause instanceof ValueError)) throw cause;
        throw new ValueError(`${column.title} "${text.slice(0, 60)}" ${cause.message}`);
      }
    }
    return undefined;
  }

  /** Ends a row. One that is left out passes no cells, and does not count. */
  endRow(cells: Cells | null): void {
    const found = this.#found;
    if (cells !== null && found !== null) {
      if (found < 0) this.#emptyCells++;
      else this.#samples[found] ??= cells[this.column?.index ?? 0]?.trim();
    }
    this.#found = null;
  }

  /** Returns the columns that gave a value, or the first if the field was read and was always empty. */
  readings(): (ColumnReading & { readonly index: number })[] {
    const isAlwaysEmpty = this.#samples.length === 0 && this.#emptyCells > 0;
    const used = [...this.#columns.entries()].filter(([i]) => isAlwaysEmpty ? i === 0 : this.#samples[i] !== undefined);
    return used.map(([i, column], place) => ({
      index: column.index,
      title: column.title,
      field: this.#field,
      meaning: `${this.#info.meaning}${column.per ? ` for each ${column.per === "cpu" ? "CPU" : "pod"}` : ""}`,
      unit: unitNameOf(column, this.#info, this.#samples[i] ?? ""),
      isMapped: column.isMapped ?? false,
      emptyCells: place === 0 ? this.#emptyCells : 0,
    }));
  }
}
