/** The survey's report as a page. Its size is bounded, because report.json has everything. */
import { assumptionsHtml } from "../../report/assumptions.ts";
import { escapeHtml, htmlPage, htmlTable } from "../../report/page.ts";
import type { Finding, SurveyReport } from "../survey.ts";
import type { Severity } from "../weakness.ts";
import { gridOf, isDown, type SurveyGridCell } from "./grid.ts";
import * as words from "./sentences.ts";
import { fewOf, footnotesOf, impactTable, nodeTable, outageTable, type TitledTable } from "./tables.ts";

const shown = { findingsOfCause: 25, openRows: 12, rows: 100, items: 100 };

const style = `<style>
body{max-width:74rem;margin-top:1.2rem;overflow-wrap:break-word}p{margin:.4rem 0}h2{margin:1.3rem 0 .4rem}
header{border-left:6px solid;padding:.6rem 1rem;background:var(--panel)}h1{margin:0;line-height:1.25}
header p{color:var(--ink);margin:.2rem 0}code{font:13px ui-monospace,monospace}
.cause{margin:0;padding:.4rem 0;border-bottom:1px solid var(--rule)}summary code{display:block;margin-left:1rem}
.cause h3{display:inline-block;min-width:19rem;margin:0;font-size:1rem}.error h3{color:var(--bad)}.warning h3{color:var(--amber)}
article{margin:.6rem 0;padding:.1rem .8rem;border-left:3px solid var(--rule)}h4{margin:0}h4 small{font-weight:400}
details{margin-top:.4rem}table{font-size:13px}table.words{width:100%;min-width:52rem}table.words td:nth-child(-n+2){white-space:nowrap}
.grid td,.grid th+th{text-align:center;border-left:1px solid var(--rule)}.grid th+th{white-space:normal}
.grid th[scope]{font:13px ui-monospace,monospace}.down{background:var(--bad);color:var(--paper);font-weight:700}
.flagged{color:var(--amber);font-weight:700}
@media(max-width:40rem){h1{font-size:1.2rem}.cause h3{display:inline}.grid th[scope]{white-space:normal;min-width:9rem}}
</style>`;

export function surveyHtml(report: SurveyReport, out: string): string {
  const verdict = `${words.outcomeOf(report)}: ${words.verdictOf(report)}`;
  const html = [
    style,
    `<header class="${report.green ? "good" : "bad"}">${element("h1", verdict)}`,
    `<p>${element("strong", words.scopeOf(report))}${words.budgetsCaveatOf(report)}</p>`,
    ...words.incompleteLines(report).map(paragraph),
    `<p>${
      element("small", `${words.headOf(report)}. A loss is a simulated disruption, such as a node's failure or drain.`)
    }</p></header>`,
    ...findingsHtml(report, "error", out),
    ...tableHtml(nodeTable(report, { rowsMax: shown.rows, listsAll: true })),
    ...gridHtml(report),
    ...findingsHtml(report, "warning", out),
    ...tableHtml(impactTable(report, shown.rows)),
    ...tableHtml(outageTable(report, shown.rows)),
    ...words.caveatsOf(report).flatMap(({ title, items }) => [
      element("h2", title),
      `<ul>${words.firstOf(items, shown.items).map((each) => element("li", each)).join("")}</ul>`,
    ]),
    ...assumptionsHtml(report.assumptions.slice(0, shown.rows)),
    ...footnotesOf(report.assumptions.length - shown.rows).map(paragraph),
  ];
  return htmlPage(`Survey. ${verdict}`, html.join("\n"));
}

function element(tag: string, text: string): string {
  return `<${tag}>${escapeHtml(text)}</${tag}>`;
}

function paragraph(text: string): string {
  return element("p", text);
}

/** Each of several causes is folded to two lines, so that the first screen has them all. */
function findingsHtml(report: SurveyReport, severity: Severity, out: string): string[] {
  const groups = words.groupsOf(report, severity);
  if (groups.length === 0) return [];
  return [
    element("h2", severity === "error" ? "Errors" : "Warnings"),
    ...groups.flatMap(({ title, meaning, findings }) => [
      `<details class="cause ${severity}"${groups.length === 1 && findings.length <= 2 ? " open" : ""}>`,
      `<summary>${element("h3", title)} ${escapeHtml(meaning)} ${
        element("code", fewOf(findings.map(({ object }) => object), 2))
      }</summary>`,
      ...findings.slice(0, shown.findingsOfCause).flatMap((each) => findingHtml(each, out)),
      ...footnotesOf(findings.length - shown.findingsOfCause).map(paragraph),
      "</details>",
    ]),
  ];
}

function findingHtml(finding: Finding, out: string): string[] {
  const { object, patch } = finding;
  return [
    `<article><h4>${element("code", object)} ${element("small", words.sourceText(finding))}</h4>`,
    ...words.findingLines(finding, out).map(paragraph),
    ...patch === null ? [] : [`<details><summary>The patch</summary>${element("pre", patch.text)}</details>`],
    "</article>",
  ];
}

/** Renders the first rows, and folds the others. */
function folded<Row>(rows: readonly Row[], render: (rows: readonly Row[]) => string): string[] {
  const rest = rows.slice(shown.openRows);
  return [
    ...rows.length > 0 ? [render(rows.slice(0, shown.openRows))] : [],
    ...rest.length > 0 ? [`<details><summary>The next ${rest.length}</summary>${render(rest)}</details>`] : [],
  ];
}

function tableHtml(titled: TitledTable | undefined): string[] {
  if (titled === undefined) return [];
  const { title, summary, table: [head = [], ...rows], footnotes } = titled;
  return [
    element("h2", title),
    paragraph(summary),
    ...folded(rows, (some) => htmlTable([head, ...some], "words")),
    ...footnotes.map(paragraph),
  ];
}

function gridHtml(report: SurveyReport): string[] {
  const { columns, rows } = gridOf(report);
  if (columns.length === 0 || rows.length === 0) return [];
  const head = `<tr>${["workload", ...columns].map((each) => element("th", each)).join("")}</tr>`;
  const lines = rows.slice(0, shown.rows).map(({ workload, cells }) =>
    `<tr><th scope="row">${escapeHtml(workload)}</th>${cells.map(cellHtml).join("")}</tr>`
  );
  return [
    element("h2", "Workloads and losses"),
    paragraph(
      "1/3 means that one of three pods was ready at the worst moment, ! marks a finding, and - means that the loss took no pod or was not tried on the workload. " +
        "An excused outage is expected, as when a DaemonSet's pod ends with its node.",
    ),
    ...folded(lines, (some) => `<div class="wide"><table class="grid">${head}${some.join("")}</table></div>`),
    ...footnotesOf(rows.length - shown.rows).map(paragraph),
  ];
}

function cellHtml({ worst, isBlocked, hasFinding }: SurveyGridCell): string {
  const parts = [
    hasFinding && "!",
    isDown(worst) && "down",
    worst?.isExcused && "excused",
    isBlocked && "blocked",
    worst && `${worst.lowest}/${worst.before}`,
  ];
  const look = isDown(worst) ? ' class="down"' : isBlocked || hasFinding ? ' class="flagged"' : "";
  const title = worst === undefined ? "" : ` title="${escapeHtml(worst.loss)}"`;
  return `<td${look}${title}>${parts.filter(Boolean).join(" ") || "-"}</td>`;
}
