import { escapeHtml, htmlPage, htmlTable } from "../../engine/common/page.ts";
import { htmlPlot } from "../../engine/common/plot.ts";
import { quantile } from "../../engine/common/statistics.ts";
import type { FinishedRun } from "../analysis/run_result.ts";
import { capacityHtml } from "./capacity_html.ts";
import { labelOf, withLabels } from "./labels.ts";
import { otherNotes, readingHtml } from "./reading.ts";
import * as tables from "./tables.ts";
import { type BenchReport, type Gauge, gaugeNames } from "./types.ts";

const timeUnits = [["days", 86_400_000], ["h", 3_600_000], ["min", 60_000], ["s", 1_000], ["ms", 1]] as const;

function timeUnitFor(longestMs: number): readonly [name: string, ms: number] {
  return timeUnits.find(([, ms]) => longestMs >= 3 * ms) ?? ["ms", 1];
}

/** Plots one gauge over time, with a line for each of the runs. */
function gaugePlot(title: string, gauge: Gauge, runs: readonly FinishedRun[]): string {
  const [unit, unitMs] = timeUnitFor(Math.max(...runs.map(({ result }) => result.durationMs)));
  const column = 1 + gaugeNames.indexOf(gauge);
  const isShare = /^(allocated|stranded)/.test(gauge);
  const series = runs.map(({ result, points }) => ({
    name: result.scheduler,
    points: points.map((row) => [(row[0] ?? 0) / unitMs, (row[column] ?? 0) * (isShare ? 100 : 1)] as const),
  }));
  return htmlPlot({
    title,
    series,
    x: { label: "time", unit },
    y: { label: isShare ? "share" : "number", unit: isShare ? "%" : "" },
  });
}

function waitPlot(title: string, runs: readonly FinishedRun[]): string {
  const sorted = runs.map(({ waitsMs }) => waitsMs.toSorted());
  const [unit, unitMs] = timeUnitFor(Math.max(...sorted.map((each) => each.at(-1) ?? 0)));
  const series = runs.map(({ result }, i) => ({
    name: result.scheduler,
    points: Array.from({ length: 201 }, (_, half) => [half / 2, quantile(sorted[i] ?? [], half / 2) / unitMs] as const),
  }));
  return htmlPlot({ title, series, x: { label: "percentile", unit: "%" }, y: { label: "time", unit } });
}

function plotsOf(runs: readonly FinishedRun[], isLive: boolean): string[] {
  const [words, resource] = runs.some(({ result }) => result.hasGpus)
    ? ["GPUs", "gpu"] as const
    : ["CPU", "cpu"] as const;
  const waits = waitPlot(`${isLive ? "Time from creation to binding" : "Wait"}, by percentile of the pods`, runs);
  return [
    ...isLive ? [waits] : [],
    gaugePlot("Nodes in use", "nodes_in_use", runs),
    gaugePlot(`${words} allocated`, `allocated_${resource}`, runs),
    gaugePlot(`${words} stranded`, `stranded_${resource}`, runs),
    gaugePlot("Pods that wait", "pending", runs),
    ...isLive ? [] : [waits],
  ];
}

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
    const slowPods = tables.slowPodTable(summaries);
    return [
      `<h2>${escapeHtml(tables.workloadTitle(report, workload))}</h2>`,
      htmlTable(tables.figureTable(summaries, isLive)),
      ...slowPods === null ? [] : ["<h3>Slow pods</h3>", htmlTable(slowPods, "words")],
      ...comparisons.length > 0
        ? ["<h3>Differences</h3>", htmlTable(tables.comparisonTable(comparisons), "words")]
        : [],
      "<h3>The first run of each</h3>",
      ...plotsOf(firstRuns, isLive),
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
