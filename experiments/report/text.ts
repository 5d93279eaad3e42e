/** Writes the numbers, paragraphs and tables of a text report. */
import { alignColumns, wrapWords } from "../../base/text_table.ts";

export type Table = string[][];

/** Cells may hold the text of users' objects, which must not be able to begin a line. */
export function oneLine(text: string): string {
  return text.replace(/\s+/g, " ");
}

export function timeText(ms: number): string {
  const size = Math.abs(ms);
  return size < 1_000 ? `${size < 10 ? Number(ms.toFixed(1)) : Math.round(ms)} ms` : `${(ms / 1_000).toFixed(1)} s`;
}

export function shareText(share: number): string {
  return `${percentNumber(share)} %`;
}

export function percentNumber(share: number): string {
  return String(Number((100 * share).toPrecision(2)));
}

export function counted(count: number, what: string): string {
  return `${count} ${what}${count === 1 ? "" : "s"}`;
}

export function tableText(
  [head = [], ...rows]: Table,
  isRightAligned: (column: number) => boolean = () => false,
): string {
  return alignColumns(
    [head.map((cell) => cell.includes("=") ? cell : cell.toUpperCase()), ...rows].map((row) => row.map(oneLine)),
    { gap: "  ", isRightAligned },
  ).join("\n");
}

/** Text is wrapped at this width if it does not go to a terminal. */
export const defaultTextWidth = 120;

/**
 * Wraps a paragraph after a prefix, and indents its later lines by as much. A longer word stays whole, and so does a
 * command in backticks, so that it can be pasted.
 */
export function wrapped(prefix: string, text: string, width: number): string {
  // No tab is left in one line, so it can stand for the spaces that must not break.
  const joined = oneLine(text).replace(/`[^`]*`/g, (command) => command.replaceAll(" ", "\t"));
  return prefix + wrapWords(joined, width - prefix.length).join(`\n${" ".repeat(prefix.length)}`).replaceAll("\t", " ");
}
