/** The grid of a control plane's probes as text, which fits 100 columns. */
import { timeText, wrapped } from "../../report/text.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import { probeNames } from "../clients/probes.ts";
import { cellText, explainedOutages, gridLegend, gridOf, type GridRow } from "./grid.ts";

export const textWidth = 100;
const labelWidth = 28;
const cellWidth = 12;
const reasonsMax = 40;

/** Returns the paragraphs of the grid, its legend and the reasons of its outages. */
export function gridParagraphs(report: ExperimentReport): string[] {
  const rows = gridOf(report);
  const head = line(report.runs[0]?.case ? "CASE" : "VARIANT", probeNames.map((name) => name.toUpperCase()), "CHECKS");
  const explained = explainedOutages(rows);
  const reasons = explained.slice(0, reasonsMax).map(({ variant, seed, probes, longestMs, reason }) => {
    const what = probes.length === probeNames.length ? "all probes" : probes.join(", ");
    const run = [variant, report.repeat > 1 ? `seed ${seed}` : ""].filter(Boolean).join(", ");
    const text = [run, what, reason].filter(Boolean).join(": ");
    return hanging(`${timeText(longestMs).padStart(7)}  `, text);
  });
  const more = explained.length - reasonsMax;
  return [
    [head, ...rows.flatMap(rowLines)].join("\n"),
    hanging("", gridLegend(report)),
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
  return `${label.padEnd(labelWidth)}${cells.map((cell) => ` ${cell}`.padStart(cellWidth)).join("")}  ${checks}`
    .trimEnd();
}

/** A label that is too long for its column gets a line of its own. */
function rowLines({ label, cells, checks, isWorst }: GridRow): string[] {
  const fits = label.length <= labelWidth && !/[^\S ]/.test(label);
  const own = fits ? label : "";
  const figures = cells === null
    ? `${own.padEnd(labelWidth)}${"not measured".padStart(cellWidth + 4)}${checks === "FAILED" ? ": FAILED" : ""}`
    : line(own, probeNames.map((name) => cellText(cells[name])), isWorst ? "" : checks);
  return fits ? [figures] : [hanging("", label), figures];
}
