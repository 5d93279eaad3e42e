import { escapeHtml, htmlPage, htmlTable } from "../../engine/common/page.ts";
import { htmlPlot } from "../../engine/common/plot.ts";
import { shownGroups } from "../limits.ts";
import { capacityHtml } from "./capacity_html.ts";
import { conclusionsOf } from "./conclusion.ts";
import { groupTables, jobTable } from "./job_tables.ts";
import { withLabels } from "./labels.ts";
import { curveTable, curveTitle } from "./load_curve.ts";
import { otherNotes, readingHtml, replayLoadText, workText } from "./reading.ts";
import type { ReportPlot } from "./plots.ts";
import { withoutUnrequested } from "./requested.ts";
import { svgPlot } from "./svg_plot.ts";
import * as tables from "./tables.ts";
import type { BenchReport, BenchSummary } from "./types.ts";

/** Long names of schedulers and users wrap, so that they push no column out of view. */
const style = `<style>
table.numbers th,table.numbers td:first-child{white-space:normal;overflow-wrap:anywhere;min-width:3rem;max-width:18rem}
p,li,h2{overflow-wrap:anywhere}.warning{border-left:4px solid var(--amber);background:var(--panel);padding:.5rem .8rem}
.plots{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(26rem,100%),1fr));gap:0 1rem}
.plots>div{min-width:0}figure{margin-bottom:0}.plots svg{display:block;width:100%;height:auto;max-width:32rem}
</style>`;

function paragraph(words: string, kind = ""): string {
  return `<p class="${kind}">${escapeHtml(words)}</p>`;
}

/** Each link holds its file, so that a page that is passed on alone still has it. */
function plotsHtml(plots: readonly ReportPlot[]): string {
  const cells = plots.map((plot) => {
    const svg = svgPlot(plot);
    const figure = plot.isStacked
      ? `<figure><figcaption>${escapeHtml(plot.title)}</figcaption>${svg}</figure>`
      : htmlPlot(plot);
    const link = `<a download="${plot.file}" href="data:image/svg+xml,${
      encodeURIComponent(svg)
    }">Save as ${plot.file}</a>`;
    return `<div>${figure}<small>${link}</small></div>`;
  });
  return cells.join("\n");
}

/** Each table has one mean. Those of waits are open. */
function groupsHtml(summaries: readonly BenchSummary[]): string[] {
  return (["waitMs", "completionMs", "boundedSlowdown"] as const).flatMap((key) =>
    groupTables(summaries, [key], 10 * shownGroups).map(({ title, table }) =>
      `<details${key === "waitMs" ? " open" : ""}><summary><b>${escapeHtml(title)}</b></summary>${
        htmlTable(table)
      }</details>`
    )
  );
}

function workloadHtml(report: BenchReport, workload: string, plots: readonly ReportPlot[]): string[] {
  const summaries = report.summaries.filter((each) => each.workload === workload);
  const comparisons = report.comparisons.filter((each) => each.workload === workload);
  const jobs = jobTable(summaries);
  const slowPods = tables.slowPodTable(summaries);
  const shares = plots.filter(({ isStacked }) => isStacked);
  const pooling = "Distributions are of all runs of a scheduler, and the other plots show the mean of its runs.";
  return [
    `<h2>${escapeHtml(tables.workloadTitle(report, workload))}</h2>`,
    ...replayLoadText(report, workload).map((words) => paragraph(words)),
    ...jobs === null ? [] : [htmlTable(jobs), "<h3>Pods and nodes</h3>"],
    htmlTable(tables.figureTable(report, summaries)),
    ...slowPods === null ? [] : ["<h3>Slow pods</h3>", htmlTable(slowPods, "words")],
    ...comparisons.length > 0
      ? ["<h3>Differences</h3>", htmlTable(tables.comparisonTable(report, comparisons), "words")]
      : [],
    "<h3>Plots</h3>",
    ...summaries.some(({ runs }) => runs > 1) ? [paragraph(pooling)] : [],
    plotsHtml(plots.filter(({ isStacked }) => !isStacked)),
    ...shares.length > 0 ? [`<h3>Users</h3><div class="plots">${plotsHtml(shares)}</div>`] : [],
    ...groupsHtml(summaries),
  ];
}

export function benchHtml(result: BenchReport, plots: readonly ReportPlot[]): string {
  if (result.capacity.length > 0) return capacityHtml(result);
  const report = withoutUnrequested(withLabels(result));
  const plotsFor = (workload: string | null) => plots.filter((each) => each.workload === workload);
  const workloads = [...new Set(report.summaries.map(({ workload }) => workload))];
  const curve = curveTable(report);
  const { options, schedulers } = report;
  return htmlPage(
    "Scheduling benchmark",
    [
      style,
      "<h1>Scheduling benchmark</h1>",
      ...report.warnings.map((words) => paragraph(`Warning: ${words}`, "warning")),
      ...conclusionsOf(report).map(({ title, sentences }) =>
        `<h2>${escapeHtml(title)}</h2><ul>${sentences.map((each) => `<li>${escapeHtml(each)}</li>`).join("")}</ul>`
      ),
      ...tables.findingsOf(report).map((words) => paragraph(words, words.startsWith("FAILED") ? "bad" : "")),
      ...report.tables.flatMap(workText).map((words) => paragraph(words)),
      ...report.clock === "live" ? [] : [paragraph(tables.virtualNote)],
      ...curve === null ? [] : [`<h2>${curveTitle}</h2>`, htmlTable(curve), plotsHtml(plotsFor(null))],
      ...workloads.flatMap((workload) => workloadHtml(report, workload, plotsFor(workload))),
      ...[...otherNotes(report), ...tables.assumptionNotes(report)].map((note) => paragraph(note)),
      ...report.tables.length > 0 ? ["<h2>How the input was read</h2>", ...report.tables.map(readingHtml)] : [],
      "<h2>What was run</h2>",
      paragraph(tables.provenanceText(report)),
      `<pre>${escapeHtml(JSON.stringify({ options, schedulers }, null, 2))}</pre>`,
    ].join("\n"),
  );
}
