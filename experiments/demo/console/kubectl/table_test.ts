import assert from "node:assert/strict";
import { cellText } from "./table.ts";

Deno.test("a cell shows an object as JSON, nothing for null, and only its first line", () => {
  assert.deepEqual([{ a: 1 }, null, 0, "a\nb"].map(cellText), ['{"a":1}', "", "0", "a..."]);
});
