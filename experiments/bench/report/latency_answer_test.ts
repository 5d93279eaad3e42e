import assert from "node:assert/strict";
import { bench } from "../test_run.ts";
import { benchHtml } from "./html.ts";
import { benchText } from "./text.ts";
import type { BenchReport, BenchRun } from "./types.ts";

const latencyMs = { mean: 7, p50: 6, p99: 20 };
const overload = { backlog: 300, peak: 300, bottleneck: "scheduler", part: "decide" } as const;

/** Returns a live report of `spread` and `pack`, in which the second run has some other fields. */
async function reportWith(second: Partial<BenchRun>, more: Partial<BenchReport> = {}): Promise<BenchReport> {
  const { report } = await bench({}, { policy: ["spread", "pack"], pods: 30, nodes: 2 });
  const live = { schedulerCpuMs: 1, clusterCpuMs: 2, warmUp: { pods: 0, isLevel: true } };
  return {
    ...report,
    clock: "live",
    runs: report.runs.map((run, i) => ({ ...run, live, latencyMs, podsPerSecond: 80, ...i === 1 && second })),
    summaries: report.summaries.map((each) => ({ ...each, latencyMs })),
    ...more,
  };
}

const firstLineOf = (report: BenchReport) => benchText(report).split("\n")[0] ?? "";

Deno.test("a report on latency opens with a failure, else with a growing backlog, and else with the medians", async () => {
  assert.match(firstLineOf(await reportWith({})), /^spread binds a pod in a median of 6 ms .* and pack in 6 ms/);
  const behind = await reportWith({ keptUp: false, overload });
  assert.match(firstLineOf(behind), /^pack did not keep up with 100 pods a second: .* The bottleneck is the scheduler/);
  assert.doesNotMatch(benchText(behind), /pack in|cannot rank|working off/);
  const draining = await reportWith({ keptUp: false, overload: { ...overload, peak: 400 } });
  assert.match(benchText(draining).replaceAll("\n", " "), /had fallen from 400, so it may only have been working off/);
  assert.match(benchHtml(behind, []), /<h1[^>]*>pack did not keep up/);
  assert.match(firstLineOf(await reportWith({ overload, problems: ["it hung"] })), /^pack failed .*it hung/);
  assert.match(firstLineOf(await reportWith({ isBurst: true })), /^spread binds 80 pods a second/);
});

Deno.test("the answer to --slo tells a bound that was found from one that was not, and a miss from a failure", async () => {
  const sustained = [{ scheduler: "least-allocated", nodes: 2, rate: 100 }, {
    scheduler: "most-allocated",
    nodes: 2,
    rate: null,
  }];
  const more = { options: { slo: 50 }, sustained };
  const opening = "Within a p99 of 50 ms on 2 nodes, spread sustains at least 100 pods a second and pack";
  assert.equal(firstLineOf(await reportWith({ overload }, more)), `${opening} sustains none of the rates tried.`);
  assert.match(benchText(await reportWith({ overload }, more)), /A rate was held for as little as 300 ms/);
  assert.equal(firstLineOf(await reportWith({ problems: ["it ended"] }, more)), `${opening} was not measured.`);
});
