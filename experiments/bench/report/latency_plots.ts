/** The pictures of a report on latency: the percentiles, the path, and the curve. */
import { quantile } from "../../report/statistics.ts";
import { counted } from "../../report/text.ts";
import { isCurve, type Point, pointsOf, seriesOf, sloMsOf } from "./latency_answer.ts";
import { pathParts } from "./latency_types.ts";
import type { BarChart } from "./svg_bars.ts";
import type { FilePlot } from "./svg_plot.ts";
import { durationText } from "./tables.ts";
import type { BenchReport, BenchSummary } from "./types.ts";

/** The file of this plot has a released name. */
export const tailPlotId = "time-from-creation-to-binding";
const tailPointsPerDecade = 40;

/** Each tenth of the remaining pods gets the same width, as in HdrHistogram's plots. */
export function tailPlot(samples: readonly { readonly name: string; readonly values: Float64Array }[]): FilePlot {
  const series = samples.map(({ name, values }) => {
    const sorted = values.toSorted();
    const length = 1 + Math.ceil(tailPointsPerDecade * Math.log10(Math.max(1, sorted.length)));
    const decades = Array.from({ length }, (_, i) => i / tailPointsPerDecade);
    return { name, points: decades.map((x) => [x, quantile(sorted, 100 - 100 / 10 ** x)] as const) };
  });
  return {
    id: tailPlotId,
    title: "Time from creation to binding, by percentile",
    series,
    x: { label: "percentile of the pods", unit: "", scale: "tail" },
    y: { label: "time from creation to binding", unit: "ms", scale: "log" },
  };
}

/** Returns no chart if no scheduler has a path. */
export function pathCharts(summaries: readonly BenchSummary[]): BarChart[] {
  const bars = summaries.flatMap(({ scheduler, pathMs }) =>
    pathMs ? { name: scheduler, values: pathParts.map((part) => pathMs[part].mean) } : []
  );
  const chart = { id: "path", title: "A pod's path, as means", parts: pathParts, bars, valueText: durationText };
  return bars.length === 0 ? [] : [chart];
}

/** Returns the latency by rate, or by nodes if the rate is fixed. A point that fell behind is drawn too, since it shows the limit. */
export function latencyCurves(report: BenchReport): FilePlot[] {
  if (!isCurve(report)) return [];
  const points = pointsOf(report).filter(({ hasFailed, summary }) => !hasFailed && summary?.latencyMs);
  const byRate = (report.options.rates ?? report.options.slo) !== undefined;
  const hasSizes = byRate && new Set(points.map(({ nodes }) => nodes)).size > 1;
  const all = byRate ? seriesOf(points) : [...Map.groupBy(points, ({ scheduler }) => scheduler).values()];
  const xOf = ({ rate, nodes }: Point) => byRate ? rate ?? NaN : nodes;
  const xs = points.map(xOf);
  const sloMs = sloMsOf(report);
  const limit = sloMs === undefined ? [] : [{
    name: "the limit",
    points: [Math.min(...xs), Math.max(...xs)].map((x) => [x, sloMs] as const),
  }];
  return points.length === 0 ? [] : (["p99", "p50"] as const).map((at) => ({
    id: `latency-${at}`,
    title: `The ${at} of the time from creation to binding, by ${byRate ? "rate" : "number of nodes"}`,
    shape: "lines",
    x: byRate ? { label: "pods offered", unit: "/s" } : { label: "nodes", unit: "", scale: "log" },
    y: { label: at, unit: "ms", scale: "log" },
    series: [
      ...all.map((series) => ({
        name: `${series[0]?.scheduler}${hasSizes ? `, ${counted(series[0]?.nodes ?? 0, "node")}` : ""}`,
        points: series.map((point) => [xOf(point), point.summary?.latencyMs?.[at] ?? NaN] as const),
      })),
      ...at === "p99" ? limit : [],
    ],
  }));
}
