import assert from "node:assert/strict";
import { comparisonSections, comparisonText } from "./comparison.ts";

Deno.test("the scheduler benchmark's comparison shows mean throughput and ratios, and escapes names in HTML", () => {
  const run = (subject: string, podsPerSecond: number) => ({
    name: "<b>",
    subject,
    podsPerSecond,
    createToBoundMs: { p50: 1, p99: 2 },
    curve: [{ percentile: 50, ms: 1 }],
  });
  const runs = [run("<i>", 90), run("ours", 250), run("ours", 350), run("<i>", 110)];
  assert.match(comparisonText(runs), /ours +300 +250, 350 +3\.00/);
  assert.doesNotMatch(comparisonSections(runs).join(""), /<[bi]>/);
});
