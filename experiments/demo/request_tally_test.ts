import { deepStrictEqual as equal } from "node:assert/strict";
import { RequestTally } from "./request_tally.ts";

const row = (dueMs: number, pod = "a", error = "") => ({ dueMs, latencyMs: 1, pod, error });

Deno.test("rates and the last error cover the requests that ended in the last two seconds", () => {
  const tally = new RequestTally();
  const counts = tally.add(1_000, [row(100, "b", "timeout"), row(200, "b", "refused"), row(300)]);
  equal([counts.ok, counts.failed, counts.failedFromMs, counts.failedUntilMs], [1, 2, 100, 200]);
  tally.add(2_999, [row(2_900)]);
  equal([...tally.rates("ok"), ...tally.rates("failed"), tally.lastError], [["a", 1], ["b", 1], "refused"]);
  tally.add(3_000, [row(2_950, "gone")]);
  tally.forget(new Set(["gone"]));
  equal([...tally.rates("ok"), ...tally.rates("failed"), tally.lastError], [["a", 0.5], ""]);
});

Deno.test("the successes of an interval include its ends, and are unknown after half an hour", () => {
  const tally = new RequestTally();
  tally.add(1_801_000, [row(998), row(999), row(1_000), row(1_000, "a", "timeout"), row(1_001)]);
  const since = (fromMs: number) => tally.succeededWithin({ fromMs, untilMs: 1_000 });
  equal(since(999), 2);
  tally.add(1_801_001, []);
  equal([since(999), since(1_000)], [undefined, 1]);
});

Deno.test("a plot spans one to thirty minutes in at most 90 bars", () => {
  const tally = new RequestTally();
  tally.add(13_000, [row(10_000), row(11_999, "a", "timeout"), row(12_000)]);
  const viewAt = (seconds: number) => tally.view("web", 1_000 * seconds, 10_000);
  equal([13, 99, 100].map((seconds) => viewAt(seconds).plot?.bars.length), [60, 90, 46]);
  equal(viewAt(100).plot?.bars.slice(0, 3), [[1, 1], [1, 0], [0, 0]]);
  equal(viewAt(2_000).plot?.fromSeconds, 200);
  equal(viewAt(12).seconds.slice(-2), [[1, 0], [0, 1]]);
});
