/** The grid of a control plane's probes as text, which fits 100 columns. */
import { tableText, timeText, wrapped } from "../../report/text.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import type { ProbeName } from "../clients/probes.ts";
import { cellText, columnsOf, explainedOutages, gridLegend, gridOf, type GridRow } from "./grid.ts";
import { calmControllerText, controllerTable } from "./grid_controller.ts";

export const textWidth = 100;
const labelWidth = 28;
/** The columns of the probes share this width, unless their cells need more. */
const cellsWidth = 60;
const reasonsMax = 40;

/** Returns the paragraphs of the grid, its legend and the reasons of its outages. */
export function gridParagraphs(report: ExperimentReport): string[] {
  const rows = gridOf(report);
  const columns = columnsOf(report.runs).map((name, _, all) => {
    const longest = Math.max(name.length, ...rows.map((row) => textOf(row, name).length));
    return { name, width: Math.max(Math.floor(cellsWidth / all.length), longest + 1) };
  });
  const names = columns.map(({ name, width }) => name.toUpperCase().padStart(width));
  const head = line(report.runs[0]?.case ? "CASE" : "VARIANT", names, "CHECKS");
  const ofController = controllerTable(report);
  const explained = explainedOutages(rows);
  const reasons = explained.slice(0, reasonsMax).map(({ variant, seed, probes, longestMs, reason }) => {
    const what = probes.length === columns.length ? "all probes" : probes.join(", ");
    const run = [variant, report.repeat > 1 ? `seed ${seed}` : ""].filter(Boolean).join(", ");
    const text = [run, what, reason].filter(Boolean).join(": ");
    return hanging(`${timeText(longestMs).padStart(7)}  `, text);
  });
  const more = explained.length - reasonsMax;
  return [
    [head, ...rows.flatMap((row) => rowLines(row, columns))].join("\n"),
    hanging("", gridLegend(report)),
    ...ofController === undefined
      ? []
      : [ofController.length > 1 ? tableText(ofController, () => false) : calmControllerText],
    ...reasons.length === 0 ? [] : [
      [
        `What ended each outage${report.repeat > 1 ? " in the run that stands for each row" : ""}, the longest first:`,
        ...reasons,
        ...more > 0 ? [`and ${more} more, which --out writes`] : [],
      ].join("\n"),
    ],
  ];
}

/** Wraps a text, and indents all its lines as far as the prefix of the first. */
function hanging(prefix: string, text: string): string {
  return wrapped(prefix, text, textWidth);
}

function line(label: string, cells: readonly string[], checks: string): string {
  return `${label.padEnd(labelWidth)}${cells.join("")}  ${checks}`
    .trimEnd();
}

function textOf({ cells }: GridRow, name: ProbeName): string {
  return cells?.[name] === undefined ? "-" : cellText(cells[name]);
}

/** A label that is too long for its column gets a line of its own. */
function rowLines(row: GridRow, columns: readonly { name: ProbeName; width: number }[]): string[] {
  const { label, cells, checks, isWorst } = row;
  const fits = label.length <= labelWidth && !/[^\S ]/.test(label);
  const own = fits ? label : "";
  const figures = cells === null
    ? `${own.padEnd(labelWidth)}    not measured${checks === "FAILED" ? ": FAILED" : ""}`
    : line(own, columns.map(({ name, width }) => textOf(row, name).padStart(width)), isWorst ? "" : checks);
  return fits ? [figures] : [hanging("", label), figures];
}
