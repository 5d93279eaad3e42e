import { alignColumns } from "../../../base/text_table.ts";
import { simulationNotes, virtualNote } from "../analysis/notes.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import { assumptionLines } from "./assumptions.ts";
import { clientOutputs, lostWritesTable } from "./clients.ts";
import { historySections } from "./history.ts";
import * as tables from "./tables.ts";

const timelinesMax = 3;
const timelineRowsMax = 50;
const outageRowsMax = 20;

/** Cells may hold the text of users' objects, which must not be able to begin a line. */
export function oneLine(text: string): string {
  return text.replace(/\s+/g, " ");
}

export function tableText(
  [head = [], ...rows]: tables.Table,
  isRightAligned: (column: number) => boolean = () => false,
): string {
  return alignColumns(
    [head.map((cell) => cell.includes("=") ? cell : cell.toUpperCase()), ...rows].map((row) => row.map(oneLine)),
    { gap: "  ", isRightAligned },
  ).join("\n");
}

/** Formats the first rows of a table, and says how many it leaves out. */
function shortTableText(table: tables.Table, rowsMax: number, isRightAligned: (column: number) => boolean): string {
  const more = table.length - 1 - rowsMax;
  return tableText(table.slice(0, rowsMax + 1), isRightAligned) +
    (more > 0 ? `\nand ${more} more rows, which --out writes` : "");
}

export function experimentText(report: ExperimentReport): string {
  const setups = new Set(report.variants.map(({ setup }) => tables.setupText(setup)));
  const worst = tables.worstRuns(report).filter(({ timeline }) => timeline.length > 0);
  const timelines = worst.slice(0, timelinesMax).map((run) => {
    const outages = tables.outageTable(run);
    const errors = run.traffic.filter(({ failed }) => failed > 0).map(({ name, errors }) =>
      oneLine(
        `${name} failed with: ${
          Object.entries(errors).slice(0, 5).map(([error, count]) => `${error} (${count})`).join(", ")
        }`,
      )
    );
    return [
      `Timeline of ${oneLine(tables.runTitle(run))}${report.repeat > 1 ? ", the worst" : ""}:`,
      shortTableText(tables.timelineTable(run.timeline), timelineRowsMax, (column) => column < 2),
      ...outages.length > 1 ? ["", shortTableText(outages, outageRowsMax, () => false)] : [],
      ...errors,
    ].join("\n");
  });
  const traffic = tables.trafficTable(report.variants);
  const lostWrites = lostWritesTable(report);
  return [
    [
      ...report.clock === "virtual" ? [virtualNote, ...simulationNotes(report.runs.map(({ setup }) => setup))] : [],
      tables.provenanceText(report),
      ...setups,
    ].map(oneLine).join(
      "\n",
    ),
    ...timelines,
    worst.length > timelinesMax
      ? `--out writes the timelines of the other ${worst.length - timelinesMax} variants.`
      : "",
    traffic.length > 1 ? `${tableText(traffic)}\n${tables.windowText(report)}` : "",
    lostWrites === undefined ? "" : shortTableText(lostWrites, timelineRowsMax, () => false),
    ...tables.worstRuns(report).slice(0, timelinesMax).flatMap(clientOutputs).map(({ title, lines }) =>
      [`${oneLine(title)}:`, ...lines.map((line) => `  ${line}`)].join("\n")
    ),
    ...historySections(report).map((each) =>
      `${oneLine(each.title)}:\n${"table" in each ? tableText(each.table) : each.drawing}`
    ),
    report.comparisons.length > 0 ? tableText(tables.comparisonTable(report.comparisons)) : "",
    assumptionLines(report.assumptions).map(oneLine).join("\n"),
    tables.otherNotes(report).map(oneLine).join("\n"),
    [
      ...tables.findingsOf(report).map(([label, text]) => `${label.padEnd(6)} ${oneLine(text)}`),
      `Verdict: ${report.verdict}. ${tables.verdictReason(report)}`,
    ].join("\n"),
  ].filter((part) => part !== "").join("\n\n");
}
