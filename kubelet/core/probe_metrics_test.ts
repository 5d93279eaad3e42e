import assert from "node:assert/strict";
import { ProbeCounts, probeMetrics } from "./probe_metrics.ts";

Deno.test("probe metrics count the results that occurred, and time only successes, in cumulative buckets", () => {
  const probeCounts = new ProbeCounts();
  probeCounts.record("c", "liveness", false, 1);
  for (const seconds of [5, 11]) probeCounts.record("c", "readiness", true, seconds);
  const lines = probeMetrics([{ pod: {}, probeCounts }]).split("\n");
  const values = (part: string) =>
    lines.filter((line) => line.includes(part)).map((line) => line.split(" ").at(-1)).join();
  assert.deepEqual(["_total{", 'le="2.5"', 'le="5"', 'le="+Inf"', "_sum{"].map(values), ["1,2", "0", "1", "2", "16"]);
});
