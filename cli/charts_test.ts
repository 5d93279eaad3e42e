import assert from "node:assert/strict";
import { sparkline, usageBar } from "./charts.ts";

Deno.test("usageBar() stays ten cells wide above 100 %, and sparkline() draws all-zero usage as a flat line", () => {
  assert.deepEqual([usageBar(31, 100), usageBar(3, 2), usageBar(1, 0)], ["███░░░░░░░  31%", "██████████ 150%", ""]);
  assert.deepEqual([sparkline([0, 3, 7]), sparkline([0, 0]), sparkline([])], ["▁▄█", "▁▁", ""]);
});
