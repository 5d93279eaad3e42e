/** The survey's report for a terminal. */
import { assumptionLines } from "../../engine/report/assumptions.ts";
import type { Table } from "../../engine/report/tables.ts";
import { oneLine, tableText } from "../../engine/report/text.ts";
import type { SurveyReport } from "../survey.ts";
import * as words from "./sentences.ts";

/** A terminal gets this many rows of a table, this many findings of one cause in full, and this many by name. */
const shown = { rows: 12, clusterRows: 25, inFull: 3, byName: 20 };

/** @param out the directory of the findings' files. Without one, the text holds the patches themselves. */
export function surveyText(report: SurveyReport, out: string | null): string {
  const { findings, coverage } = report;
  const touched = new Set(findings.map(({ object }) => object));
  const listed = (title: string, items: readonly string[]) =>
    items.length === 0 ? [] : [title, ...items.map((each) => `- ${each}`)];
  const paragraph = (lines: readonly string[]) => lines.map(oneLine).join("\n");
  return [
    paragraph(words.headOf(report)),
    tableOf(report),
    paragraph(assumptionLines(report.assumptions, { touched })),
    paragraph(words.notesOf(report)),
    paragraph([words.coveredText(report), ...listed("It did not cover:", coverage.notCovered)]),
    ...words.groupsOf(report).map((group) => groupText(group, out)),
    paragraph(listed("Accepted:", words.acceptedLines(report))),
    words.conclusionOf(report),
  ].filter((part) => part !== "").join("\n\n");
}

/** A running cluster's report shows what each loss takes from it now, and that of manifests shows the failed requests. */
function tableOf({ files, outages, impacts, coverage }: SurveyReport): string {
  const cut = (table: Table, rows: number) =>
    tableText(table.slice(0, rows + 1)) +
    (table.length > rows + 1 ? `\nand ${table.length - rows - 1} more, which -o json and --out list` : "");
  if (files.length > 0 && coverage.services.length > 0) {
    return outages.length === 0 ? "No request failed." : cut(words.outageTable(outages), shown.rows);
  }
  const present = impacts.filter(({ loss }) => !loss.endsWith("worst placement"));
  return present.length === 0 ? "No loss took a ready pod." : cut(words.impactTable(present), shown.clusterRows);
}

function groupText({ title, meaning, findings }: words.FindingGroup, out: string | null): string {
  const lines = findings.slice(0, shown.byName).flatMap((finding, i) => {
    const name = `  ${oneLine(`${finding.object} (${words.sourceText(finding)})`)}`;
    if (i >= shown.inFull) {
      return [`${name}: ${oneLine(`${words.seenText(finding)} ${words.shortRemedyText(finding, out)}`)}`];
    }
    const patch = out === null ? finding.patch?.text.trimEnd().split("\n") ?? [] : [];
    return [
      name,
      ...words.findingLines(finding, out).map((line) => `    ${oneLine(line)}`),
      ...patch.map((line) => `      ${line}`),
    ];
  });
  const more = findings.length > shown.byName
    ? [`  and ${findings.length - shown.byName} more, which -o json and --out list`]
    : [];
  return [`${title}. ${meaning}`, ...lines, ...more].join("\n");
}
