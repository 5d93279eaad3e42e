/** Reports on latency come only from live runs, so these tests put figures into the runs of a virtual one. */
import assert from "node:assert/strict";
import { must } from "../../../base/assert.ts";
import { bench } from "../test_run.ts";
import { latencySentences } from "./latency_answer.ts";
import { latencyCurves, pathCharts, tailPlot } from "./latency_plots.ts";
import type { Overload, PathTimes } from "./latency_types.ts";
import { overloadText } from "./overload_text.ts";
import { svgBars } from "./svg_bars.ts";
import { width } from "./svg_plot.ts";
import type { BenchReport, BenchRun, BenchSummary } from "./types.ts";

const { report: virtual } = await bench({}, { pods: 200, nodes: 10 });
const run = must(virtual.runs[0], "there is a run");
const summary = must(virtual.summaries[0], "there is a summary");
const overload: Overload = { backlog: 300, peak: 300, bottleneck: "API", part: "commit" };

interface Measured extends Partial<BenchRun>, Partial<Pick<BenchSummary, "pathMs">> {
  readonly p50: number;
  readonly slow?: BenchSummary["slowPods"];
}

/** The p99 of each point is three times its median. */
function reportOf(options: BenchReport["options"], points: readonly Measured[], more: Partial<BenchReport> = {}) {
  const parts = points.map(({ p50, slow = [], pathMs = null, scheduler = "a", rate = 100, nodes = 10, ...rest }) => {
    const latencyMs = { mean: p50, p50, p99: 3 * p50 };
    const shared = { scheduler, workload: `${rate}/s on ${nodes}`, latencyMs };
    return {
      run: { ...run, ...shared, rate, nodes, podsPerSecond: 80, pods: 1_000, ...rest },
      summary: { ...summary, ...shared, pathMs, slowPods: slow, waitMs: { ...summary.waitMs, p99: 3 * p50 } },
    };
  });
  return {
    ...virtual,
    clock: "live",
    options,
    schedulers: [{ name: "a" }, { name: "b" }],
    runs: parts.map((each) => each.run),
    summaries: parts.map((each) => each.summary),
    ...more,
  } satisfies BenchReport;
}

function path(decide: number, commit: number): PathTimes {
  const of = (mean: number) => ({ mean, p50: mean, p99: mean });
  return { submit: of(1), deliver: of(2), decide: of(decide), commit: of(commit), notify: of(1) };
}

const byRate = reportOf({ rates: [50, 100, 200] }, [
  { rate: 200, p50: 9 },
  { rate: 50, p50: 4, pathMs: path(6, 3) },
  { rate: 100, p50: 5 },
  { scheduler: "b", rate: 50, p50: 6, pathMs: path(5, 9) },
  { scheduler: "b", rate: 100, p50: 8 },
  { scheduler: "b", rate: 200, p50: 900, overload },
]);
const byNodes = reportOf({ nodeCounts: [10, 100] }, [
  { nodes: 100, p50: 7 },
  { p50: 4 },
  { scheduler: "b", p50: 1, problems: ["it hung"] },
]);

Deno.test("a curve is told by its ends, or by the load at which it falls behind", () => {
  assert.deepEqual(latencySentences(byRate), [
    "a binds a pod in a median of 4 ms at 50 pods a second and 9 ms at 200 pods a second; " +
    "b falls behind at 200 pods a second, but binds a pod in a median of 8 ms at 100 pods a second.",
    "b did not keep up with 200 pods a second: it bound 80 a second, and had a backlog of 300 pods at the last " +
    "arrival. The bottleneck is the API: pods waited in commit.",
    "b's path differs from a's most in commit: 9 ms against 3 ms, of means of 18 ms and 13 ms (50/s on 10).",
  ]);
  assert.deepEqual(latencySentences(byNodes), [
    "a binds a pod in a median of 4 ms on 10 nodes and 7 ms on 100 nodes; b was not measured.",
    "b failed on 100/s on 10, and is not ranked: it hung.",
  ]);
  const both = reportOf({ rates: [100] }, [{ nodes: 100, p50: 7 }, { p50: 4 }]);
  assert.match(latencySentences(both).join(), /^a on 10 nodes binds .* 4 ms at 100 .*; a on 100 nodes binds .* 7 ms/);
  assert.deepEqual(latencyCurves(both)[0]?.series.map(({ name }) => name), ["a, 10 nodes", "a, 100 nodes"]);
});

Deno.test("a curve's plots have the points that fell behind and the limit, but no failed run", () => {
  const pointsOf = (report: BenchReport) =>
    latencyCurves(report).map(({ series }) => series.map(({ points }) => points));
  assert.deepEqual(pointsOf({ ...byRate, options: { slo: 20 } }), [
    [[[50, 12], [100, 15], [200, 27]], [[50, 18], [100, 24], [200, 2_700]], [[50, 20], [200, 20]]],
    [[[50, 4], [100, 5], [200, 9]], [[50, 6], [100, 8], [200, 900]]],
  ]);
  assert.deepEqual(pointsOf(byNodes), [[[[10, 12], [100, 21]]], [[[10, 4], [100, 7]]]]);
  assert.deepEqual(pointsOf({ ...byRate, options: {} }), []);
});

Deno.test("the answer to --slo says what the next rate has missed", () => {
  const sustained = ["a", "b"].map((scheduler) => ({ scheduler, nodes: 10, rate: 100 }));
  const [claim, first, second, duration] = latencySentences({ ...byRate, options: { slo: 25 }, sustained });
  assert.equal(
    claim,
    "Within a p99 of 25 ms on 10 nodes, a sustains 100 pods a second and b sustains 100 pods a second.",
  );
  assert.equal(first, "a keeps up with 200 pods a second, but its p99 is then 27 ms.");
  assert.match(`${second}`, /^b did not keep up with 200/);
  assert.match(`${duration}`, /as little as 10.0 s/);
});

Deno.test("one scheduler's answer names its longest part, and slow pods once they are over one in a hundred", () => {
  const answer = (...slow: BenchSummary["slowPods"]) =>
    latencySentences(reportOf({}, [{ p50: 4, pathMs: path(6, 3), slow }]));
  const paused = (process: string, pods: number) => ({ cause: "collecting", process, pods } as const);
  assert.deepEqual(answer(paused("store", 2)), [
    "a binds a pod in a median of 4 ms (p99 12 ms), at 100 pods a second on 10 nodes.",
    "The longest part of a's path is decide, with 6 ms of a mean of 13 ms.",
  ]);
  assert.match(
    `${answer({ cause: "no pause", process: null, pods: 3 }, paused("store", 2), paused("apiserver", 2))[2]}`,
    /^Under a, 7 pods took over .*; 4 of them met a process that was collecting, mostly store\.$/,
  );
});

Deno.test("overloadText() describes the worst run, and doubts one of under five seconds", () => {
  const behind = (fields: Partial<Overload>, pods = 500) => ({
    ...run,
    rate: 100,
    pods,
    overload: { ...overload, ...fields },
  });
  assert.match(
    overloadText([behind({ backlog: 9, peak: 9 }), run, behind({})]),
    / in 2 of 3 runs: .* 300 pods .*commit\.$/,
  );
  assert.match(overloadText([behind({}, 499)]), /In a run of under 5 s/);
  assert.match(overloadText([behind({ bottleneck: "room", peak: 900 }, 10)]), /shorter pods\.$/);
  assert.match(overloadText([behind({ bottleneck: "scheduler", part: null })]), /scheduler, or its bindings/);
  assert.match(overloadText([behind({ bottleneck: "scheduler" })]), /scheduler: pods waited in commit\.$/);
  assert.match(overloadText([behind({ bottleneck: "generator" })]), /pods that fast\.$/);
});

Deno.test("the tail plot gives each decade of the slowest pods the same width", () => {
  const values = Float64Array.from({ length: 1_000 }, (_, i) => 1_000 - i);
  const points = new Map(tailPlot([{ name: "a", values }]).series[0]?.points);
  assert.equal(Math.max(...points.keys()), 3);
  for (const [x, ms] of [[0, 1], [1, 900], [2, 990], [3, 999]] as const) {
    assert.ok(Math.abs((points.get(x) ?? NaN) - ms) <= 1, `${points.get(x)} ms at ${x}`);
  }
});

Deno.test("a path's bars lie end to end, the longest fills the width, and every text is inside the picture", () => {
  assert.deepEqual(pathCharts(byNodes.summaries), []);
  const svg = svgBars(must(pathCharts(byRate.summaries)[0], "two runs have a path"));
  const numbersOf = (pattern: RegExp) => Array.from(svg.matchAll(pattern), (match) => match.slice(1).map(Number));
  const boxes = numbersOf(/<rect x="(.*?)" y="(.*?)" width="(.*?)" height="(.*?)"/g);
  const [first = [], second = []] = Map.groupBy(boxes, ([, y]) => y).values();
  const unit = (width - 20) / 18;
  const inUnits = (bar: number[][]) =>
    bar.map(([x = 0, , length = 0]) => [x - 10, x - 10 + length].map((at) => Math.round(at / unit)));
  assert.deepEqual(inUnits(first), [[0, 1], [1, 3], [3, 9], [9, 12], [12, 13]]);
  assert.deepEqual(inUnits(second), [[0, 1], [1, 3], [3, 8], [8, 17], [17, 18]]);
  const [[height = 0] = []] = numbersOf(/viewBox="0 0 \d+ (\d+)"/g);
  const texts = numbersOf(/<text x="(.*?)" y="(.*?)"/g);
  assert.ok(texts.length > 7 && texts.every(([x = 0, y = 0]) => x >= 10 && x < width && y > 10 && y < height));
  const labels = numbersOf(/<g fill="#fff"[^>]*><text x="(.*?)" y="(.*?)"/g);
  assert.ok(labels.length >= 6);
  for (const [x = 0, y = 0] of labels) {
    const isAround = ([left = 0, top = 0, length = 0, tall = 0]: number[]) =>
      Math.abs(left + length / 2 - x) < 1 && top < y && y < top + tall;
    assert.ok(boxes.some(isAround), `${x} ${y}`);
  }
});
