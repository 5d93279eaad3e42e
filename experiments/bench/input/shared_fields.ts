/** Reads the fields that the tables of pods and of nodes share. */
import { tryParseQuantity } from "../../../api/quantity.ts";
import { toDnsLabel, ValueError } from "../../../base/values/mod.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import type { Amounts } from "../../objects/shapes.ts";
import type { TableReading } from "../report/reading_types.ts";
import { textOf } from "./cells.ts";
import type { SharedField } from "./columns.ts";
import type { FieldReader } from "./field_reader.ts";
import type { Column } from "./header.ts";

type Cells = readonly string[];

interface SharedTable {
  readonly resources: readonly Column[];
  field(field: SharedField): FieldReader;
  columnsOf(field: SharedField): readonly Column[];
  indexOf(title: string | undefined): number | undefined;
}

export function sharedReaders(table: SharedTable) {
  const name = table.field("name");
  const count = table.field("count");
  const [nameColumn] = table.columnsOf("name");
  const suffixIndex = table.indexOf(nameColumn?.suffix);
  return {
    cpu: table.field("cpu"),
    memory: table.field("memory"),
    gpu: table.field("gpu"),
    model: table.field("gpu_model"),
    /** Returns the row's name, which is empty if it has none. */
    name(cells: Cells): string {
      // A word such as None means no value elsewhere, but it is a name like any other.
      const text = name.text(cells) || (nameColumn && cells[nameColumn.index]?.trim()) || "";
      if (/^(grand )?totals?:?$/i.test(text)) throw new ValueError("this looks like a row of totals: remove it");
      return suffixIndex === undefined ? text : `${text}/${cells[suffixIndex]?.trim()}`;
    },
    copies(cells: Cells): number {
      const copies = count.amount(cells) ?? 1;
      if (copies < 0) throw new ValueError("the count is negative");
      return copies;
    },
    others(cells: Cells): Amounts["others"] {
      if (table.resources.length === 0) return undefined;
      return Object.fromEntries(table.resources.flatMap(({ index, title }) => {
        const text = textOf(cells[index]);
        if (text === "" || text === "0") return [];
        if (/^[+.\d]/.test(text) && tryParseQuantity(text) !== undefined) return [[title, text]];
        throw new ValueError(`${title} "${text.slice(0, 60)}" is not a quantity`);
      }));
    },
  };
}

/** Makes a text usable as a name or a label's value. */
export function labelText(text: string): string {
  return /^[a-z\d]([\w.-]{0,61}[a-z\d])?$/i.test(text) ? text : toDnsLabel(text, 63);
}

export function objectName(text: string): string {
  return /^[a-z\d]([a-z\d.-]{0,61}[a-z\d])?$/.test(text) ? text : toDnsLabel(text, 63);
}

/** Returns the error for a table of which no row was used. */
export function emptyTableError({ file, leftOut }: Pick<TableReading, "file" | "leftOut">, what: string): Error {
  const reasons = leftOut.map(({ reason, rows, firstLine }) => `left out ${reason}: ${rows}, from line ${firstLine}`);
  return usageError([`Cannot use ${file}: it has no ${what}`, ...reasons].join("\n   "));
}
