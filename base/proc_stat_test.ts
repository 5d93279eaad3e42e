import { deepStrictEqual as deepEqual } from "node:assert/strict";
import { procStatField } from "./proc_stat.ts";

Deno.test("procStatField() counts fields after the command name, whatever characters that name has", () => {
  const stat = "42 (a ) b) S 1 42 42 0 -1 4194560 100 0 0 0 7 8 0 0 20 0 1 0 12345 1000 200";
  deepEqual([3, 4, 14, 15, 22, 99].map((number) => procStatField(stat, number)), ["S", "1", "7", "8", "12345", ""]);
});
