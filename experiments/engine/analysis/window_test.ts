import { deepStrictEqual as equal } from "node:assert/strict";
import { resultOf, type RunResult } from "./run_result.ts";
import { recordingOf } from "./testing.ts";
import { failedShareOf, windowOf } from "./window.ts";

/** The failures begin at 1 s. By default, there are ten requests a second. */
function run(seconds: number, failed: number, options: Parameters<typeof recordingOf>[1] = {}): RunResult {
  const recording = recordingOf(100 * (failed - 1), { count: 10 * seconds, ...options });
  return resultOf({ run: 1, variant: "", seed: 1 }, { ...recording, durationMs: 1_000 * seconds });
}

function sharesOf(...runs: RunResult[]): number[] {
  return runs.flatMap((own) => own.traffic.map((each) => failedShareOf(each, own, { runs, windowMs: windowOf(runs) })));
}

Deno.test("the window is the shortest run with requests, extended to the last failure", () => {
  equal(windowOf([]), 0);
  equal(windowOf([run(1, 0, { count: 0 }), run(5, 1), run(9, 1)]), 5_000);
  equal(windowOf([run(5, 1), run(20, 91)]), 10_000);
});

Deno.test("equal failures are equal shares, despite the runs' lengths and their last few requests", () => {
  equal(sharesOf(run(10, 20), run(20, 20), run(10, 20, { count: 103 })), [0.2, 0.2, 0.2]);
  equal(sharesOf(run(10, 20), run(20, 20, { count: 100 })), [0.2, 0.4]);
});

Deno.test("a run that ended before the window is taken to go on as it ended", () => {
  equal(sharesOf(run(5, 40), run(5, 40, { isFailing: true }), run(20, 91)), [0.4, 0.8, 0.91]);
});
