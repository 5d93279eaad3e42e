import assert from "node:assert/strict";
import { highestRateOf, nextRate, trialsOf } from "../../../experiments/bench/rate_search.ts";
import { judgeKnownLatency } from "../../sim/known_latency/judge.ts";
import { measureKnown } from "../../sim/known_latency/run.ts";

Deno.test("a benchmark puts each planted delay into its part of the path, and names what limits the rate", async () => {
  for (let seed = 1; seed <= 8; seed++) await judgeKnownLatency(seed);
});

Deno.test("a pause for one pod in 50 shows in the p99 of decide, and is no growing backlog", async () => {
  const scheduler = { delayMs: 20, pause: { ms: 200, every: 50 } };
  const { run: { result } } = await measureKnown({ seed: 1, scheduler, rate: 100, pods: 200 });
  assert.deepEqual([result.pathMs?.decide, result.keptUp], [{ mean: 24, p50: 20, p99: 220 }, true]);
});

Deno.test("the search for a limit of 100 ms finds a capacity of 80 pods a second within a tenth", async () => {
  const finished = [];
  for (let rate: number | null = 100; rate !== null; rate = nextRate(trialsOf(finished), 100, () => 240)) {
    finished.push((await measureKnown({ seed: 1, scheduler: { capacity: 80 }, rate, pods: 240 })).run);
  }
  const found = highestRateOf(trialsOf(finished), 100) ?? NaN;
  assert.ok(found >= 72 && found <= 88, `${found}`);
});

Deno.test("pods that a scheduler never reads wait in deliver, and a binding to a node that does not exist fails the run", async () => {
  const blind = await measureKnown({ seed: 1, scheduler: { namespace: "other" }, rate: 10, pods: 10 });
  assert.deepEqual([blind.run.result.overload?.part, blind.run.result.pathMs?.decide.mean], ["deliver", 0]);
  assert.match(blind.warnings.join(), /never read 10 pods, such as default\//);
  const { run } = await measureKnown({ seed: 1, scheduler: { node: "ghost" }, rate: 10, pods: 3 });
  assert.match(run.result.problems.join(), /bound to the node ghost, which does not exist/);
});
