/** Shows the figures of a trace's replays against their load. */
import type { Table } from "../../report/text.ts";
import type { JobSummary } from "./job_types.ts";
import type { ReplayLoad } from "./reading_types.ts";
import { haveSameWork } from "./same_work.ts";
import type { FilePlot } from "./svg_plot.ts";
import { timeUnitFor, timeWriterFor, valueText } from "./tables.ts";
import type { BenchReport } from "./types.ts";

export const curveTitle = "Mean wait by load (a dash marks runs that failed or left work undone)";

/** Returns the load of the scarcest resource. */
function highestOf({ load }: ReplayLoad): number {
  return Math.max(load.cpu ?? 0, load.memory ?? 0, load.gpu ?? 0);
}

/** A scheduler that skips jobs has short waits, so it has a point only if it did the same work as the one that did most. */
function jobsAt({ runs, summaries }: BenchReport, { workload }: ReplayLoad, scheduler: string): JobSummary | null {
  const all = runs.filter((run) => run.workload === workload);
  const best = all.filter(({ problems }) => problems.length === 0)
    .sort((a, b) => (b.jobs?.completionMs.count ?? 0) - (a.jobs?.completionMs.count ?? 0));
  const isSound = all.filter((run) => run.scheduler === scheduler)
    .every((run) =>
      run.problems.length === 0 && haveSameWork([run, best.find(({ seed }) => seed === run.seed) ?? run])
    );
  return isSound && summaries.find((each) => each.workload === workload && each.scheduler === scheduler)?.jobs || null;
}

function curvesOf(report: BenchReport): { name: string; jobs: (JobSummary | null)[] }[] {
  if (report.loads.length < 2 || report.runs.every(({ jobs }) => jobs === null)) return [];
  return report.schedulers.map(({ name, label = name }) => ({
    name: label,
    jobs: report.loads.map((load) => jobsAt(report, load, label)),
  }));
}

export function curveTable(report: BenchReport): Table | null {
  const curves = curvesOf(report);
  const timeText = timeWriterFor(curves.flatMap(({ jobs }) => jobs.map((each) => each?.waitMs.mean)));
  return curves.length === 0 ? null : [
    ["load factor", "load", ...curves.map(({ name }) => name)],
    ...report.loads.map((load, i) => [
      `${load.factor}`,
      valueText(highestOf(load) || null, "share"),
      ...curves.map(({ jobs }) => timeText(jobs[i]?.waitMs.mean)),
    ]),
  ];
}

export function curvePlots(report: BenchReport): FilePlot[] {
  const curves = curvesOf(report);
  const percents = report.loads.map((load) => 100 * highestOf(load));
  // Pods that never end, or that arrive at once, have the same load at every factor.
  const hasLoads = percents.every((percent, i) => percent > 1.000_001 * (percents[i - 1] ?? 0));
  const xs = hasLoads ? percents : report.loads.map(({ factor }) => factor);
  const plot = (id: string, label: string, unit: string, of: (jobs: JobSummary) => number): FilePlot => ({
    id: `load-${id}`,
    title: `The ${label}, by load`,
    shape: "lines",
    x: hasLoads ? { label: "offered load", unit: "%" } : { label: "load factor", unit: "" },
    y: { label, unit },
    series: curves.map(({ name, jobs }) => ({
      name,
      points: jobs.map((each, i) => [xs[i] ?? 0, each ? of(each) : NaN]),
    })),
  });
  const [unit, unitMs] = timeUnitFor(
    Math.max(...curves.flatMap(({ jobs }) => jobs.map((each) => each?.waitMs.mean ?? 0))),
  );
  return curves.length === 0 ? [] : [
    plot("wait", "mean wait", unit, ({ waitMs }) => (waitMs.mean ?? NaN) / unitMs),
    plot("slowdown", "mean bounded slowdown", "", ({ boundedSlowdown }) => boundedSlowdown.mean ?? NaN),
    plot("utilisation", "utilisation", "%", (jobs) => 100 * (jobs.gpuUtilisation || jobs.cpuUtilisation || NaN)),
  ];
}
