/** The survey's report for a terminal. */
import { assumptionLines } from "../../report/assumptions.ts";
import { oneLine, tableText } from "../../report/text.ts";
import type { SurveyReport } from "../survey.ts";
import * as words from "./sentences.ts";
import { impactTable, nodeTable, outageTable, type TitledTable } from "./tables.ts";

/** A terminal gets this many rows of a table, items of a list, findings of one cause in full, and findings by name. */
const shown = { rows: 12, nodes: 25, items: 30, inFull: 3, byName: 20 };

/** @param out the directory of the findings' files. Without one, the text holds the patches themselves. */
export function surveyText(report: SurveyReport, out: string | null): string {
  const touched = new Set(report.findings.map(({ object }) => object));
  const paragraph = (lines: readonly string[]) => lines.map(oneLine).join("\n");
  const hasRequests = !report.isRunning && report.coverage.services.length > 0;
  return [
    paragraph([
      `${words.outcomeOf(report)}: ${words.verdictOf(report)} ${words.scopeOf(report)}`,
      words.headOf(report),
      ...words.incompleteLines(report),
    ]),
    ...words.groupsOf(report, "error").map((group) => groupText(group, out)),
    titledText(nodeTable(report, { rowsMax: shown.nodes })),
    ...words.groupsOf(report, "warning").map((group) => groupText(group, out)),
    titledText((hasRequests ? outageTable : impactTable)(report, shown.rows)),
    ...words.caveatsOf(report).map(({ title, items }) =>
      paragraph([`${title}:`, ...words.firstOf(items, shown.items).map((each) => `- ${each}`)])
    ),
    paragraph(assumptionLines(report.assumptions, { touched })),
    paragraph([words.scopeOf(report), words.conclusionOf(report)]),
  ].filter((part) => part !== "").join("\n\n");
}

function titledText(titled: TitledTable | undefined): string {
  if (titled === undefined) return "";
  const { title, summary, table, footnotes } = titled;
  return [`${title}: ${summary}`, ...table.length > 1 ? [tableText(table)] : [], ...footnotes].join("\n");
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
  const more = findings.length > shown.byName ? [`  ${words.moreText(findings.length - shown.byName)}`] : [];
  return [`${title}. ${meaning}`, ...lines, ...more].join("\n");
}
