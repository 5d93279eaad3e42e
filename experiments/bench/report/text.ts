import { alignColumns } from "../../../base/text_table.ts";
import { oneLine, type Table, wrapped } from "../../report/text.ts";
import { shownGroups } from "../limits.ts";
import { conclusionsOf } from "./conclusion.ts";
import { groupTables, jobTable } from "./job_tables.ts";
import { withLabels } from "./labels.ts";
import { isAboutLatency, isCurve, latencySentences, pointsOf, sloMsOf } from "./latency_answer.ts";
import { latencyTable, pointTable } from "./latency_tables.ts";
import { curveTable, curveTitle } from "./load_curve.ts";
import { otherNotes, readingText, replayLoadText } from "./reading.ts";
import { withoutUnrequested } from "./requested.ts";
import * as tables from "./tables.ts";
import type { BenchReport } from "./types.ts";

function aligned(table: Table, isRightAligned: (column: number) => boolean): string {
  // The parts of a figure are indented below it.
  const cellText = (cell: string) => cell.replace(/^( *)(.*)$/s, (_, indent, rest) => indent + oneLine(rest));
  return alignColumns(table.map((row) => row.map(cellText)), { gap: "   ", isRightAligned }).join("\n");
}

function warningsText({ warnings }: BenchReport): string {
  return warnings.map((words) => `Warning: ${oneLine(words)}`).join("\n");
}

function closingParts(report: BenchReport): string[] {
  return [
    [...otherNotes(report), ...tables.assumptionNotes(report)].map(oneLine).join("\n"),
    tables.skippedTextsOf(report).map(oneLine).join("\n"),
  ];
}

function latencyParts(report: BenchReport): string[] {
  const workloadTables = () =>
    Array.from(Map.groupBy(report.summaries, ({ workload }) => workload), ([workload, summaries]) =>
      [
        oneLine(tables.workloadTitle(report, workload)),
        ...replayLoadText(report, workload),
        aligned(latencyTable(summaries), (column) => column > 0),
      ].join("\n"));
  return [
    latencySentences(report).map(oneLine).join("\n"),
    warningsText(report),
    ...isCurve(report)
      ? [aligned(pointTable(pointsOf(report), sloMsOf(report)), (column) => column > 0 && column < 6)]
      : workloadTables(),
    report.tables.map(readingText).join("\n"),
    tables.provenanceText(report),
    ...closingParts(report),
  ];
}

/** @param width the columns at which sentences wrap. Tables never do, nor the closing failures, which programs read. */
export function benchText(result: BenchReport, width = Infinity): string {
  const report = withoutUnrequested(withLabels(result));
  const parts = isAboutLatency(report) ? latencyParts(report) : placementParts(report);
  const lines = parts.filter((part) => part !== "").join("\n\n").split("\n");
  const failures = tables.failureTextsOf(report);
  // Only the row of a table has several spaces between two words.
  const isKept = (line: string) => line.length <= width || /\S {2,}\S/.test(line);
  return [
    ...lines.map((line) => isKept(line) ? line : wrapped(/^ */.exec(line)?.[0] ?? "", line, width)),
    ...failures.length > 0 && report.skipped.length === 0 ? [""] : [],
    ...failures.map(oneLine),
  ].join("\n");
}

/** A conclusion needs its title only to tell several workloads apart. */
function conclusionParts(report: BenchReport): string[] {
  const conclusions = conclusionsOf(report);
  return conclusions.map(({ title, sentences }) =>
    conclusions.length === 1 ? sentences.map(oneLine).join("\n") : [title, ...sentences].map(oneLine).join("\n  ")
  );
}

function placementParts(report: BenchReport): string[] {
  const sections = [...Map.groupBy(report.summaries, ({ workload }) => workload)].flatMap(([workload, summaries]) => {
    const comparisons = report.comparisons.filter((each) => each.workload === workload);
    const figures = aligned(tables.figureTable(report, summaries), (column) => column > 0);
    const jobs = jobTable(summaries);
    const groups = groupTables(summaries, ["waitMs", "boundedSlowdown"], shownGroups)
      .map(({ title, table }) => `${title}\n${aligned(table, (column) => column > 0)}`);
    const slowPods = tables.slowPodTable(summaries);
    return [
      [
        oneLine(tables.workloadTitle(report, workload)),
        ...replayLoadText(report, workload),
        jobs === null ? figures : aligned(jobs, (column) => column > 0),
      ].join("\n"),
      ...groups,
      jobs === null ? "" : figures,
      slowPods === null ? "" : aligned(slowPods, (column) => column === 1),
      comparisons.length === 0 ? "" : aligned(tables.comparisonTable(report, comparisons), () => false),
    ];
  });
  const curve = curveTable(report);
  return [
    ...conclusionParts(report),
    warningsText(report),
    curve === null ? "" : `${curveTitle}\n${aligned(curve, (column) => column > 0)}`,
    [...report.clock === "virtual" ? [tables.virtualNote] : [], tables.provenanceText(report)].join("\n"),
    report.tables.map(readingText).join("\n"),
    ...sections,
    ...closingParts(report),
  ];
}
