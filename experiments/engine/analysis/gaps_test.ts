import assert from "node:assert/strict";
import { waitsOf } from "./gaps.ts";

function lengths(attempts: readonly (readonly [due: number, succeeded: number | null])[], endMs: number): number[] {
  return waitsOf(attempts.map(([dueMs, succeededAtMs]) => ({ dueMs, succeededAtMs })), endMs)
    .map(({ fromMs, toMs }) => toMs - fromMs);
}

Deno.test("waitsOf() leaves out the time in which no request is due, also for requests without latency", () => {
  assert.deepEqual(lengths([[100, 102], [1_100, 1_103]], 2_000), [2, 3, 0]);
  assert.deepEqual(lengths([[100, 100], [1_100, 1_100]], 2_000), [0, 0, 0]);
});

Deno.test("waitsOf() counts from the first request that fails or hangs, and until the end if none succeeds", () => {
  assert.deepEqual(lengths([[0, 1], [100, null], [200, 701], [300, 700], [800, null]], 1_000), [1, 600, 1, 200]);
});

Deno.test("waitsOf() is not prolonged by a request that hangs while later ones succeed", () => {
  assert.deepEqual(lengths([[0, null], [100, 101], [1_000, 1_001]], 1_001), [101, 1, 0]);
});
