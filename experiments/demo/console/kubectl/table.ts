/** Prints a Table of the server as kubectl does. */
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
  readonly hasHeaders: boolean;
}

/** kubectl's columns are at least this wide, without the gap. */
const minColumnWidth = 3;

export function tableText(
  info: ResourceInfo,
  { columnDefinitions = [], rows }: ServerTable,
  style: TableStyle,
): string {
  const columns = columnDefinitions.map((column, at) => ({ ...column, at }))
    .filter(({ priority }) => style.isWide || !priority);
  const line = (namespace: string, cells: readonly string[], labels: string) =>
    [...style.hasNamespaces && info.namespaced ? [namespace] : [], ...cells, ...style.hasLabels ? [labels] : []]
      .map((cell) => cell.padEnd(minColumnWidth));
  const prefix = style.hasKinds ? `${kindText(info)}/` : "";
  const body = (rows ?? []).map(({ cells, object }) =>
    line(
      object?.metadata?.namespace ?? "",
      columns.map(({ format, at }) => (format === "name" ? prefix : "") + cellText(cells[at])),
      labelsText(object?.metadata?.labels ?? {}),
    )
  );
  const header = line("NAMESPACE", columns.map(({ name }) => cellText(name.toUpperCase())), "LABELS");
  return alignColumns(style.hasHeaders ? [header, ...body] : body).join("\n");
}

/** A cell ends at its first line break, so that an object's text cannot pass for a row. */
function cellText(cell: unknown): string {
  const text = typeof cell === "object" && cell !== null ? JSON.stringify(cell) : String(cell ?? "");
  return escapeForTerminal(text.replace(/[\n\r\f].*/s, "..."));
}

function labelsText(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels).map(([key, value]) => `${key}=${value}`).sort().join(",") || "<none>";
}
