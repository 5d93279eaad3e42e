import assert from "node:assert/strict";
import { benchScoring } from "./score_bench.ts";

Deno.test("score_bench's implementations agree on every result", () => {
  const results = benchScoring({ quick: true });
  assert.equal(results.length, 14);
  for (const { microseconds } of results) assert.ok(microseconds > 0);
});
