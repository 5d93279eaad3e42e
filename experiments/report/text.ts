import { alignColumns } from "../../base/text_table.ts";
import { virtualNote } from "../analysis/notes.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import * as tables from "./tables.ts";

const timelinesMax = 3;
const timelineRowsMax = 50;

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

export function experimentText(report: ExperimentReport): string {
  const setups = new Set(report.variants.map(({ setup }) => tables.setupText(setup)));
  const worst = tables.worstRuns(report).filter(({ timeline }) => timeline.length > 0);
  const timelines = worst.slice(0, timelinesMax).map((run) => {
    const table = tables.timelineTable(run.timeline);
    const errors = run.traffic.filter(({ failed }) => failed > 0).map(({ name, errors }) =>
      oneLine(
        `${name} failed with: ${
          Object.entries(errors).slice(0, 5).map(([error, count]) => `${error} (${count})`).join(", ")
        }`,
      )
    );
    return [
      `Timeline of ${oneLine(tables.runTitle(run))}${report.repeat > 1 ? ", the worst" : ""}:`,
      tableText(table.slice(0, timelineRowsMax + 1), (column) => column < 2),
      ...table.length > timelineRowsMax + 1
        ? [`and ${table.length - timelineRowsMax - 1} more rows, which --out writes`]
        : [],
      ...errors,
    ].join("\n");
  });
  const traffic = tables.trafficTable(report.variants);
  return [
    [...report.clock === "virtual" ? [virtualNote] : [], tables.provenanceText(report), ...setups].map(oneLine).join(
      "\n",
    ),
    ...timelines,
    worst.length > timelinesMax
      ? `--out writes the timelines of the other ${worst.length - timelinesMax} variants.`
      : "",
    traffic.length > 1 ? tableText(traffic) : "",
    report.comparisons.length > 0 ? tableText(tables.comparisonTable(report.comparisons)) : "",
    report.notes.join("\n"),
    tables.findingsOf(report).map(([ok, text]) => `${ok ? "ok    " : "FAILED"} ${oneLine(text)}`).join("\n"),
  ].filter((part) => part !== "").join("\n\n");
}
