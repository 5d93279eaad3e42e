import assert from "node:assert/strict";
import { LatencyHistogram } from "./histogram.ts";
import { percentile, percentiles } from "./statistics.ts";

Deno.test("a percentile is the nearest rank, so the p99 of 100 samples is not their maximum", () => {
  // These are the values of the worked example in Wikipedia's article "Percentile".
  const samples = [50, 15, 40, 20, 35];
  assert.deepEqual([5, 30, 40, 50, 100].map((percent) => percentile(samples, percent)), [15, 20, 20, 35, 50]);
  assert.equal(percentile(Array.from({ length: 100 }, (_, i) => i + 1), 99), 99);
  assert.equal(percentile([], 50), null);
});

Deno.test("a histogram has the same percentiles as its samples, also where a rank is a whole number", () => {
  const histogram = new LatencyHistogram();
  const samplesMs: number[] = [];
  // Below 2,048 microseconds, each value has a bucket of its own.
  for (let count = 1; count <= 2_000; count++) {
    samplesMs.push(count / 1_000);
    histogram.record(count / 1_000);
    if (![1, 2, 3, 10, 99, 100, 101, 1_000, 2_000].includes(count)) continue;
    const { mean: _, p999, ...summary } = histogram.summary("ms");
    assert.deepEqual(summary, percentiles(samplesMs));
    assert.equal(p999, percentile(samplesMs, 99.9));
  }
});
