import { deepStrictEqual as equal, match } from "node:assert/strict";
import { overloadText, rateText } from "./overload_text.ts";
import type { BenchRun } from "./types.ts";

/** Returns a run of 5 s, with only the fields that the text uses. */
function runWith(overload: object | null, cpuUse: object = {}, pods = 500): BenchRun {
  const full = overload && { bottleneck: "scheduler", backlog: 90, peak: 100, ...overload };
  return { pods, rate: 100, podsPerSecond: 80, overload: full, live: { cpuUse } } as unknown as BenchRun;
}

Deno.test("a rate has three digits or is whole, and only 1 is singular", () => {
  equal([1, 1.2345, 1_234.5].map(rateText), ["1 pod a second", "1.23 pods a second", "1235 pods a second"]);
});

Deno.test("the text of an overload ends with the evidence for its bottleneck", () => {
  const cases: [overload: object, cpuUse: object, ending: string][] = [
    [{ bottleneck: "machine" }, { machine: 0.97 }, "the machine: its cores were 97 % busy."],
    [{ bottleneck: "generator" }, {}, "pods that fast."],
    [{ bottleneck: "generator" }, { generator: 1 }, "pods that fast, with 100 % of a core."],
    [{ bottleneck: "API" }, {}, "the API: it was slow to create pods."],
    [{ bottleneck: "API", part: "bind" }, {}, "the API: pods waited in bind."],
    [{}, {}, "the scheduler, or its bindings: pods waited after their creation."],
    [{ part: "decide" }, {}, "the scheduler: pods waited in decide."],
    [{ part: "decide" }, { scheduler: 0.5 }, "it used 50 % of a core, and pods waited in decide."],
    [{ part: "decide" }, { scheduler: 0.49 }, "If its client has a rate limit, raise that."],
  ];
  for (const [overload, cpuUse, ending] of cases) {
    equal(overloadText([runWith(overload, cpuUse)]).slice(-ending.length), ending);
  }
});

Deno.test("a falling backlog or a run of under 5 s may be a pause, unless the nodes were full", () => {
  match(overloadText([runWith({ backlog: 89 })]), /had fallen from 100/);
  match(overloadText([runWith({}, {}, 499)]), /In a run of under 5 s/);
  match(overloadText([runWith({ bottleneck: "room", backlog: 1 }, {}, 1)]), /backlog of 1 pod .* shorter pods\.$/);
});

Deno.test("of several runs, the text counts those that fell behind and describes the worst", () => {
  match(overloadText([runWith({})]), /^did not keep up with 100 pods a second: it bound 80 a second/);
  const runs = [runWith({}), runWith(null), runWith({ backlog: 99 }), runWith({ backlog: 95 })];
  match(overloadText(runs), / in 3 of 4 runs: .* backlog of 99 pods/);
});
