/** The plots on the page of a benchmark. Each has a line for the first run of each scheduler. */
import { type Axis, htmlPlot } from "../../engine/common/plot.ts";
import { quantile } from "../../engine/common/statistics.ts";
import type { FinishedRun } from "../analysis/run_result.ts";
import type { JobTimes } from "./job_types.ts";
import { type Gauge, gaugeNames } from "./types.ts";

const timeUnits = [["days", 86_400_000], ["h", 3_600_000], ["min", 60_000], ["s", 1_000], ["ms", 1]] as const;

function timeUnitFor(longestMs: number): readonly [name: string, ms: number] {
  return timeUnits.find(([, ms]) => longestMs >= 3 * ms) ?? ["ms", 1];
}

/** The x axis of the gauges, and how a row of the timeline is placed on it. */
interface Abscissa {
  readonly axis: Axis;
  readonly of: (row: Float64Array) => number;
}

function valueIn(row: Float64Array, gauge: Gauge): number {
  return row[1 + gaugeNames.indexOf(gauge)] ?? 0;
}

function timeAbscissa(runs: readonly FinishedRun[]): Abscissa {
  const [unit, unitMs] = timeUnitFor(Math.max(...runs.map(({ result }) => result.durationMs)));
  return { axis: { label: "time", unit }, of: (row) => (row[0] ?? 0) / unitMs };
}

/** The times of an inflated workload are made up, so its plots follow the demand, as those of Weng et al. do. */
function demandAbscissa(runs: readonly FinishedRun[]): Abscissa {
  const hasGpus = runs.some(({ result }) => result.usage.arrived_gpu.end > 0);
  return {
    axis: { label: `arrived demand, as a share of the cluster's ${hasGpus ? "GPUs" : "CPU"}`, unit: "%" },
    of: (row) => 100 * valueIn(row, hasGpus ? "arrived_gpu" : "arrived_cpu"),
  };
}

function gaugePlot(title: string, gauge: Gauge, runs: readonly FinishedRun[], x: Abscissa): string {
  const isShare = /^(allocated|stranded)/.test(gauge);
  const series = runs.map(({ result, points }) => ({
    name: result.scheduler,
    points: points.map((row) => [x.of(row), valueIn(row, gauge) * (isShare ? 100 : 1)] as const),
  }));
  return htmlPlot({ title, series, x: x.axis, y: { label: isShare ? "share" : "number", unit: isShare ? "%" : "" } });
}

interface Sample {
  readonly name: string;
  readonly values: ArrayLike<number>;
}

function percentilePlot(title: string, samples: readonly Sample[], kind: "time" | "logTime" | "ratio"): string {
  const sorted = samples.map(({ values }) => Float64Array.from(values).sort());
  const longestMs = Math.max(...sorted.map((each) => each.at(-1) ?? 0));
  const [unit, size] = kind === "ratio" ? ["", 1] : kind === "logTime" ? ["s", 1_000] : timeUnitFor(longestMs);
  const series = samples.map(({ name }, i) => ({
    name,
    points: Array.from({ length: 201 }, (_, half) => [half / 2, quantile(sorted[i] ?? [], half / 2) / size] as const),
  }));
  const y: Axis = { label: kind === "ratio" ? "ratio" : "time", unit, ...kind !== "time" && { scale: "log" } };
  return htmlPlot({ title, series, x: { label: "percentile", unit: "%" }, y });
}

function jobPlots(runs: readonly FinishedRun[]): string[] {
  const all = runs.flatMap(({ result, jobSamples }) => {
    const samples = jobSamples();
    return samples === null ? [] : { name: result.scheduler, replayed: samples.replayed, recorded: samples.recorded };
  });
  const plot = (title: string, key: keyof JobTimes, kind: Parameters<typeof percentilePlot>[2]) => {
    const samples = all.map(({ name, replayed }) => ({ name, values: replayed[key] }));
    const recorded = all[0]?.recorded[key] ?? [];
    if (recorded.length > 0) samples.push({ name: "as recorded", values: recorded });
    return percentilePlot(`${title}, by percentile of the jobs`, samples, kind);
  };
  return [
    plot("Wait", "waitMs", "time"),
    plot("Completion time", "completionMs", "logTime"),
    plot("Bounded slowdown", "boundedSlowdown", "ratio"),
  ];
}

export function plotsOf(
  runs: readonly FinishedRun[],
  { isLive, isInflated }: { isLive: boolean; isInflated: boolean },
) {
  const [words, resource] = runs.some(({ result }) => result.hasGpus)
    ? ["GPUs", "gpu"] as const
    : ["CPU", "cpu"] as const;
  const x = isInflated ? demandAbscissa(runs) : timeAbscissa(runs);
  const gauges = [
    gaugePlot("Nodes in use", "nodes_in_use", runs, x),
    gaugePlot(`${words} allocated`, `allocated_${resource}`, runs, x),
    gaugePlot(`${words} stranded`, `stranded_${resource}`, runs, x),
    gaugePlot("Pods that wait", "pending", runs, x),
  ];
  const waits = runs.map(({ result, waitsMs }) => ({ name: result.scheduler, values: waitsMs }));
  if (isLive) {
    return [percentilePlot("Time from creation to binding, by percentile of the pods", waits, "time"), ...gauges];
  }
  if (runs.some(({ jobs }) => jobs !== null)) return [...jobPlots(runs), ...gauges];
  return isInflated ? gauges : [...gauges, percentilePlot("Wait, by percentile of the pods", waits, "time")];
}
