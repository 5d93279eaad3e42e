/** The plots of a benchmark. Distributions pool each scheduler's runs, and plots over time show their mean. */
import type { Axis } from "../../report/plot.ts";
import { mean, quantile } from "../../report/statistics.ts";
import type { FinishedBenchRun } from "../analysis/run_result.ts";
import { plotPoints } from "../limits.ts";
import type { JobTimes } from "./job_types.ts";
import { labelOf, withLabels } from "./labels.ts";
import { latencyCurves, pathCharts, tailPlot } from "./latency_plots.ts";
import { curvePlots } from "./load_curve.ts";
import { mainResourceOf } from "./requested.ts";
import { type BarChart, svgBars } from "./svg_bars.ts";
import { type FilePlot, svgPlot } from "./svg_plot.ts";
import { timeUnitFor } from "./tables.ts";
import { type BenchReport, type Gauge, gaugeNames } from "./types.ts";
import { sharePlots } from "./user_shares.ts";

export type ReportPlot = (FilePlot | BarChart) & {
  readonly file: string;
  /** It is null for a plot across workloads. */
  readonly workload: string | null;
};

export function svgOf(plot: ReportPlot): string {
  return "bars" in plot ? svgBars(plot) : svgPlot(plot);
}

export const plotFileName = /^plot-[\w-]+\.svg$/;

type RunsByScheduler = ReadonlyMap<string, readonly FinishedBenchRun[]>;

/** The x axis of the gauges, and how a row of the timeline is placed on it. */
interface Abscissa {
  readonly axis: Axis;
  readonly of: (row: Float64Array) => number;
}

function valueIn(row: Float64Array, gauge: Gauge): number {
  return row[1 + gaugeNames.indexOf(gauge)] ?? 0;
}

function timeAbscissa(runs: readonly FinishedBenchRun[]): Abscissa {
  const [unit, unitMs] = timeUnitFor(Math.max(...runs.map(({ result }) => result.durationMs)));
  return { axis: { label: "time", unit }, of: (row) => (row[0] ?? 0) / unitMs };
}

/** The times of an inflated workload are made up, so its plots follow the demand, as those of Weng et al. do. */
function demandAbscissa(runs: readonly FinishedBenchRun[]): Abscissa {
  const hasGpus = runs.some(({ result }) => result.usage.arrived_gpu.end > 0);
  return {
    axis: { label: `arrived demand, as a share of the cluster's ${hasGpus ? "GPUs" : "CPU"}`, unit: "%" },
    of: (row) => 100 * valueIn(row, hasGpus ? "arrived_gpu" : "arrived_cpu"),
  };
}

/** Returns the mean of some timelines, in each of which a value holds until the next row. */
function meanTimeline(runs: readonly FinishedBenchRun[], gauge: Gauge, { of }: Abscissa): [x: number, y: number][] {
  const xs = [...new Set(runs.flatMap(({ points }) => points.map(of)))].sort((a, b) => a - b);
  const stride = Math.ceil(xs.length / (2 * plotPoints));
  const cursors = runs.map(({ points }) => ({ points, next: 0, value: 0 }));
  const longStep = (xs.at(-1) ?? 0) / plotPoints;
  return xs.filter((x, i) => i % stride === 0 || (xs[i + 1] ?? Infinity) - x > longStep).map((x) => {
    for (const cursor of cursors) {
      for (let row; (row = cursor.points[cursor.next]) && of(row) <= x; cursor.next++) {
        cursor.value = valueIn(row, gauge);
      }
    }
    return [x, mean(cursors.map(({ value }) => value))];
  });
}

function gaugePlot(label: string, gauge: Gauge, runs: RunsByScheduler, x: Abscissa): FilePlot {
  const isShare = /^(allocated|stranded)/.test(gauge);
  const series = Array.from(runs, ([name, own]) => ({
    name,
    points: meanTimeline(own, gauge, x).map(([at, value]) => [at, value * (isShare ? 100 : 1)] as const),
  }));
  return {
    id: gauge.replaceAll("_", "-"),
    title: capitalized(label),
    series,
    x: x.axis,
    y: { label, unit: isShare ? "%" : "" },
  };
}

function capitalized(words: string): string {
  return words.charAt(0).toUpperCase() + words.slice(1);
}

interface Sample {
  readonly name: string;
  readonly values: ArrayLike<number>;
}

function percentilePlot(
  label: string,
  of: "jobs" | "pods",
  samples: readonly Sample[],
  kind: "time" | "logTime" | "ratio",
): FilePlot {
  const sorted = samples.map(({ values }) => Float64Array.from(values).sort());
  const longestMs = Math.max(...sorted.map((each) => each.at(-1) ?? 0));
  const [unit, size] = kind === "ratio" ? ["", 1] : kind === "logTime" ? ["s", 1_000] : timeUnitFor(longestMs);
  const series = samples.map(({ name }, i) => ({
    name,
    points: Array.from({ length: 201 }, (_, half) => [half / 2, quantile(sorted[i] ?? [], half / 2) / size] as const),
  }));
  const y: Axis = { label, unit, ...kind !== "time" && { scale: "log" } };
  const x = { label: `percentile of the ${of}`, unit: "%" };
  return { id: label.replaceAll(" ", "-"), title: `${capitalized(label)}, by ${x.label}`, series, x, y };
}

function jobPlots(runs: RunsByScheduler): FilePlot[] {
  const all = Array.from(runs, ([name, own]) => ({ name, own: own.flatMap(({ jobSamples }) => jobSamples() ?? []) }));
  const plot = (label: string, key: keyof JobTimes, kind: Parameters<typeof percentilePlot>[3]) => {
    const samples = all.map(({ name, own }): Sample => ({
      name,
      values: own.flatMap(({ replayed }) => Array.from(replayed[key])),
    }));
    const recorded = all[0]?.own[0]?.recorded[key] ?? [];
    if (recorded.length > 0) samples.push({ name: "as recorded", values: recorded });
    return percentilePlot(label, "jobs", samples, kind);
  };
  return [
    plot("wait", "waitMs", "time"),
    plot("completion time", "completionMs", "logTime"),
    plot("bounded slowdown", "boundedSlowdown", "ratio"),
    ...sharePlots(new Map(Array.from(runs, ([name, own]) => [name, own.flatMap(({ jobs }) => jobs ?? [])]))),
  ];
}

function workloadPlots(runs: RunsByScheduler, { clock, options }: BenchReport): FilePlot[] {
  const all = [...runs.values()].flat();
  const main = mainResourceOf(all.map(({ result }) => result));
  const isInflated = options.inflate !== undefined;
  const x = isInflated ? demandAbscissa(all) : timeAbscissa(all);
  const gauges = [
    gaugePlot("nodes in use", "nodes_in_use", runs, x),
    ...(["allocated", "stranded"] as const).flatMap((state) =>
      main ? gaugePlot(`${main.words} ${state}`, `${state}_${main.resource}`, runs, x) : []
    ),
    gaugePlot("pods that wait", "pending", runs, x),
  ];
  const waits = () =>
    Array.from(
      runs,
      ([name, own]) => ({ name, values: Float64Array.from(own.flatMap(({ waitsMs }) => [...waitsMs])) }),
    );
  const ofJobs = all.some(({ jobs }) => jobs !== null) ? jobPlots(runs) : [];
  if (clock === "live") return [...ofJobs, tailPlot(waits()), ...gauges];
  return ofJobs.length > 0 || isInflated
    ? [...ofJobs, ...gauges]
    : [...gauges, percentilePlot("wait", "pods", waits(), "time")];
}

/** A file's name has the number of its workload if there are several, and never a user's text. */
export function plotsOf(report: BenchReport, finished: readonly FinishedBenchRun[]): ReportPlot[] {
  const labelled = withLabels(report);
  const workloads = [...Map.groupBy(report.summaries, ({ workload }) => workload)];
  return [
    ...[...curvePlots(labelled), ...latencyCurves(labelled)].map((plot) => ({
      ...plot,
      workload: null,
      file: `plot-${plot.id}.svg`,
    })),
    ...workloads.flatMap(([workload, summaries], i) => {
      const runs = new Map(summaries.map(({ scheduler }) => [
        labelOf(report, scheduler),
        finished.filter(({ result }) =>
          result.workload === workload && result.scheduler === scheduler && result.pods > 0
        ),
      ]));
      const prefix = workloads.length > 1 ? `plot-${i + 1}` : "plot";
      const paths = pathCharts(labelled.summaries.filter((each) => each.workload === workload));
      return [...paths, ...workloadPlots(runs, report)].map((plot) => ({
        ...plot,
        workload,
        file: `${prefix}-${plot.id}.svg`,
      }));
    }),
  ];
}
