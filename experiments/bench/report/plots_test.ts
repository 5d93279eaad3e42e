import { deepStrictEqual as equal } from "node:assert/strict";
import type { FinishedBenchRun } from "../analysis/run_result.ts";
import { plotsOf } from "./plots.ts";
import { reportWith, runWith, summaryWith } from "./testing.ts";
import { type BenchReport, type BenchRun, type Gauge, gaugeNames } from "./types.ts";

type Row = readonly [ms: number, gauges: Partial<Record<Gauge, number>>];

/** The run lasts ten seconds. The cast leaves out what only the files of a run need. */
function finished(rows: readonly Row[], waitsMs: number[] = [], fields: Partial<BenchRun> = {}): FinishedBenchRun {
  return {
    result: runWith({ durationMs: 10_000, ...fields }),
    points: rows.map(([ms, gauges]) => Float64Array.of(ms, ...gaugeNames.map((name) => gauges[name] ?? 0))),
    waitsMs: Float64Array.from(waitsMs),
    jobs: null,
  } as unknown as FinishedBenchRun;
}

function pointsOf(id: string, runs: readonly FinishedBenchRun[], fields: Partial<BenchReport> = {}) {
  const plot = plotsOf(reportWith({ summaries: [summaryWith()], ...fields }), runs).find((each) => each.id === id);
  return plot && "series" in plot ? plot.series[0]?.points : undefined;
}

Deno.test("a plot over time has the mean of a scheduler's runs with pods, in which a value holds until the next", () => {
  const others = [{ scheduler: "b" }, { workload: "x" }, { pods: 0 }].map((fields) =>
    finished([[0, { pending: 99 }]], [], fields)
  );
  const runs = [
    finished([[0, { pending: 4 }], [6_000, { pending: 0 }]]),
    finished([[2_000, { pending: 2, allocated_cpu: 0.5 }]]),
    ...others,
  ];
  equal(pointsOf("pending", runs), [[0, 2], [2, 3], [6, 1]]);
  equal(pointsOf("allocated-cpu", runs), [[0, 0], [2, 25], [6, 25]]);
});

Deno.test("a long timeline is thinned, but keeps the value before a long pause, and the last one", () => {
  const rows = Array.from({ length: 1_600 }, (_, i): Row => [i < 800 ? i : 8_000 + i, { pending: i }]);
  const kept = pointsOf("pending", [finished(rows)])?.map(([, value]) => value) ?? [];
  equal([kept.length, kept.filter((value) => value % 2 === 1)], [802, [799, 1_599]]);
});

Deno.test("the waits of all runs are pooled, and an inflated workload is plotted by its demand instead", () => {
  const runs = [finished([[1_000, { arrived_cpu: 0.5, pending: 3 }]], [9_000, 1_000]), finished([], [5_000])];
  equal(pointsOf("wait", runs)?.filter(([percentile]) => percentile % 50 === 0), [[0, 1], [50, 5], [100, 9]]);
  const inflated = { options: { inflate: 1.5 } };
  equal([pointsOf("pending", runs, inflated), pointsOf("wait", runs, inflated)], [[[50, 1.5]], undefined]);
});

Deno.test("a plot's file has the number of its workload only if there are several", () => {
  const filesOf = (...workloads: string[]) =>
    plotsOf(
      reportWith({ summaries: workloads.map((workload) => summaryWith({ workload })) }),
      workloads.map((workload) => finished([], [], { workload })),
    ).filter(({ id }) => id === "pending").map(({ file }) => file);
  equal([filesOf("w"), filesOf("w", "x")], [["plot-pending.svg"], ["plot-1-pending.svg", "plot-2-pending.svg"]]);
});
