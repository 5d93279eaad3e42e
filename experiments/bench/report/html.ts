import { escapeHtml, htmlPage, htmlTable } from "../../engine/common/page.ts";
import type { FinishedRun } from "../analysis/run_result.ts";
import { shownGroups } from "../limits.ts";
import { capacityHtml } from "./capacity_html.ts";
import { groupTables, jobTable } from "./job_tables.ts";
import { labelOf, withLabels } from "./labels.ts";
import { otherNotes, readingHtml } from "./reading.ts";
import { plotsOf } from "./plots.ts";
import * as tables from "./tables.ts";
import type { BenchReport } from "./types.ts";

export function benchHtml(result: BenchReport, runs: readonly FinishedRun[]): string {
  if (result.capacity.length > 0) return capacityHtml(result);
  const report = withLabels(result);
  const finished = runs.map((run) => ({
    ...run,
    result: { ...run.result, scheduler: labelOf(result, run.result.scheduler) },
  }));
  const paragraph = (words: string, kind = "") => `<p class="${kind}">${escapeHtml(words)}</p>`;
  const isLive = report.clock === "live";
  const sections = [...Map.groupBy(report.summaries, ({ workload }) => workload)].flatMap(([workload, summaries]) => {
    const comparisons = report.comparisons.filter((each) => each.workload === workload);
    const firstRuns = summaries.flatMap(({ scheduler }) =>
      finished.find(({ result }) =>
        result.workload === workload && result.scheduler === scheduler && result.pods > 0
      ) ?? []
    );
    const jobs = jobTable(summaries);
    const groups = groupTables(summaries, ["waitMs", "completionMs", "boundedSlowdown"], 10 * shownGroups)
      .flatMap(({ title, table }) => [`<h3>${escapeHtml(title)}</h3>`, htmlTable(table)]);
    const slowPods = tables.slowPodTable(summaries);
    return [
      `<h2>${escapeHtml(tables.workloadTitle(report, workload))}</h2>`,
      ...jobs === null ? [] : [htmlTable(jobs), ...groups, "<h3>Pods and nodes</h3>"],
      htmlTable(tables.figureTable(report, summaries)),
      ...slowPods === null ? [] : ["<h3>Slow pods</h3>", htmlTable(slowPods, "words")],
      ...comparisons.length > 0
        ? ["<h3>Differences</h3>", htmlTable(tables.comparisonTable(report, comparisons), "words")]
        : [],
      "<h3>The first run of each</h3>",
      ...plotsOf(firstRuns, { isLive, isInflated: report.options.inflate !== undefined }),
    ];
  });
  const { options, schedulers } = report;
  return htmlPage(
    "Scheduling benchmark",
    [
      ...isLive ? [] : [paragraph(tables.virtualNote)],
      "<h1>Scheduling benchmark</h1>",
      ...tables.findingsOf(report).map((words) => paragraph(words, words.startsWith("FAILED") ? "bad" : "")),
      ...sections,
      ...[...otherNotes(report), ...tables.assumptionNotes(report)].map((note) => paragraph(note)),
      ...report.tables.length > 0 ? ["<h2>How the input was read</h2>", ...report.tables.map(readingHtml)] : [],
      "<h2>What was run</h2>",
      paragraph(tables.provenanceText(report)),
      `<pre>${escapeHtml(JSON.stringify({ options, schedulers }, null, 2))}</pre>`,
    ].join("\n"),
  );
}
