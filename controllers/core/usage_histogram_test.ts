import assert from "node:assert/strict";
import { dayMs, UsageHistogram } from "./usage_histogram.ts";

Deno.test("a histogram checkpoint has only the occupied buckets, scaled to 10,000, and restores the percentiles", () => {
  const histogram = new UsageHistogram(100);
  assert.deepEqual(histogram.save().bucketWeights, {});
  histogram.add(50, 1, 0);
  histogram.add(250, 2, dayMs);
  const saved = histogram.save();
  assert.deepEqual([saved.bucketWeights, saved.totalWeight], [{ 0: 2500, 2: 10_000 }, 5]);
  const restored = new UsageHistogram(100, saved);
  assert.deepEqual([0, 0.2, 0.21, 1].map((share) => Math.round(restored.percentile(share))), [100, 100, 315, 315]);
  restored.add(250, -2, dayMs);
  assert.deepEqual(restored.save().bucketWeights, { 0: 10_000 });
});
