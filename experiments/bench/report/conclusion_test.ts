import { deepStrictEqual as equal, doesNotMatch, match } from "node:assert/strict";
import { conclusionsOf, sentencesOn } from "./conclusion.ts";
import { allOf, jobsWith, live, reportWith, runWith, traceReading } from "./testing.ts";
import type { BenchComparison, BenchReport, BenchRun } from "./types.ts";

const textOf = (runs: Partial<BenchRun>[], fields: Partial<BenchReport> = {}) =>
  sentencesOn(reportWith(fields), runs.map(runWith)).join("\n");

function comparison(figure: string, mean: number, fields: Partial<BenchComparison> = {}): BenchComparison {
  const names = { workload: "w", scheduler: "b", baseline: "a", figure };
  return { ...names, unit: "ms", pairs: 2, mean, interval: [mean - 1, mean + 1], isShown: true, ...fields };
}

Deno.test("the kind of workload decides the figure of a conclusion, also if only one run shows it", () => {
  const cases: [Partial<BenchRun>, string][] = [
    [{}, "number of nodes in use"],
    [{ isBurst: true }, "number of nodes in use"],
    [{ ended: 1 }, "mean wait"],
    [{ live }, "median time to binding"],
    [{ live, isBurst: true }, "number of pods bound a second"],
    [{ live, unbound: 1 }, "number of pods without a node"],
    [{ unbound: 1, jobs: jobsWith() }, "mean wait"],
    [{ jobs: jobsWith({ elastic: 1 }) }, "mean completion time"],
  ];
  const figures = [
    "nodes in use, at the end",
    "mean wait",
    "p50 to bound",
    "pods bound a second",
    "pods without a node",
  ];
  const comparisons = [...figures, "mean completion time"].map((figure) => comparison(figure, 5));
  for (const [fields, words] of cases) {
    const text = textOf([{ ended: 0 }, { ended: 0, scheduler: "b", ...fields }], { comparisons });
    match(text, new RegExp(`^b has a higher ${words} than a`));
  }
});

Deno.test("a conclusion compares the runs of equal seeds, and names the figures in which the winner loses", () => {
  const runs = [{ waitMs: allOf(50) }, { seed: 9, waitMs: allOf(999) }, { scheduler: "b", waitMs: allOf(30) }];
  const comparisons = [
    comparison("mean wait", 7, { workload: "other" }),
    comparison("mean wait", 7, { scheduler: "c" }),
    comparison("mean wait", -20),
    comparison("longest wait", 40),
    comparison("makespan", -5),
    comparison("p99 to bound", 5, { isShown: false }),
    comparison("pods that waited", 5),
  ];
  equal(
    textOf(runs, { comparisons }),
    "b has a lower mean wait than a: 30 ms against 50 ms (95 % interval of the difference: -21 ms to -19 ms). " +
      "But it is higher in longest wait (+40 ms).",
  );
  const burst = { live, isBurst: true };
  const faster = [comparison("pods bound a second", 9), comparison("p99 to bound", -5)];
  doesNotMatch(textOf([burst, { ...burst, scheduler: "b" }], { comparisons: faster }), /But/);
});

Deno.test("one run ranks two schedulers only in a plain replay, and only by a difference", () => {
  const of = (mean: number, tables = [traceReading]) =>
    textOf([{}, { scheduler: "b" }], { tables, comparisons: [comparison("mean wait", mean, { interval: null })] });
  match(of(1), /^In this replay, b has a higher .*\nThis is one seed/);
  match(of(0), /^No difference is shown/);
  match(of(1, []), /^One run cannot rank b and a.*interval\.$/);
});

Deno.test("without a sound baseline, each scheduler is described by itself", () => {
  equal(textOf([{ waitMs: allOf(30) }]), "a bound 2 of 2 pods. The mean wait is 30 ms.");
  equal(textOf([{ live }]), "a bound 2 of 2 pods.");
  const schedulers = ["a", "b", "c"].map((name) => ({ name }));
  equal(
    textOf([{ problems: ["p"] }, {}, { scheduler: "b" }, { scheduler: "c", jobs: jobsWith() }], { schedulers }).split(
      "\n",
    ),
    [
      "b bound 2 of 2 pods.",
      "c finished 2 of 2 jobs.",
      "a failed in 1 of 2 runs, and is not ranked.",
    ],
  );
});

Deno.test("a conclusion mentions split gangs, simulated rivals, jobs left out, and a backlog that is not for room", () => {
  const audit = { ...runWith().audit, splitGangs: ["g"] };
  match(textOf([{ audit }, { audit }]), /\na split 1 gang\.$/);
  const simulatedIn = (...runs: Partial<BenchRun>[]) =>
    textOf(runs, { clock: "live" }).match(/\w(?= is simulated)/g)?.join();
  equal([simulatedIn({}), simulatedIn({}, { live }), simulatedIn({ problems: ["p"] })], ["a", undefined, undefined]);
  const jobs = jobsWith({ tooLarge: 2, unplaceable: 1 });
  match(textOf([{ jobs }, { jobs, scheduler: "b" }]), /They are not ranked\.\nThis leaves out 3 jobs/);
  const behind = (bottleneck: "room" | "API") =>
    textOf([{}, { overload: { backlog: 9, peak: 9, bottleneck, part: null } }]);
  match(behind("API"), /^a did not keep up/);
  doesNotMatch(behind("room"), /keep up/);
  const titlesOf = (...names: string[]) =>
    conclusionsOf(reportWith({ runs: names.map((workload) => runWith({ workload })) })).map(({ title }) => title);
  equal([titlesOf("v"), titlesOf("v", "w")], [["Conclusion"], ["Conclusion for v", "Conclusion for w"]]);
});
