import { assumptionLines } from "../../report/assumptions.ts";
import { counted, oneLine, type Table, tableText, wrapped } from "../../report/text.ts";
import { simulationNotes, virtualNote } from "../analysis/notes.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import { answerOf } from "./answer.ts";
import { clientOutputs, lostWritesTable } from "./clients.ts";
import { columnsOf, hasGrid } from "./grid.ts";
import { gridParagraphs, textWidth } from "./grid_text.ts";
import { historySections } from "./history.ts";
import * as tables from "./tables.ts";

const timelinesMax = 3;
const timelineRowsMax = 50;
const outageRowsMax = 20;

/** Formats the first rows of a table, and says how many it leaves out. */
function shortTableText(table: Table, rowsMax: number, isRightAligned: (column: number) => boolean): string {
  const more = table.length - 1 - rowsMax;
  return tableText(table.slice(0, rowsMax + 1), isRightAligned) +
    (more > 0 ? `\nand ${counted(more, "more row")}, which --out writes` : "");
}

/**
 * The text opens with the answer and the findings. Its last line is the verdict, which programs read.
 * @param width the columns at which paragraphs wrap. Tables and the last line never do.
 */
export function experimentText(report: ExperimentReport, width = Infinity): string {
  const isGrid = hasGrid(report);
  // The sentences around a grid keep to its width.
  const paragraph = (prefix: string, text: string) =>
    wrapped(prefix, text, isGrid ? Math.min(width, textWidth) : width);
  const findings = tables.findingsOf(report).map(([label, text]) => paragraph(`${label.padEnd(6)} `, text)).join("\n");
  const setups = report.variants.map(({ setup }) => setup);
  const origin = [
    ...report.clock === "virtual" ? [virtualNote, ...simulationNotes(setups)] : [],
    tables.provenanceText(report),
    ...new Set(setups.map(tables.setupText)),
  ];
  return [
    paragraph("", answerOf(report)),
    ...isGrid ? [...gridParagraphs(report), findings, ...otherTrafficText(report)] : [findings, ...figuresText(report)],
    assumptionLines(report.assumptions).map((text) => paragraph("", text)).join("\n"),
    [...tables.otherNotes(report), ...origin].map((text) => paragraph("", text)).join("\n"),
    `Verdict: ${report.verdict}. ${tables.verdictReason(report)}`,
  ].filter((part) => part !== "").join("\n\n");
}

/** Returns what a grid does not show: the usual figures if the file has other traffic, and the histories that are wrong. */
function otherTrafficText(report: ExperimentReport): string[] {
  const hasOthers = report.runs.some(({ traffic }) => traffic.length > 1 + columnsOf(report.runs).length);
  if (hasOthers) return figuresText(report);
  return historySections(report).flatMap((each) => "drawing" in each ? `${oneLine(each.title)}:\n${each.drawing}` : []);
}

function figuresText(report: ExperimentReport): string[] {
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
    traffic.length > 1 ? `${tableText(traffic)}\n${tables.windowText(report)}` : "",
    report.comparisons.length > 0 ? tableText(tables.comparisonTable(report.comparisons)) : "",
    lostWrites === undefined ? "" : shortTableText(lostWrites, timelineRowsMax, () => false),
    ...timelines,
    worst.length > timelinesMax
      ? `--out writes the timelines of ${counted(worst.length - timelinesMax, "more variant")}.`
      : "",
    ...tables.worstRuns(report).slice(0, timelinesMax).flatMap(clientOutputs).map(({ title, lines }) =>
      [`${oneLine(title)}:`, ...lines.map((line) => `  ${line}`)].join("\n")
    ),
    ...historySections(report).map((each) =>
      `${oneLine(each.title)}:\n${"table" in each ? tableText(each.table) : each.drawing}`
    ),
  ];
}
