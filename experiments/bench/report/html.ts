import { escapeHtml, htmlPage, htmlTable } from "../../report/page.ts";
import { htmlPlot } from "../../report/plot.ts";
import { shownGroups } from "../limits.ts";
import { conclusionsOf } from "./conclusion.ts";
import { groupTables, jobTable } from "./job_tables.ts";
import { withLabels } from "./labels.ts";
import { isAboutLatency, isCurve, latencySentences, pointsOf, sharedPointsOf, sloMsOf } from "./latency_answer.ts";
import { tailPlotId } from "./latency_plots.ts";
import { pathTable, pointTable } from "./latency_tables.ts";
import { curveTable, curveTitle } from "./load_curve.ts";
import { type ReportPlot, svgOf } from "./plots.ts";
import { otherNotes, readingHtml, replayLoadText, workText } from "./reading.ts";
import { withoutUnrequested } from "./requested.ts";
import * as tables from "./tables.ts";
import type { BenchReport, BenchSummary } from "./types.ts";

/** Long names of schedulers and users wrap, so that they push no column out of view. */
const style = `<style>
table.numbers th,table.numbers td:first-child{white-space:normal;overflow-wrap:anywhere;min-width:3rem;max-width:18rem}
p,li,h2{overflow-wrap:anywhere}.warning{border-left:4px solid var(--amber);background:var(--panel);padding:.5rem .8rem}
.plots{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(26rem,100%),1fr));gap:0 1rem}
.plots>div{min-width:0}figure{margin-bottom:0}.plots svg{display:block;width:100%;height:auto;max-width:32rem}
.plots small{display:block}h1.answer{font-size:1.2rem;line-height:1.35}.plots .bars svg{background:#fff;max-width:none}td:first-child{white-space:pre-wrap!important}
</style>`;

function paragraph(words: string, kind = ""): string {
  return `<p class="${kind}">${escapeHtml(words)}</p>`;
}

/** Each link holds its file, so that a page that is passed on alone still has it. */
function plotsHtml(plots: readonly ReportPlot[]): string {
  const cells = plots.map((plot) => {
    const svg = svgOf(plot);
    const figure = "bars" in plot || plot.isStacked
      ? `<figure><figcaption>${escapeHtml(plot.title)}</figcaption>${svg}</figure>`
      : htmlPlot(plot);
    const link = `<a download="${plot.file}" href="data:image/svg+xml,${
      encodeURIComponent(svg)
    }">Save as ${plot.file}</a>`;
    return `<div${"bars" in plot ? ' class="bars"' : ""}>${figure}<small>${link}</small></div>`;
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

function isShare(plot: ReportPlot): boolean {
  return "isStacked" in plot && plot.isStacked === true;
}

function workloadHtml(report: BenchReport, workload: string, plots: readonly ReportPlot[]): string[] {
  const summaries = report.summaries.filter((each) => each.workload === workload);
  const comparisons = report.comparisons.filter((each) => each.workload === workload);
  const jobs = jobTable(summaries);
  const slowPods = tables.slowPodTable(summaries);
  const path = pathTable(summaries);
  const shares = plots.filter(isShare);
  const pooling = "Distributions are of all runs of a scheduler, and the other plots show the mean of its runs.";
  return [
    `<h2>${escapeHtml(tables.workloadTitle(report, workload))}</h2>`,
    ...replayLoadText(report, workload).map((words) => paragraph(words)),
    ...jobs === null ? [] : [htmlTable(jobs), "<h3>Pods and nodes</h3>"],
    htmlTable(tables.figureTable(report, summaries)),
    ...path === null ? [] : ["<h3>A pod's path</h3>", htmlTable(path)],
    ...slowPods === null ? [] : ["<h3>Slow pods</h3>", htmlTable(slowPods, "words")],
    ...comparisons.length > 0
      ? ["<h3>Differences</h3>", htmlTable(tables.comparisonTable(report, comparisons), "words")]
      : [],
    "<h3>Plots</h3>",
    ...summaries.some(({ runs }) => runs > 1) ? [paragraph(pooling)] : [],
    plotsHtml(plots.filter((plot) => !isShare(plot))),
    ...shares.length > 0 ? [`<h3>Users</h3><div class="plots">${plotsHtml(shares)}</div>`] : [],
    ...groupsHtml(summaries),
  ];
}

function warningsHtml({ warnings }: BenchReport): string[] {
  return warnings.map((words) => paragraph(`Warning: ${words}`, "warning"));
}

function findingsHtml(report: BenchReport): string[] {
  return [
    ...tables.skippedTextsOf(report).map((words) => paragraph(words)),
    ...tables.failureTextsOf(report).map((words) => paragraph(words, "bad")),
  ];
}

function listHtml(sentences: readonly string[]): string {
  return `<ul>${sentences.map((each) => `<li>${escapeHtml(each)}</li>`).join("")}</ul>`;
}

/** The page opens with the answer, the curve if there is one, and the percentiles and the path of one workload. */
function latencyHtml(report: BenchReport, plots: readonly ReportPlot[]): string[] {
  const [answer = "Scheduling benchmark", ...others] = latencySentences(report);
  const points = pointsOf(report);
  const workloads = [...new Set(points.flatMap(({ summary }) => summary?.workload ?? []))];
  const shown = isCurve(report) ? sharedPointsOf(points)[0]?.workload ?? workloads[0] : workloads[0];
  const opening = [tailPlotId, "path"].flatMap((id) =>
    plots.filter((plot) => plot.id === id && plot.workload === shown)
  );
  const curves = plots.filter(({ workload }) => workload === null);
  const sectionOf = (workload: string) =>
    workloadHtml(report, workload, plots.filter((plot) => plot.workload === workload && !opening.includes(plot)));
  return [
    `<h1 class="answer">${escapeHtml(answer)}</h1>`,
    ...warningsHtml(report),
    `<div class="plots">${plotsHtml(curves.length > 0 ? curves : opening)}</div>`,
    ...curves.length > 0 || workloads.length < 2
      ? []
      : [`<small>These plots are of ${escapeHtml(shown ?? "")}.</small>`],
    listHtml(others),
    ...findingsHtml(report),
    ...curves.length === 0 ? [] : [
      `<h2>${escapeHtml(shown ?? "")}</h2><div class="plots">${plotsHtml(opening)}</div>`,
      "<h2>All points</h2>",
      htmlTable(pointTable(points, sloMsOf(report))),
    ],
    ...workloads.flatMap((workload) =>
      isCurve(report)
        ? [`<details><summary>${escapeHtml(workload)}</summary>`, ...sectionOf(workload).slice(1), "</details>"]
        : sectionOf(workload)
    ),
  ];
}

function placementHtml(report: BenchReport, plots: readonly ReportPlot[]): string[] {
  const plotsFor = (workload: string | null) => plots.filter((each) => each.workload === workload);
  const workloads = [...new Set(report.summaries.map(({ workload }) => workload))];
  const curve = curveTable(report);
  return [
    "<h1>Scheduling benchmark</h1>",
    ...warningsHtml(report),
    ...conclusionsOf(report).map(({ title, sentences }) => `<h2>${escapeHtml(title)}</h2>${listHtml(sentences)}`),
    ...findingsHtml(report),
    ...report.tables.flatMap(workText).map((words) => paragraph(words)),
    ...report.clock === "live" ? [] : [paragraph(tables.virtualNote)],
    ...curve === null ? [] : [`<h2>${curveTitle}</h2>`, htmlTable(curve), plotsHtml(plotsFor(null))],
    ...workloads.flatMap((workload) => workloadHtml(report, workload, plotsFor(workload))),
  ];
}

export function benchHtml(result: BenchReport, plots: readonly ReportPlot[]): string {
  const report = withoutUnrequested(withLabels(result));
  const { options, schedulers } = report;
  return htmlPage(
    "Scheduling benchmark",
    [
      style,
      ...isAboutLatency(report) ? latencyHtml(report, plots) : placementHtml(report, plots),
      ...[...otherNotes(report), ...tables.assumptionNotes(report)].map((note) => paragraph(note)),
      ...report.tables.length > 0 ? ["<h2>How the input was read</h2>", ...report.tables.map(readingHtml)] : [],
      "<h2>What was run</h2>",
      paragraph(tables.provenanceText(report)),
      `<pre>${escapeHtml(JSON.stringify({ options, schedulers }, null, 2))}</pre>`,
    ].join("\n"),
  );
}
