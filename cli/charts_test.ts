import assert from "node:assert/strict";
import { bar, sparkline } from "./charts.ts";

Deno.test("bar() keeps its width beyond the whole, and sparkline() draws idle pods flat", () => {
  assert.deepEqual([bar(31, 100), bar(3, 2), bar(1, 0)], ["███░░░░░░░  31%", "██████████ 150%", ""]);
  assert.deepEqual([sparkline([0, 3, 7]), sparkline([0, 0]), sparkline([])], ["▁▄█", "▁▁", ""]);
});
