/** A summary for a pull request or a CI job. */
import type { Table } from "../../report/text.ts";
import type { SurveyReport } from "../survey.ts";
import * as words from "./sentences.ts";
import { nodeTable } from "./tables.ts";

/** A comment on GitHub holds 65,536 characters. */
const findingsMax = 50;
const itemsMax = 30;

/** Keeps the input's text from becoming markup, a table's cell, a link or a mention. */
function escape(text: string): string {
  return text.replace(/\s+/g, " ").replace(/[\\`*_[\]|~#$]/g, "\\$&").replace(
    /[<>&]/g,
    (mark) => `&#${mark.charCodeAt(0)};`,
  )
    .replace(/@|:(?=\/\/)|(?<=www)\./g, "$&&#8203;");
}

export function surveyMarkdown(report: SurveyReport, out: string): string {
  const errors = words.groupsOf(report, "error");
  const warnings = words.groupsOf(report, "warning");
  const rowsMax = Math.ceil(findingsMax / Math.max(1, errors.length + warnings.length));
  const nodes = nodeTable(report, { rowsMax: itemsMax });
  return [
    `## Survey of ${escape(words.inputText(report))}: ${words.outcomeOf(report).toLowerCase()}`,
    `${words.conclusionOf(report)} ${escape(words.scopeOf(report))}`,
    ...words.incompleteLines(report).map(escape),
    ...errors.flatMap((group) => groupBlocks(group, rowsMax, out)),
    ...nodes === undefined
      ? []
      : [`### ${nodes.title}`, nodes.summary, ...tableBlocks(nodes.table), ...nodes.footnotes],
    ...warnings.flatMap((group) => groupBlocks(group, rowsMax, out)),
    ...words.caveatsOf(report).flatMap(({ title, items }) => [
      `### ${title}`,
      words.firstOf(items, itemsMax).map((each) => `- ${escape(each)}`).join("\n"),
    ]),
  ].join("\n\n") + "\n";
}

function groupBlocks({ title, meaning, findings }: words.FindingGroup, rowsMax: number, out: string): string[] {
  const rows = findings.slice(0, rowsMax).map((each) => [
    each.object,
    words.sourceText(each),
    `${each.explanation} ${words.seenText(each)}`,
    `${each.remedy} ${words.patchText(each, out)}`,
  ]);
  return [
    `### ${title} (${findings.length})`,
    meaning,
    ...tableBlocks([["object", "source", "what happened", "remedy"], ...rows]),
    ...findings.length > rowsMax ? [words.moreText(findings.length - rowsMax)] : [],
  ];
}

function tableBlocks([head = [], ...rows]: Table): string[] {
  const line = (cells: readonly string[]) => `| ${cells.map((cell) => escape(cell.trim())).join(" | ")} |`;
  return rows.length === 0 ? [] : [[head, head.map(() => "---"), ...rows].map(line).join("\n")];
}
