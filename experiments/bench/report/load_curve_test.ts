import { deepStrictEqual as equal } from "node:assert/strict";
import { curvePlots, curveTable } from "./load_curve.ts";
import { allOf, jobsWith, reportWith, runWith, summaryWith } from "./testing.ts";
import type { BenchRun } from "./types.ts";

/** The scheduler `a` waits a second for each unit of the load factor, and `b` two. */
function curveOf(shares: readonly number[], lastRun: Partial<BenchRun> = {}) {
  const loads = shares.map((gpu, i) => ({
    workload: `x${i + 1}`,
    factor: i + 1,
    load: { cpu: 0.1, memory: null, gpu },
  }));
  const points = loads.flatMap(({ workload, factor }) =>
    ["a", "b"].map((scheduler, i) => {
      const jobs = jobsWith({ waitMs: allOf(1_000 * factor * (i + 1)), gpuUtilisation: i / 2, cpuUtilisation: 0.25 });
      return { workload, scheduler, jobs };
    })
  );
  const runs = points.map((each, i) => runWith({ ...each, ...i === points.length - 1 && lastRun }));
  return reportWith({ loads, runs, summaries: points.map(summaryWith) });
}

Deno.test("a curve has no point for a run that failed, or finished less than another of its seed", () => {
  equal(curveTable(curveOf([0.5, 1]))?.slice(1), [["1", "50.00 %", "1.0 s", "2.0 s"], [
    "2",
    "100.00 %",
    "2.0 s",
    "4.0 s",
  ]]);
  const less = {
    jobs: jobsWith({ completionMs: allOf(1, 1) }),
    audit: { ...runWith().audit, finishedDigest: "other" },
  };
  for (const run of [less, { problems: ["p"] }]) {
    equal(curveTable(curveOf([0.5, 1], run))?.map((row) => row.slice(2).map((cell) => cell === "-")).slice(1), [
      [false, false],
      [false, true],
    ]);
  }
  equal(curveTable(curveOf([0.5, 1], { ...less, seed: 9 }))?.[2]?.[3], "4.0 s");
  equal([curveTable(curveOf([0.5])), curvePlots(curveOf([0.5]))], [null, []]);
});

Deno.test("a curve is plotted over the load if that grows at each step, and else over the factor", () => {
  const [wait, , utilisation] = curvePlots(curveOf([0.5, 1]));
  equal([wait?.y.unit, wait?.series[1]?.points], ["s", [[50, 2], [100, 4]]]);
  equal(utilisation?.series.map(({ points }) => points[0]?.[1]), [25, 50]);
  equal(curvePlots(curveOf([0.5, 1, 1]))[0]?.series[0]?.points.map(([x]) => x), [1, 2, 3]);
});
