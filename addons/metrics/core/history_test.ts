import assert from "node:assert/strict";
import fc from "fast-check";
import { historyLimits as limits } from "../limits.ts";
import { UsageHistory } from "./history.ts";

function using(amount: number) {
  return { node: { atMs: 0, usage: { atMs: 0, windowMs: 1, cores: amount, memoryBytes: amount } }, pods: new Map() };
}

Deno.test("UsageHistory returns the same last hour of CPU and memory samples as a naive list, despite gaps", () => {
  const gap = fc.constantFrom(0, 0, 1, 100, limits.steps - 1, limits.steps, 1000);
  fc.assert(
    fc.property(fc.array(fc.tuple(gap, fc.nat(99))), gap, (readings, lastGap) => {
      const history = new UsageHistory();
      const all = new Map<number, number[]>();
      let step = 0;
      for (const [passed, amount] of readings) {
        all.getOrInsert(step += passed, []).push(amount);
        history.record("n", using(amount), step * limits.stepMs);
      }
      const kept = [...all].filter(([at]) => at > step + lastGap - limits.steps);
      assert.deepEqual(
        history.of("n", (step + lastGap) * limits.stepMs).map(({ cores, memoryBytes }) => [cores, memoryBytes]),
        kept.map(([, amounts]) => [amounts.reduce((a, b) => a + b) / amounts.length, Math.max(...amounts)]),
      );
    }),
    { seed: 1, numRuns: 300 },
  );
});

Deno.test("UsageHistory at its series limit admits a new series only by evicting one that gets no more samples", () => {
  const history = new UsageHistory();
  for (let at = 0; at <= limits.tracksMax; at++) history.record(`${at}`, using(1), 0);
  const later = limits.endedSteps * limits.stepMs;
  for (const key of ["0", "new"]) history.record(key, using(1), later);
  assert.deepEqual(["0", "1", "2", `${limits.tracksMax}`, "new"].map((key) => history.of(key, later).length), [
    2,
    0,
    1,
    0,
    1,
  ]);
});
