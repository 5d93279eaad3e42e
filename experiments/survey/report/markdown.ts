/** A summary for a pull request or a CI job. */
import type { SurveyReport } from "../survey.ts";
import * as words from "./sentences.ts";

/** A comment on GitHub holds 65,536 characters. */
const findingsMax = 80;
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
  const list = (title: string, items: readonly string[]) =>
    items.length === 0 ? [] : [
      `### ${title}`,
      [...items.slice(0, itemsMax), ...items.length > itemsMax ? [`and ${items.length - itemsMax} more`] : []]
        .map((each) => `- ${escape(each)}`).join("\n"),
    ];
  const groups = words.groupsOf(report);
  const rowsMax = Math.ceil(findingsMax / Math.max(1, groups.length));
  const tables = groups.flatMap(({ title, meaning, findings }) => {
    const rows = findings.slice(0, rowsMax).map((each) =>
      [
        each.object,
        words.sourceText(each),
        `${each.explanation} ${words.seenText(each)}`,
        `${each.remedy} ${words.patchText(each, out)}`,
      ]
        .map((cell) => escape(cell.trim())).join(" | ")
    );
    return [
      `### ${title} (${findings.length})`,
      meaning,
      ["object | source | what happened | remedy", "--- | --- | --- | ---", ...rows].map((row) => `| ${row} |`).join(
        "\n",
      ),
      ...findings.length > rowsMax ? [`The report lists ${findings.length - rowsMax} more.`] : [],
    ];
  });
  return [
    `## Survey of ${escape(words.inputText(report))}: ${report.green ? "passed" : "failed"}`,
    `${words.conclusionOf(report)} ${words.coveredText(report)}`,
    ...tables,
    ...list("Accepted", words.acceptedLines(report)),
    ...list("Not covered", report.coverage.notCovered),
  ].join("\n\n") + "\n";
}
