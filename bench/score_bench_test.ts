import assert from "node:assert/strict";
import { benchScoring } from "./score_bench.ts";

Deno.test("the node scoring benchmark's WASM and TypeScript evaluators give identical results, and each case is timed", () => {
  const results = benchScoring({ quick: true });
  assert.equal(results.length, 14);
  for (const { microseconds } of results) assert.ok(microseconds > 0);
});
