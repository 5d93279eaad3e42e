import { deepStrictEqual as equal, match } from "node:assert/strict";
import { allOf, jobsWith, live, runWith } from "../report/testing.ts";
import type { BenchRun } from "../report/types.ts";
import { auditNotes } from "./audit_notes.ts";
import type { FinishedBenchRun } from "./run_result.ts";
import { summarize } from "./summary.ts";

function finished(fields: Partial<BenchRun>, more: Partial<FinishedBenchRun> = {}): FinishedBenchRun {
  return {
    result: runWith({ waitMs: allOf(1), ...fields }),
    isUnanswered: false,
    warnings: [],
    waitsMs: Float64Array.of(1),
    stagesMs: new Map(),
    pathMs: new Map(),
    jobs: null,
    jobSamples: () => null,
    points: [],
    dataItems: [],
    ...more,
  };
}

const comparedOf = (both: Partial<BenchRun>, second: Partial<BenchRun> = {}) =>
  summarize([finished(both), finished({ ...both, scheduler: "b", ...second })], ["a", "b"]).comparisons
    .map(({ figure }) => figure).join("; ");
const audit = runWith().audit;
const jobTimes = "mean wait; longest wait; mean bounded slowdown; makespan";

Deno.test("two schedulers are compared by the figures that mean something for both their runs", () => {
  const jobs = { jobs: jobsWith() };
  const split = { audit: { ...audit, splitGangs: ["g"] } };
  const behind = (bottleneck: "room" | "API") => ({ overload: { backlog: 9, peak: 9, bottleneck, part: null } });
  const cases: [Partial<BenchRun>, Partial<BenchRun>, string | RegExp][] = [
    [
      { ended: 0 },
      {},
      "pods without a node; nodes in use, at the end; CPU allocated, at the end; CPU stranded, at the end",
    ],
    [
      { ended: 0 },
      { ended: 1, hasGpus: true, preempted: 1 },
      /^mean wait; pods that waited; .*preempted; .*GPUs stranded, mean$/,
    ],
    [{ live }, {}, /^p50 to bound; p99 to bound; scheduler's CPU/],
    [{ live }, { keptUp: false }, /^scheduler's CPU/],
    [{ live, ...jobs }, behind("room"), /^mean wait; .*p50/],
    [{ live, ...jobs }, behind("API"), /^p50/],
    [jobs, { jobs: jobsWith({ elastic: 1 }) }, /^mean completion time; mean wait; .*stranded/],
    [jobs, split, jobTimes],
    [jobs, { preempted: 1 }, `${jobTimes}; pods preempted`],
    [jobs, { jobs: jobsWith({ neverStarted: 1 }) }, "pods without a node"],
    [jobs, { jobs: jobsWith({ neverStarted: 1 }), ...split }, ""],
    [{}, { seed: 9 }, ""],
    [{}, { pods: 0 }, ""],
  ];
  for (const [both, second, expected] of cases) {
    match(comparedOf(both, second), typeof expected === "string" ? new RegExp(`^${expected}$`) : expected);
  }
});

Deno.test("a summary pools the pods of its runs, weighs their steps by pods, and shows lost work as a share", () => {
  const latencyMs = { mean: 0, p50: 0, p99: 0 };
  const steps = (ms: number) => ({ queue: ms, filter: 0, score: 0, extender: 0, rest: 0 });
  const work = { submitted: 0, remaining: 0, finished: 5, destroyed: 2, wasted: 3 };
  const none = { ...work, destroyed: 0, wasted: 0 };
  const runs = [
    finished({ latencyMs, pods: 1, decideMs: steps(8), audit: { ...audit, work: { cpu: work, gpu: none } } }, {
      waitsMs: Float64Array.of(10),
      stagesMs: new Map([["binding", Float64Array.of(2, 4)]]),
    }),
    finished({ latencyMs, pods: 3, decideMs: steps(4) }, { waitsMs: Float64Array.of(20, 30, 40) }),
  ];
  const [summary, ...others] = summarize(runs, ["a", "b"]).summaries;
  equal([summary?.latencyMs?.mean, summary?.decideMs?.queue, Object.keys(summary?.stagesMs ?? {}), others], [25, 5, [
    "binding",
  ], []]);
  equal(summary?.figures.slice(-3).map(({ name, value }) => [name, value]), [
    ["CPU time destroyed by preemption", 0.1],
    ["CPU time wasted by split gangs", 0.15],
    ["binding, mean", 3],
  ]);
  equal(summarize([...runs, finished({})], ["a"]).summaries[0]?.latencyMs, null);
});

Deno.test("the audit's notes name five split gangs at most, and only a pair of runs that did different work", () => {
  const notesOf = (...runs: Partial<BenchRun>[]) =>
    auditNotes(runs.map(runWith), [{ name: "a" }, { name: "b" }]).join("\n");
  const splitting = (names: string) => ({ audit: { ...audit, splitGangs: [...names] } });
  match(notesOf(splitting("12345")), /^a split 5 gangs \(1, 2, 3, 4, 5\).*$/);
  match(notesOf(splitting("123456")), /5 and others\)/);
  const undone = { jobs: jobsWith({ neverStarted: 1 }) };
  match(notesOf(undone, { scheduler: "b" }, { scheduler: "b", seed: 9 }), /^b and a did not both finish.*$/);
  equal(notesOf(undone, { scheduler: "b", seed: 9 }, { scheduler: "b", workload: "other", preempted: 1 }), "");
  match(notesOf({ jobs: jobsWith(), preempted: 1 }, { seed: 9 }), /^A preempted job/);
});
