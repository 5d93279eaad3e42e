/** Prints a Table of the server as kubectl does. */
import { text } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import type { ResourceInfo } from "../../../../api/resources.ts";
import { escapeForTerminal } from "../../../../base/printable.ts";
import { alignColumns } from "../../../../base/text_table.ts";
import { kindText } from "./discovery.ts";

export interface ServerTable {
  readonly columnDefinitions?: readonly {
    readonly name: string;
    readonly format?: string;
    readonly priority?: number;
  }[];
  readonly rows?: readonly { readonly cells: readonly unknown[]; readonly object?: KubeObject }[] | null;
}

export interface TableStyle {
  readonly isWide: boolean;
  /** Whether each name starts with its kind. */
  readonly hasKinds: boolean;
  readonly hasNamespaces: boolean;
  readonly hasLabels: boolean;
  /** The keys of the labels that get a column each. */
  readonly labelColumns: readonly string[];
}

/** kubectl's columns are at least this wide, without the gap. */
const minColumnWidth = 3;

/** Aligns rows. @param widths the least widths of the columns, which are raised to those of these rows */
export function columnsText(rows: readonly (readonly string[])[], widths: number[] = []): string {
  for (const row of rows) row.forEach((cell, at) => widths[at] = Math.max(widths[at] ?? minColumnWidth, cell.length));
  return alignColumns(rows.map((row) => row.map((cell, at) => cell.padEnd(widths[at] ?? 0)))).join("\n");
}

/** Returns the header and the rows. */
export function tableRows(
  info: ResourceInfo,
  { columnDefinitions = [], rows }: ServerTable,
  style: TableStyle,
): string[][] {
  const columns = columnDefinitions.map((column, at) => ({ ...column, at }))
    .filter(({ priority }) => style.isWide || !priority);
  const line = (
    namespace: string,
    cells: readonly string[],
    labels: string,
  ) => [...style.hasNamespaces && info.namespaced ? [namespace] : [], ...cells, ...style.hasLabels ? [labels] : []];
  const prefix = style.hasKinds ? `${kindText(info)}/` : "";
  const body = (rows ?? []).map(({ cells, object }) =>
    line(
      object?.metadata?.namespace ?? "",
      columns.map(({ format, at }) => (format === "name" ? prefix : "") + cellText(cells[at])).concat(
        style.labelColumns.map((key) => text(object?.metadata?.labels?.[key])),
      ),
      labelsText(object?.metadata?.labels ?? {}),
    )
  );
  const titles = [...columns.map(({ name }) => name), ...style.labelColumns.map((key) => key.replace(/^.*\//, ""))];
  return [line("NAMESPACE", titles.map((title) => cellText(title.toUpperCase())), "LABELS"), ...body];
}

/** A cell ends at its first line break, so that an object's text cannot pass for a row. */
export function cellText(cell: unknown): string {
  const text = typeof cell === "object" && cell !== null ? JSON.stringify(cell) : String(cell ?? "");
  return escapeForTerminal(text.replace(/[\n\r\f].*/s, "..."));
}

function labelsText(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels).map(([key, value]) => `${key}=${value}`).sort().join(",") || "<none>";
}
