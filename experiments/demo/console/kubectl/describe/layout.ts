/** A description is a list of lines whose cells are separated by tabs. These functions build and align such lines. */
import type { LabelSelector, ObjectMeta } from "../../../../../api/gen/types.ts";
import { formatSelector, trySelectorFromObject } from "../../../../../api/labels.ts";
import type { KubeObject } from "../../../../../api/meta.ts";
import { controllerOf } from "../../../../../api/pods.ts";
import { lastApplied } from "../last_applied.ts";
import { sortedEntries } from "../output/json.ts";

/** Falsy values stand for no line, so that a line can be written as `condition && text`. */
export type Lines = string | false | 0 | undefined | null | readonly Lines[];

const maxAnnotationLength = 140;

export function flat(lines: Lines): string[] {
  return !lines ? [] : typeof lines === "string" ? [lines] : lines.flatMap(flat);
}

/** Aligns as Go's tabwriter does: a column consists of the cells of adjacent lines, and a last cell belongs to none. */
export function layOut(lines: Lines): string {
  const rows = flat(lines).join("\n").split("\n").map((line) => line.split("\t"));
  const columns: { width: number }[] = [];
  const columnsByRow = rows.map((cells) => {
    columns.length = cells.length - 1;
    return cells.slice(0, -1).map((cell, at) => {
      const column = columns[at] ??= { width: 0 };
      column.width = Math.max(column.width, cell.length + 2);
      return column;
    });
  });
  return rows.map((cells, row) => cells.map((cell, at) => cell.padEnd(columnsByRow[row]?.[at]?.width ?? 0)).join(""))
    .join("\n");
}

export function indented(...lines: Lines[]): string[] {
  return flat(lines).map((line) => `  ${line}`);
}

/** Returns a line for each defined value. */
export function fields(
  values: Readonly<Record<string, string | number | bigint | boolean | undefined | null>>,
): string[] {
  return Object.entries(values).filter(([, value]) => value !== undefined && value !== null).map(([name, value]) =>
    `${name}:\t${value}`
  );
}

/** @param empty what follows the title if there are no lines. Without it, the title is left out too. */
export function section(title: string, lines: Lines, empty?: string): Lines {
  const body = indented(lines);
  return body.length > 0 ? [`${title}:`, body] : empty !== undefined && `${title}:\t${empty}`;
}

export function header(...names: string[]): string[] {
  return [names.join("\t"), names.map((name) => "-".repeat(name.length)).join("\t")];
}

/** Returns a value that has one item on each line. */
export function listed(items: readonly string[] = []): string {
  return items.join("\n\t") || "<none>";
}

export function pairs(map: Readonly<Record<string, string>> | undefined): string[] {
  return sortedEntries(map).map((pair) => pair.join("="));
}

export function annotationsText(annotations: ObjectMeta["annotations"]): string {
  const shortened = (line: string) =>
    line.length > maxAnnotationLength - 2 ? `${line.slice(0, maxAnnotationLength - 2)}...` : line;
  return listed(
    sortedEntries(annotations).filter(([key]) => key !== lastApplied).flatMap(([key, text]) => {
      const value = text.replace(/\n$/, "");
      const fits = key.length + value.length + 2 <= maxAnnotationLength && !value.includes("\n");
      return fits ? `${key}: ${value}` : [`${key}:`, ...value.split("\n").map((line) => `  ${shortened(line)}`)];
    }),
  );
}

export function names({ metadata }: KubeObject): Lines {
  return fields({ Name: metadata?.name, Namespace: metadata?.namespace });
}

export function labelsAndAnnotations({ metadata }: KubeObject): Lines {
  return fields({ Labels: listed(pairs(metadata?.labels)), Annotations: annotationsText(metadata?.annotations) });
}

export function controlledBy({ metadata }: KubeObject): Lines {
  const owner = controllerOf(metadata);
  return owner && `Controlled By:\t${owner.kind}/${owner.name}`;
}

export function selectorText(selector: LabelSelector | undefined): string {
  return formatSelector(trySelectorFromObject(selector) ?? []);
}

export function timeText(time: string | null | undefined): string {
  return new Date(time ?? "0001-01-01T00:00:00Z").toUTCString().replace("GMT", "+0000");
}

/** Names the fields that the real kubectl would describe here. */
export function notModelled(object: object | undefined, ...names: string[]): Lines {
  return names.filter((name) => name in (object ?? {})).map((name) =>
    `(The description of ${name} is not modelled: use kubectl get -o yaml.)`
  );
}
