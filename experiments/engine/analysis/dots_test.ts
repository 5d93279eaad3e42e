import { deepStrictEqual as equal, ok } from "node:assert/strict";
import { requestErrors } from "../recording/rows.ts";
import { dotsOf } from "./dots.ts";

Deno.test("a late operation is a dot of those that succeeded, and latencies keep three digits", () => {
  const rows = ["", "timeout", requestErrors.late].map((error, i) => ({
    dueMs: i + 0.2,
    latencyMs: 12.345,
    pod: "",
    error,
  }));
  equal(dotsOf(rows), { done: { dueMs: [0, 2], latencyMs: [12.3, 12.3] }, failed: { dueMs: [1], latencyMs: [12.3] } });
});

Deno.test("over 1,000 operations are thinned to the fastest and the slowest of their neighbours, in order", () => {
  const dotsFor = (length: number) =>
    dotsOf(Array.from({ length }, (_, i) => ({ dueMs: i, latencyMs: [5, 9, 1, 6][i % 4] ?? 0, pod: "", error: "" })))
      .done;
  equal(dotsFor(1_000).dueMs.length, 1_000);
  ok(dotsFor(1_001).dueMs.length <= 1_000);
  const { dueMs, latencyMs } = dotsFor(2_000);
  equal([dueMs.length, dueMs.slice(0, 4), latencyMs.slice(0, 4)], [1_000, [1, 2, 5, 6], [9, 1, 9, 1]]);
});
