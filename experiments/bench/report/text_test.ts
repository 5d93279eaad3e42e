import { deepStrictEqual as equal, doesNotMatch, match } from "node:assert/strict";
import { isAboutLatency, pointsOf } from "./latency_answer.ts";
import { latencyTable, pathTable, pointTable } from "./latency_tables.ts";
import { allOf, jobsWith, live, reportWith, runWith, summaryWith } from "./testing.ts";
import { benchText } from "./text.ts";
import type { BenchReport, BenchRun } from "./types.ts";

const latencyMs = { mean: 5, p50: 5, p99: 20 };
const part = (mean: number) => ({ mean, p50: mean, p99: mean });
const pathMs = { submit: part(1), deliver: part(1), decide: part(3), commit: part(3), notify: part(1) };

function liveReport(fields: Partial<BenchReport> = {}, run: Partial<BenchRun> = {}): BenchReport {
  const runs = [runWith({ live, rate: 100, podsPerSecond: 80, ...run })];
  return reportWith({
    clock: "live",
    runs,
    summaries: [summaryWith({ latencyMs, pathMs, waitMs: allOf(5) })],
    ...fields,
  });
}

Deno.test("a live report is about latency if it is a curve, or has neither jobs, loads nor a simulated rival", () => {
  const load = { workload: "w", factor: 1, load: { cpu: 1, memory: null, gpu: null } };
  const withJobs = [runWith(), runWith({ jobs: jobsWith() })];
  const about: Partial<BenchReport>[] = [{ loads: [load] }, { runs: withJobs, options: { rates: [1] } }];
  const others: Partial<BenchReport>[] = [
    { clock: "virtual" },
    { runs: [] },
    { runs: withJobs },
    { loads: [load, load] },
    { schedulers: [{ name: "a" }, { name: "b", isSimulated: true }] },
  ];
  for (const fields of [...about, ...others]) equal(isAboutLatency(liveReport(fields)), about.includes(fields));
});

Deno.test("a point's result is a failure, a backlog, a missed limit, or that it kept up", () => {
  const of = (run: Partial<BenchRun>, sloMs?: number) => pointTable(pointsOf(liveReport({}, run)), sloMs)[1]?.at(-1);
  const overload = { backlog: 9, peak: 9, bottleneck: "API", part: null } as const;
  equal([of({}), of({}, 20), of({}, 19), of({ overload })], [
    "kept up",
    "kept up",
    "p99 over 19 ms",
    "fell behind: the API",
  ]);
  equal([of({ rate: null }), of({ rate: null, problems: ["p"] })], ["-", "failed"]);
});

Deno.test("the steps that any scheduler has timed stand below decide", () => {
  const decideMs = { queue: 2, filter: 0, extender: 0, score: 0, rest: 1 };
  equal(latencyTable([summaryWith({ pathMs, decideMs }), summaryWith()]).slice(7, 11), [
    ["  decide", "3 ms", "-"],
    ["    queue", "2 ms", "-"],
    ["    rest", "1 ms", "-"],
    ["  commit", "3 ms", "-"],
  ]);
  equal([pathTable([summaryWith()]), pathTable([summaryWith({ pathMs })])?.length], [null, 11]);
});

Deno.test("the tables of the text have their words on the left and their figures on the right", () => {
  match(
    benchText(liveReport({ options: { rates: [100] } })),
    /^a {15}1 {9}100 {8}80 {3}5 ms {3}20 ms {3}decide {9}kept up$/m,
  );
  match(benchText(liveReport()), /^ {2}submit +1 ms$/m);
  match(benchText(liveReport()), /^ +a\ncreated to bound, p50 +5 ms$/m);
  const slowPods = [{ cause: "working", process: "store", pods: 1 }] as const;
  const summaries = [summaryWith({ jobs: jobsWith(), slowPods })];
  const text = benchText(reportWith({ runs: [runWith()], summaries }));
  for (const row of [/^jobs +2$/m, /^pods +2$/m, /^a +1 {3}working {3}store \(1\)$/m]) match(text, row);
  doesNotMatch(text, /\n{3}|against/);
});

Deno.test("sentences wrap beyond the width, but tables and failures never do", () => {
  const report = liveReport({ notes: ["ten letter", "eleven long"] }, { problems: ["it hung for long"] });
  const text = benchText(report, 10);
  match(text, /^ten letter\neleven\nlong\n\nFAILED run 1 \(w, a\): it hung for long$/m);
  match(text, /^created to bound, p50 +5 ms$/m);
  match(benchText({ ...report, skipped: [{ name: "s", reason: "why" }] }), /skipped s: why\nFAILED/);
  doesNotMatch(benchText(liveReport()), /\n$/);
});
